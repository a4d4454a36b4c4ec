package dev.isochrone.sql.type;

import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The row types. As in PostgreSQL, only a named composite type can be read from text or bytes. An
 * anonymous record can only be written.
 */
record RecordCodec(Optional<String> name, List<Type.Field> fields)
    implements Codec<List<@Nullable Object>> {
  private static final CharMatcher SPECIAL =
      CharMatcher.anyOf("\"\\(),").or(Input.SPACE).precomputed();

  @Override
  public List<@Nullable Object> parse(String text, Environment environment) {
    requireName();
    List<@Nullable Object> texts = split(text);
    // The text () splits into one null, but also is the row of a type without fields.
    if (fields.isEmpty() && texts.equals(Collections.singletonList(null))) {
      return List.of();
    } else if (texts.size() != fields.size()) {
      throw malformed(
          text, texts.size() < fields.size() ? "Too few columns." : "Too many columns.");
    }
    return Elements.map(
        texts, (i, field) -> fit(i, type(i).parse((String) field, environment), environment));
  }

  /** The texts of the fields, without quotes. A field without any character is null. */
  private List<@Nullable Object> split(String literal) {
    String text = Input.SPACE.trimFrom(literal);
    if (!text.startsWith("(")) {
      throw malformed(literal, "Missing left parenthesis.");
    }
    List<@Nullable Object> texts = new ArrayList<>();
    StringBuilder field = new StringBuilder();
    boolean isQuoted = false;
    for (int start = 1, i = 1; i < text.length(); i++) {
      char next = text.charAt(i);
      if ((next == '\\' && i + 1 < text.length()) || (isQuoted && text.startsWith("\"\"", i))) {
        field.append(text.charAt(++i));
      } else if (next == '"') {
        isQuoted = !isQuoted;
      } else if (isQuoted || (next != ',' && next != ')')) {
        field.append(next);
      } else if (texts.size() > fields.size()) {
        throw malformed(literal, "Too many columns.");
      } else {
        texts.add(i == start ? null : field.toString());
        if (next == ')' && i + 1 < text.length()) {
          throw malformed(literal, "Junk after right parenthesis.");
        } else if (next == ')') {
          return texts;
        }
        field.setLength(0);
        start = i + 1;
      }
    }
    throw malformed(literal, "Unexpected end of input.");
  }

  private static SqlException malformed(String text, String detail) {
    return SqlState.INVALID_TEXT_REPRESENTATION
        .error("malformed record literal: \"%s\"", text)
        .withDetail(detail);
  }

  private Object fit(int index, Object value, Environment environment) {
    return Casts.fitting(type(index)).apply(value, environment);
  }

  private void requireName() {
    if (name.isEmpty()) {
      throw SqlException.notSupported("input of anonymous composite types");
    }
  }

  @Override
  public Optional<ValueType> storedAs() {
    return Optional.of(ValueType.LIST)
        .filter(any -> fields.stream().allMatch(field -> field.type().storedAs().isPresent()));
  }

  @Override
  public String format(List<@Nullable Object> value, Environment environment) {
    StringBuilder text = new StringBuilder("(");
    for (int i = 0; i < value.size(); i++) {
      text.append(i == 0 ? "" : ",");
      Object field = value.get(i);
      if (field != null) {
        text.append(quote(type(i).format(field, environment)));
        Elements.checkLength(text.length());
      }
    }
    return text.append(')').toString();
  }

  private static String quote(String text) {
    return text.isEmpty() || SPECIAL.matchesAnyOf(text)
        ? '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"'
        : text;
  }

  @Override
  public List<@Nullable Object> decode(ByteBuffer in, Environment environment) {
    requireName();
    int count = in.getInt();
    if (count != fields.size()) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "wrong number of columns: %s, expected %s", count, fields.size());
    }
    List<@Nullable Object> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int oid = in.getInt();
      // Only a built-in type's OID must match. Any other OID is accepted.
      if (oid != type(i).oid() && Types.withOid(oid).isPresent()) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "binary data has type %s instead of expected %s in record column %s",
            oid, type(i).oid(), i + 1);
      }
      int length = in.getInt();
      values.add(
          length == -1
              ? null
              : fit(
                  i,
                  type(i).decode(Bytes.wrap(Input.bytes(in, length)), environment),
                  environment));
    }
    return values;
  }

  @Override
  public void encode(List<@Nullable Object> value, ByteWriter out, Environment environment) {
    out.u32(value.size());
    for (int i = 0; i < value.size(); i++) {
      Elements.encode(
          type(i),
          value.get(i),
          out.u32(name.isPresent() ? type(i).catalogOid() : type(i).oid()),
          environment);
    }
  }

  @Override
  public int compare(List<@Nullable Object> left, List<@Nullable Object> right) {
    return Elements.compare(left, right, this::type);
  }

  @Override
  public Object hashKey(List<@Nullable Object> value) {
    return Elements.map(value, (index, field) -> type(index).hashKey(field));
  }

  private Type type(int index) {
    if (index >= fields.size()) {
      throw SqlException.notSupported("records whose fields are not known in advance");
    }
    return fields.get(index).type();
  }
}
