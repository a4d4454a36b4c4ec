package dev.isochrone.sql.function;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Numerics;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bad input must end in an error of SQL, and never in another exception or endless work. */
class BadValueTest {
  private static final Environment ENVIRONMENT =
      new FixedEnvironment(ZoneOffset.UTC, Instant.EPOCH);

  @ForSeeds(50)
  void decode_damagedBytes_givesValueOrSqlError(long seed) throws IOException {
    Random random = new Random(seed);
    Samples samples = new Samples(random);
    for (Type type : samples.types()) {
      allowSqlError(() -> {
        byte[] bytes =
            type.encode(type.parse(samples.draw(type), ENVIRONMENT), ENVIRONMENT).toArray();
        bytes = Arrays.copyOf(bytes, Math.max(1, bytes.length + random.nextInt(-1, 2)));
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        assertThat(type.format(type.decode(Bytes.wrap(bytes), ENVIRONMENT), ENVIRONMENT))
            .isNotNull();
      });
    }
  }

  @ForSeeds(200)
  void parse_damagedText_givesValueOrSqlError(long seed) throws IOException {
    Samples samples = new Samples(new Random(seed));
    for (Type type : samples.types()) {
      String text = samples.damage(samples.damage(samples.draw(type)));
      allowSqlError(() -> type.format(type.parse(text, ENVIRONMENT), ENVIRONMENT));
    }
  }

  @ParameterizedTest
  @CsvSource({"9", "' '", "{", "1-", "'\"'"})
  @Tag("ci")
  void parse_millionCharacters_givesValueOrSqlError(String unit) {
    String text = unit.repeat(1_000_000) + "1";
    Types.all().forEach(type -> allowSqlError(() -> type.parse(text, ENVIRONMENT)));
  }

  @ParameterizedTest
  @CsvSource({
    "^, 9, 2147483647, 22003",
    "^, 1.5, 1e30, 22003",
    "^, 1e131071, 0.5, 22003",
    "*, 1e131071, 10, 22003",
    "/, 1e131071, 1e-16383, 22003",
    "^, 1, 1e131071, 0A000"
  })
  @Tag("ci")
  void operator_hugeNumeric_isRefused(
      String symbol, BigDecimal left, BigDecimal right, String code) {
    Routine.Scalar body =
        (Routine.Scalar)
            Routines.BUILT_IN.operator(symbol, List.of(Types.NUMERIC, Types.NUMERIC)).body();

    assertThatThrownBy(
            () -> body.apply(new Object[] {Numerics.of(left), Numerics.of(right)}, ENVIRONMENT))
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.state().code()).isEqualTo(code));
  }

  private static void allowSqlError(Runnable action) {
    try {
      action.run();
    } catch (SqlException e) {
      assertThat(e.state()).isNotEqualTo(SqlState.INTERNAL_ERROR);
    }
  }
}
