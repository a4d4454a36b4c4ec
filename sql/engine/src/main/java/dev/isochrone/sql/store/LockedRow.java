package dev.isochrone.sql.store;

import dev.isochrone.model.document.Document;
import java.util.Optional;

/**
 * The newest version of a row that a statement has asked to lock.
 *
 * @param document empty if there is no such row
 * @param isNew whether the lock is new: the transaction did not hold it in that mode before
 * @param isSkipped whether the lock was not taken, because another transaction holds it, as with
 *     {@code SKIP LOCKED}
 * @param mayHaveMoved whether an update may have given the row another key since the statement read
 *     it. A missing or different row may then mean that the statement's row lives on under that key
 */
public record LockedRow(
    Optional<Document> document, boolean isNew, boolean isSkipped, boolean mayHaveMoved) {
  public static LockedRow held(Optional<Document> document) {
    return new LockedRow(
        document, /* isNew= */ false, /* isSkipped= */ false, /* mayHaveMoved= */ false);
  }
}
