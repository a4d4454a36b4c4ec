package dev.isochrone.zone.store.history;

import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.SlotSet;

/**
 * A file of history, as far as it was written at one moment. It consists of blocks with entries
 * ({@link OldVersion}) of one table. After a split, parent and child have hard links to the same
 * file, and each must ignore the entries of the other's slots.
 *
 * @param number names the file; unique in its replica
 * @param bytes the end of its last block. After a crash the file can be longer
 * @param span the period that its entries cover, so that reads of other times can skip the file
 * @param hasErasure whether an entry says that its row was erased
 * @param fileId random, and equal in all replicas that share the file
 * @param hidden the slots whose entries belong to the other partitions that share the file
 */
record Segment(
    int tableId,
    long number,
    int bytes,
    Span span,
    boolean hasErasure,
    long fileId,
    SlotSet hidden) {

  String fileName() {
    return Long.toString(number);
  }

  Segment withBlock(int blockBytes, Span ofBlock, boolean blockHasErasure) {
    return new Segment(
        tableId,
        number,
        bytes + blockBytes,
        span.join(ofBlock),
        hasErasure || blockHasErasure,
        fileId,
        hidden);
  }

  Segment shared(long sharedId, SlotSet slotsOfOthers) {
    return new Segment(tableId, number, bytes, span, hasErasure, sharedId, slotsOfOthers);
  }

  boolean hides(StoredKey key) {
    return !hidden.isEmpty() && hidden.contains(key.bytes(), Integer.BYTES);
  }
}
