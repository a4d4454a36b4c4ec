package dev.isochrone.model.row;

import java.util.List;
import java.util.Optional;

/**
 * Why a version of a row was written. The numbers are part of stored records and are never reused.
 */
public enum Cause {
  WRITE(1),
  /** A write of a transaction that has committed in two phases. */
  TRANSACTION(2),
  /** The record that contains the siblings of a multi-master row. */
  MERGE(3),
  /** An operator has written a lost version again. */
  OPERATOR(4),
  /** After a failover, the heir has written the row again, so that it wins over a late write. */
  RE_HOME(5),
  /** No code writes this cause. */
  ADOPTED_TENTATIVE(6),
  /** A deletion that also hides the earlier versions, and removes the conflict records. */
  ERASURE(7),
  /** A write of a staged commit that is decided. An heir repeats it, so no failover loses it. */
  PATCH(8);

  private static final List<Cause> BY_NUMBER = List.of(values());

  private final int number;

  Cause(int number) {
    this.number = number;
  }

  /** The number in stored records; 1 to 8, in the order of declaration. */
  public int number() {
    return number;
  }

  public static Optional<Cause> numbered(int number) {
    return number < 1 || number > BY_NUMBER.size()
        ? Optional.empty()
        : Optional.of(BY_NUMBER.get(number - 1));
  }
}
