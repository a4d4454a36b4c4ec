package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The type {@code interval}. */
final class IntervalCodec implements Codec<Interval> {
  @Override
  public Interval parse(String text, Environment environment) {
    return new IntervalParser(text, IntervalFields.ALL).parse();
  }

  @Override
  public String format(Interval value, Environment environment) {
    if (environment.styles().hasIsoIntervals()) {
      return iso(value);
    }
    List<String> parts = new ArrayList<>();
    add(parts, value.months() / 12, "year");
    add(parts, value.months() % 12, "mon");
    add(parts, value.days(), "day");
    if (value.micros() != 0 || parts.isEmpty()) {
      parts.add((value.micros() < 0 ? "-" : plus(parts)) + TimeCodecs.clock(value.micros()));
    }
    return String.join(" ", parts);
  }

  private static String iso(Interval value) {
    long micros = value.micros();
    String date =
        isoPart(value.months() / 12, 0, 'Y')
            + isoPart(value.months() % 12, 0, 'M')
            + isoPart(value.days(), 0, 'D');
    if (micros == 0) {
      return date.isEmpty() ? "PT0S" : "P" + date;
    }
    return "P"
        + date
        + "T"
        + isoPart(micros / Times.HOUR, 0, 'H')
        + isoPart(micros / Times.MINUTE % 60, 0, 'M')
        + isoPart(micros % Times.MINUTE, 6, 'S');
  }

  private static String isoPart(long count, int scale, char unit) {
    return count == 0
        ? ""
        : BigDecimal.valueOf(count, scale).stripTrailingZeros().toPlainString() + unit;
  }

  private static void add(List<String> parts, int count, String unit) {
    if (count != 0) {
      parts.add((count < 0 ? "" : plus(parts)) + count + " " + unit + (count == 1 ? "" : "s"));
    }
  }

  /** A positive part has a sign if it follows a negative one. */
  private static String plus(List<String> parts) {
    return !parts.isEmpty() && parts.get(parts.size() - 1).startsWith("-") ? "+" : "";
  }

  @Override
  public Interval decode(ByteBuffer in, Environment environment) {
    long micros = in.getLong();
    int days = in.getInt();
    return new Interval(in.getInt(), days, micros);
  }

  @Override
  public void encode(Interval value, ByteWriter out, Environment environment) {
    out.u64(value.micros()).u32(value.days()).u32(value.months());
  }

  @Override
  public int compare(Interval left, Interval right) {
    return left.span().compareTo(right.span());
  }

  @Override
  public Object hashKey(Interval value) {
    return value.span();
  }
}
