package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.sql.conformance.CaseFile;
import dev.isochrone.sql.conformance.GeneratedStatements;
import dev.isochrone.sql.conformance.Pair;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.cluster.PartitionSplit;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the case files and the generated statements of {@code sql/pgwire} on a node. It has four
 * partitions, one of them from a split.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NodeConformanceTest {
  private Cluster cluster;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(Cluster.EU));
    try (IsochroneClient client = cluster.connect(Cluster.EU)) {
      PartitionSplit split = client.partitions().split(Cluster.EU, 1);
      Cluster.patiently().until(() -> client.partitions().hasEnded(Cluster.EU, split));
    }
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @AfterEach
  void dropEverything() throws SQLException {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      for (String schema :
          sql.rows(
              "SELECT quote_ident(nspname) FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema)'")) {
        sql.run("DROP SCHEMA " + schema + " CASCADE");
      }
    }
  }

  static List<Path> caseFiles() throws IOException {
    return CaseFile.selectedIn(Path.of("../sql/pgwire"));
  }

  @ParameterizedTest
  @MethodSource("caseFiles")
  void cases_onANode_giveTheExpectedAnswers(Path path) throws Exception {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      List<String> mismatches =
          CaseFile.read(path).mismatches(sql.connection(), CaseFile.Case::ours);
      assertThat(mismatches).withFailMessage(() -> String.join("\n", mismatches)).isEmpty();
    }
  }

  @Tag("full")
  @ForSeeds(10)
  void generatedStatements_onANode_answerAsPostgres(long seed) throws Exception {
    try (Postgres postgres = Postgres.start();
        Pair pair = new Pair(postgres, cluster.connectSql(Cluster.EU).connection())) {
      GeneratedStatements.compare(seed, Integer.getInteger("statements", 200), pair);
    }
  }
}
