package dev.isochrone.zone.transaction.coordinator;

/**
 * Estimates for counting a transaction's memory against its budget. Each is the bytes of the Java
 * objects that a transaction keeps for one item, with compressed references, and without the
 * contents of keys and payloads. {@code LargeTransactionsTest} compares them with the real heap.
 */
final class HeapSizes {
  /** A written row: its entry in the write buffer's map, and its key. */
  static final long WRITTEN_ROW = 104;

  /** A {@link BufferedWrite} in a list. */
  static final long WRITE = 56;

  /** The array elements of one write in {@link PackedWrites}, whose arrays may be half empty. */
  static final long PACKED_WRITE = 40;

  /**
   * The entry of a written row in the write buffer's second map, which is ordered by primary key.
   */
  static final long ORDERED_ROW = 40;

  /** The objects around a payload, the encoded document of a write. */
  static final long PAYLOAD = 48;

  /**
   * A mark, the position among the writes that a savepoint, cursor or statement holds, with the
   * name of its savepoint.
   */
  static final long MARK = 256;

  /**
   * A lock in {@link HeldLocks}. The leader of the row's partition counts its own memory for it.
   */
  static final long LOCK = 48;

  /**
   * A row during the commit: in the commit's plan, in a prepare, and in the state of a participant.
   */
  static final long COMMITTED_ROW = 512;

  private HeapSizes() {}
}
