package dev.isochrone.sql.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.pgwire.TestServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the {@link CaseFile}s against our server. {@code -Dcases=REGEX} selects files. */
class CasesTest {
  @ParameterizedTest
  @MethodSource("dev.isochrone.sql.conformance.CaseFile#selected")
  void cases_onOurServer_giveTheExpectedAnswers(Path path) throws Exception {
    try (TestServer server = TestServer.start();
        Connection connection = server.connect()) {
      Answer.of(connection, "SET TIME ZONE 'UTC'");
      List<String> mismatches = CaseFile.read(path).mismatches(connection, CaseFile.Case::ours);
      assertThat(mismatches).withFailMessage(() -> String.join("\n", mismatches)).isEmpty();
    }
  }
}
