package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Arrays of one dimension.
 *
 * @param isVector for {@code int2vector} and {@code oidvector}, which start at 0 and have spaces
 *     instead of commas and braces
 */
record ArrayCodec(Type element, boolean isVector) implements Codec<SqlArray> {
  private static final CharMatcher SPECIAL =
      CharMatcher.anyOf("\"\\{},").or(Input.SPACE).precomputed();

  static SqlException severalDimensions() {
    return SqlException.notSupported("arrays of several dimensions");
  }

  @Override
  public SqlArray parse(String text, Environment environment) {
    SqlArray texts =
        isVector
            ? SqlArray.of(Splitter.on(Input.SPACE).omitEmptyStrings().splitToList(text))
            : new ArrayParser(text).parse();
    return new SqlArray(
        Elements.map(texts.elements(), (index, part) -> element.parse((String) part, environment)),
        isVector ? 0 : texts.lowerBound());
  }

  @Override
  public String format(SqlArray value, Environment environment) {
    StringBuilder text = new StringBuilder();
    for (Object part : value.elements()) {
      text.append(text.isEmpty() ? "" : isVector ? " " : ",");
      text.append(part == null ? "NULL" : quote(element.format(part, environment)));
      Elements.checkLength(text.length());
    }
    if (isVector) {
      return text.toString();
    }
    int lower = value.lowerBound();
    return (lower == 1 ? "" : "[" + lower + ":" + (lower + value.size() - 1) + "]=")
        + "{"
        + text
        + "}";
  }

  private static String quote(String text) {
    return text.isEmpty() || Ascii.equalsIgnoreCase(text, "null") || SPECIAL.matchesAnyOf(text)
        ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
        : text;
  }

  @Override
  public SqlArray decode(ByteBuffer in, Environment environment) {
    int dimensions = in.getInt();
    int flags = in.getInt();
    if (dimensions < 0 || (flags & ~1) != 0) {
      throw SqlState.INVALID_BINARY_REPRESENTATION.error("invalid array header");
    } else if (dimensions > 1) {
      throw severalDimensions();
    }
    int oid = in.getInt();
    // Only a built-in type's OID must match. Any other OID is accepted.
    if (oid != element.oid() && Types.withOid(oid).isPresent()) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "binary data has array element type %s instead of expected %s (%s)",
          oid, element.oid(), element);
    } else if (dimensions == 0) {
      return SqlArray.EMPTY;
    }
    int size = in.getInt();
    int lowerBound = in.getInt();
    List<@Nullable Object> parts = new ArrayList<>();
    while (Integer.compareUnsigned(parts.size(), size) < 0) {
      int length = in.getInt();
      parts.add(
          length == -1 ? null : element.decode(Bytes.wrap(Input.bytes(in, length)), environment));
    }
    return new SqlArray(parts, lowerBound);
  }

  @Override
  public void encode(SqlArray value, ByteWriter out, Environment environment) {
    boolean hasDimension = isVector || value.size() > 0;
    boolean hasNull = value.elements().stream().anyMatch(Objects::isNull);
    out.u32(hasDimension ? 1 : 0).u32(hasNull ? 1 : 0).u32(element.oid());
    if (hasDimension) {
      out.u32(value.size()).u32(isVector ? 0 : value.lowerBound());
    }
    value.elements().forEach(part -> Elements.encode(element, part, out, environment));
  }

  @Override
  public int compare(SqlArray left, SqlArray right) {
    int order = Elements.compare(left.elements(), right.elements(), index -> element);
    return order != 0 ? order : Integer.compare(left.lowerBound(), right.lowerBound());
  }

  @Override
  public Object hashKey(SqlArray value) {
    return new SqlArray(
        Elements.map(value.elements(), (index, part) -> element.hashKey(part)), value.lowerBound());
  }
}
