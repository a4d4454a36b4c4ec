package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.internal.v1.StepCommitRequest;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.application.CommitTrap.Point;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A migration that waits at a point of its commit, on a connection of its own. Whatever happens
 * meanwhile, it must take effect whole if the directory decides it, and otherwise not at all.
 */
record HeldMigration(
    Life life, String statements, CommitTrap trap, CompletableFuture<String> state) {
  private static final List<Point> POINTS = List.of(Point.values());
  private static final List<Point> DECIDED =
      List.copyOf(EnumSet.range(Point.DECIDED, Point.PUBLISHING));
  private static final String DISCONNECTED = "08006|57P01";
  private static final int CANDIDATES = 4;

  /** Cancels a migration, or terminates its connection. */
  static void interrupt(Life life) throws Exception {
    HeldMigration held =
        start(life, Blocks::migration, life.pick(POINTS), life.pick(life.operator.serving()));
    try {
      life.ours(
          "SELECT pg_%s_backend(%s)"
              .formatted(life.choose.of("cancel", "terminate"), held.trap.pid),
          Life.DONE);
    } finally {
      held.trap.release();
    }
    held.finish();
  }

  /** Holds a migration where it lets the DDL of other lives pass. */
  static HeldMigration besideOthers(Life life) throws Exception {
    Point point = life.pick(POINTS, each -> each != Point.DECIDED && each != Point.APPLYING);
    return start(
        life,
        DECIDED.contains(point) ? Blocks::replaceTable : Blocks::migration,
        point,
        life.pick(life.operator.serving()));
  }

  /** Successive turns take each point after the decision, first in the region to be disturbed. */
  static HeldMigration whileDecided(Life life, int turn) throws Exception {
    return start(
        life,
        Blocks::replaceColumn,
        DECIDED.get(turn % DECIDED.size()),
        turn < DECIDED.size() ? life.operator.target() : life.pick(life.operator.serving()));
  }

  private static HeldMigration start(
      Life life, Function<Life, List<String>> kind, Point point, Region gateway)
      throws SQLException, RefusedException {
    String statements =
        life.pick(
            Stream.generate(() -> String.join("; ", kind.apply(life))).limit(CANDIDATES).toList(),
            each -> canCommit(life.model.sql, each));
    life.remember();
    Sql sql = life.operator.cluster.connectSql(gateway);
    sql.run("SET search_path = " + life.schema(), "BEGIN");
    CommitTrap trap = life.operator.cluster.trap(sql, point);
    if (life.choose.oneIn(3)) {
      life.note("-- the first answer to each step gets lost");
      trap.loseAnswers(new HashSet<StepCommitRequest>()::add);
    }
    life.note("BEGIN; %s; COMMIT; -- in %s, up to %s".formatted(statements, gateway, point));
    return new HeldMigration(life, statements, trap, trap.start(statements + "; COMMIT"));
  }

  private static boolean canCommit(Sql postgres, String statements) {
    String state = postgres.state("BEGIN; " + statements + "; SET CONSTRAINTS ALL IMMEDIATE");
    assertThat(postgres.state("ROLLBACK")).isEqualTo(Life.DONE);
    return state.equals(Life.DONE);
  }

  /** Awaits the end of the released migration, and lets the model follow. */
  void finish() throws SQLException {
    String answer = state.join();
    trap.sql.close();
    life.note("--   " + answer);
    try (trap) {
      Cluster.patiently().alias("the tables open").until(this::hasEnded);
    }
    // A migration without rows is one command of the directory, and passes no point.
    boolean isCommitted = trap.isDecided() || (trap.heldAt().isEmpty() && answer.equals(Life.DONE));
    System.out.printf(
        "migration held at %s: %s, %s%n",
        trap.heldAt().map(Point::name).orElse("no point"),
        isCommitted ? "committed" : "rolled back",
        answer);
    assertThat(answer).matches(DISCONNECTED + (isCommitted ? "|00000" : "|40001|57014"));
    if (isCommitted) {
      life.model.sql.run(statements);
    }
    life.onMigration();
  }

  private boolean hasEnded() throws RefusedException {
    for (Region region : life.operator.serving()) {
      if (life.operator.client(region).refreshDirectory().tables().values().stream()
          .flatMap(table -> table.load().open().stream())
          .anyMatch(open -> open.table().namespace().equals(life.schema()))) {
        return false;
      }
    }
    return true;
  }
}
