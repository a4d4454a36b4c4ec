package dev.isochrone.chaos.application;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.Zone;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the real programs of {@code chaos/applications} on three nodes with four partitions. {@code
 * -Dapplications=REGEX} selects some.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApplicationsTest {
  private static final Path FOLDER = Path.of("applications");
  private static final List<String> IN_CI = List.of("django", "flyway");
  private static final int NOT_INSTALLED = 3;
  private static final int MINUTES_MAX = 15;

  private Path dir;
  private Cluster cluster;
  private Postgres postgres;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    postgres = Postgres.start();
    List<Zone> zones = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    cluster =
        new Cluster(dir, new TreeMap<>(Map.of(Cluster.EU, zones)), 4, UnaryOperator.identity());
  }

  @AfterAll
  void stop() throws Exception {
    if (postgres != null) {
      postgres.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  static List<String> inCi() {
    return IN_CI;
  }

  static List<String> others() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files
          .filter(Files::isDirectory)
          .map(folder -> folder.getFileName().toString())
          .filter(name -> !IN_CI.contains(name))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("inCi")
  void scenario_ofDjangoOrFlyway_passes(String name) throws Exception {
    run(name);
  }

  @ParameterizedTest
  @MethodSource("others")
  @Tag("full")
  void scenario_ofAnotherProgram_passes(String name) throws Exception {
    run(name);
  }

  private void run(String name) throws Exception {
    assumeTrue(name.matches(System.getProperty("applications", ".*")), "not selected");
    Path log = dir.resolve(name + ".log");
    ProcessBuilder script =
        new ProcessBuilder(FOLDER.resolve("run.sh").toString(), name)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    script.environment().putAll(newDatabase(name.replace('-', '_')));
    Process process = script.start();
    try {
      boolean hasEnded = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
      String steps = Files.readString(log, ISO_8859_1);
      System.out.print(steps);
      assertThat(hasEnded).as("%s", steps).isTrue();
      assumeTrue(
          process.exitValue() != NOT_INSTALLED || Boolean.getBoolean("chaos.required"), steps);
      assertThat(process.exitValue()).as("%s", steps).isZero();
    } finally {
      List<ProcessHandle> programs = process.descendants().toList();
      process.destroy();
      programs.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** Returns the variables of {@code run.sh}. */
  private Map<String, String> newDatabase(String name) throws Exception {
    try (Sql sql = cluster.connectSql(Cluster.EU)) {
      sql.run("CREATE DATABASE " + name);
      URI node = address(sql.connection().getMetaData().getURL());
      URI real = address(postgres.newDatabase());
      return Map.of(
          "PGHOST",
          node.getHost(),
          "PGPORT",
          Integer.toString(node.getPort()),
          "PGUSER",
          "postgres",
          "PGDATABASE",
          name,
          "APP_PORT",
          Integer.toString(TestPorts.free()),
          "APPS_CLASSPATH",
          System.getProperty("java.class.path"),
          "APPS_POSTGRES",
          "host=%s port=%s user=postgres".formatted(real.getHost(), real.getPort()));
    }
  }

  private static URI address(String jdbcUrl) {
    return URI.create(jdbcUrl.substring("jdbc:".length()));
  }
}
