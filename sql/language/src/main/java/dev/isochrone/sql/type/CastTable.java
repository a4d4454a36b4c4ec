package dev.isochrone.sql.type;

import static dev.isochrone.sql.type.Casts.Use.ASSIGNMENT;
import static dev.isochrone.sql.type.Casts.Use.EXPLICIT;
import static dev.isochrone.sql.type.Casts.Use.IMPLICIT;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The casts between built-in types, as {@code pg_cast} lists them. */
final class CastTable {
  /**
   * A cast, and the least explicit use that may apply it. {@code Cast.RELABEL} leaves the Java
   * object as it is; for example, all integers and OIDs are {@code Long}s.
   */
  record Entry(Casts.Use use, Cast cast) {}

  private static final List<Type> INTEGERS = List.of(Types.INT2, Types.INT4, Types.INT8);

  /** Each of these converts implicitly to the later ones. */
  private static final List<Type> NUMBERS =
      List.of(Types.INT2, Types.INT4, Types.INT8, Types.NUMERIC, Types.FLOAT4, Types.FLOAT8);

  private final Map<List<Integer>, Entry> entries = new HashMap<>();

  CastTable() {
    addNumbers();
    addOids();
    addStrings();
    addTimes();
    addJson();
    addNetworks();
    addBits();
  }

  Optional<Entry> find(Type from, Type to) {
    return Optional.ofNullable(entries.get(List.of(from.oid(), to.oid())));
  }

  private void addNumbers() {
    for (Type from : NUMBERS) {
      for (Type to : NUMBERS) {
        boolean isWidening = NUMBERS.indexOf(from) < NUMBERS.indexOf(to);
        add(
            from,
            to,
            isWidening ? IMPLICIT : ASSIGNMENT,
            isWidening && INTEGERS.contains(to) ? Cast.RELABEL : toNumber(to));
      }
    }
    add(Types.INT4, Types.BOOL, EXPLICIT, (value, environment) -> (Long) value != 0);
    add(Types.BOOL, Types.INT4, EXPLICIT, (value, environment) -> (Boolean) value ? 1L : 0L);
  }

  private static Cast toNumber(Type to) {
    if (INTEGERS.contains(to)) {
      return (value, environment) -> toInteger(to, (Number) value);
    } else if (to.is(Types.NUMERIC)) {
      return (value, environment) -> toNumeric((Number) value);
    }
    return (value, environment) -> {
      Number number = (Number) value;
      if (value instanceof BigDecimal) {
        return to.parse(value.toString(), environment);
      } else if (to.is(Types.FLOAT8)) {
        return number.doubleValue();
      }
      double exact = number.doubleValue();
      return (float) Numerics.checkFloat(number.floatValue(), Double.isInfinite(exact), exact == 0);
    };
  }

  private static long toInteger(Type to, Number value) {
    if (value instanceof BigDecimal decimal) {
      return Numerics.round(to, decimal);
    }
    return value instanceof Long integer
        ? Numerics.fit(to, integer)
        : Numerics.round(to, value.doubleValue());
  }

  private static BigDecimal toNumeric(Number value) {
    if (value instanceof BigDecimal decimal) {
      return Numerics.of(decimal);
    } else if (value instanceof Long integer) {
      return BigDecimal.valueOf(integer);
    }
    return (value instanceof Float ? FloatCodec.SINGLE : FloatCodec.DOUBLE).toNumeric(value);
  }

  private void addOids() {
    for (Type oid :
        List.of(
            Types.OID,
            Types.REGCLASS,
            Types.REGTYPE,
            Types.REGPROC,
            Types.REGPROCEDURE,
            Types.REGNAMESPACE,
            Types.REGROLE,
            Types.REGCONFIG)) {
      add(oid, Types.OID, IMPLICIT, Cast.RELABEL);
      add(Types.OID, oid, IMPLICIT, Cast.RELABEL);
      add(Types.INT2, oid, IMPLICIT, (value, environment) -> (Long) value & OidCodec.MAX);
      add(Types.INT4, oid, IMPLICIT, (value, environment) -> (Long) value & OidCodec.MAX);
      add(Types.INT8, oid, IMPLICIT, (value, environment) -> toOid((Long) value));
      add(oid, Types.INT4, ASSIGNMENT, (value, environment) -> (long) ((Long) value).intValue());
      add(oid, Types.INT8, ASSIGNMENT, Cast.RELABEL);
    }
    Cast byName = (value, environment) -> environment.oidOf(Types.REGCLASS.oid(), (String) value);
    add(Types.TEXT, Types.REGCLASS, IMPLICIT, byName);
    add(Types.VARCHAR, Types.REGCLASS, IMPLICIT, byName);
  }

  private static long toOid(long value) {
    if (value < 0 || value > OidCodec.MAX) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("OID out of range");
    }
    return value;
  }

  private void addStrings() {
    // The hash key of a char(n) is its text without trailing spaces.
    Cast trim = (value, environment) -> Types.BPCHAR.hashKey(value);
    Cast toName = (value, environment) -> Types.NAME.parse((String) value, environment);
    List<Type> strings = List.of(Types.TEXT, Types.VARCHAR, Types.BPCHAR);
    for (Type string : strings) {
      Cast toText = string.is(Types.BPCHAR) ? trim : Cast.RELABEL;
      strings.forEach(other -> add(string, other, IMPLICIT, toText));
      add(string, Types.NAME, IMPLICIT, string.is(Types.BPCHAR) ? toName.andThen(trim) : toName);
      add(
          string,
          Types.CHAR,
          ASSIGNMENT,
          (value, environment) -> Types.CHAR.parse((String) value, environment));
      add(Types.NAME, string, string.is(Types.TEXT) ? IMPLICIT : ASSIGNMENT, Cast.RELABEL);
      add(Types.CHAR, string, string.is(Types.TEXT) ? IMPLICIT : ASSIGNMENT, Cast.RELABEL);
      add(Types.BOOL, string, ASSIGNMENT, (value, environment) -> value.toString());
    }
    add(Types.PG_NODE_TREE, Types.TEXT, IMPLICIT, Cast.RELABEL);
    add(Types.CITEXT, Types.TEXT, IMPLICIT, Cast.RELABEL);
    add(Types.CITEXT, Types.VARCHAR, IMPLICIT, Cast.RELABEL);
    add(Types.BPCHAR, Types.CITEXT, ASSIGNMENT, trim);
    add(Types.BOOL, Types.CITEXT, ASSIGNMENT, (value, environment) -> value.toString());
    add(
        Types.CHAR,
        Types.INT4,
        EXPLICIT,
        (value, environment) -> (long) CharCodec.toByte((String) value));
    add(
        Types.INT4,
        Types.CHAR,
        EXPLICIT,
        (value, environment) -> CharCodec.of((byte) Numerics.fit(Types.CHAR, (Long) value)));
  }

  private void addTimes() {
    Cast midnight = (value, environment) -> Times.midnight((LocalDate) value);
    Cast check = (value, environment) -> Times.check((LocalDateTime) value);
    Cast toInstant =
        (value, environment) -> Times.toInstant((LocalDateTime) value, environment.timeZone());
    Cast toLocal = (value, environment) -> Times.toLocal((Instant) value, environment.timeZone());
    Cast toDate = (value, environment) -> Times.check(((LocalDateTime) value).toLocalDate());
    Cast toTime = (value, environment) -> timeOf((LocalDateTime) value);
    add(Types.DATE, Types.TIMESTAMP, IMPLICIT, midnight.andThen(check));
    add(Types.DATE, Types.TIMESTAMPTZ, IMPLICIT, midnight.andThen(toInstant));
    add(Types.TIMESTAMP, Types.TIMESTAMPTZ, IMPLICIT, toInstant);
    add(Types.TIMESTAMP, Types.DATE, ASSIGNMENT, toDate);
    add(Types.TIMESTAMP, Types.TIME, ASSIGNMENT, toTime);
    add(Types.TIMESTAMPTZ, Types.TIMESTAMP, ASSIGNMENT, toLocal.andThen(check));
    add(Types.TIMESTAMPTZ, Types.DATE, ASSIGNMENT, toLocal.andThen(toDate));
    add(Types.TIMESTAMPTZ, Types.TIME, ASSIGNMENT, toLocal.andThen(toTime));
    add(
        Types.TIME,
        Types.INTERVAL,
        IMPLICIT,
        (value, environment) -> new Interval(0, 0, Times.toMicros((LocalTime) value)));
    add(
        Types.INTERVAL,
        Types.TIME,
        ASSIGNMENT,
        (value, environment) -> Times.time(Math.floorMod(((Interval) value).micros(), Times.DAY)));
  }

  private static LocalTime timeOf(LocalDateTime timestamp) {
    if (!Times.isFinite(timestamp)) {
      throw SqlException.notSupported("the time of day of an infinite timestamp");
    }
    return timestamp.toLocalTime();
  }

  private void addNetworks() {
    add(Types.CIDR, Types.INET, IMPLICIT, Cast.RELABEL);
    add(Types.INET, Types.CIDR, ASSIGNMENT, (value, environment) -> ((Inet) value).network());
    for (Type string : List.of(Types.TEXT, Types.VARCHAR, Types.BPCHAR)) {
      add(Types.INET, string, ASSIGNMENT, (value, environment) -> ((Inet) value).textWithPrefix());
    }
  }

  private void addBits() {
    add(Types.BIT, Types.VARBIT, IMPLICIT, Cast.RELABEL);
    add(Types.VARBIT, Types.BIT, IMPLICIT, Cast.RELABEL);
    for (Type to : List.of(Types.INT4, Types.INT8)) {
      add(Types.BIT, to, EXPLICIT, (value, environment) -> BitCodec.toInteger((String) value, to));
    }
  }

  private void addJson() {
    add(
        Types.TEXT.array(),
        Types.HSTORE,
        EXPLICIT,
        (value, environment) -> Hstore.of(((SqlArray) value).elements()));
    add(Types.HSTORE, Types.JSON, EXPLICIT, (value, environment) -> ((Hstore) value).json());
    add(
        Types.HSTORE,
        Types.JSONB,
        EXPLICIT,
        (value, environment) -> Json.parse(((Hstore) value).json()));
    add(Types.JSON, Types.JSONB, ASSIGNMENT, (value, environment) -> Json.parse((String) value));
    add(Types.JSONB, Types.JSON, ASSIGNMENT, (value, environment) -> ((Json) value).format());
    add(
        Types.JSONB,
        Types.BOOL,
        EXPLICIT,
        (value, environment) -> expect(Json.Bool.class, (Json) value, Types.BOOL).value());
    for (Type to : NUMBERS) {
      Cast toDecimal = (value, environment) -> expect(Json.Decimal.class, (Json) value, to).value();
      add(Types.JSONB, to, EXPLICIT, toDecimal.andThen(toNumber(to)));
    }
  }

  private static <T extends Json> T expect(Class<T> kind, Json value, Type to) {
    if (!kind.isInstance(value)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "cannot cast jsonb %s to type %s", value.typeName(), to);
    }
    return kind.cast(value);
  }

  private void add(Type from, Type to, Casts.Use use, Cast cast) {
    entries.put(List.of(from.oid(), to.oid()), new Entry(use, cast));
  }
}
