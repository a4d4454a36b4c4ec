package dev.isochrone.sql.type;

import com.google.common.base.Strings;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The type {@code numeric}. Its binary form has digits of base 10,000, after their count, the
 * weight of the first, the sign and the scale.
 */
final class NumericCodec implements Codec<BigDecimal> {
  static final Pattern DECIMAL =
      Pattern.compile(
          "[+-]?(?<digits>[0-9]++\\.?+[0-9]*+|\\.[0-9]++)(?:[eE](?<exponent>[+-]?[0-9]++))?");

  private static final Pattern SPECIAL = Pattern.compile("(?i)nan|[+-]?inf(inity)?");
  private static final int EXPONENT_END = Integer.MAX_VALUE / 2;
  private static final int NEGATIVE = 0x4000;
  private static final Set<Integer> SPECIAL_SIGNS = Set.of(0xC000, 0xD000, 0xF000);

  static SqlException notFinite() {
    return SqlException.notSupported("NaN and infinity in the type numeric");
  }

  @Override
  public BigDecimal parse(String text, Environment environment) {
    return read(text);
  }

  static BigDecimal read(String text) {
    String number = Input.SPACE.trimFrom(text);
    Matcher matcher = DECIMAL.matcher(number);
    if (!matcher.matches()) {
      throw SPECIAL.matcher(number).matches() ? notFinite() : Input.invalid("numeric", text);
    }
    String exponent = matcher.group("exponent");
    // The cost of a conversion grows with the square of the digits, so the limits come first.
    if (number.length() > Numerics.INTEGER_DIGITS_MAX + Numerics.SCALE_MAX + 2
        || (exponent != null && Math.abs(Double.parseDouble(exponent)) >= EXPONENT_END)) {
      throw Numerics.overflow();
    }
    return Numerics.of(new BigDecimal(number));
  }

  @Override
  public String format(BigDecimal value, Environment environment) {
    return value.toPlainString();
  }

  @Override
  public BigDecimal decode(ByteBuffer in, Environment environment) {
    int count = in.getChar();
    int weight = in.getShort();
    int sign = in.getChar();
    int scale = in.getChar();
    if (SPECIAL_SIGNS.contains(sign)) {
      throw notFinite();
    }
    boolean isValid = (sign == 0 || sign == NEGATIVE) && scale <= Numerics.SCALE_MAX;
    StringBuilder digits = new StringBuilder(sign == 0 ? "0" : "-0");
    for (int i = 0; i < count; i++) {
      int digit = in.getChar();
      isValid &= digit < 10_000;
      digits.append(Strings.padStart(Integer.toString(digit), 4, '0'));
    }
    if (!isValid) {
      throw SqlState.INVALID_BINARY_REPRESENTATION.error("invalid external \"numeric\" value");
    }
    BigDecimal value = new BigDecimal(new BigInteger(digits.toString()), 4 * (count - weight - 1));
    return value.setScale(scale, RoundingMode.DOWN);
  }

  @Override
  public void encode(BigDecimal value, ByteWriter out, Environment environment) {
    int fractionCount = (value.scale() + 3) / 4;
    String digits = value.abs().setScale(4 * fractionCount).unscaledValue().toString();
    int count = (digits.length() + 3) / 4;
    int weight = value.signum() == 0 ? 0 : count - fractionCount - 1;
    digits = Strings.padStart(digits, 4 * count, '0');
    while (count > 0 && digits.startsWith("0000", 4 * count - 4)) {
      count--;
    }
    out.u16(count).u16(weight).u16(value.signum() < 0 ? NEGATIVE : 0).u16(value.scale());
    for (int i = 0; i < count; i++) {
      out.u16(Integer.parseInt(digits, 4 * i, 4 * i + 4, 10));
    }
  }

  @Override
  public int compare(BigDecimal left, BigDecimal right) {
    return left.compareTo(right);
  }

  @Override
  public Object hashKey(BigDecimal value) {
    return Numerics.trim(value);
  }
}
