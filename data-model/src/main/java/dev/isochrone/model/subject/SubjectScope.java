package dev.isochrone.model.subject;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import java.util.Arrays;

/**
 * The rows of one table that belong to a subject. It has a digest of their key value, because the
 * directory reaches all regions and outlives an erasure.
 *
 * @param table the first id of the table, which loads don't change
 * @param selector empty for all rows, else the digest of the first key column's value
 */
public record SubjectScope(int table, Bytes selector) {
  private static final int SELECTOR_BYTES = 16;

  public SubjectScope {
    if (table < 0 || !(selector.isEmpty() || selector.length() == SELECTOR_BYTES)) {
      throw new IllegalArgumentException("a scope has a table id and a selector of 0 or 16 bytes");
    }
  }

  /** All rows of a table. */
  public static SubjectScope all(int table) {
    return new SubjectScope(table, Bytes.EMPTY);
  }

  /** The rows whose keys begin with the same value as this key. */
  public static SubjectScope of(int table, Key key) {
    byte[] digest = Sha256.of(new ByteWriter().u32(table).raw(KeyTuple.encode(key.prefix(1))));
    return new SubjectScope(table, Bytes.wrap(Arrays.copyOf(digest, SELECTOR_BYTES)));
  }

  boolean overlaps(SubjectScope other) {
    return table == other.table
        && (selector.isEmpty() || other.selector.isEmpty() || equals(other));
  }
}
