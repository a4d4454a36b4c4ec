package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Floating-point numbers. The two zeros are equal, and NaN is above all other values. */
enum FloatCodec implements Codec<Number> {
  SINGLE("real", 6),
  DOUBLE("double precision", 15);

  private static final Pattern SPECIAL = Pattern.compile("(?i)[+-]?(inf|infinity|nan)");

  private final String typeName;

  /** How many decimal digits survive a round trip through this type. */
  private final int digits;

  FloatCodec(String typeName, int digits) {
    this.typeName = typeName;
    this.digits = digits;
  }

  @Override
  public Number parse(String text, Environment environment) {
    String number = Input.SPACE.trimFrom(text);
    Matcher decimal = NumericCodec.DECIMAL.matcher(number);
    if (decimal.matches()) {
      Number value = read(number);
      boolean isUnderflow =
          value.doubleValue() == 0
              && CharMatcher.inRange('1', '9').matchesAnyOf(decimal.group("digits"));
      if (isUnderflow || Double.isInfinite(value.doubleValue())) {
        throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
            "\"%s\" is out of range for type %s", text, typeName);
      }
      return value;
    } else if (!SPECIAL.matcher(number).matches()) {
      throw Input.invalid(typeName, text);
    } else if (Ascii.toLowerCase(number).endsWith("nan")) {
      return read("NaN");
    }
    return read(number.startsWith("-") ? "-Infinity" : "Infinity");
  }

  private Number read(String number) {
    if (this == SINGLE) {
      return Float.valueOf(number);
    }
    return Double.valueOf(number);
  }

  @Override
  public String format(Number value, Environment environment) {
    double number = value.doubleValue();
    if (!Double.isFinite(number)) {
      return value.toString();
    }
    String sign = Math.copySign(1, number) < 0 ? "-" : "";
    if (number == 0) {
      return sign + "0";
    }
    BigDecimal decimal = shortest(Math.abs(number));
    int exponent = decimal.precision() - decimal.scale() - 1;
    if (exponent >= -4 && exponent < digits) {
      return sign + decimal.toPlainString();
    }
    return sign
        + decimal.scaleByPowerOfTen(-exponent).toPlainString()
        + String.format(Locale.ROOT, "e%+03d", exponent);
  }

  /**
   * Finds the shortest decimal that is strictly nearer to a positive number than to the neighboring
   * floating-point numbers. Java's own text is not always that decimal, but it is if it has few
   * digits and a moderate size. Otherwise the method tries more and more digits.
   */
  private BigDecimal shortest(double number) {
    float single = (float) number;
    boolean isModerate = number > 1e-30 && number < Math.pow(10, digits);
    if (isModerate) {
      String text = this == SINGLE ? Float.toString(single) : Double.toString(number);
      BigDecimal decimal = new BigDecimal(text).stripTrailingZeros();
      if (decimal.precision() <= digits) {
        return decimal;
      }
    }
    double gapAbove = this == SINGLE ? Math.ulp(single) : Math.ulp(number);
    double previous = this == SINGLE ? Math.nextDown(single) : Math.nextDown(number);
    BigDecimal half = new BigDecimal("0.5");
    BigDecimal exact = new BigDecimal(number);
    BigDecimal low = exact.add(new BigDecimal(previous)).multiply(half);
    BigDecimal high = exact.add(new BigDecimal(gapAbove).multiply(half));
    for (int precision = isModerate ? digits : 1; ; precision++) {
      // At a power of two the gap below is smaller, so the farther candidate may be the valid one.
      for (RoundingMode mode : List.of(RoundingMode.HALF_EVEN, RoundingMode.UP)) {
        BigDecimal candidate = exact.round(new MathContext(precision, mode));
        if (candidate.compareTo(low) > 0 && candidate.compareTo(high) < 0) {
          return candidate.stripTrailingZeros();
        }
      }
    }
  }

  /** Converts with the digits that the type guarantees, so that 0.1 stays 0.1. */
  BigDecimal toNumeric(Number value) {
    if (!Double.isFinite(value.doubleValue())) {
      throw NumericCodec.notFinite();
    }
    MathContext context = new MathContext(digits, RoundingMode.HALF_EVEN);
    return Numerics.of(new BigDecimal(value.doubleValue(), context).stripTrailingZeros());
  }

  @Override
  public Number decode(ByteBuffer in, Environment environment) {
    if (this == SINGLE) {
      return in.getFloat();
    }
    return in.getDouble();
  }

  @Override
  public void encode(Number value, ByteWriter out, Environment environment) {
    if (this == SINGLE) {
      out.u32(Float.floatToIntBits(value.floatValue()));
    } else {
      out.u64(Double.doubleToLongBits(value.doubleValue()));
    }
  }

  @Override
  public int compare(Number left, Number right) {
    return hashKey(left).compareTo(hashKey(right));
  }

  @Override
  public Double hashKey(Number value) {
    return value.doubleValue() + 0.0; // The sum turns -0 into 0.
  }
}
