package dev.isochrone.sql.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ParserFuzzTest {
  @Test
  void parse_statementsThatAreMutated_areValid() throws IOException {
    assertThat(Mutations.valid()).allSatisfy(text -> assertThat(Parser.parse(text)).hasSize(1));
  }

  @ForSeeds(20)
  void parse_mutatedStatement_givesTreeOrErrorWithPosition(long seed) throws IOException {
    Mutations mutations = new Mutations(seed);
    for (int i = 0; i < 2_000; i++) {
      String text = i % 2 == 0 ? mutations.ofTokens() : mutations.ofCharacters();
      failureOf(text)
          .ifPresent(e -> assertThat(e.position().orElse(-1)).as(text).isBetween(0, text.length()));
    }
  }

  /** The few differences are keywords in odd places, such as {@code SELECT a AND} for a label. */
  @Test
  @Tag("full")
  void parse_mutatedStatement_isASyntaxErrorWherePostgresFindsOne() throws Exception {
    Mutations mutations = new Mutations(1);
    List<String> differences = new ArrayList<>();
    try (Postgres postgres = Postgres.start();
        Connection connection =
            DriverManager.getConnection(postgres.newDatabase() + "&preferQueryMode=simple")) {
      for (int i = 0; i < 5_000; i++) {
        String text = mutations.ofTokens();
        boolean isTheirs = isSyntaxError(connection, text);
        if (failureOf(text).map(ours -> !isTheirs && isOfGrammar(ours)).orElse(isTheirs)) {
          differences.add(text);
        }
      }
    }

    assertThat(differences).hasSizeLessThan(20);
  }

  /** PostgreSQL finds other errors of the same state only after it has parsed the text. */
  private static boolean isOfGrammar(SqlException failure) {
    return String.valueOf(failure.getMessage()).startsWith("syntax error");
  }

  /** PostgreSQL parses all statements of a text first, and then stops at the division. */
  private static boolean isSyntaxError(Connection connection, String text) {
    try (java.sql.Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute("SELECT 1 / 0; " + text);
      throw new AssertionError(text);
    } catch (SQLException e) {
      return SqlState.SYNTAX_ERROR.code().equals(e.getSQLState());
    }
  }

  private static Optional<SqlException> failureOf(String text) {
    try {
      Parser.parse(text);
      return Optional.empty();
    } catch (SqlException e) {
      return Optional.of(e);
    }
  }
}
