package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Strings;
import dev.isochrone.sql.error.SqlException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The function {@code to_char} for numbers. It supports the templates that have digits, group
 * separators and a point, such as {@code FM$999,990.00}. A template may begin with {@code FM}, a
 * currency sign and {@code S}, and may end with {@code %}. In a template, {@code 9} is an optional
 * digit, {@code 0} is a digit that is always printed, {@code S} asks for a sign, and {@code FM}
 * turns padding off.
 */
final class NumberPrinter {
  private static final Pattern TEMPLATE =
      Pattern.compile(
          "(?i)(?<fm>FM)?(?<prefix>[$€£¥]? ?)(?<sign>S)?(?<whole>[90][90,G ]{0,200})(?<![,G ])(?:[.D](?<fraction>[90]{1,200}))?(?<suffix> ?[%€]?)");

  private final Matcher template;
  private final String wholePattern;
  private final String fractionPattern;
  private final boolean isUnpadded;

  private NumberPrinter(String text) {
    template = TEMPLATE.matcher(text);
    if (!template.matches()) {
      throw SqlException.notSupported("the number template \"" + text + "\"");
    }
    wholePattern = Ascii.toUpperCase(template.group("whole")).replace('G', ',');
    fractionPattern = Strings.nullToEmpty(template.group("fraction"));
    isUnpadded = template.group("fm") != null;
  }

  static void define(Overloads overloads) {
    for (String type : List.of("int4", "int8", "numeric", "float4", "float8")) {
      overloads.add(
          "to_char(" + type + ", text) text",
          (Number value, String template) -> new NumberPrinter(template).print(value));
    }
  }

  private String print(Number value) {
    int scale = fractionPattern.length();
    if (value instanceof Long || value instanceof BigDecimal) {
      BigDecimal exact =
          value instanceof BigDecimal decimal ? decimal : BigDecimal.valueOf(value.longValue());
      BigDecimal rounded = exact.setScale(scale, RoundingMode.HALF_UP);
      return print(rounded.abs().toPlainString(), rounded.signum() < 0);
    }
    double number = value.doubleValue();
    int digits = value instanceof Float ? 6 : 15;
    // A float4 has 6 reliable digits, and a float8 has 15. The negated test also refuses NaN.
    if (!(Math.max(1, Math.rint(Math.abs(number))) < Math.pow(10, digits - scale))) {
      throw SqlException.notSupported("to_char with more digits than a floating-point number has");
    }
    BigDecimal rounded = new BigDecimal(Math.abs(number)).setScale(scale, RoundingMode.HALF_EVEN);
    return print(rounded.toPlainString(), Math.copySign(1, number) < 0);
  }

  /**
   * Lays out a number that has no sign and is already rounded to the template's scale. A number
   * that is too large for the template prints as {@code #} signs.
   */
  private String print(String number, boolean isNegative) {
    int scale = fractionPattern.length();
    String whole = scale == 0 ? number : number.substring(0, number.length() - scale - 1);
    String fraction = number.substring(number.length() - scale);
    String places = CharMatcher.anyOf("90").retainFrom(wholePattern);
    if (whole.length() > places.length()) {
      whole = "#".repeat(places.length());
      fraction = "#".repeat(scale);
    }
    if (isUnpadded) {
      int needed = CharMatcher.is('0').trimTrailingFrom(fraction).length();
      fraction = fraction.substring(0, Math.max(needed, fractionPattern.lastIndexOf('0') + 1));
    }
    if (places.contains("0")) {
      whole = Strings.padStart(whole, places.length() - places.indexOf('0'), '0');
    } else if (whole.equals("0") && !fraction.isEmpty()) {
      whole = "";
    }
    String sign = isNegative ? "-" : template.group("sign") != null ? "+" : isUnpadded ? "" : " ";
    return template.group("prefix")
        + layOut(whole, sign)
        + (scale == 0 ? "" : "." + fraction)
        + template.group("suffix");
  }

  /** Fills the pattern from the right. The sign stands right before the first digit. */
  private String layOut(String digits, String sign) {
    StringBuilder text = new StringBuilder();
    int at = wholePattern.length();
    for (int left = digits.length(); left > 0; ) {
      char pattern = wholePattern.charAt(--at);
      text.insert(0, pattern == '9' || pattern == '0' ? digits.charAt(--left) : pattern);
    }
    String unused = wholePattern.substring(0, at);
    return (isUnpadded ? CharMatcher.is(' ').retainFrom(unused) : " ".repeat(at)) + sign + text;
  }
}
