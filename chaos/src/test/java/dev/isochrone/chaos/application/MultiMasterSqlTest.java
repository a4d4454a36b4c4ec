package dev.isochrone.chaos.application;

import static dev.isochrone.chaos.application.Cluster.EU;
import static dev.isochrone.chaos.application.Cluster.US;
import static dev.isochrone.chaos.application.Cluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.collect.Iterables;
import com.google.common.io.Resources;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.chaos.deploy.Tool;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.Patch;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

/**
 * Multi-master tables in SQL, on three regions. Europe has three nodes, so it forwards requests and
 * elects leaders.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class MultiMasterSqlTest {
  private static final Region AP = new Region("ap-south");
  private static final List<Region> REGIONS = List.of(AP, EU, US);
  private static final String PAGES =
      " (id serial PRIMARY KEY, title text NOT NULL CHECK (title <> ''), owner text DEFAULT 'none', views int, tags text[]) WITH (policy = 'merge', counters = 'views', sets = 'tags')";

  private static final String SITES = "SELECT id, title, views FROM sites";

  private Path dir;
  private Cluster cluster;
  private Sql eu;
  private Sql other;
  private Sql us;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    this.dir = dir;
    List<Zone> three = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    cluster =
        new Cluster(
            dir,
            new TreeMap<>(Map.of(AP, three.subList(0, 1), EU, three, US, three.subList(0, 1))),
            3,
            same -> same);
    try (Sql sql = cluster.connectSql(EU)) {
      sql.run(
          "CREATE TABLE fixed" + PAGES,
          "INSERT INTO fixed VALUES (1, 'a', 'b', 5)",
          "CREATE TABLE homed (id int PRIMARY KEY)",
          "CREATE TABLE children (id int REFERENCES homed)");
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    eu = cluster.connectSql(EU);
    other = Sql.connect(cluster.servers().sqlAddress(nodes(EU).get(1)), "user=postgres");
    us = cluster.connectSql(US);
  }

  @AfterEach
  void disconnect() throws SQLException {
    eu.close();
    other.close();
    us.close();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void commit_ofSeveralPartsWithoutPartialCommits_writesNothing() throws Exception {
    eu.run(
        "CREATE TABLE whole" + PAGES,
        "CREATE TABLE beside (id int PRIMARY KEY)",
        "SET isochrone.partial_commits = off",
        "INSERT INTO whole VALUES (1, 'a', 'b', 0)");

    assertThat(eu.state("INSERT INTO whole VALUES (2, 'a'), (3, 'a')")).isEqualTo("0A000");
    assertThat(eu.state("UPDATE whole SET views = views + 1; INSERT INTO beside VALUES (1)"))
        .isEqualTo("0A000");
    assertThat(eu.rows("SELECT views FROM whole UNION ALL TABLE beside")).containsExactly("0");

    eu.run(
        "BEGIN; SET LOCAL isochrone.partial_commits = on; INSERT INTO whole VALUES (2, 'a'), (3, 'a'); COMMIT");
    assertThat(eu.rows("SELECT count(*) FROM whole")).containsExactly("3");
  }

  @Test
  void updates_inTwoRegions_mergeByColumn() throws Exception {
    eu.run(
        "CREATE TABLE pages" + PAGES,
        "INSERT INTO pages VALUES (1, 'old', 'old', 0, '{a,b}'), (2, 'kept', 'ann', NULL, NULL)",
        "ALTER TABLE pages ADD stars int NOT NULL DEFAULT 3",
        "ALTER TABLE pages ALTER stars DROP DEFAULT");
    awaitEverywhere("SELECT count(stars) FROM pages", "2");

    setLinks(US, "pause");
    eu.run(
        "UPDATE pages SET owner = NULL, stars = 4, views = COALESCE(views, 0) + 5, tags = array_remove(tags, 'a') WHERE id = 1",
        "DELETE FROM pages WHERE id = 2");
    us.run(
        "UPDATE pages SET title = 'new', owner = 'old', views = 0, tags = '{a,b,c}' WHERE id = 1",
        "UPDATE pages SET views = pages.views - 1",
        "INSERT INTO pages (id, title, views, stars) VALUES (1, 'x', 10, 0) ON CONFLICT (id) DO UPDATE SET views = excluded.views + pages.views",
        "EXPLAIN VERBOSE UPDATE pages SET views = views + 1");
    setLinks(US, "resume");

    awaitEverywhere("TABLE pages ORDER BY id", "1 new null 14 {b,c} 4", "2 kept ann -1 {} 3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lww", "vector", "merge"})
  void block_readsItsWrites_andWritesOnlyAtCommit(String policy) throws Exception {
    eu.run(
        "DROP TABLE IF EXISTS notes",
        "CREATE TABLE notes (a int, b int, body text, PRIMARY KEY (a, b)) WITH (policy = '"
            + policy
            + "')");
    for (String end : List.of("ROLLBACK", "COMMIT")) {
      eu.run(
          "BEGIN",
          "INSERT INTO notes VALUES (1, 1, 'x'), (1, 2, 'x'), (2, 1, 'x')",
          "SAVEPOINT s",
          "DELETE FROM notes",
          "ROLLBACK TO s",
          "UPDATE notes SET body = 'y' WHERE b = 1");
      assertThat(eu.rows("TABLE notes ORDER BY a, b")).containsExactly("1 1 y", "1 2 x", "2 1 y");
      assertThat(other.rows("TABLE notes")).isEmpty();
      eu.run(end);
    }
    other.run(
        "WITH gone AS (DELETE FROM notes RETURNING *) INSERT INTO notes SELECT a + 5, b, body FROM gone",
        "UPDATE notes SET a = a - 4");
    assertThat(eu.rows("TABLE notes ORDER BY a, b")).containsExactly("2 1 y", "2 2 x", "3 1 y");

    assertThat(overlap("INSERT INTO notes VALUES (7, 1)", "INSERT INTO notes VALUES (7, 1)"))
        .isEqualTo("40001");
    assertThat(
            overlap("INSERT INTO notes VALUES (8, 1), (9, 1)", "INSERT INTO notes VALUES (9, 1)"))
        .isEqualTo("40001");
    assertThat(
            overlap(
                "UPDATE notes SET body = 'p' WHERE a = 3",
                "UPDATE notes SET body = 'q' WHERE a = 3"))
        .isEqualTo("40001");
    assertThat(overlap("UPDATE notes SET body = 'z'", "DELETE FROM notes WHERE b = 2 OR a = 7"))
        .isEqualTo("00000");
    awaitEverywhere("TABLE notes ORDER BY a, b", "2 1 z", "3 1 z", "9 1 z");
  }

  @Test
  void migration_ofFilledTable_keepsItsRows() throws Exception {
    eu.run(
        "CREATE TABLE posts (id serial PRIMARY KEY, body text, old text, likes int NOT NULL)",
        "INSERT INTO posts (body, likes) VALUES ('a', 7)",
        "ALTER TABLE posts SET (policy = 'merge', counters = 'likes')");
    us.run(
        "BEGIN",
        "ALTER TABLE posts ADD shares bigint, DROP old, SET (counters = 'shares')",
        "ALTER TABLE posts RENAME body TO text",
        "UPDATE posts SET shares = shares + 1, likes = likes + 1",
        "ALTER TABLE posts RENAME TO articles",
        "INSERT INTO articles (text) VALUES ('b')",
        "INSERT INTO homed VALUES (1)",
        "COMMIT");
    awaitEverywhere("SELECT text, likes, shares FROM articles ORDER BY 1", "a 8 1", "b 0 0");
    assertThat(eu.rows("SELECT unnest(reloptions) FROM pg_class WHERE relname = 'articles'"))
        .containsExactly("policy=merge", "counters=likes,shares");

    us.run(
        "CREATE TABLE copied WITH (policy = 'merge', counters = 'likes') AS SELECT likes FROM articles",
        "INSERT INTO copied VALUES (1)",
        "TRUNCATE articles");
    us.connection()
        .unwrap(PGConnection.class)
        .getCopyAPI()
        .copyIn("COPY articles (likes) FROM STDIN", new StringReader("2\n".repeat(3_000)));
    awaitEverywhere("SELECT sum(likes), (SELECT sum(likes) FROM copied) FROM articles", "6000 9");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CREATE TABLE t (a int UNIQUE) WITH (policy = 'lww') | the same value
          CREATE TABLE t (a numeric PRIMARY KEY) WITH (policy = 'lww') | stored key
          CREATE UNIQUE INDEX ON fixed (title) | the same value
          CREATE TABLE t (a int REFERENCES homed) WITH (policy = 'lww') | delete a parent
          CREATE TABLE t (a int REFERENCES fixed) | delete a parent
          ALTER TABLE homed SET (policy = 'lww') | delete a parent
          ALTER TABLE children SET (policy = 'lww') | delete a parent
          CREATE TABLE t (a int, b int, CHECK (a < b)) WITH (policy = 'merge') | could merge
          CREATE TABLE t (a int CHECK (a > 0)) WITH (policy = 'merge', counters = 'a') | could merge
          CREATE TABLE t (a int) WITH (counters = 'a') | needs policy
          CREATE TABLE t (a int) WITH (policy = 'lww', home = 'eu-west') | takes no home
          CREATE TEMP TABLE t (a int) WITH (policy = 'lww') | temporary
          ALTER TABLE fixed ADD n int DEFAULT 1, SET (counters = 'n') | values already
          ALTER TABLE fixed ADD n int NOT NULL | all rows
          ALTER TABLE fixed ADD s serial | all rows
          BEGIN; CREATE TABLE t (a int) WITH (policy = 'merge', counters = 'a'); ALTER TABLE t ALTER a TYPE text | of a counter
          BEGIN; CREATE TABLE t (a int); CREATE MATERIALIZED VIEW v WITH (refresh = 'continuous') AS SELECT count(*) FROM t WITH NO DATA; ALTER TABLE t SET (policy = 'lww') | can't follow
          BEGIN; DELETE FROM fixed; INSERT INTO fixed VALUES (1, 'a') | by replacing a row
          ALTER TABLE fixed SET (policy = 'lww') | all its rows
          SELECT * FROM fixed FOR UPDATE | locking rows
          BEGIN; CREATE TABLE t (a int) WITH (policy = 'merge'); UPDATE t SET a = greatest(a - 1, 0) | is no counter
          UPDATE fixed SET views = 0 | can't be set
          UPDATE fixed SET views = views - views | can't be set
          UPDATE fixed SET views = views + NULL | can't be set
          UPDATE fixed SET title = '' | check constraint
          INSERT INTO fixed VALUES (1, 'a') | duplicate key
          BEGIN; UPDATE fixed SET tags = ARRAY[NULL] | not null
          BEGIN; UPDATE fixed SET title = repeat('x', 400000) | the maximum
          BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO fixed VALUES (2, 'a') | READ COMMITTED
          """)
  void statement_thatCannotHold_isRefusedWithItsReason(String statement, String reason) {
    assertThatThrownBy(() -> eu.run(statement)).hasMessageContaining(reason);
  }

  @Test
  void statements_onTableWithoutDefinition_keepTheirMeaning() throws Exception {
    cluster
        .run(
            EU,
            "table create cli --key id --policy merge --columns n:counter,tags:set,v:int64",
            any -> {})
        .requireDone();
    patiently().until(() -> other.state("TABLE cli") + eu.state("TABLE cli"), "0000000000"::equals);
    eu.run("INSERT INTO cli (id, v) VALUES ('a', 0)");

    assertThat(eu.rows("SELECT n FROM cli WHERE id = 'a' FOR UPDATE")).containsExactly("null");
    String update = "UPDATE cli SET v = v + 1, tags = '[1]' WHERE id = 'a'";
    assertThat(overlap(update, update)).isEqualTo("40001");
    assertThat(other.state("BEGIN; SELECT n FROM cli FOR UPDATE")).isEqualTo("0A000");
  }

  @Test
  void template_isCopiedWithCountersAndIndexes() throws Exception {
    String url =
        "jdbc:postgresql://" + cluster.servers().sqlAddress(nodes(EU).get(0)) + "/%s?user=postgres";
    eu.run("CREATE DATABASE original");
    try (Sql sql = new Sql(DriverManager.getConnection(url.formatted("original")))) {
      sql.run(
          "CREATE TABLE pages"
              + PAGES
              + "; CREATE INDEX ON pages (title); INSERT INTO pages (title, views) VALUES ('a', 4)");
    }
    eu.run("CREATE DATABASE twin TEMPLATE original");
    try (Sql sql = new Sql(DriverManager.getConnection(url.formatted("twin")))) {
      sql.run("INSERT INTO pages (title, views) VALUES ('a', 5)");
      assertThat(sql.rows("SELECT sum(views) FROM pages WHERE title = 'a'")).containsExactly("9");
    }
  }

  @Test
  void grpc_getsDefaultsAndChecks() throws Exception {
    eu.run(
        "CREATE TABLE api" + PAGES,
        "ALTER TABLE api RENAME views TO hits",
        "CREATE TABLE devices (id int PRIMARY KEY, a text NOT NULL, b text DEFAULT 'b') WITH (policy = 'vector')");
    try (IsochroneClient client = cluster.connect(EU)) {
      Table api = client.table("api");
      api.put("1", Document.of(Map.of("title", "a")));
      api.patch("1", Patch.EMPTY.add("hits", 2).add("tags", "x"));
      api.update("1", rows -> rows.get(0).with(Document.of(Map.of("title", "b"))));
      api.patch("2", Patch.EMPTY.set("title", "c"));
      for (Patch invalid :
          List.of(
              Patch.EMPTY.set("title", ""),
              Patch.EMPTY.add("tags", 1),
              Patch.EMPTY.add("title", "x"),
              Patch.EMPTY.set("hits", 1))) {
        assertThatThrownBy(() -> api.patch("1", invalid)).isInstanceOf(RefusedException.class);
      }
      assertThatThrownBy(() -> api.patch("3", Patch.EMPTY.add("hits", 1)))
          .hasMessageContaining("not-null");
      assertThat(eu.rows("TABLE api ORDER BY id"))
          .containsExactly("1 b none 2 {x}", "2 c none 0 {}");

      Table devices = client.table("devices");
      ContextToken nothing = devices.get("1").context().orElseThrow();
      devices.merge("1", Document.of(Map.of("a", "first")));
      devices.put("1", Document.of(Map.of("a", "second")), nothing);
      assertThat(devices.get("1").siblings()).hasSize(2);
      assertThat(eu.rows("TABLE devices")).containsExactly("1 second b");
      devices.delete("1", devices.get("1").context().orElseThrow());
      assertThat(eu.rows("TABLE devices")).isEmpty();
    }
  }

  @Test
  void patch_racingADeletion_bringsNoColumnBack() throws Exception {
    eu.run(
        "CREATE TABLE raced (id int PRIMARY KEY, old text, n int) WITH (policy = 'merge', counters = 'n')");
    try (IsochroneClient client = cluster.connect(EU)) {
      Table raced = client.table("raced");
      for (int id = 0; id < 10; id++) {
        String key = Integer.toString(id);
        raced.put(key, Document.of(Map.of("old", "deleted")));
        var deletion = new FutureTask<>(() -> raced.delete(key));
        new Thread(deletion).start();
        try {
          raced.patch(key, Patch.EMPTY.add("n", 1));
        } catch (RefusedException e) {
          assertThat(e.refusal().code()).isEqualTo(RefusalCode.CONDITION_FAILED);
        }
        deletion.get();
      }
    }
    assertThat(eu.rows("SELECT id FROM raced WHERE old IS NOT NULL")).isEmpty();
  }

  @Test
  void region_restartedWhileAlone_drawsIdsAndWrites() throws Exception {
    eu.run("CREATE TABLE alone" + PAGES);
    awaitEverywhere("SELECT count(*) FROM alone", "0");
    cluster.servers().kill(EU);
    cluster.servers().kill(AP);
    cluster.kill(US);
    cluster.servers().start(nodes(US).get(0));
    try (Sql sql = cluster.connectSql(US)) {
      patiently().until(() -> sql.state("TABLE alone"), "00000"::equals);
      sql.run(
          "BEGIN",
          "SAVEPOINT s",
          "INSERT INTO alone (title) VALUES ('a'), ('b')",
          "COMMIT",
          "UPDATE alone SET views = views + 1");
    } finally {
      cluster.servers().restart(EU);
      cluster.servers().restart(AP);
      patiently().until(cluster.servers()::hasLeaders);
    }
    awaitEverywhere("SELECT sum(views) FROM alone", "2");
  }

  @Test
  void lostWritesAndSiblings_areListedAndSettled() throws Exception {
    for (String policy : List.of("lww", "merge", "vector")) {
      eu.run(
          "CREATE TABLE by_%1$s (id int PRIMARY KEY, v text, w int DEFAULT 0) WITH (policy = '%1$s')"
              .formatted(policy));
    }
    String insert =
        "INSERT INTO by_lww VALUES (1, '?'); INSERT INTO by_merge VALUES (1, '?'), (2, '?'); INSERT INTO by_vector VALUES (1, '?')";
    setLinks(US, "pause");
    eu.run(insert.replace("?", "tea"));
    var _ = Cluster.now();
    us.run(insert.replace("?", "milk"));
    setLinks(US, "resume");

    awaitEverywhere(
        "SELECT key->>'id', value->>'v', region, lost_to, state FROM isochrone_conflicts('by_lww')",
        "1 tea eu-west us-east recorded");
    awaitEverywhere(
        "SELECT value FROM isochrone_conflicts('by_merge')",
        "{\"v\": \"tea\"}",
        "{\"v\": \"tea\"}");
    String settle =
        "SELECT isochrone_settle('%1$s', id, '%2$s') FROM isochrone_conflicts('%1$s') WHERE key->>'id' = '%3$s'";
    assertThat(eu.rows(settle.formatted("by_lww", "replay", 1))).containsExactly("replayed");
    other.run(settle.formatted("by_merge", "replay", 1), "DELETE FROM by_merge WHERE id = 2");
    assertThat(eu.state(settle.formatted("by_merge", "overwrite", 2))).isEqualTo("55000");
    awaitEverywhere("TABLE by_lww UNION ALL TABLE by_merge", "1 tea 0", "1 tea 0");

    awaitEverywhere(
        "SELECT region, value->>'v' FROM isochrone_siblings('by_vector')",
        "eu-west tea",
        "us-east milk");
    assertThat(eu.state("UPDATE by_vector SET w = 1")).isEqualTo("21000");
    String keep =
        "SELECT isochrone_keep_sibling('by_vector', '%s')"
            .formatted(eu.rows("SELECT id FROM isochrone_siblings('by_vector')").get(0));
    eu.run("BEGIN", keep, "UPDATE by_vector SET v = v || ' and milk'", "COMMIT");
    awaitEverywhere("SELECT v FROM by_vector", "tea and milk");
    assertThat(us.rows(keep)).containsExactly("f");
  }

  /**
   * Each visit adds 1 to a counter and its name to a set of the same row, so the set tells which of
   * the unanswered commits have taken effect. Repeat it with {@code -Dseed=N}.
   */
  @Test
  void orm_inRegionsCutOffInTurn_convergesAndLosesNothing() throws Exception {
    Tool python = Tool.find("sql-clients/bin/python", "chaos/tools/install-sql-clients.sh");
    Random random = new Random(Long.getLong("seed", 1));
    visit(python, EU, "create", 0).join();
    awaitEverywhere("SELECT count(*) FROM sites", "4");
    HlcTimestamp start = Cluster.now();
    List<String> log = new ArrayList<>();
    List<Region> turns = new ArrayList<>(REGIONS);
    Collections.shuffle(turns, random);
    for (Region away : turns) {
      log.addAll(visitWhileCutOff(python, away, random));
    }

    patiently().untilAsserted(() -> checkVisits(log));
    disconnect();
    connect();
    String[] rows = eu.rows(SITES + " ORDER BY id").toArray(String[]::new);
    awaitEverywhere(SITES + " ORDER BY id", rows);
    for (Region region : REGIONS) {
      try (Sql sql = cluster.connectSql(region);
          IsochroneClient client = cluster.connect(region)) {
        for (String row : rows) {
          String lookup = SITES + " WHERE title = '" + row.split(" ", -1)[1] + "'";
          assertThat(sql.rows(lookup)).containsExactly(row);
          assertThat(sql.rows("EXPLAIN " + lookup).toString()).contains("ix_sites_title");
        }
        Feed feed = client.table("sites").watch(FeedScope.ALL, FeedStart.after(start));
        Map<Key, String> mirror = new HashMap<>();
        patiently()
            .untilAsserted(() -> {
              feed.next()
                  .changes()
                  .forEach(change ->
                      mirror.compute(
                          change.key(),
                          (key, old) ->
                              change
                                  .after()
                                  .map(row ->
                                      KeyText.format(key)
                                          + " "
                                          + row.getString("title")
                                          + " "
                                          + row.getLong("views"))
                                  .orElse(null)));
              assertThat(mirror.values()).containsExactlyInAnyOrder(rows);
            });
      }
    }
  }

  private List<String> visitWhileCutOff(Tool python, Region away, Random random) throws Exception {
    setLinks(away, "pause");
    List<CompletableFuture<List<String>>> visitors =
        REGIONS.stream()
            .map(region -> visit(python, region, region + "/" + away, random.nextLong()))
            .toList();
    for (Region region : List.of(EU, REGIONS.get(random.nextInt(3)))) {
      try (Sql sql = cluster.connectSql(region)) {
        String visits =
            "SELECT 1 FROM sites, unnest(visits) v WHERE v LIKE '" + region + "/" + away + "%'";
        Cluster.eagerly().ignoreExceptions().until(() -> sql.rows(visits).size() > 5);
      }
      NodeId victim = nodes(region).get(random.nextInt(nodes(region).size()));
      cluster.servers().kill(victim);
      cluster.servers().start(victim);
      patiently().until(cluster.servers()::hasLeaders);
      setLinks(away, "pause");
    }
    List<String> log = visitors.stream().flatMap(each -> each.join().stream()).toList();
    setLinks(away, "resume");
    return log;
  }

  private CompletableFuture<List<String>> visit(
      Tool python, Region region, String name, long seed) {
    String address = cluster.servers().sqlAddress(nodes(region).get(0)).toString();
    return CompletableFuture.supplyAsync(
        () ->
            assertDoesNotThrow(() ->
                    python.run(
                        dir,
                        Duration.ofMinutes(3),
                        Path.of(Resources.getResource("visitors.py").toURI()).toString(),
                        address,
                        name,
                        Long.toString(seed)))
                .lines()
                .toList(),
        task -> new Thread(task).start());
  }

  private void checkVisits(List<String> log) throws SQLException {
    Function<String, List<String>> named =
        verb ->
            log.stream()
                .filter(line -> line.startsWith(verb))
                .map(line -> line.substring(verb.length() + 1))
                .toList();
    for (Region region : REGIONS) {
      try (Sql sql = cluster.connectSql(region)) {
        assertThat(sql.rows("SELECT id FROM sites WHERE views <> cardinality(visits)")).isEmpty();
        assertThat(sql.rows("SELECT unnest(visits) FROM sites"))
            .containsAll(named.apply("visited"))
            .doesNotContainAnyElementsOf(named.apply("undone"));
        List<String> lost = sql.rows("SELECT value->>'title' FROM isochrone_conflicts('sites')");
        assertThat(lost).isNotEmpty();
        assertThat(named.apply("titled"))
            .isSubsetOf(
                Iterables.concat(
                    sql.rows("SELECT title FROM sites"), named.apply("replaced"), lost));
      }
    }
  }

  /** The state of the first statement's commit, after the second has run in between. */
  private String overlap(String first, String second) throws SQLException {
    eu.run("BEGIN", first);
    other.run(second);
    return eu.state("COMMIT");
  }

  private List<NodeId> nodes(Region region) {
    return List.copyOf(cluster.servers().directory().region(region).orElseThrow().nodes().keySet());
  }

  private void setLinks(Region region, String verb) {
    for (Region peer : REGIONS) {
      if (!peer.equals(region)) {
        cluster
            .run(
                region, "replication %s --from %s --to %s".formatted(verb, region, peer), any -> {})
            .requireDone();
        cluster
            .run(peer, "replication %s --from %s --to %s".formatted(verb, peer, region), any -> {})
            .requireDone();
      }
    }
  }

  private void awaitEverywhere(String query, String... rows) throws SQLException {
    for (Region region : REGIONS) {
      try (Sql sql = cluster.connectSql(region)) {
        patiently()
            .untilAsserted(
                () -> assertThat(sql.rows(query)).as("in %s", region).containsExactly(rows));
      }
    }
  }
}
