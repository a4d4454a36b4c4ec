package dev.isochrone.chaos.application;

import static org.junit.jupiter.api.Assertions.assertAll;

import com.google.common.collect.Iterables;
import com.google.common.collect.TreeMultiset;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.sql.testing.Postgres;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs seeded {@link Life lives} of schemas on real nodes, with PostgreSQL as their model. The ten
 * seeds of a round run at once, and share a new cluster and its {@link Operator}. {@code
 * -Dapplication.from} and {@code -Dapplication.seeds} choose a range, and {@code -Dseed} one seed.
 */
@Tag("ci")
class RandomApplicationTest {
  private static final int SEEDS_PER_ROUND = 10;
  private static final int STEPS_PER_PHASE = Integer.getInteger("application.length", 18) / 3;

  @TempDir private Path dir;

  static Stream<List<Integer>> rounds() {
    Integer only = Integer.getInteger("seed");
    int from = only != null ? only : Integer.getInteger("application.from", 1);
    int count = only != null ? 1 : Integer.getInteger("application.seeds", 4);
    return IntStream.range(from, from + count)
        .boxed()
        .collect(
            Collectors.groupingBy(
                RandomApplicationTest::roundOf, TreeMap::new, Collectors.toList()))
        .values()
        .stream();
  }

  private static int roundOf(int seed) {
    return (seed - 1) / SEEDS_PER_ROUND;
  }

  @ParameterizedTest(name = "seeds {0}")
  @MethodSource("rounds")
  void lives_besideAnOperator_equalPostgres(List<Integer> seeds) throws Exception {
    List<Life> lives = new ArrayList<>();
    try (Postgres postgres = Postgres.start();
        Operator operator = new Operator(dir, roundOf(seeds.get(0)))) {
      String database = postgres.newDatabase();
      for (int seed : seeds) {
        lives.add(new Life(seed, operator, new Sql(DriverManager.getConnection(database))));
      }
      assertAll(
          Stream.concat(
              Stream.<Executable>of(() -> play(operator, lives)),
              lives.stream().map(life -> life::report)));
    }
  }

  private static void play(Operator operator, List<Life> lives) throws Exception {
    List<Life> losers = lives.stream().filter(Life::losesWrites).toList();
    List<Life> others = lives.stream().filter(life -> !life.losesWrites()).toList();
    live(lives);
    losers.forEach(Life::prepareLoss);
    hold(others);
    if (!losers.isEmpty()) {
      operator.pauseLink();
      losers.forEach(Life::writeToLose);
    }
    operator.disturb();
    live(others);
    if (operator.areAllServing()) {
      hold(lives);
    }
    operator.proceed();
    live(lives);
    inParallel(lives, Life::end);
    System.out.println(
        "steps: "
            + TreeMultiset.create(lives.stream().flatMap(life -> life.taken().stream()).toList()));
  }

  /**
   * A decided commit holds up other DDL, so only the last life of a round stays at such a point.
   */
  private static void hold(List<Life> lives) {
    for (Life life : Iterables.filter(lives, each -> !each.isMultiMaster() && !each.isResident())) {
      int turn = roundOf((int) life.seed) / Operator.Story.values().length;
      life.hold(() ->
          life.seed % SEEDS_PER_ROUND == 0
              ? HeldMigration.whileDecided(life, turn)
              : HeldMigration.besideOthers(life));
    }
  }

  private static void live(List<Life> lives) throws InterruptedException {
    lives.forEach(Life::release);
    inParallel(lives, life -> life.live(STEPS_PER_PHASE));
  }

  private static void inParallel(List<Life> lives, Consumer<Life> work)
      throws InterruptedException {
    List<Thread> threads =
        lives.stream().map(life -> new Thread(() -> work.accept(life), life.toString())).toList();
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
