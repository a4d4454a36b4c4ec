package dev.isochrone.model.subject;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows of one table that belong to a subject: all rows, or those whose keys begin with one
 * value, such as a customer's id. The scope has only a digest of that value, because the directory
 * reaches all regions and outlives an erasure.
 *
 * @param table the table's first id, which it keeps when a load replaces it by a table with a new
 *     id
 * @param selector empty for all rows. Otherwise the digest of the first key column's value. In a
 *     table with a locality, it is the digest of the home and that value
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
    return ofPrefix(table, key.prefix(1));
  }

  /** The rows with a first value or, in a table with a locality, with a home and a first value. */
  public static SubjectScope ofPrefix(int table, Key prefix) {
    byte[] digest = Sha256.of(new ByteWriter().u32(table).raw(KeyTuple.encode(prefix)));
    return new SubjectScope(table, Bytes.wrap(Arrays.copyOf(digest, SELECTOR_BYTES)));
  }

  /**
   * The scopes that could contain this row, from the widest to the narrowest: the whole table, its
   * first key component, and its first two if the first could be a home. Lazy.
   */
  public static Stream<SubjectScope> around(int table, Key row) {
    boolean mayHaveHome = row.parts().size() > 1 && row.parts().get(0) instanceof KeyPart.Text;
    return IntStream.rangeClosed(0, mayHaveHome ? 2 : 1)
        .mapToObj(length -> length == 0 ? all(table) : ofPrefix(table, row.prefix(length)));
  }

  boolean overlaps(SubjectScope other) {
    return table == other.table
        && (selector.isEmpty() || other.selector.isEmpty() || equals(other));
  }
}
