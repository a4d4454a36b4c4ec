package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.util.List;

/** The labels of an enum, which sort as they were declared. */
record EnumCodec(String name, List<String> labels) implements Codec<String> {
  @Override
  public String parse(String text, Environment environment) {
    if (!labels.contains(text)) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error(
          "invalid input value for enum %s: \"%s\"", name, text);
    }
    return text;
  }

  @Override
  public String format(String value, Environment environment) {
    return value;
  }

  @Override
  public String decode(ByteBuffer in, Environment environment) {
    return parse(Input.text(in), environment);
  }

  @Override
  public void encode(String value, ByteWriter out, Environment environment) {
    TextCodec.PLAIN.encode(value, out, environment);
  }

  @Override
  public int compare(String left, String right) {
    return Integer.compare(labels.indexOf(left), labels.indexOf(right));
  }
}
