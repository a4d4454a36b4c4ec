package dev.isochrone.model.backup;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.TableName;

/**
 * An erasure as release 0.3.0 reads and writes it in {@link BackupTables#ERASURES}, the table that
 * tells restores which rows to leave out of a backup. This form identifies the erased rows by the
 * name that their table had then, and by a key prefix. {@link ErasureScope} is the present form.
 *
 * @param components the number of key columns in the erased prefix
 * @param time restores leave out the versions up to this packed timestamp
 */
public record ErasureRecord(String table, long components, long time) {
  /**
   * A field that marks a row as being only for restores of 0.3.0. Another row has the same erasure
   * in the present form, so newer restores skip this one.
   */
  public static final String IS_DUPLICATE = "isDuplicate";

  public static Key keyOf(TableName table, Key prefix) {
    return Key.of(
        Bytes.wrap(
            Sha256.of(new ByteWriter().string(table.toString()).raw(KeyTuple.encode(prefix)))));
  }
}
