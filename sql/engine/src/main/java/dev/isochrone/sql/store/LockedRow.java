package dev.isochrone.sql.store;

import dev.isochrone.model.document.Document;
import java.util.Optional;

/**
 * The newest version of a row that a statement has asked to lock.
 *
 * @param isNew whether the transaction did not hold it in that mode before
 * @param isSkipped whether another transaction holds it, and this one does not
 * @param mayHaveMoved whether an update may have given it another key since the statement read it
 */
public record LockedRow(
    Optional<Document> document, boolean isNew, boolean isSkipped, boolean mayHaveMoved) {
  public static LockedRow held(Optional<Document> document) {
    return new LockedRow(
        document, /* isNew= */ false, /* isSkipped= */ false, /* mayHaveMoved= */ false);
  }
}
