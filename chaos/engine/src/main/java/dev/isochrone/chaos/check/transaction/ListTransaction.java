package dev.isochrone.chaos.check.transaction;

import java.util.List;

/**
 * A transaction in a test's recorded history, in which each row is a list of numbers. It has read
 * lists and appended to them. The order of a list's elements shows a checker in which order the
 * appends happened. A strong read or a conditional write of one row counts as a transaction, too.
 *
 * @param readsNewest whether it has used locking or strong reads instead of a snapshot
 * @param acknowledgedNanos when its client learned that all its writes are applied; {@link #NEVER}
 *     if it did not
 * @param accesses in the order of its statements
 */
public record ListTransaction(
    long id,
    boolean readsNewest,
    long invokedNanos,
    long acknowledgedNanos,
    Outcome outcome,
    List<Access> accesses) {
  public static final long NEVER = Long.MAX_VALUE;

  /** What the client knows. */
  public enum Outcome {
    COMMITTED,
    ABORTED,
    UNKNOWN
  }

  /** A read or an append. */
  public sealed interface Access {
    String key();
  }

  /** A missing row is an empty list. */
  public record Read(String key, List<Long> elements) implements Access {
    public Read {
      elements = List.copyOf(elements);
    }

    @Override
    public String toString() {
      return key + "=" + elements;
    }
  }

  /** No two appends of a history have the same element. */
  public record Append(String key, long element) implements Access {
    @Override
    public String toString() {
      return key + "+" + element;
    }
  }

  public ListTransaction {
    accesses = List.copyOf(accesses);
    if (acknowledgedNanos < invokedNanos
        || (acknowledgedNanos != NEVER && outcome != Outcome.COMMITTED)) {
      throw new IllegalArgumentException("transaction " + id + " can't be acknowledged then");
    }
  }

  public List<Append> appends() {
    return accesses.stream().filter(Append.class::isInstance).map(Append.class::cast).toList();
  }

  /** Whether this transaction was acknowledged before the other one began. */
  boolean precedes(ListTransaction other) {
    return acknowledgedNanos < other.invokedNanos;
  }

  @Override
  public String toString() {
    return "T%s %s (%s, from %s ms%s)"
        .formatted(
            id,
            accesses,
            outcome,
            invokedNanos / 1_000_000,
            acknowledgedNanos == NEVER ? "" : " to " + acknowledgedNanos / 1_000_000 + " ms");
  }
}
