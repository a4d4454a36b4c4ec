package dev.isochrone.sql.schema;

import static java.util.Objects.requireNonNull;

import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.type.Interval;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.TsVector;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts SQL values to components of keys. Equal values get equal components, and the components
 * sort like the values, if {@link #keepsOrder} says so.
 *
 * <p>In an index, text in a language's order is bytes: its sort key of ICU 79, and then its UTF-8
 * if the collation is deterministic. {@code citext} is lowered first, and is always bytes.
 */
public final class KeyValues {
  private static final int BPCHAR_MODIFIER_OFFSET = 4;
  private static final BigInteger MICROS_PER_DAY = BigInteger.valueOf(86_400_000_000L);

  private KeyValues() {}

  public static boolean canIndex(Type type) {
    if (type.needsSqlObjects()) {
      return type.hasSortKey();
    }
    return type.element().isEmpty() && !type.is(Types.JSON) && !type.is(Types.JSONB);
  }

  /**
   * Whether the components of a type sort like its values. Those of enums don't: they are stored by
   * their labels, so that adding a label changes no key. Nor do those of containers, or of {@code
   * "char"}, which is stored as it is printed.
   */
  public static boolean keepsOrder(Type type) {
    return type.category() != 'E' && !type.is(Types.CHAR) && !isContainer(type);
  }

  /** Whether a key of this type consists of the keys of its parts. Only indexes have such keys. */
  public static boolean isContainer(Type type) {
    return type.is(Types.JSONB)
        || type.is(Types.TSVECTOR)
        || type.element().filter(KeyValues::hasKey).isPresent()
        || (type.isComposite() && type.fields().stream().allMatch(field -> hasKey(field.type())));
  }

  private static boolean hasKey(Type type) {
    return canIndex(type) || isContainer(type);
  }

  public static KeyPart encode(Type type, Object value) {
    if (value instanceof Long number) {
      return new KeyPart.Int64(number);
    } else if (type.hasSortKey()) {
      return new KeyPart.Binary(type.sortKey(value));
    } else if (value instanceof String text) {
      return new KeyPart.Text(
          type.is(Types.BPCHAR) ? CharMatcher.is(' ').trimTrailingFrom(text) : text);
    } else if (value instanceof SqlArray array) {
      return new KeyPart.Binary(array(type.element().orElseThrow(), array));
    } else if (value instanceof List<?> row) {
      ByteWriter out = new ByteWriter();
      for (int i = 0; i < row.size(); i++) {
        out.bytes(part(type.fields().get(i).type(), row.get(i)));
      }
      return new KeyPart.Binary(out.toBytes());
    } else if (value instanceof Json json) {
      return new KeyPart.Binary(json(json, new ByteWriter()).toBytes());
    } else if (value instanceof TsVector vector) {
      return new KeyPart.Binary(new ByteWriter().string(vector.text()).toBytes());
    } else if (value instanceof BigDecimal number) {
      return new KeyPart.Binary(decimal(number));
    } else if (value instanceof Number number) {
      // Adding zero turns -0 into 0. NaN is the greatest value, as in PostgreSQL.
      long bits = Double.doubleToLongBits(number.doubleValue() + 0.0);
      // The bits of negative numbers sort in reverse, so all but the sign bit are inverted for
      // them.
      return new KeyPart.Int64(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
    } else if (value instanceof Interval span) {
      BigInteger days = BigInteger.valueOf(span.months() * 30L + span.days());
      BigInteger micros = days.multiply(MICROS_PER_DAY).add(BigInteger.valueOf(span.micros()));
      return new KeyPart.Binary(decimal(new BigDecimal(micros)));
    }
    // A lookup may name a finite time that is too late to be stored, so that no row can have it.
    // Its component sorts after the times of all rows, but before infinity.
    return StoredValues.isTooLate(value)
        ? new KeyPart.Timestamp(Long.MAX_VALUE - 1)
        : KeyPart.of(StoredValues.encode(value));
  }

  /** Only for types that have a {@link StoredValues#keyType}. */
  public static Object decode(Type type, KeyPart part) {
    Object value = requireNonNull(StoredValues.decode(type, part.toValue()));
    if (type.is(Types.BPCHAR) && value instanceof String text) {
      int length = type.modifier() - BPCHAR_MODIFIER_OFFSET;
      return text + " ".repeat(Math.max(0, length - text.codePointCount(0, text.length())));
    }
    return value;
  }

  private static Bytes array(Type element, SqlArray array) {
    ByteWriter out = new ByteWriter().u32(array.lowerBound());
    array.elements().forEach(each -> out.bytes(part(element, each)));
    return out.toBytes();
  }

  private static Bytes part(Type type, @Nullable Object value) {
    return value == null ? Bytes.EMPTY : KeyTuple.encode(Key.of(encode(type, value)));
  }

  private static ByteWriter json(Json json, ByteWriter out) {
    switch (json) {
      case Json.Struct struct -> {
        out.u8('{').varint(struct.members().size());
        struct.members().forEach((name, member) -> json(member, out.string(name)));
      }
      case Json.Array array -> {
        out.u8('[').varint(array.elements().size());
        array.elements().forEach(element -> json(element, out));
      }
      case Json.Decimal number -> out.u8('0').bytes(decimal(number.value()));
      default -> out.u8('"').string(json.format());
    }
    return out;
  }

  /**
   * Encodes a number so that the bytes sort like the numbers, and equal numbers such as 1.5 and
   * 1.50 get equal bytes.
   *
   * <p>It writes the sign, the exponent, the digits and an end mark. The end mark is less than any
   * digit, so 1.5 sorts before 1.55. Negative numbers invert the last three parts, because a
   * greater magnitude must then sort first.
   */
  private static Bytes decimal(BigDecimal value) {
    ByteWriter out = new ByteWriter().u8(value.signum() + 2);
    if (value.signum() != 0) {
      BigDecimal number = value.abs().stripTrailingZeros();
      int inverse = value.signum() < 0 ? -1 : 0;
      out.u32((number.precision() - number.scale()) ^ Integer.MIN_VALUE ^ inverse);
      number.unscaledValue().toString().chars().forEach(digit -> out.u8(digit ^ inverse));
      out.u8(1 ^ inverse);
    }
    return out.toBytes();
  }

  public static KeyPart last(Key key) {
    return key.parts().get(key.parts().size() - 1);
  }

  /** Whether a key is short enough to be stored. */
  public static boolean fits(Key key) {
    long length = 0;
    for (KeyPart part : key.parts()) {
      if (part instanceof KeyPart.Text text) {
        length += text.value().length();
      } else if (part instanceof KeyPart.Binary binary) {
        length += binary.value().length();
      }
    }
    // A character takes at most three bytes, which leaves a quarter for all the rest.
    return length <= KeyTuple.BYTES_MAX / 4 || KeyTuple.encode(key).length() <= KeyTuple.BYTES_MAX;
  }

  /**
   * Whether an index on this type needs the format feature {@code MORE_EXTENSIONS}. Release 0.4.0
   * has these types, but no keys for them.
   */
  public static boolean needsMoreExtensions(Type type) {
    return type.contains(each -> each.is(Types.TSVECTOR) || each.isComposite());
  }
}
