package dev.isochrone.model.backup;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.TableName;

/**
 * An erasure as 0.3.0 reads and writes it in {@link BackupTables#ERASURES}: by the name that its
 * table had then. {@link ErasureScope} is the present form.
 *
 * @param components the length of the erased prefix
 * @param time restores leave out the versions up to this packed timestamp
 */
public record ErasureRecord(String table, long components, long time) {
  /** A row with this field is only for restores of 0.3.0: another row has the erasure's scope. */
  public static final String IS_DUPLICATE = "isDuplicate";

  public static Key keyOf(TableName table, Key prefix) {
    return Key.of(
        Bytes.wrap(
            Sha256.of(new ByteWriter().string(table.toString()).raw(KeyTuple.encode(prefix)))));
  }
}
