package dev.isochrone.zone.store.history;

/**
 * A file of blocks with entries of one table, as far as it was written at one moment.
 *
 * @param number names the file; unique in its replica
 * @param bytes the end of its last block. After a crash the file can be longer
 */
record Segment(int tableId, long number, int bytes, Span span, boolean hasErasure) {
  String fileName() {
    return Long.toString(number);
  }
}
