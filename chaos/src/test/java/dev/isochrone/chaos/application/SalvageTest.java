package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.cli.Main;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.testing.Canary;
import dev.isochrone.zone.store.StoreConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator brings back the only replica of an encrypted region, after a block has decayed. */
@Tag("full")
class SalvageTest {
  private static final int ROWS = 2_000;

  /** Flushes and makes checkpoints all the time. */
  private static final StoreConfig STORE =
      new StoreConfig(8 << 20, 64 << 20, Duration.ofMillis(500), 1 << 20, 1);

  @TempDir Path servers;
  @TempDir Path secrets;

  @Test
  void salvage_damagedBlockAndKill_nodeServesTheRestAndNamesTheLoss() throws Exception {
    Canary secret = new Canary("q8Zk2LxV7mPw4RtY9bNc3HdF6jGs1AeU");
    try (Cluster cluster =
        new Cluster(servers, Set.of(EU), 1, node -> node.with(draft -> draft.store = STORE))) {
      String key = WrappingKeys.createFile(secrets.resolve("wrapping")).toString();
      cluster.run(EU, "encryption enable eu-west --key " + key, attempt -> {}).requireDone();
      try (Sql sql = cluster.connectSql(EU)) {
        sql.run(
            "CREATE TABLE events (id int PRIMARY KEY, name text)",
            "CREATE TABLE people (id text PRIMARY KEY)",
            "INSERT INTO people VALUES ('%s')".formatted(secret.text()),
            "INSERT INTO events SELECT n, md5(n::text) FROM generate_series(1, %s) n"
                .formatted(ROWS));
      }
      patiently().ignoreExceptions().until(() -> Files.size(largestRun("checkpoints")) > 20 * ROWS);
      salvage().requireRefused("another server uses this replica");
      cluster.stop(EU);
      Path run = largestRun("store");
      byte[] content = Files.readAllBytes(run);
      content[content.length / 4] ^= 1;
      Files.write(run, content);
      cluster.restart(EU);
      try (Sql sql = cluster.connectSql(EU)) {
        sql.run("INSERT INTO people VALUES ('later')");
        assertThat(sql.state("SELECT max(name) FROM events")).startsWith("XX");
      }
      cluster.kill(EU);

      String shown = salvage().output();
      assertThat(run).hasBinaryContent(content);
      salvage("--yes").requireDone();

      assertThat(salvage().output()).doesNotContain("events");
      assertThat(secret.findIn(servers)).isEmpty();
      cluster.restart(EU);
      try (Sql sql = cluster.connectSql(EU)) {
        assertThat(sql.rows("SELECT id FROM people ORDER BY id"))
            .containsExactly("later", secret.text());
        int lost = ROWS - sql.rows("SELECT name FROM events").size();
        assertThat(lost).isBetween(1, 100);
        assertThat(shown).containsPattern("events +" + lost + " ");
        assertThat(
                sql.rows(
                    "INSERT INTO events SELECT generate_series(1, %s) ON CONFLICT DO NOTHING RETURNING id"
                        .formatted(ROWS)))
            .hasSize(lost);
      }
    }
  }

  private Cluster.Result salvage(String... options) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    String[] command = {"node", "salvage", servers.resolve("eu-west-a").toString()};
    int exit = Main.run(writer, writer, ObjectArrays.concat(command, options, String.class));
    return new Cluster.Result(exit, output.toString());
  }

  private Path largestRun(String directory) throws IOException {
    try (Stream<Path> files = Files.walk(servers.resolve("eu-west-a/partition-0/" + directory))) {
      return files
          .filter(file -> file.toString().endsWith(".run") && !file.toString().contains("/new/"))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }
}
