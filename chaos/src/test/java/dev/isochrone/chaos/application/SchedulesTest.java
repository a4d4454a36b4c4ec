package dev.isochrone.chaos.application;

import dev.isochrone.chaos.access.Sql;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays {@link Schedule}s at READ COMMITTED on PostgreSQL and on a node of four partitions.
 * Answers, waits and final rows must be equal. {@code -Dschedules=REGEX} chooses named schedules.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SchedulesTest {
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private ScheduleServer postgres;
  private ScheduleServer node;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    String url = open(Postgres.start()).newDatabase() + "&options=-cdeadlock_timeout%3D1h";
    postgres = open(new ScheduleServer(() -> new Sql(DriverManager.getConnection(url))));
    Cluster cluster = open(startCluster(dir));
    node = open(new ScheduleServer(() -> cluster.connectSql(Cluster.EU)));
  }

  Cluster startCluster(Path dir) throws Exception {
    Cluster cluster = new Cluster(dir, Set.of(Cluster.EU));
    cluster.split(Cluster.EU);
    return cluster;
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  static Stream<Schedule> firstAlternatives() throws IOException {
    return chosen().map(alternatives -> alternatives.get(0));
  }

  static Stream<Schedule> otherAlternatives() throws IOException {
    return chosen().flatMap(alternatives -> alternatives.stream().skip(1));
  }

  private static Stream<List<Schedule>> chosen() throws IOException {
    return Schedule.named().stream()
        .filter(each -> each.get(0).name().matches(System.getProperty("schedules", ".*")));
  }

  @ParameterizedTest
  @MethodSource("firstAlternatives")
  void named_firstAlternative_equalsPostgres(Schedule schedule) throws Exception {
    ScheduleRecorder.record(schedule, postgres).replayOn(node);
  }

  @Tag("full")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("otherAlternatives")
  void named_otherAlternative_equalsPostgres(Schedule schedule) throws Exception {
    ScheduleRecorder.record(schedule, postgres).replayOn(node);
  }

  @ForSeeds(25)
  void generated_fewSeeds_equalPostgres(long seed) throws Exception {
    ScheduleGenerator.record(-seed, postgres).replayOn(node);
  }

  @Tag("full")
  @ForSeeds(300)
  void generated_manySeeds_equalPostgres(long seed) throws Exception {
    ScheduleGenerator.record(seed, postgres).replayOn(node);
  }
}
