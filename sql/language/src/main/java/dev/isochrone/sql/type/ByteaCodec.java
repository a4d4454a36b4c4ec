package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The type {@code bytea}. Its text has the hex or the escape format. */
final class ByteaCodec implements Codec<Bytes> {
  private static final Pattern OCTAL = Pattern.compile("[0-3][0-7][0-7]");

  @Override
  public Bytes parse(String text, Environment environment) {
    return text.startsWith("\\x") ? parseHex(text) : parseEscaped(text);
  }

  private static Bytes parseHex(String text) {
    ByteWriter out = new ByteWriter(text.length() / 2);
    int at = 2;
    while (at < text.length()) {
      if (" \t\n\r".indexOf(text.charAt(at)) >= 0) {
        at++;
      } else if (at + 1 == text.length()) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "invalid hexadecimal data: odd number of digits");
      } else {
        out.u8(hexDigit(text.charAt(at)) << 4 | hexDigit(text.charAt(at + 1)));
        at += 2;
      }
    }
    return out.toBytes();
  }

  private static int hexDigit(char digit) {
    if (!HexFormat.isHexDigit(digit)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid hexadecimal digit: \"%s\"", digit);
    }
    return HexFormat.fromHexDigit(digit);
  }

  private static Bytes parseEscaped(String text) {
    // Each character of this string is one byte.
    String bytes = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    Matcher octal = OCTAL.matcher(bytes);
    ByteWriter out = new ByteWriter(bytes.length());
    int at = 0;
    while (at < bytes.length()) {
      char next = bytes.charAt(at++);
      if (next != '\\') {
        out.u8(next);
      } else if (bytes.startsWith("\\", at)) {
        out.u8(bytes.charAt(at++));
      } else if (octal.region(at, bytes.length()).lookingAt()) {
        out.u8(Integer.parseInt(octal.group(), 8));
        at = octal.end();
      } else {
        throw SqlState.INVALID_TEXT_REPRESENTATION.error("invalid input syntax for type bytea");
      }
    }
    return out.toBytes();
  }

  @Override
  public String format(Bytes value, Environment environment) {
    return environment.styles().hasEscapedBytes() ? escape(value) : "\\x" + value.toHex();
  }

  private static String escape(Bytes value) {
    StringBuilder text = new StringBuilder(value.length());
    for (byte next : value.shared()) {
      if (next == '\\') {
        text.append("\\\\");
      } else if (next >= ' ' && next <= '~') {
        text.append((char) next);
      } else {
        text.append('\\').append((next >> 6) & 3).append((next >> 3) & 7).append(next & 7);
      }
    }
    return text.toString();
  }

  @Override
  public Bytes decode(ByteBuffer in, Environment environment) {
    return Bytes.wrap(Input.bytes(in, in.remaining()));
  }

  @Override
  public void encode(Bytes value, ByteWriter out, Environment environment) {
    out.raw(value);
  }

  @Override
  public int compare(Bytes left, Bytes right) {
    return left.compareTo(right);
  }
}
