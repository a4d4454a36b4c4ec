package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Iterables;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes the SQL objects, a backup, a feed token and a consumer group of the latest release through
 * an upgrade. The tests are the stages of one cluster.
 */
@Tag("ci")
@Tag("processes")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // createWithRelease sets the fields.
class ReleasedSqlTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String WATCH = "watch parcels --from -1h --limit 1";

  /** Commands that print a row which no test changes. */
  private static final List<String> QUERIES =
      List.of(
          "get parcels 1",
          "scan parcels --index parcels_state_key packed",
          "history parcels 1",
          WATCH);

  /** The paths whose values are compared. Others, such as times and tokens, only have to exist. */
  private static final Pattern STABLE = Pattern.compile(".*/(key|state|version|home)");

  private ReleasedCluster cluster;
  private Shop shop;
  private String backup;
  private String token;
  private Instant backedUp;
  private final Map<String, String> releasedOutput = new TreeMap<>();

  Release release() throws Exception {
    return Release.latest();
  }

  @BeforeAll
  void createWithRelease(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path dir) throws Exception {
    cluster =
        ReleasedCluster.create(release(), dir.resolve("cluster"), Map.of("eu-west", List.of("a")));
    shop = new Shop(cluster);
    shop.create();
    for (String table : List.of("parcels", "early", "late")) {
      shop.run("CREATE TABLE " + table + " (id serial PRIMARY KEY, state text UNIQUE)");
      shop.run("INSERT INTO " + table + " (state) VALUES ('packed')");
    }
    shop.run("DROP TABLE early, late");
    shop.verify();
    for (String query : QUERIES) {
      releasedOutput.put(query, released(query + " -o json"));
    }
    token =
        JSON.readTree(Iterables.getLast(releasedOutput.getOrDefault(WATCH, "").lines().toList()))
            .required("token")
            .asText();
    released("feed create mailer parcels --from -1h --shards 1");
    assertThat(released("feed consume mailer --limit 1")).contains("packed");
    backup = dir.resolve("backup") + " --key " + WrappingKeys.createFile(dir.resolve("key"));
    released("backup run --once --to " + backup);
    shop.run("INSERT INTO parcels (state) VALUES ('sent')");
    backedUp = Instant.ofEpochMilli(PhysicalClock.system().millis() + 1);
    released("backup run --once --to " + backup);

    cluster.killAndUpgrade();
  }

  @AfterAll
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Order(1)
  @Test
  void sql_beforeFinalize_usesAndAltersAllObjects() throws Exception {
    shop.verify();
    shop.alter("early");
    assertUndrops("early");
  }

  @Order(1)
  @Test
  @Tag("full")
  void largeTransaction_beforeFinalize_fillsTwoTables() throws Exception {
    shop.run("CREATE TABLE small (id int PRIMARY KEY)");
    shop.run("CREATE TABLE large (id int PRIMARY KEY, body text)");

    shop.run(
        "INSERT INTO small VALUES (1); INSERT INTO large SELECT i, repeat('a', 100000) FROM generate_series(1, 340) i");

    assertThat(released("get large 340")).contains("aaa");
    assertThat(released("get small 1")).isNotEmpty();
    shop.run("DROP TABLE small, large");
  }

  @Order(1)
  @Test
  @Tag("full")
  void expiry_beforeFinalize_deletesRowsOfSqlTables() throws Exception {
    shop.run("CREATE TABLE brief (id int PRIMARY KEY, state text)");
    shop.run("INSERT INTO brief VALUES (1, 'old')");

    released("table alter brief --ttl 1s");

    await().atMost(Duration.ofMinutes(1)).until(() -> states("brief").isEmpty());
    shop.run("DROP TABLE brief");
  }

  @Order(2)
  @Test
  void backup_beforeFinalize_continuesAndStaysReadableForTheRelease() throws Exception {
    shop.run("INSERT INTO parcels (state) VALUES ('held')");
    current("backup run --once --to " + backup);

    released("restore --table parcels --as by_release --from " + backup);

    assertThat(states("by_release")).containsExactly("packed", "sent", "held");
  }

  @Order(3)
  @Test
  void sql_afterFinalize_usesAndAltersAllObjects() throws Exception {
    cluster.finalizeUpgrade();

    shop.verifyAltered("early");
    shop.alter("late");
    assertUndrops("late");
  }

  @Order(4)
  @Test
  void feed_tokenAndGroupOfRelease_continueWithTheNextChange() throws Exception {
    assertThat(current("watch parcels --limit 1 --from " + token)).contains("sent");
    assertThat(current("feed consume mailer --limit 2"))
        .contains("sent", "held")
        .doesNotContain("packed");

    shop.run("INSERT INTO parcels (state) VALUES ('delivered')");
    assertThat(released("feed consume mailer --limit 1"))
        .contains("delivered")
        .doesNotContain("held");
  }

  @Order(5)
  @Test
  void commands_ofReleaseAndOfThisBuild_printAllReleasedFields() throws Exception {
    for (Map.Entry<String, String> before : releasedOutput.entrySet()) {
      String line = before.getKey() + " -o json";
      Map<String, JsonNode> expected = fields(before.getValue());
      assertThat(before.getValue()).contains("packed");
      assertThat(fields(released(line))).as(line).containsAllEntriesOf(expected);
      assertThat(fields(current(line))).as(line).containsAllEntriesOf(expected);
    }
    for (String line : List.of("table list -o json", "feed list -o json")) {
      assertThat(fields(current(line)).keySet())
          .as(line)
          .containsAll(fields(released(line)).keySet());
    }
  }

  @Order(6)
  @Test
  void backup_continuedAfterFinalize_restoresMomentsOfBothReleases() throws Exception {
    current("backup run --once --to " + backup);
    current("restore --table parcels --as newest --from " + backup);
    assertThat(states("newest")).containsExactly("packed", "sent", "held", "delivered");

    shop.drop();
    shop.run("DROP TABLE parcels, by_release, newest");
    current("table drop feed_groups.mailer --yes");
    current("restore --at " + backedUp + " --from " + backup);

    assertThat(states("parcels")).containsExactly("packed", "sent");
    shop.verify();
  }

  private void assertUndrops(String table) throws SQLException {
    current("table undrop " + table);
    shop.run(
        "INSERT INTO " + table + " (state) VALUES ('packed'), ('sent') ON CONFLICT DO NOTHING");
    assertThat(states(table)).containsExactly("packed", "sent");
  }

  private List<String> states(String table) throws SQLException {
    return shop.rows("SELECT state FROM " + table + " ORDER BY id");
  }

  /** The first value at each path of some lines of JSON. Paths have no positions in arrays. */
  private static Map<String, JsonNode> fields(String output) throws IOException {
    Map<String, JsonNode> fields = new TreeMap<>();
    for (String line : output.lines().filter(each -> each.startsWith("{")).toList()) {
      addFields("", JSON.readTree(line), fields);
    }
    return fields;
  }

  private static void addFields(String path, JsonNode node, Map<String, JsonNode> fields) {
    if (node.isValueNode()) {
      fields.putIfAbsent(path, STABLE.matcher(path).matches() ? node : JSON.nullNode());
    } else if (node.isArray()) {
      node.forEach(element -> addFields(path, element, fields));
    }
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      addFields(path + "/" + field.getKey(), field.getValue(), fields);
    }
  }

  private String released(String line) throws Exception {
    return cluster.releasedCommand((line + " --timeout 60").split(" ", -1));
  }

  private String current(String line) {
    return cluster.command((line + " --timeout 60").split(" ", -1));
  }
}
