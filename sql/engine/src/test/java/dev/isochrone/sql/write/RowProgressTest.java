package dev.isochrone.sql.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.activity.Work;
import dev.isochrone.sql.session.Engine;
import dev.isochrone.sql.store.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowProgressTest {
  private final Engine engine = TestSession.node(1);
  private final TestSession sql = new TestSession(new MemoryStore(), engine);
  private final List<String> ended = new ArrayList<>();
  private Runnable onRest = () -> {};

  RowProgressTest() {
    sql.run(
        "CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2)");
    engine.activity().listWorkIn(this::begin);
  }

  @Test
  void passes_whileWritersGoOn_giveWay() {
    sql.run("CREATE INDEX CONCURRENTLY ON t (n)");
    sql.run("SELECT verify_indexes('t')");

    assertThat(ended)
        .containsOnly(
            "index build of t in 1: 2 of 0, gave way", "verification of t in 1: 2 of 0, gave way");
  }

  @Test
  void passes_whileWritersWait_neverRest() {
    sql.run("BEGIN; LOCK t IN SHARE MODE; SELECT verify_indexes('t'); COMMIT");
    sql.run("BEGIN; CREATE INDEX ON t (n); COMMIT");
    sql.run("ALTER TABLE t ALTER n TYPE text");

    assertThat(ended)
        .containsOnly(
            "verification of t in 1: 2 of 0",
            "index build of t in 1: 2 of 0",
            "rewrite of t in 1: 2 of 0");
  }

  @Test
  void pass_cancelledDuringARest_endsItsWork() {
    onRest = sql::cancel;

    assertThat(sql.stateOf("SELECT verify_indexes('t')")).isEqualTo("57014");
    assertThat(ended).hasSize(1);
  }

  @Test
  void write_ofManyRows_isListedUntilItsStatementEnds() {
    sql.run("INSERT INTO t VALUES (0, 0)");
    sql.run("INSERT INTO t SELECT generate_series(3, 5002)");
    sql.run("ALTER TABLE t ADD CHECK (id >= 0)");

    assertThat(ended)
        .satisfiesExactly(
            write -> assertThat(write).isEqualTo("rows done in t in 1: 5000 of 0"),
            pass -> assertThat(pass).startsWith("validation of t in 1: 5003 of 5003"));
  }

  private Work begin(String what, int pid) {
    return new Work() {
      private long done;
      private long total;
      private String rest = "";

      @Override
      public void add(long rows) {
        done += rows;
      }

      @Override
      public void expect(long rows) {
        total = rows;
      }

      @Override
      public void giveWay() {
        rest = ", gave way";
        onRest.run();
      }

      @Override
      public void close() {
        ended.add(
            "%s in %s: %s of %s%s".formatted(what.replace("default.", ""), pid, done, total, rest));
      }
    };
  }
}
