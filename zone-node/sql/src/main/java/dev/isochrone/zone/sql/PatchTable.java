package dev.isochrone.zone.sql;

import com.google.common.collect.Iterators;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/**
 * The hidden table with the changes that a staged commit makes to another table. A put is stored as
 * it is. A deletion is a document whose only field has a name that no column can have.
 */
record PatchTable(TableSpec hidden, TableSpec target) {
  private static final Document DELETION = Document.of(Map.of("\0", Value.Null.NULL));

  /** Empty unless a patch is being applied to the table. */
  static Optional<PatchTable> of(TableSpec target, Directory directory) {
    return target
        .load()
        .open()
        .filter(any -> target.patchedSince().isPresent())
        .flatMap(open -> directory.table(open.hiddenId()))
        .map(hidden -> new PatchTable(hidden, target));
  }

  /** The rows that stand for these writes. */
  static Iterator<Write> encode(Iterator<Write> writes) {

    return Iterators.transform(
        writes,
        write ->
            write.document().isPresent() ? write : new Write(write.key(), Optional.of(DELETION)));
  }

  /** Reads the writes back from the leaders. */
  Iterator<Write> read(StoreContext context, Waiter waiter) {

    return Iterators.transform(
        context.scanClosed(hidden, waiter),
        row -> row.document().equals(DELETION) ? Write.delete(row.key()) : Write.put(row));
  }
}
