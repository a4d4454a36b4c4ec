package dev.isochrone.zone.transaction.coordinator;

/**
 * The bytes of the objects that a transaction keeps, with compressed references, and without the
 * contents of keys and payloads. {@code LargeTransactionsTest} compares them with the real heap.
 */
final class HeapSizes {
  /** The entry of a map, and a key. */
  static final long WRITTEN_ROW = 104;

  /** A {@link BufferedWrite} in a list. */
  static final long WRITE = 56;

  /** The array elements of one write in {@link PackedWrites}, whose arrays may be half empty. */
  static final long PACKED_WRITE = 40;

  /** The entry of a written row in the order of tuples. */
  static final long ORDERED_ROW = 40;

  static final long PAYLOAD = 48;

  /** A mark, with the name of its savepoint. */
  static final long MARK = 256;

  /** A lock in {@link HeldLocks}. Its leader counts its own part. */
  static final long LOCK = 48;

  /** A row of a commit: in its plan, its prepare, and the state of a participant. */
  static final long COMMITTED_ROW = 512;

  private HeapSizes() {}
}
