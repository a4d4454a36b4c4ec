package dev.isochrone.sql.batch;

import dev.isochrone.model.document.Value;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One column of a batch of rows: the values of one expression, by row number. A value is
 * <b>small</b> if a {@code long} and a scale stand for it, and sort like it; for example, 12.34 is
 * 1234 with the scale 2. Small values need no object each. Any other value is an object, or null.
 * Not thread-safe.
 */
public final class Vector {
  /** What small values mean. Dates are days, and timestamps are microseconds, as in documents. */
  public enum Kind {
    INTEGER,
    DECIMAL,
    DATE,
    TIMESTAMP,
    BOOL,
    OTHER;

    static Kind of(Type type) {
      if (type.is(Types.INT4) || type.is(Types.INT8) || type.is(Types.INT2)) {
        return INTEGER;
      } else if (type.is(Types.TIMESTAMP) || type.is(Types.TIMESTAMPTZ)) {
        return TIMESTAMP;
      } else if (type.is(Types.NUMERIC)) {
        return DECIMAL;
      }
      return type.is(Types.DATE) ? DATE : type.is(Types.BOOL) ? BOOL : OTHER;
    }
  }

  /** A {@code long} holds all numbers of so many digits. It is also the greatest small scale. */
  static final int DIGITS_MAX = 18;

  private final Type type;
  private final Kind kind;
  private final long[] numbers;

  /** For each row, the scale plus one if its value is small, and otherwise 0. */
  private final byte[] marks;

  private @Nullable Object @Nullable [] objects;

  /** All values are null at first. Set each at most once. */
  Vector(Type type, int size) {
    this.type = type;
    this.kind = Kind.of(type);
    this.numbers = new long[kind == Kind.OTHER ? 0 : size];
    this.marks = new byte[size];
  }

  static Vector repeat(Type type, @Nullable Object value, int size) {
    Vector all = new Vector(type, size);
    all.set(0, value);
    if (all.isSmall(0)) {
      Arrays.fill(all.numbers, all.numbers[0]);
      Arrays.fill(all.marks, all.marks[0]);
    } else if (all.objects != null) {
      Arrays.fill(all.objects, value);
    }
    return all;
  }

  public Kind kind() {
    return kind;
  }

  public boolean isSmall(int row) {
    return marks[row] != 0;
  }

  /** A small value without its decimal point. */
  public long number(int row) {
    return numbers[row];
  }

  public int scale(int row) {
    return marks[row] - 1;
  }

  public boolean isTrue(int row) {
    return isSmall(row) ? numbers[row] != 0 : Boolean.TRUE.equals(get(row));
  }

  /** The value as the object that expressions use. */
  public @Nullable Object get(int row) {
    if (!isSmall(row)) {
      return objects == null ? null : objects[row];
    }
    long number = numbers[row];
    return switch (kind) {
      case INTEGER -> Long.valueOf(number);
      case DECIMAL -> BigDecimal.valueOf(number, scale(row));
      case DATE -> StoredValues.decode(type, new Value.Date((int) number));
      case TIMESTAMP -> StoredValues.decode(type, new Value.Timestamp(number));
      case BOOL -> Boolean.valueOf(number != 0);
      case OTHER -> throw new AssertionError(type);
    };
  }

  /** The values of a row in several vectors. */
  public static @Nullable Object[] row(Vector[] vectors, int row) {
    @Nullable Object[] values = new Object[vectors.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = vectors[i].get(row);
    }
    return values;
  }

  public void setSmall(int row, long number, int scale) {
    numbers[row] = number;
    marks[row] = (byte) (scale + 1);
  }

  /**
   * Sets a row's value, in the small form if it has one. A date or timestamp is small only if its
   * number converts back to the same value.
   */
  public void set(int row, @Nullable Object value) {
    if (value == null) {
      return;
    } else if (kind == Kind.INTEGER && value instanceof Long number) {
      setSmall(row, number, 0);
    } else if (kind == Kind.BOOL && value instanceof Boolean bool) {
      setSmall(row, bool ? 1 : 0, 0);
    } else if (kind == Kind.DECIMAL
        && value instanceof BigDecimal number
        && isSmallScale(number.scale())
        && number.precision() <= DIGITS_MAX) {
      setSmall(row, number.scaleByPowerOfTen(number.scale()).longValue(), number.scale());
    } else if (kind == Kind.DATE
        && StoredValues.encode(value) instanceof Value.Date date
        && value.equals(StoredValues.decode(type, date))) {
      setSmall(row, date.epochDay(), 0);
    } else if (kind == Kind.TIMESTAMP
        && !StoredValues.isTooLate(value)
        && StoredValues.encode(value) instanceof Value.Timestamp time
        && value.equals(StoredValues.decode(type, time))) {
      setSmall(row, time.micros(), 0);
    } else {
      objects = objects == null ? new Object[marks.length] : objects;
      objects[row] = value;
    }
  }

  static boolean isSmallScale(int scale) {
    return scale >= 0 && scale <= DIGITS_MAX;
  }
}
