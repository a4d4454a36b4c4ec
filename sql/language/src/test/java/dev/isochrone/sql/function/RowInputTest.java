package dev.isochrone.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.testing.ForSeeds;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;

class RowInputTest {
  private static final Type PAIR =
      Types.composite(
          20_000,
          "pair",
          List.of(new Type.Field("a", Types.TEXT), new Type.Field("b", Types.TEXT)));
  private static final String CHARACTERS = "a \"\\(),";
  private static final Environment ENVIRONMENT =
      new FixedEnvironment(ZoneOffset.UTC, Instant.EPOCH);

  @ForSeeds(5)
  void parse_randomText_isRefusedOrSurvivesBothForms(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      StringBuilder text = new StringBuilder("(");
      random
          .ints(random.nextInt(9), 0, CHARACTERS.length())
          .forEach(at -> text.append(CHARACTERS.charAt(at)));
      Object value;
      try {
        value = PAIR.parse(text + ")", ENVIRONMENT);
      } catch (SqlException e) {
        assertThat(e.state()).isEqualTo(SqlState.INVALID_TEXT_REPRESENTATION);
        continue;
      }
      assertThat(PAIR.parse(PAIR.format(value, ENVIRONMENT), ENVIRONMENT)).isEqualTo(value);
      assertThat(PAIR.decode(PAIR.encode(value, ENVIRONMENT), ENVIRONMENT)).isEqualTo(value);
    }
  }
}
