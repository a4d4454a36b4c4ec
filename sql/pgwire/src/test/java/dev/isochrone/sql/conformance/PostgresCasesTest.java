package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.testing.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the {@link CaseFile}s have PostgreSQL's answers. With {@code -Drecord=true} it writes
 * the answers into them.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresCasesTest {
  @AutoClose private final Postgres postgres;

  PostgresCasesTest() throws IOException {
    postgres = Postgres.start();
  }

  @ParameterizedTest
  @MethodSource("dev.isochrone.sql.conformance.CaseFile#selected")
  void cases_onPostgres_giveTheRecordedAnswers(Path path) throws IOException, SQLException {
    try (Connection connection = postgres.connect()) {
      Answer.of(connection, "SET TIME ZONE 'UTC'");
      CaseFile file = CaseFile.read(path);
      if (Boolean.getBoolean("record")) {
        file.record(connection);
      } else {
        List<String> mismatches = file.mismatches(connection, CaseFile.Case::postgres);
        assertThat(mismatches).withFailMessage(() -> String.join("\n", mismatches)).isEmpty();
      }
    }
  }
}
