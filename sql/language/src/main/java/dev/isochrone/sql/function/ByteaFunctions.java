package dev.isochrone.sql.function;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.io.BaseEncoding;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Encoding;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Types;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Locale;

/**
 * Functions of {@code bytea}, digests and encodings. Read as Latin-1, bytes are characters, so the
 * functions of text do most of the work.
 */
final class ByteaFunctions {
  private static final int BASE64_LINE_LENGTH = 76;

  private ByteaFunctions() {}

  static void define(Overloads o) {
    defineLikeText(o);
    o.add(
        "get_byte(bytea, int4) int4",
        (Bytes bytes, Long index) -> bytes.at(checkIndex(bytes, index)) & 0xffL);
    o.add("set_byte(bytea, int4, int4) bytea", ByteaFunctions::setByte);
    List.of("get_bit(bytea, int8)", "set_bit(bytea, int8, int4)").forEach(o::lacking);
    o.add("md5(text) text", (String text) -> digest("MD5", text.getBytes(UTF_8)).toHex());
    o.add("md5(bytea) text", (Bytes bytes) -> digest("MD5", bytes.shared()).toHex());
    for (int bits : List.of(224, 256, 384, 512)) {
      o.add("sha" + bits + "(bytea) bytea", (Bytes bytes) -> digest("SHA-" + bits, bytes.shared()));
    }
    o.add("encode(bytea, text) text", ByteaFunctions::encode);
    o.scalar(
        "decode(text, text) bytea", call -> decode(call.text(0), call.text(1), call.environment()));
    o.scalar(
        "convert_to(text, name) bytea",
        call -> Bytes.wrap(Encoding.named(call.text(1)).encode(call.text(0))));
    o.add(
        "convert_from(bytea, name) text",
        (Bytes bytes, String encoding) ->
            Encoding.named(encoding).decode(bytes.shared(), 0, bytes.length()));
  }

  private static void defineLikeText(Overloads o) {
    o.add("length(bytea) int4", (Bytes bytes) -> (long) bytes.length());
    o.add("octet_length(bytea) int4", (Bytes bytes) -> (long) bytes.length());
    o.add("bit_length(bytea) int4", (Bytes bytes) -> 8L * bytes.length());
    o.add(
        "||(bytea, bytea) bytea",
        (Bytes left, Bytes right) -> bytes(TextFunctions.concatenate(text(left), text(right))));
    o.scalar(
        "position(bytea, bytea) int4",
        call -> TextFunctions.position(text(call.get(0)), text(call.get(1)), call.environment()));
    for (String name : List.of("substring", "substr")) {
      o.add(
          name + "(bytea, int4) bytea",
          (Bytes bytes, Long from) -> bytes(TextFunctions.rest(text(bytes), from)));
      o.add(
          name + "(bytea, int4, int4) bytea",
          (Bytes bytes, Long from, Long count) ->
              bytes(TextFunctions.substring(text(bytes), from, count)));
    }
    o.scalar(
        "overlay(bytea, bytea, int4) bytea", call -> overlay(call, call.<Bytes>get(1).length()));
    o.scalar("overlay(bytea, bytea, int4, int4) bytea", call -> overlay(call, call.integer(3)));
    for (String name : List.of("btrim", "ltrim", "rtrim")) {
      o.add(
          name + "(bytea, bytea) bytea",
          (Bytes bytes, Bytes set) -> bytes(TextFunctions.trim(name, text(bytes), text(set))));
    }
  }

  /** Returns a string with one character for each byte. {@code bytes} converts it back. */
  static String text(Bytes bytes) {
    return new String(bytes.shared(), ISO_8859_1);
  }

  static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(ISO_8859_1));
  }

  private static Bytes overlay(FunctionCall call, long count) {
    return bytes(
        TextFunctions.overlay(text(call.get(0)), text(call.get(1)), call.integer(2), count));
  }

  private static int checkIndex(Bytes bytes, long index) {
    if (index < 0 || index >= bytes.length()) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error(
          "index %s out of valid range, 0..%s", index, bytes.length() - 1);
    }
    return (int) index;
  }

  private static Bytes setByte(Bytes bytes, long index, long value) {
    byte[] changed = bytes.toArray();
    changed[checkIndex(bytes, index)] = (byte) value;
    return Bytes.wrap(changed);
  }

  private static Bytes digest(String algorithm, byte[] content) {
    try {
      return Bytes.wrap(MessageDigest.getInstance(algorithm).digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw SqlException.notSupported(algorithm + " on this Java runtime");
    }
  }

  private static String encode(Bytes bytes, String format) {
    String text =
        switch (Ascii.toLowerCase(format)) {
          case "hex" -> bytes.toHex();
          case "base64" -> base64(bytes);
          case "escape" -> Texts.join("", text(bytes).chars().mapToObj(ByteaFunctions::escape));
          default -> throw unknownFormat(format);
        };
    Texts.checkLength(text.length());
    return text;
  }

  /** A line feed follows each full line, even the last one. */
  private static String base64(Bytes bytes) {
    String text =
        BaseEncoding.base64().withSeparator("\n", BASE64_LINE_LENGTH).encode(bytes.shared());
    return !bytes.isEmpty() && bytes.length() % (BASE64_LINE_LENGTH / 4 * 3) == 0
        ? text + "\n"
        : text;
  }

  private static String escape(int c) {
    if (c == 0 || c > Ascii.MAX) {
      return String.format(Locale.ROOT, "\\%03o", c);
    }
    return c == '\\' ? "\\\\" : Character.toString(c);
  }

  private static Object decode(String text, String format, Environment environment) {
    return switch (Ascii.toLowerCase(format)) {
      case "hex" -> Types.BYTEA.parse("\\x" + text, environment);
      case "base64" -> fromBase64(CharMatcher.anyOf(" \t\n\r").removeFrom(text));
      case "escape" -> {
        if (text.startsWith("\\x")) {
          throw SqlState.INVALID_TEXT_REPRESENTATION.error("invalid input syntax for type bytea");
        }
        yield Types.BYTEA.parse(text, environment);
      }
      default -> throw unknownFormat(format);
    };
  }

  private static Bytes fromBase64(String text) {
    if (text.length() % 4 != 0 || text.endsWith("===") || !BaseEncoding.base64().canDecode(text)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("invalid base64 sequence");
    }
    return Bytes.wrap(BaseEncoding.base64().decode(text));
  }

  private static SqlException unknownFormat(String format) {
    return SqlState.INVALID_PARAMETER_VALUE.error("unrecognized encoding: \"%s\"", format);
  }
}
