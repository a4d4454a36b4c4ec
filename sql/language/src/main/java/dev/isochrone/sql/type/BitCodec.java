package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** The types {@code bit} and {@code varbit}. A value is a string of zeros and ones. */
final class BitCodec implements PrintedCodec {
  private static final int LENGTH_MAX = 16 << 20;

  @Override
  public String parse(String text, Environment environment) {
    char mark = text.isEmpty() ? '0' : Ascii.toLowerCase(text.charAt(0));
    int width = mark == 'x' ? 4 : 1;
    checkLength((long) width * text.length());
    StringBuilder bits = new StringBuilder();
    for (int i = (mark == 'x' || mark == 'b') ? 1 : 0; i < text.length(); i++) {
      int digit = text.codePointAt(i);
      if (!HexFormat.isHexDigit(digit) || HexFormat.fromHexDigit(digit) >= 1 << width) {
        throw SqlState.INVALID_TEXT_REPRESENTATION.error(
            "\"%s\" is not a valid %s digit",
            Character.toString(digit), width == 1 ? "binary" : "hexadecimal");
      }
      bits.append(of(HexFormat.fromHexDigit(digit), width));
    }
    return bits.toString();
  }

  /** Returns the lowest {@code length} bits of a number. Beyond 64 bits, the sign is repeated. */
  static String of(long number, int length) {
    String bits = Strings.padStart(Long.toBinaryString(number), length, number < 0 ? '1' : '0');
    return bits.substring(bits.length() - length);
  }

  static long toInteger(String bits, Type type) {
    if (bits.length() > type.length() * Byte.SIZE) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("%s out of range", type);
    }
    BigInteger number = new BigInteger("0" + bits, 2);
    return type.is(Types.INT4) ? number.intValue() : number.longValue();
  }

  /** Makes a value fit the type's length. Only an explicit cast cuts or pads; any other throws. */
  static String fit(String bits, Type type, boolean isExplicit) {
    int length = type.is(Types.BIT) ? type.modifier() : Math.min(type.modifier(), bits.length());
    if (!isExplicit && length != bits.length()) {
      throw type.is(Types.BIT)
          ? SqlState.STRING_DATA_LENGTH_MISMATCH.error(
              "bit string length %s does not match type %s", bits.length(), type.displayName())
          : SqlState.STRING_DATA_RIGHT_TRUNCATION.error(
              "bit string too long for type %s", type.displayName());
    }
    return Strings.padEnd(bits, length, '0').substring(0, length);
  }

  @Override
  public String decode(ByteBuffer in, Environment environment) {
    int length = in.getInt();
    checkLength(Integer.toUnsignedLong(length));
    byte[] bytes = Input.bytes(in, (length + Byte.SIZE - 1) / Byte.SIZE);
    return parse("x" + HexFormat.of().formatHex(bytes), environment).substring(0, length);
  }

  @Override
  public void encode(String value, ByteWriter out, Environment environment) {
    out.u32(value.length());
    String padded = value + "0".repeat(Byte.SIZE);
    for (int i = 0; i < value.length(); i += Byte.SIZE) {
      out.u8(Integer.parseInt(padded, i, i + Byte.SIZE, 2));
    }
  }

  private static void checkLength(long bits) {
    if (bits > LENGTH_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "a bit string can have at most %s bits", LENGTH_MAX);
    }
  }
}
