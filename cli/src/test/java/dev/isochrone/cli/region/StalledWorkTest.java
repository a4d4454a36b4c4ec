package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code status} says about work that stands still, on servers whose clocks jump. */
@Tag("ci")
class StalledWorkTest {
  private static final String EU = "eu-west";

  private SmallRegions cluster;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = new SmallRegions(dir, EU);
    cluster.startAll(EU);
    eventually(() -> done(run("table create closed --key id:int64 --pinned eu-west")));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void status_ofAnIdleLoadAFailingViewAndDeadGroups_namesEachUntilItEnds() throws Exception {
    try (Connection first = cluster.connectSql(EU);
        Connection second = cluster.connectSql(EU);
        Statement sql = first.createStatement();
        Statement idle = second.createStatement()) {
      sql.execute("CREATE TABLE t (id int PRIMARY KEY, n text)");
      done(run("feed create mailer t"));
      done(run("feed create nightly closed"));
      sql.execute("ALTER TABLE t ALTER id TYPE text");
      sql.execute(
          "CREATE MATERIALIZED VIEW sums WITH (refresh = 'continuous') AS SELECT sum(n::int) FROM t");
      sql.execute("INSERT INTO t VALUES (1, 'secret')");
      sql.execute("INSERT INTO closed (id) VALUES (1)");
      idle.execute("BEGIN; TRUNCATE closed");
      assertThat(run("status").out()).doesNotContain("idle SQL", "nightly does");

      cluster.skipAtControllers(Duration.ofSeconds(31));
      awaitStatus(0, "keeps the writers of default.closed waiting");
      cluster.skipAtNodes(Duration.ofMinutes(1));
      Command json = run("status -o json");
      assertThat(json.out())
          .contains("\"stalled\"", "has closed default.closed")
          .doesNotContain("keeps the writers");
      assertThat(json.code()).isEqualTo(ExitCode.LATER.number());

      cluster.skipAtNodes(Duration.ofMinutes(5));
      awaitStatus(
          5,
          "view sums does not advance on eu-west-a (SQLSTATE 22P02",
          "group mailer has stopped: its table was dropped, or replaced",
          "group nightly does not advance",
          "no backup covers default.closed, the state of sums, sums, t");

      cluster.skipAtNodes(Duration.ofSeconds(5)); // Stalls the clock until its bound is saved.
      sql.execute("DELETE FROM t");
      done(run("table drop feed_groups.mailer --yes"));
      eventually(() -> done(run("status")));
      assertThatThrownBy(() -> idle.execute("COMMIT")).hasMessageContaining("after 5 minutes");
      eventually(() -> assertThat(sql.executeUpdate("DELETE FROM closed WHERE id = 1")).isOne());
    }
  }

  private void awaitStatus(int secondsPerLook, String... texts) {
    eventually(() -> {
      cluster.skipAtNodes(Duration.ofSeconds(secondsPerLook));
      assertThat(run("status").out()).contains(texts).doesNotContain("secret");
    });
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }
}
