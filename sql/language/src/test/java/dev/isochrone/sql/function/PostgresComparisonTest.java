package dev.isochrone.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Oracle.Result;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.sql.type.Cast;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Runs every input function, cast and routine here and in PostgreSQL. {@code -Drounds=100} draws
 * more values, and {@code -Droutines=REGEX} selects routines.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Each test calls begin with its seed.
class PostgresComparisonTest {
  private static final int ROUNDS = Integer.getInteger("rounds", 2);
  private static final List<String> ZONES = List.of("UTC", "America/New_York", "Asia/Kolkata");
  private static final List<Type> ELEMENTS = List.of(Types.INT4, Types.TEXT, Types.NUMERIC);

  /**
   * PostgreSQL lacks these, has them only as keywords or for rows, or computes them from the
   * moment.
   */
  private static final Pattern NOT_CALLED =
      Pattern.compile(
          "current_.*|localtime.*|statement_timestamp|.*_record(set)?|isochrone_.*|uuid_extract_.*");

  /** The C library and the JDK may round the last bit of these differently. */
  private static final Pattern INEXACT =
      Pattern.compile("a?(sin|cos|tan)[h2]?|cot|cbrt|\\|\\|/|exp|ln|log|log10|pow|power|\\^");

  /** Differences that we accept. */
  private static final List<Pattern> KNOWN =
      Stream.of(
              // PostgreSQL has further overloads for types that we lack.
              "NULL(?!::).*postgres: ERROR 42725",
              // We lack headlines of JSON.
              "ts_headline.*::json.*ours: +ERROR 42883",
              // Only a session has the form for two texts, because it needs a setting.
              "^NULL @@ NULL\\s.*ours: +ERROR 42725",
              "^NULL\\S* (varying )?@@ NULL(\\s|::(text|character|name|\"(bp)?char\")).*postgres: \\(\\).*ours: +ERROR 42883",
              // At the ends of the ranges we fail, where PostgreSQL mostly overflows silently.
              "(29427[67]|5874897|4714-11-24|2147483648 days|make_interval).*ours: +ERROR 22008",
              "(age|timezone)\".*infinity.*ours: +ERROR",
              "width_bucket.*ours: +ERROR 22003",
              // Of two invalid arguments, we report the other one.
              "regexp_.*postgres: ERROR 22023.*ours: +ERROR 2201B",
              // PostgreSQL overflows, or makes invalid UTF-8.
              "2562047788 hours.*::time |::time .*2562047788 hours",
              "\"char\"::(bpchar|character\\()",
              // PostgreSQL skips stray punctuation.
              "[\\[{(].*::interval.*ours: +ERROR 22007",
              "\\d{4}-\\d\\d-.*::macaddr.*ours: +ERROR 22P02",
              "::oidvector.*ours: +ERROR 22P02",
              // We treat vectors as plain arrays.
              "vector::.*\\[]|\\(.*vector")
          .map(regex -> Pattern.compile(regex, Pattern.DOTALL))
          .toList();

  /** An argument. Its text is null for NULL. */
  private record Value(Type type, @Nullable String text) {
    String sql() {
      return (text == null ? "NULL" : Names.literal(text))
          + (type.is(Types.UNKNOWN) ? "" : "::" + type.displayName());
    }
  }

  @AutoClose private final Postgres postgres;
  @AutoClose private final Connection connection;
  private Random random;
  private Samples samples;
  private Oracle oracle;

  PostgresComparisonTest() throws IOException, SQLException {
    postgres = Postgres.start();
    connection = DriverManager.getConnection(postgres.newDatabase("C"));
  }

  private void begin(long seed) throws IOException, SQLException {
    random = new Random(seed);
    samples = new Samples(random);
    oracle = new Oracle(connection, ZONES.get(Math.floorMod(seed, ZONES.size())));
  }

  @AfterEach
  void assertNoDifferences() throws SQLException {
    connection.rollback();
    oracle
        .differences()
        .removeIf(each -> KNOWN.stream().anyMatch(known -> known.matcher(each.toString()).find()));
    assertThat(oracle.differences())
        .withFailMessage(() -> Joiner.on('\n').join(oracle.differences()))
        .isEmpty();
  }

  @ForSeeds(9)
  void input_edgeAndRandomTexts_isReadAsInPostgres(long seed) throws IOException, SQLException {
    begin(seed);
    for (Type type : samples.types()) {
      samples.listed(type.name()).forEach(text -> compareInput(type, text));
      for (int i = 0; i < 10 * ROUNDS; i++) {
        compareInput(type, samples.draw(type));
      }
    }
  }

  @ForSeeds(9)
  void input_damagedTexts_neverGivesAnotherValue(long seed) throws IOException, SQLException {
    begin(seed);
    for (Type type : samples.types()) {
      for (int i = 0; i < 10 * ROUNDS; i++) {
        compareInput(type, samples.damage(samples.draw(type)));
      }
    }
    oracle.differences().removeIf(Oracle.Difference::hasError);
  }

  @ForSeeds(9)
  void casts_betweenAllTypes_convertAsInPostgres(long seed) throws IOException, SQLException {
    begin(seed);
    for (Type from : samples.types()) {
      for (Type to : targets()) {
        int rounds = Casts.find(from, to, Casts.Use.EXPLICIT).isPresent() ? ROUNDS : 1;
        for (int i = 0; i < rounds; i++) {
          Value value = valid(from, () -> samples.draw(from));
          oracle.compare(
              value.sql() + "::" + to.displayName(),
              () -> Result.of(to, convert(value, to, Casts.Use.EXPLICIT)));
        }
      }
    }
  }

  @ForSeeds(9)
  void routines_withEdgeAndRandomValues_computeAsInPostgres(long seed)
      throws IOException, SQLException {
    begin(seed);
    for (Overload overload : overloads()) {
      for (int i = 0; i < ROUNDS; i++) {
        List<Type> types = argumentTypes(overload.signature());
        int rowCount = overload.kind() == Overload.Kind.AGGREGATE ? random.nextInt(1, 5) : 1;
        compareCall(
            overload.signature().name(),
            types,
            Stream.generate(() -> arguments(overload.signature(), types)).limit(rowCount).toList());
      }
    }
  }

  @ForSeeds(9)
  void resolution_withOtherTypes_choosesAsPostgres(long seed) throws IOException, SQLException {
    begin(seed);
    for (Overload overload : overloads()) {
      for (int i = 0; i < ROUNDS; i++) {
        List<Type> types = argumentTypes(overload.signature()).stream().map(this::vary).toList();
        compareCall(
            overload.signature().name(),
            types,
            List.of(types.stream().map(type -> new Value(type, null)).toList()));
      }
    }
  }

  @Test
  void isImmutable_anyFunction_isNeverBolderThanPostgres() throws IOException, SQLException {
    begin(1);
    List<String> bolder = new ArrayList<>();
    try (var query =
        connection.prepareStatement(
            "SELECT FROM pg_proc p LEFT JOIN pg_operator ON oprcode = p.oid WHERE ? IN (proname, oprname) AND (proargtypes::text = ? OR ?) HAVING bool_and(provolatile <> 'i')")) {
      for (Overload overload : Routines.BUILT_IN.overloads()) {
        Signature signature = overload.signature();
        List<Type> types = argumentTypes(signature);
        Type result =
            signature.result() instanceof Parameter.Concrete concrete
                ? concrete.type()
                : Types.UNKNOWN;
        Routine.Scalar body = (arguments, environment) -> null;
        if (overload.kind() == Overload.Kind.SCALAR
            && Immutability.isImmutable(
                new Routine(
                    signature.name(),
                    types,
                    result,
                    signature.isStrict(),
                    signature.isVolatile(),
                    body))) {
          query.setString(1, signature.name());
          query.setString(2, Joiner.on(' ').join(Lists.transform(types, Type::oid)));
          query.setBoolean(
              3, !signature.parameters().stream().allMatch(Parameter.Concrete.class::isInstance));
          if (query.executeQuery().next()) {
            bolder.add(signature.name() + types);
          }
        }
      }
    }
    assertThat(bolder).isEmpty();
  }

  private static List<Overload> overloads() {
    return Routines.BUILT_IN.overloads().stream()
        .filter(overload -> !overload.signature().isVolatile())
        .filter(overload -> !overload.signature().name().contains("."))
        .filter(overload ->
            overload.signature().parameters().stream().noneMatch(Parameter::isOfExtension))
        .filter(overload -> !NOT_CALLED.matcher(overload.signature().name()).matches())
        .filter(
            overload -> overload.signature().name().matches(System.getProperty("routines", ".*")))
        .filter(overload -> !overload.signature().parameters().contains(Parameter.Pseudo.ANYENUM))
        .filter(overload ->
            overload.signature().parameters().stream()
                .noneMatch(type -> type.is(Types.RECORD) || type.is(Types.ACLITEM)))
        .toList();
  }

  private List<Type> targets() {
    List<Type> targets = new ArrayList<>(samples.types());
    targets.remove(Types.UNKNOWN);
    for (Type type :
        List.of(
            Types.VARCHAR,
            Types.BPCHAR,
            Types.VARCHAR.array(),
            Types.NUMERIC,
            Types.TIME,
            Types.TIMESTAMP,
            Types.TIMESTAMPTZ)) {
      targets.add(Types.withModifiers(type, List.of(2)));
    }
    for (List<Integer> digits : List.of(List.of(12, 2), List.of(3, -2), List.of(2, 4))) {
      targets.add(Types.withModifiers(Types.NUMERIC, digits));
    }
    for (List<Integer> fields :
        List.of(
            List.of(0x7FFF, 1), List.of(0x4), List.of(0x8), List.of(0x408), List.of(0x1800, 0))) {
      targets.add(Types.withModifiers(Types.INTERVAL, fields));
    }
    return targets;
  }

  private List<Type> argumentTypes(Signature signature) {
    Type element = samples.oneOf(ELEMENTS);
    List<Type> known = samples.types().stream().filter(type -> !type.is(Types.UNKNOWN)).toList();
    List<Type> types = new ArrayList<>();
    for (int i = 0;
        i < signature.parameters().size() + (signature.isVariadic() ? random.nextInt(3) : 0);
        i++) {
      if (signature.parameter(i) instanceof Parameter.Concrete concrete) {
        types.add(concrete.type());
      } else if (signature.parameter(i) == Parameter.Pseudo.ANY) {
        types.add(samples.oneOf(known));
      } else {
        types.add(
            signature.parameter(i).toString().matches("ANY(COMPATIBLE)?ARRAY")
                ? element.array()
                : element);
      }
    }
    return types;
  }

  /** Keeps a type, or draws an unknown, a related or any other one. */
  private Type vary(Type type) {
    List<Type> related =
        samples.types().stream().filter(other -> other.category() == type.category()).toList();
    return samples.oneOf(
        List.of(
            type,
            Types.UNKNOWN,
            samples.oneOf(samples.types()),
            related.isEmpty() ? type : samples.oneOf(related)));
  }

  private List<Value> arguments(Signature signature, List<Type> types) {
    List<Value> values = new ArrayList<>();
    for (Type type : types) {
      List<String> special = samples.listed(signature.name() + "/" + values.size());
      if (random.nextInt(20) == 0 || samples.listed(type.name()).isEmpty()) {
        values.add(new Value(type, null));
      } else if (type.is(Types.TEXT) && !special.isEmpty()) {
        values.add(new Value(type, samples.oneOf(special)));
      } else if (type.is(Types.INT4) && types.contains(Types.TEXT)) {
        // A large count could make a text of a gigabyte.
        values.add(new Value(type, Integer.toString(random.nextInt(-3, 13))));
      } else {
        values.add(valid(type, () -> samples.draw(type)));
      }
    }
    return values;
  }

  private Value valid(Type type, Supplier<String> texts) {
    while (true) {
      String text = texts.get();
      try {
        type.parse(text, oracle.environment());
        return new Value(type, text);
      } catch (SqlException e) {
        // The tests of input cover this text; draw another.
      }
    }
  }

  /** Also passes the value through its binary form. */
  private void compareInput(Type type, String text) {
    Environment environment = oracle.environment();
    if (!type.is(Types.UNKNOWN)) {
      oracle.compare(
          new Value(type, text).sql(),
          () ->
              Result.of(
                  type,
                  type.decode(
                      type.encode(type.parse(text, environment), environment), environment)));
    }
  }

  private void compareCall(String name, List<Type> types, List<List<Value>> rows) {
    boolean isOperator = !Character.isLetter(name.charAt(0));
    List<String> arguments = rows.get(0).stream().map(Value::sql).toList();
    String from = "";
    if (rows.size() > 1 && !types.isEmpty()) {
      arguments = IntStream.rangeClosed(1, types.size()).mapToObj(i -> "column" + i).toList();
      from =
          rows.stream()
              .map(row -> row.stream().map(Value::sql).collect(Collectors.joining(", ", "(", ")")))
              .collect(Collectors.joining(", ", " FROM (VALUES ", ") v"));
    } else if (name.equals("count") && types.isEmpty()) {
      arguments = List.of("*");
      from = " FROM generate_series(1, " + rows.size() + ")";
    }
    String call =
        isOperator
            ? (types.size() == 2 ? arguments.get(0) + " " : "")
                + name
                + " "
                + Iterables.getLast(arguments)
            : "\"" + name + "\"(" + String.join(", ", arguments) + ")";
    Supplier<Result> ours =
        () ->
            run(
                isOperator
                    ? Routines.BUILT_IN.operator(name, types)
                    : Routines.BUILT_IN.function(name, types),
                rows);
    if (INEXACT.matcher(name).matches() && types.contains(Types.FLOAT8)) {
      oracle.compare(
          "to_char(" + call + ", '9.99999999EEEE')",
          () -> Result.of(Types.TEXT, inNineDigits(ours.get().values().get(0))));
    } else {
      oracle.compare(call + from, ours);
    }
  }

  private static @Nullable String inNineDigits(@Nullable Object value) {
    if (!(value instanceof Double number)) {
      return null;
    } else if (!Double.isFinite(number)) {
      return " #.############";
    }
    BigDecimal rounded =
        new BigDecimal(Math.abs(number), new MathContext(9, RoundingMode.HALF_EVEN));
    return (Math.copySign(1, number) < 0 ? "-" : " ") + String.format(Locale.ROOT, "%.8e", rounded);
  }

  private Result run(Routine routine, List<List<Value>> rows) {
    List<@Nullable Object[]> calls = new ArrayList<>();
    for (List<Value> row : rows) {
      @Nullable Object[] arguments = new Object[row.size()];
      Arrays.setAll(
          arguments, i -> convert(row.get(i), routine.parameters().get(i), Casts.Use.IMPLICIT));
      if (!routine.isStrict() || !Arrays.asList(arguments).contains(null)) {
        calls.add(arguments);
      }
    }
    if (routine.body() instanceof Routine.Aggregate aggregate) {
      Accumulator accumulator = aggregate.start(oracle.environment());
      calls.forEach(accumulator::add);
      return Result.of(routine.result(), accumulator.result());
    } else if (routine.body() instanceof Routine.Generator generator) {
      List<@Nullable Object> values = new ArrayList<>();
      calls.forEach(call ->
          Iterators.limit(generator.generate(call, oracle.environment()), Oracle.ROWS_MAX)
              .forEachRemaining(values::add));
      return new Result(routine.result(), values);
    }
    return Result.of(
        routine.result(),
        calls.isEmpty()
            ? null
            : ((Routine.Scalar) routine.body()).apply(calls.get(0), oracle.environment()));
  }

  private @Nullable Object convert(Value value, Type to, Casts.Use use) {
    Cast cast =
        Casts.find(value.type(), to, use)
            .orElseThrow(() -> SqlState.CANNOT_COERCE.error("no cast"));
    return value.text() == null
        ? null
        : cast.apply(value.type().parse(value.text(), oracle.environment()), oracle.environment());
  }
}
