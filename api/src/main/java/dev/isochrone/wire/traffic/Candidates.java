package dev.isochrone.wire.traffic;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.table.TableName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The rows that are mostly written from a region other than their home, in tables that follow their
 * users.
 *
 * @param candidates by table; of each, at most 100
 * @param paused why no rows move now; there are no candidates then
 */
public record Candidates(List<Candidate> candidates, Optional<String> paused) {
  /** What the controllers do about a candidate. */
  public enum Verdict {
    MOVES(1),
    /** The table is in a dry run. */
    WOULD_MOVE(2),
    /** The directory does not allow the move, for example because of residency. */
    REFUSED(3),
    /** The rows may move later, for example once the region's majority has lasted longer. */
    WAITS(4);

    private final int number;

    Verdict(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  /**
   * Rows, and the region that makes most of their writes.
   *
   * @param scope names the rows, which move together, such as those of one partition key
   * @param home their present home
   * @param to the region with the most writes
   * @param writes those of the region in the last period; under load, only the sampled ones
   * @param percent the region's share of the writes in that period
   * @param lasted for how long it has had the majority
   * @param reason explains the verdict to people
   */
  public record Candidate(
      TableName table,
      ScopeId scope,
      Region home,
      Region to,
      long writes,
      int percent,
      Duration lasted,
      Verdict verdict,
      String reason) {}

  public Candidates {
    candidates = List.copyOf(candidates);
  }

  /** No rows move, for this reason. */
  public static Candidates paused(String reason) {
    return new Candidates(List.of(), Optional.of(reason));
  }
}
