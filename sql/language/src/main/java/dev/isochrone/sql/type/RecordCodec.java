package dev.isochrone.sql.type;

import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Anonymous records. As in PostgreSQL, they have no input. */
record RecordCodec(List<Type.Field> fields) implements Codec<List<@Nullable Object>> {
  private static final CharMatcher SPECIAL =
      CharMatcher.anyOf("\"\\(),").or(Input.SPACE).precomputed();

  @Override
  public List<@Nullable Object> parse(String text, Environment environment) {
    throw SqlException.notSupported("input of anonymous composite types");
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
    return parse("", environment);
  }

  @Override
  public void encode(List<@Nullable Object> value, ByteWriter out, Environment environment) {
    out.u32(value.size());
    for (int i = 0; i < value.size(); i++) {
      Elements.encode(type(i), value.get(i), out.u32(type(i).oid()), environment);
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
