package dev.isochrone.importer.format;

import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RowPlace;
import java.util.List;

/**
 * Rejects rows locally that the cluster would refuse permanently. The cluster checks them again
 * with its current directory.
 */
public record RowValidator(Directory directory, TableSpec table) {

  void check(Key key, Document document) throws InvalidLineException {
    if (place(key) instanceof Outcome.Refused<RowPlace> refused) {
      Refusal refusal = refused.refusal();
      InvalidLineException exception = new InvalidLineException(refusal.message());
      List<KeyColumn> deciding = ColumnView.describe(table).placement().rule().columns();
      throw refusal.code() == RefusalCode.NO_HOME && deciding.size() == 1
          ? exception.inColumn(deciding.get(0).name())
          : exception;
    }
    try {
      int bytes = DocumentCodec.encode(document).length();
      if (bytes > DocumentCodec.BYTES_MAX) {
        throw new InvalidLineException(
            "the row has " + bytes + " bytes; the maximum is " + DocumentCodec.BYTES_MAX);
      }
    } catch (FormatException e) {
      throw new InvalidLineException(String.valueOf(e.getMessage()));
    }
  }

  /** For a multi-master table, any region can be used for the check. */
  private Outcome<RowPlace> place(Key key) {
    return table.placement().locality().isHomed()
        ? Placement.place(directory, table, key)
        : Placement.place(directory, table, key, directory.regions().firstKey());
  }
}
