package dev.isochrone.model.table;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import java.util.List;
import java.util.Optional;

/**
 * The columns of a table of SQL, decoded from its stored definition for code that has no SQL
 * engine. In the definition, they follow the {@link DefinitionHead} and the comments. Later formats
 * must keep this layout too.
 *
 * @param columns without the dropped ones
 * @param knownFields how many of the table's declared columns the definition accounts for
 */
record SqlColumns(List<Entry> columns, int knownFields) {
  /** A marker that stands in place of a type's OID. A collation and the real OID follow it. */
  private static final int COLLATED = -2;

  /**
   * One column.
   *
   * @param field the stored key column or field; empty if the column shows the whole document
   * @param missing the value in rows that lack the field
   */
  record Entry(
      String name,
      int typeOid,
      boolean isNotNull,
      boolean hasDefault,
      String field,
      Value missing) {}

  /** Empty if the definition is absent, damaged, or not that of a table. */
  static Optional<SqlColumns> decode(Bytes definition) {
    if (definition.length() < 2 || definition.at(1) != DefinitionHead.TABLE) {
      return Optional.empty();
    }
    try {
      ByteReader in = new ByteReader(definition);
      DefinitionHead unused = DefinitionHead.read(in);
      DefinitionHead.skipComments(in);
      List<Entry> columns = in.list(1, SqlColumns::entry);
      // Each column has a permanent number. The definition notes the last one that was given out.
      in.skip(Integer.BYTES);
      return Optional.of(new SqlColumns(columns, in.nonNegativeInt("known fields")));
    } catch (FormatException e) {
      return Optional.empty(); // SQL does not show such a table either.
    }
  }

  private static Entry entry(ByteReader in) throws FormatException {
    String name = in.string();
    int type = in.u32();
    if (type == COLLATED) {
      skipText(in);
      type = in.u32();
    }
    in.skip(type == 0 ? Long.BYTES + 1 : Integer.BYTES); // The rest of the type.
    in.skip(Short.BYTES); // The number.
    boolean isNotNull = in.u8() != 0;
    boolean hasDefault = !in.string().isEmpty();
    in.skip(1); // Whether it is an identity.
    return new Entry(name, type, isNotNull, hasDefault, in.string(), DocumentCodec.decodeValue(in));
  }

  private static void skipText(ByteReader in) throws FormatException {
    in.skip(in.count(1));
  }
}
