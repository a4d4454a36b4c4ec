package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Converts the values of a pattern type, such as {@code jsonpath} or {@code lquery}. Their binary
 * form is a version number and the text. SQL has no comparisons for these types; {@code compare}
 * only orders their texts.
 */
record PatternCodec(Function<String, TextValue> parser) implements Codec<TextValue> {
  @Override
  public TextValue parse(String text, Environment environment) {
    return parser.apply(text);
  }

  @Override
  public TextValue fromStoredText(String text) {
    return parser.apply(text);
  }

  @Override
  public String format(TextValue value, Environment environment) {
    return value.text();
  }

  @Override
  public TextValue decode(ByteBuffer in, Environment environment) {
    return parser.apply(Input.versionedText(in));
  }

  @Override
  public void encode(TextValue value, ByteWriter out, Environment environment) {
    TextCodec.PLAIN.encode(value.text(), out.u8(Input.VERSION), environment);
  }

  @Override
  public int compare(TextValue left, TextValue right) {
    return left.text().compareTo(right.text());
  }

  @Override
  public Object hashKey(TextValue value) {
    return value.text();
  }
}
