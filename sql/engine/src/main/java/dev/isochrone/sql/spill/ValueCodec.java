package dev.isochrone.sql.spill;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.TextValue;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of running plans, for the temporary files into which rows spill, and for other
 * nodes. A tag names each value's Java class, so a reader needs no types. The constants up to
 * {@code TEXT_VALUE} are these tags.
 */
public final class ValueCodec {
  private static final int NULL = 0;
  private static final int FALSE = 1;
  private static final int TRUE = 2;
  private static final int NATURAL = 3;
  private static final int NEGATIVE = 4;
  private static final int TEXT = 5;
  private static final int SHORT_DECIMAL = 6;
  private static final int DECIMAL = 7;
  private static final int FLOAT = 8;
  private static final int DOUBLE = 9;
  private static final int BYTES = 10;
  private static final int UUID_TAG = 11;
  private static final int JSON = 12;
  private static final int ARRAY = 13;
  private static final int RECORD = 14;
  private static final int KEY = 15;
  private static final int DATE = 16;
  private static final int TIME = 17;
  private static final int TIMESTAMP = 18;
  private static final int INSTANT = 19;
  private static final int INTERVAL = 20;
  private static final int TEXT_VALUE = 21;

  private static final int SHORT_DIGITS_MAX = 18;

  private ValueCodec() {}

  /** Writes the values without their number. */
  @CanIgnoreReturnValue
  public static ByteWriter writeRow(ByteWriter out, @Nullable Object[] row) {
    for (Object value : row) {
      write(out, value);
    }
    return out;
  }

  public static @Nullable Object[] readRow(ByteReader in, int width) {
    @Nullable Object[] row = new Object[width];
    try {
      for (int i = 0; i < width; i++) {
        row[i] = read(in);
      }
    } catch (FormatException e) {
      throw damaged();
    }
    return row;
  }

  /** The rows that fill the rest of the reader. They have at least one value each. */
  public static Iterator<@Nullable Object[]> readRows(ByteReader in, int width) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return in.remaining() > 0;
      }

      @Override
      public @Nullable Object[] next() {
        return readRow(in, width);
      }
    };
  }

  public static SqlException damaged() {
    return SqlState.DATA_CORRUPTED.error("intermediate rows of the statement are damaged");
  }

  @CanIgnoreReturnValue
  public static ByteWriter write(ByteWriter out, @Nullable Object value) {
    return switch (value) {
      case Long number ->
          number >= 0 ? out.u8(NATURAL).varint(number) : out.u8(NEGATIVE).varint(~number);
      case String text -> out.u8(TEXT).string(text);
      case BigDecimal number -> writeDecimal(out, number);
      case Boolean bool -> out.u8(bool ? TRUE : FALSE);
      case Float number -> out.u8(FLOAT).u32(Float.floatToIntBits(number));
      case Double number -> out.u8(DOUBLE).u64(Double.doubleToLongBits(number));
      case Bytes bytes -> out.u8(BYTES).bytes(bytes);
      case UUID uuid ->
          out.u8(UUID_TAG).u64(uuid.getMostSignificantBits()).u64(uuid.getLeastSignificantBits());
      case Json json -> out.u8(JSON).string(json.format());
      case SqlArray array -> writeList(out.u8(ARRAY), array.elements()).u32(array.lowerBound());
      case TextValue other -> out.u8(TEXT_VALUE).u32(other.type().oid()).string(other.text());
      case Key key -> out.u8(KEY).bytes(KeyTuple.encode(key));
      case null -> out.u8(NULL);
      default ->
          value instanceof List<?> fields
              ? writeList(out.u8(RECORD), fields)
              : writeTime(out, value);
    };
  }

  private static ByteWriter writeDecimal(ByteWriter out, BigDecimal number) {
    return number.signum() >= 0 && number.precision() <= SHORT_DIGITS_MAX
        ? out.u8(SHORT_DECIMAL)
            .varint(number.scaleByPowerOfTen(number.scale()).longValue())
            .varint(number.scale())
        : out.u8(DECIMAL)
            .bytes(Bytes.wrap(number.unscaledValue().toByteArray()))
            .varint(number.scale());
  }

  private static ByteWriter writeList(ByteWriter out, List<?> values) {
    out.varint(values.size());
    values.forEach(value -> write(out, value));
    return out;
  }

  private static ByteWriter writeTime(ByteWriter out, Object value) {
    if (value instanceof LocalDate date) {
      return out.u8(DATE).u64(date.toEpochDay());
    } else if (value instanceof LocalTime time) {
      return out.u8(TIME).u64(time.toNanoOfDay());
    } else if (value instanceof LocalDateTime at) {
      return out.u8(TIMESTAMP)
          .u64(at.toEpochSecond(ZoneOffset.UTC))
          .u32(at.get(ChronoField.NANO_OF_SECOND));
    } else if (value instanceof Instant at) {
      return out.u8(INSTANT).u64(at.getEpochSecond()).u32(at.getNano());
    }
    Interval span = (Interval) value;
    return out.u8(INTERVAL).u32(span.months()).u32(span.days()).u64(span.micros());
  }

  public static @Nullable Object read(ByteReader in) throws FormatException {
    int tag = in.u8();
    return switch (tag) {
      case NULL -> null;
      case FALSE, TRUE -> tag == TRUE;
      case NATURAL -> in.varint();
      case NEGATIVE -> ~in.varint();
      case TEXT -> in.string();
      case SHORT_DECIMAL -> BigDecimal.valueOf(in.varint(), (int) in.varint());
      case DECIMAL -> new BigDecimal(new BigInteger(in.bytes().shared()), (int) in.varint());
      case FLOAT -> Float.intBitsToFloat(in.u32());
      case DOUBLE -> Double.longBitsToDouble(in.u64());
      case BYTES -> in.bytes();
      case UUID_TAG -> new UUID(in.u64(), in.u64());
      case JSON -> Json.parse(in.string());
      case ARRAY -> new SqlArray(Arrays.asList(readRow(in, in.count(1))), in.u32());
      case RECORD -> Arrays.asList(readRow(in, in.count(1)));
      case KEY -> KeyTuple.decode(in.bytes());
      case DATE -> LocalDate.ofEpochDay(in.u64());
      case TIME -> LocalTime.ofNanoOfDay(in.u64());
      case TIMESTAMP -> LocalDateTime.ofEpochSecond(in.u64(), in.u32(), ZoneOffset.UTC);
      case INSTANT -> Instant.ofEpochSecond(in.u64(), in.u32());
      case INTERVAL -> new Interval(in.u32(), in.u32(), in.u64());
      case TEXT_VALUE ->
          Types.withOid(in.u32()).orElseThrow(ValueCodec::damaged).fromStoredText(in.string());
      default -> throw FormatException.malformed("a value has the tag " + tag);
    };
  }
}
