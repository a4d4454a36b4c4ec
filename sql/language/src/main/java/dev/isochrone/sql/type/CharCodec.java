package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** The type {@code "char"}, one byte. A value is its text: empty, ASCII or an octal escape. */
final class CharCodec implements Codec<String> {
  private static final Pattern ESCAPE = Pattern.compile("\\\\[0-7]{3}");

  static byte toByte(String text) {
    if (ESCAPE.matcher(text).matches()) {
      return (byte) Integer.parseInt(text, 1, 4, 8);
    }
    return text.isEmpty() ? 0 : text.getBytes(StandardCharsets.UTF_8)[0];
  }

  static String of(byte value) {
    if (value < 0) {
      return "\\" + Integer.toOctalString(Byte.toUnsignedInt(value));
    }
    return value == 0 ? "" : Character.toString(value);
  }

  @Override
  public String parse(String text, Environment environment) {
    return of(toByte(text));
  }

  @Override
  public String format(String value, Environment environment) {
    return value;
  }

  @Override
  public String decode(ByteBuffer in, Environment environment) {
    return of(in.get());
  }

  @Override
  public void encode(String value, ByteWriter out, Environment environment) {
    out.u8(toByte(value));
  }

  @Override
  public int compare(String left, String right) {
    return Byte.compareUnsigned(toByte(left), toByte(right));
  }
}
