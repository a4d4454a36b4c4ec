package dev.isochrone.backup.archive;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import java.util.List;

/**
 * The content of one file of a {@link Chain}, which is a table's data in a backup. A chain has the
 * table's rows as of one moment, the <b>base</b>, and then their changes in the order of their
 * times. A file has rows of the base, changes, or both.
 *
 * @param upTo later files have no change up to this time; MIN within the base
 */
public record SavedRows(HlcTimestamp upTo, List<Row> rows) {
  /**
   * A version of a row.
   *
   * @param key encoded by {@code KeyTuple}
   * @param payloads none for a deletion, and several for siblings. Each is an encoded document,
   *     which may be encrypted with the key of its subject
   */
  public record Row(Bytes key, HlcTimestamp time, List<Bytes> payloads) {
    /** About its size in memory. */
    public int bytes() {
      int bytes = 160 + key.length();
      for (Bytes payload : payloads) {
        bytes += payload.length();
      }
      return bytes;
    }
  }

  ByteWriter encode() {
    ByteWriter out = new ByteWriter().hlc(upTo).varint(rows.size());
    for (Row row : rows) {
      out.bytes(row.key).hlc(row.time).varint(row.payloads.size());
      row.payloads.forEach(out::bytes);
    }
    return out;
  }

  static SavedRows decode(ByteReader in) throws FormatException {
    return new SavedRows(
        in.hlc(),
        in.list(1, row -> new Row(row.bytes(), row.hlc(), row.list(1, ByteReader::bytes))));
  }
}
