package dev.isochrone.zone.expiry;

import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes when the rows of a table with a ttl expire. The ttl counts from the time in a column
 * that the table names, or else from the row's last write. Pure.
 *
 * @param view the table, and the translation of its stored documents to the present column names
 * @param sealer decrypts <b>sealed</b> rows, which are encrypted with the key of their subject
 */
record ExpiryTimes(ColumnView view, RowSealer sealer) {
  private static final long NEVER = Long.MAX_VALUE;

  /**
   * Whether a row that is not deleted had expired at this time. A row with siblings expires with
   * the last of them.
   *
   * @throws RefusedException the row is sealed, and this node does not have its encryption key yet
   */
  boolean hasExpired(KeyedRow row, long millis) throws FormatException, RefusedException {
    Ttl ttl = view.table().attributes().ttl();
    long start =
        ttl.column().isEmpty()
            ? row.row().version().stamp().at().millis()
            : timeIn(ttl.column().get(), row);
    return !ttl.isNone() && start <= millis - ttl.length().toMillis();
  }

  /**
   * The time in the ttl's column, in milliseconds; the latest one if the row has siblings. {@code
   * NEVER} if the column has no timestamp.
   */
  private long timeIn(String column, KeyedRow row) throws FormatException, RefusedException {
    for (int i = 0; i < view.table().key().size(); i++) {
      if (view.table().key().get(i).name().equals(column)) {
        return millis(
            ((KeyPart.Timestamp) KeyTuple.decode(row.key().tuple()).parts().get(i)).micros());
      }
    }
    return documents(row).stream()
        .map(view::show)
        .mapToLong(document ->
            document.fields().get(column) instanceof Value.Timestamp time
                ? millis(time.micros())
                : NEVER)
        .max()
        .orElse(NEVER);
  }

  /**
   * Returns the row's documents. A row with a home has one. A multi-master row has one for each
   * sibling, unless the policy is {@code merge}, which combines the siblings into one document.
   */
  private List<Document> documents(KeyedRow row) throws FormatException, RefusedException {
    if (view.table().placement().locality().isHomed()) {
      return sealer.document(row.key(), RecordCodec.decode(row.key(), row.row().record())).stream()
          .toList();
    }
    SiblingSet siblings = SiblingCodec.decode(row.key(), row.row().record());
    if (view.table().placement().isMerging()) {
      return Elements.document(siblings).stream().toList();
    }
    List<Document> documents = new ArrayList<>();
    for (RowVersion version : siblings.versions().values()) {
      sealer.document(row.key(), version).ifPresent(documents::add);
    }
    return documents;
  }

  /** Rounds up, so that no row expires early. */
  private static long millis(long micros) {
    return Math.floorDiv(micros, 1_000) + (micros % 1_000 == 0 ? 0 : 1);
  }
}
