package dev.isochrone.chaos.sim;

import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A request of a simulated client and its outcome. */
final class Operation {
  /** The outcome as the client knows it. */
  public enum Verdict {
    OPEN,
    DONE,
    REFUSED,
    UNKNOWN
  }

  /**
   * The requested change.
   *
   * @param keys rows of one partition
   * @param document the new document of all rows; empty to delete them. No two operations write the
   *     same document
   * @param condition the condition on the first row
   * @param context for a multi-master row: the versions the client had read; empty for a blind
   *     write
   */
  public record Request(
      List<StoredKey> keys,
      Optional<Bytes> document,
      Condition condition,
      Optional<CausalContext> context) {
    /** Creates a request for rows with a home. */
    public Request(List<StoredKey> keys, Optional<Bytes> document, Condition condition) {
      this(keys, document, condition, Optional.empty());
    }

    /** Returns whether the rows have a home. */
    public boolean isHomed() {
      return Tables.isHomed(keys.get(0).tableId());
    }
  }

  private final int id;
  private final Request request;
  private final long invokedMillis;
  private Verdict verdict = Verdict.OPEN;
  private long endedMillis = Long.MAX_VALUE;
  private @Nullable Version version;

  /** Creates an operation that is being invoked. */
  public Operation(int id, Request request, long beganMillis) {
    this.id = id;
    this.request = request;
    this.invokedMillis = beganMillis;
  }

  /** Sets the outcome. Returns false if there was one before, which then remains valid. */
  public boolean complete(Verdict newVerdict, @Nullable Version newVersion, long nowMillis) {
    if (verdict != Verdict.OPEN) {
      return false;
    }
    verdict = newVerdict;
    version = newVersion;
    endedMillis = newVerdict == Verdict.DONE ? nowMillis : Long.MAX_VALUE;
    return true;
  }

  /** Returns the number of the operation, starting at 0. */
  public int id() {
    return id;
  }

  /** Returns the requested change. */
  public Request request() {
    return request;
  }

  /** Returns the outcome. */
  public Verdict verdict() {
    return verdict;
  }

  /** Returns whether the operation has this outcome. */
  public boolean hasVerdict(Verdict expected) {
    return verdict == expected;
  }

  /** Returns when the client invoked the operation. */
  public long invokedMillis() {
    return invokedMillis;
  }

  /**
   * Returns when the client learned that the operation was done, or the maximum value if it did
   * not.
   */
  public long endedMillis() {
    return endedMillis;
  }

  /** Returns the version of the completed write. */
  public Optional<Version> version() {
    return Optional.ofNullable(version);
  }

  @Override
  public String toString() {
    return "operation " + id + " " + verdict + (version == null ? "" : " " + version);
  }
}
