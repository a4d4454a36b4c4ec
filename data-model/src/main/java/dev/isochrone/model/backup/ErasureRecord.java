package dev.isochrone.model.backup;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.TableName;

/**
 * An erasure, as a row of {@link BackupTables#ERASURES}. Its key is a digest, because the table has
 * copies in all regions and backups.
 *
 * @param components the length of the erased prefix
 * @param time restores leave out the versions up to this packed timestamp
 */
public record ErasureRecord(String table, long components, long time) {
  public static Key keyOf(TableName table, Key prefix) {
    return Key.of(
        Bytes.wrap(
            Sha256.of(new ByteWriter().string(table.toString()).raw(KeyTuple.encode(prefix)))));
  }
}
