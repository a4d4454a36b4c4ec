package dev.isochrone.model.document;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Utf8;
import java.math.BigDecimal;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/** A typed value of a document. Its {@code toString} shows user data, so it must not be logged. */
public sealed interface Value {
  /** The number that marks the type in an encoded document. */
  int tag();

  /** The null value. A field with this value is present. */
  enum Null implements Value {
    NULL;

    @Override
    public int tag() {
      return ValueType.NULL.tag();
    }
  }

  /** A boolean. */
  record Bool(boolean value) implements Value {
    @Override
    public int tag() {
      return ValueType.BOOL.tag();
    }
  }

  /** A 64-bit integer. */
  record Int64(long value) implements Value {
    @Override
    public int tag() {
      return ValueType.INT64.tag();
    }
  }

  /** A 64-bit floating-point number. All NaNs are equal; 0.0 and -0.0 differ, as do their bytes. */
  record Float64(double value) implements Value {
    @Override
    public int tag() {
      return ValueType.DOUBLE.tag();
    }
  }

  /**
   * An exact decimal number. 1.0 and 1.00 differ, as do their bytes. The scale is -6144 to 6144,
   * and the unscaled value has at most 64 bytes.
   */
  record Decimal(BigDecimal value) implements Value {
    static final int SCALE_MAX = 6144;
    static final int UNSCALED_BYTES_MAX = 64;

    public Decimal {
      if (Math.abs((long) value.scale()) > SCALE_MAX
          || (value.precision() > UNSCALED_BYTES_MAX
              && value.unscaledValue().toByteArray().length > UNSCALED_BYTES_MAX)) {
        throw new IllegalArgumentException(
            "the decimal exceeds scale " + SCALE_MAX + " or " + UNSCALED_BYTES_MAX + " bytes");
      }
    }

    @Override
    public int tag() {
      return ValueType.DECIMAL.tag();
    }
  }

  /** A text without unpaired surrogates, so that different texts have different UTF-8 bytes. */
  record Text(String value) implements Value {
    public Text {
      Utf8.requireWellFormed(value);
    }

    @Override
    public int tag() {
      return ValueType.STRING.tag();
    }
  }

  /** A sequence of bytes. */
  record Binary(Bytes value) implements Value {
    @Override
    public int tag() {
      return ValueType.BYTES.tag();
    }
  }

  /** A UUID of any version. */
  record Uuid(UUID value) implements Value {
    @Override
    public int tag() {
      return ValueType.UUID.tag();
    }
  }

  /** A point in time, in microseconds since 1970-01-01 UTC. */
  record Timestamp(long micros) implements Value {
    @Override
    public int tag() {
      return ValueType.TIMESTAMP.tag();
    }
  }

  /** A day of the calendar without a time zone, in days since 1970-01-01. */
  record Date(int epochDay) implements Value {
    @Override
    public int tag() {
      return ValueType.DATE.tag();
    }
  }

  /** A list of values of any types. */
  record Listing(List<Value> values) implements Value {
    public Listing {
      values = List.copyOf(values);
    }

    @Override
    public int tag() {
      return ValueType.LIST.tag();
    }
  }

  /** A map from names to values, in ascending order of the names' UTF-8 bytes. */
  record Mapping(SortedMap<String, Value> fields) implements Value {
    public Mapping {
      fields = Document.sorted(fields);
    }

    @Override
    public int tag() {
      return ValueType.MAP.tag();
    }
  }

  /** A value whose type was added by a newer release. It is kept and written back unchanged. */
  record Unknown(int tag, Bytes content) implements Value {
    public Unknown {
      if (tag < 0 || tag > 255 || ValueType.tagged(tag).isPresent()) {
        throw new IllegalArgumentException(
            "tag " + tag + " belongs to a known type or is out of range");
      }
    }
  }
}
