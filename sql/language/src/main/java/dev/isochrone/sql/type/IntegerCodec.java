package dev.isochrone.sql.type;

import com.google.common.primitives.Longs;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.sql.error.SqlState;
import java.nio.ByteBuffer;

/** Signed integers of 2, 4 or 8 bytes. */
record IntegerCodec(String name, int length) implements Codec<Long> {
  @Override
  public Long parse(String text, Environment environment) {
    long max = Long.MAX_VALUE >> (Long.SIZE - Byte.SIZE * length);
    return parse(text, name, -max - 1, max);
  }

  static long parse(String text, String type, long min, long max) {
    String number = Input.SPACE.trimFrom(text);
    int start = number.startsWith("-") || number.startsWith("+") ? 1 : 0;
    int end = start;
    while (end < number.length() && number.charAt(end) >= '0' && number.charAt(end) <= '9') {
      end++;
    }
    if (end == start) {
      throw Input.invalid(type, text);
    }
    Long value = Longs.tryParse(number.substring(number.startsWith("+") ? 1 : 0, end));
    if (value == null || value < min || value > max) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
          "value \"%s\" is out of range for type %s", text, type);
    }
    if (end < number.length()) {
      throw Input.invalid(type, text);
    }
    return value;
  }

  @Override
  public String format(Long value, Environment environment) {
    return value.toString();
  }

  @Override
  public Long decode(ByteBuffer in, Environment environment) {
    return length == 2 ? in.getShort() : length == 4 ? in.getInt() : in.getLong();
  }

  @Override
  public void encode(Long value, ByteWriter out, Environment environment) {
    switch (length) {
      case 2 -> out.u16(value.intValue());
      case 4 -> out.u32(value.intValue());
      default -> out.u64(value);
    }
  }

  @Override
  public int compare(Long left, Long right) {
    return left.compareTo(right);
  }
}
