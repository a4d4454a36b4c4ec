package dev.isochrone.sql.store;

import dev.isochrone.model.document.Document;
import java.util.Optional;

/**
 * The newest version of a row that a statement has asked to lock.
 *
 * @param isNew whether the lock is new: the transaction did not hold it in that mode before
 * @param isSkipped whether the lock was not taken, because another transaction holds it
 * @param mayHaveMoved whether an update may have given the row another key since the statement read
 * it
 */
public record LockedRow(
    Optional<Document> document, boolean isNew, boolean isSkipped, boolean mayHaveMoved) {
  public static LockedRow held(Optional<Document> document) {
    return new LockedRow(
        document, /* isNew= */ false, /* isSkipped= */ false, /* mayHaveMoved= */ false);
  }
}
