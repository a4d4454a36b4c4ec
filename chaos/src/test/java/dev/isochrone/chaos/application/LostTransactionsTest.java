package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.conflict.LostTransaction;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One failover loses many transactions. Each test puts back those of its own tables. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LostTransactionsTest {
  private static final Region AP = new Region("ap-south");

  private static final String SCHEMA =
      """
      CREATE TABLE people (id serial PRIMARY KEY, mail text UNIQUE, n int NOT NULL DEFAULT 0);
      CREATE TABLE orders (id serial PRIMARY KEY, person int REFERENCES people ON DELETE CASCADE, item text);
      CREATE INDEX ON orders (person);
      CREATE TABLE teams (id int PRIMARY KEY, boss int REFERENCES teams ON DELETE CASCADE, name text UNIQUE);
      CREATE TABLE counters (id int PRIMARY KEY, n int);
      CREATE TABLE files (id int PRIMARY KEY, name text, body text);
      CREATE TABLE prices (id int PRIMARY KEY, cents int, old text);
      CREATE TABLE rates (id int PRIMARY KEY, cents int);
      CREATE TABLE tags (id int PRIMARY KEY, name text UNIQUE);
      CREATE TABLE plans (id int PRIMARY KEY, name text UNIQUE);
      CREATE TABLE gone (id int PRIMARY KEY);
      CREATE TABLE events (n int);
      CREATE TABLE shops (id serial PRIMARY KEY, name text) WITH (locality = 'by-row');
      CREATE TABLE sales (id serial PRIMARY KEY, shop int REFERENCES shops) WITH (home_of = 'shop');
      INSERT INTO people (mail) VALUES ('ann'), ('bob'), ('cy');
      INSERT INTO orders (person, item) VALUES (3, 'old');
      INSERT INTO teams VALUES (1, NULL, 'top');
      INSERT INTO counters VALUES (1, 0), (2, 0);
      INSERT INTO prices VALUES (1, 10, 'x');
      INSERT INTO plans VALUES (1, 'free');
      INSERT INTO shops (name) VALUES ('moved')
      """;

  private static final String LOST =
      """
      INSERT INTO people (mail) VALUES ('dee'); INSERT INTO orders (person, item) VALUES (currval('people_id_seq'), 'tea')
      UPDATE people SET mail = 'x' WHERE id = 1; UPDATE people SET mail = 'ann' WHERE id = 2; UPDATE people SET mail = 'bob' WHERE id = 1
      UPDATE people SET n = n + 1 WHERE mail = 'dee'
      UPDATE people SET n = n + 1 WHERE mail = 'dee'
      DELETE FROM people WHERE id = 3
      DELETE FROM teams WHERE id = 1
      INSERT INTO teams VALUES (3, 4, 'taken'), (4, 3, 'free')
      UPDATE counters SET n = n + 1
      UPDATE counters SET n = n + 10 WHERE id = 2
      INSERT INTO files VALUES (1, 'a', repeat('x', 1500000))
      UPDATE files SET name = 'b'
      UPDATE prices SET cents = 11; INSERT INTO prices VALUES (2, 20, 'y')
      INSERT INTO rates VALUES (1, 100)
      INSERT INTO tags VALUES (1, 'a'), (2, 'b')
      UPDATE plans SET name = 'basic'; INSERT INTO plans VALUES (2, 'pro')
      INSERT INTO gone VALUES (1); INSERT INTO events VALUES (0)
      INSERT INTO events SELECT generate_series(1, 1200)
      INSERT INTO shops (name) VALUES ('new'); INSERT INTO sales (shop) VALUES (currval('shops_id_seq'))
      """;

  private static final String SINCE =
      """
      ALTER TABLE people RENAME mail TO email
      INSERT INTO teams VALUES (2, 1, 'taken')
      UPDATE counters SET n = n + 1 WHERE id = 1
      ALTER TABLE prices DROP old
      ALTER TABLE prices ALTER cents TYPE text
      ALTER TABLE prices ADD token uuid NOT NULL DEFAULT gen_random_uuid()
      ALTER TABLE rates ALTER cents TYPE bigint USING cents / 100
      DROP TABLE gone
      """;

  private Cluster cluster;
  private Sql sql;
  private IsochroneClient client;

  @BeforeAll
  void failOver(@TempDir Path dir) throws Exception {
    cluster = new Cluster(dir, Set.of(EU, US, AP));
    try (Sql failing = cluster.connectSql(US)) {
      failing.run(SCHEMA.split(";", -1));
      run("residency create west --regions eu-west,us-east").requireDone();
      run("table create secrets --key id --pinned us-east --transactional --residency west")
          .requireDone();
      run("table create plain --key id --pinned us-east --transactional").requireDone();
      run("put plain a {} --write-concern all").requireDone();
      run("replication pause --from us-east --to eu-west").requireDone();
      run("put secrets kept {\"n\":1}").requireDone();
      run("put secrets erased {\"n\":2}").requireDone();
      failing.run(LOST.lines().toArray(String[]::new));
      failing.run("INSERT INTO sales (shop) VALUES (%s)".formatted(shopId(failing)));
      run("put plain a {\"n\":1}").requireDone();
    }
    cluster.kill(US);
    run("region failover us-east --to eu-west --isolated --timeout 60").requireDone();
    sql = cluster.connectSql(EU);
    client = cluster.connect(EU);
  }

  private static String shopId(Sql sql) throws SQLException {
    return sql.rows("SELECT min(id) FROM shops WHERE sql_home = 'us-east'").get(0);
  }

  @AfterAll
  void stop() throws Exception {
    client.close();
    sql.close();
    cluster.close();
  }

  @Test
  @Order(0)
  void transactions_areIncompleteUntilTheRegionReturns() throws Exception {
    patiently().until(() -> !ids("people").isEmpty()); // The third region has them.
    String early = run("lost list").output();
    Cluster.Result refused = run("lost replay --all");
    sql.run(SINCE.lines().toArray(String[]::new));
    cluster.restart(US);
    run("replication resume --from us-east --to eu-west").requireDone();
    patiently().until(() -> !run("lost list").output().contains("us-east"));

    assertThat(early).contains("us-east has not sent", "more can arrive");
    assertThat(refused.output()).containsPattern("replayed +0").contains("--partial");
    assertThat(run("lost list").output())
        .contains("orders 1, people 1", "files 1 ", "events 1200")
        .doesNotContain("sql_");
    assertThat(client.lostTransactions().list("", false))
        .hasSize(22)
        .allMatch(lost -> lost.incomplete().isEmpty());
  }

  @Test
  void show_hasAllRowsWithTheirPresentNames() throws Exception {
    assertThat(run("lost show " + ids("people").get(0) + " -o json").output())
        .contains("\"email\":\"dee\"", "\"table\":\"orders\"", "\"key\":{\"id\":4}");
    assertThat(client.lostTransactions().show(ids("events").get(1)).rows())
        .hasSize(1200)
        .doesNotHaveDuplicates();
    assertThat(run("lost show 0").exit()).isEqualTo(1);
    assertThat(run("lost drop 0").exit()).isEqualTo(1);
  }

  @Test
  void replay_changedRowOrMissingPredecessor_needsOverwrite() throws Exception {
    List<String> ids = ids("counters");
    assertThat(run("lost show " + ids.get(0) + " -o json").output())
        .contains("\"base\":{\"n\":0}", "\"present\":{\"n\":1}", "\"present\":{\"n\":0}");
    assertThat(run("lost show " + ids.get(1)).output()).containsPattern(":1}.*:11}.*:0}");
    assertThat(run("lost replay " + ids.get(1)).output()).contains("earlier lost transaction");
    assertThat(run("lost replay " + ids.get(0)).output()).contains("has changed since");
    assertThat(sql.rows("SELECT n FROM counters ORDER BY id")).containsExactly("1", "0");

    sql.run("UPDATE counters SET n = 1"); // As after a crash before the first mark.
    assertThat(run("lost replay " + ids.get(0)).output()).contains("lost values already");
    run("lost replay --overwrite " + ids.get(0)).requireDone();
    run("lost replay " + ids.get(1)).requireDone();
    run("lost replay --overwrite " + ids.get(0)).requireDone();

    assertThat(sql.rows("SELECT n FROM counters ORDER BY id")).containsExactly("1", "11");
    assertThat(run("lost drop " + ids.get(0)).output()).contains("replayed before");
  }

  @Test
  void replay_newerChildOrDuplicate_writesNothing() throws Exception {
    List<String> ids = ids("teams");
    run("lost replay --overwrite " + ids.get(0)).requireRefused("23503");
    run("lost replay " + ids.get(1)).requireRefused("23505");
    assertThat(sql.rows("SELECT id FROM teams")).containsExactlyInAnyOrder("1", "2");

    sql.run("DELETE FROM teams WHERE id = 2");
    replayAll("teams");

    assertThat(sql.rows("SELECT id FROM teams")).containsExactlyInAnyOrder("3", "4");
  }

  @Test
  void replay_rewrittenTable_convertsWhatItCan() throws Exception {
    List<String> token = sql.rows("SELECT token FROM prices");
    replayAll("prices");

    assertThat(sql.rows("SELECT cents FROM prices ORDER BY id")).containsExactly("11", "20");
    assertThat(sql.rows("SELECT token FROM prices WHERE id = 1")).isEqualTo(token);
    assertThat(run("lost replay --overwrite " + ids("rates").get(0)).output()).contains("anew");
  }

  @Test
  void replay_fromOutsideTheDomain_runsInside_andLeavesErasedRowsOut() throws Exception {
    List<String> ids = ids("default.secrets");
    run("erase secrets erased --yes --timeout 60").requireDone();
    try (IsochroneClient outside = cluster.connect(AP)) {
      assertThat(outside.lostTransactions().settle(ids.get(0), Settlement.REPLAY, false)).isTrue();
    }
    run("lost replay --overwrite --partial " + ids.get(1));

    assertThat(run("scan secrets").output()).contains("kept").doesNotContain("erased");
  }

  @Test
  void replay_droppedTable_needsPartial() throws Exception {
    assertThat(run("lost replay " + ids("gone").get(0)).output()).contains("gone was dropped");
    run("lost replay --partial " + ids("gone").get(0)).requireDone();

    assertThat(sql.rows("SELECT n FROM events")).containsExactly("0");
  }

  @Test
  void replayOfOneRecord_keepsTheIndex_andTheRestCanBeFinished() throws Exception {
    String id =
        new ObjectMapper()
            .readTree(run("conflicts list tags -o json").output())
            .at("/conflicts/0/id")
            .asText();
    assertThat(run("conflicts replay tags " + id).output()).contains("replayed");
    assertThat(sql.rows("SELECT id FROM tags WHERE name IN ('a', 'b')")).hasSize(1);

    // One replayed record does not prove that equal values in other rows come from a replay.
    sql.run("INSERT INTO tags VALUES (1, 'a'), (2, 'b') ON CONFLICT DO NOTHING");
    assertThat(run("lost replay " + ids("tags").get(0)).output()).contains("lost values already");
    run("lost replay --overwrite " + ids("tags").get(0)).requireDone();
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void replay_nodeKilledAfterTheCommit_writesEachRowOnce() throws Exception {
    String replay = "lost replay " + ids("events").get(1);
    String count = "SELECT count(*) FROM events";
    Thread first = new Thread(() -> run(replay));
    first.start();
    Cluster.eagerly().until(() -> !sql.rows(count).equals(List.of("1")));

    cluster.kill(EU);
    cluster.restart(EU);
    first.join();
    sql = cluster.connectSql(EU);

    assertThat(sql.rows(count)).containsExactly("1201");
    run(replay + " --overwrite --timeout 60").requireDone();
    assertThat(sql.rows(count)).containsExactly("1201");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void replayAll_afterFailbackAndMoves_restoresRowsAndSettlesEveryRecord() throws Exception {
    run("region failback us-east --timeout 60").requireDone();
    sql.run("ALTER TABLE plans SET (locality = 'global')", "UPDATE shops SET sql_home = 'eu-west'");

    Cluster.Result all = run("lost replay --all --timeout 60");

    assertThat(all.output()).containsPattern("replayed +11").containsOnlyOnce("skipped");
    assertThat(all.exit()).isEqualTo(4);
    assertThat(sql.rows("SELECT email || n FROM people ORDER BY id"))
        .containsExactly("bob0", "ann0", "dee2");
    assertThat(sql.rows("SELECT id FROM people WHERE email = 'ann'")).containsExactly("2");
    assertThat(sql.rows("SELECT item FROM orders WHERE person IN (3, 4)")).containsExactly("tea");
    assertThat(sql.rows("SELECT name || length(body) FROM files")).containsExactly("b1500000");
    assertThat(sql.rows("SELECT name FROM plans ORDER BY id")).containsExactly("basic", "pro");
    assertThat(sql.rows("SELECT count(*) FROM events")).containsExactly("1201");
    assertThat(
            sql.rows("SELECT name || ' ' || s.sql_home FROM sales s JOIN shops ON shops.id = shop"))
        .containsExactlyInAnyOrder("moved eu-west", "new us-east");
    assertThat(run("get plain a").output()).contains("{\"n\":1}");
    for (String table : List.of("gone", "prices")) {
      for (TableSpec kept : client.schema().droppedTables()) {
        if (kept.undropped().label().equals(table)) {
          client.schema().purgeTable(kept);
        }
      }
      patiently().until(() -> run("lost list").output().contains(table + " may have gone"));
    }

    assertThat(run("lost drop --all").output()).containsPattern("dropped +1");
    assertThat(client.lostTransactions().list("", false)).isEmpty();
    for (TableName table : client.directory().tables().keySet()) {
      patiently().until(() -> !run("conflicts list " + table).output().contains("recorded"));
    }
  }

  private void replayAll(String table) throws Exception {
    for (String id : ids(table)) {
      assertThat(client.lostTransactions().settle(id, Settlement.REPLAY, false)).isTrue();
    }
  }

  private List<String> ids(String table) throws Exception {
    return client.lostTransactions().list("", true).stream()
        .filter(lost -> lost.rows().containsKey(table))
        .map(LostTransaction::id)
        .toList();
  }

  private Cluster.Result run(String command) {
    return cluster.run(EU, command, result -> {});
  }
}
