package dev.isochrone.cli.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.zone.boot.ZoneNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands against a region with a controller. Each test uses its own tables. */
@Tag("ci")
class TableCommandsTest {
  @TempDir static Path dir;
  private static OneRegion region;

  @BeforeAll
  static void start() throws Exception {
    region = OneRegion.start(dir);
  }

  @AfterAll
  static void stop() {
    region.close();
    assertThat(region.failures).isEmpty();
  }

  @Test
  void create_fromDescribedYaml_isIdempotent() throws Exception {
    Command created =
        isochrone(
            "table", "create", "users", "--key", "region,id:int64", "--columns", "name,born:int64");
    assertThat(created.code()).as(created.err()).isZero();
    assertThat(created.out())
        .contains("default.users", "created", "by-region-column region", "all 2 nodes");

    Path file = dir.resolve("users.yaml");
    Files.writeString(file, isochrone("table", "describe", "users", "-o", "yaml").out());
    Command command = isochrone("table", "create", "-f", file.toString());
    assertThat(command.code()).as(command.err()).isZero();
    assertThat(command.out()).contains("already exists");

    assertThat(isochrone("table", "drop", "users", "--yes").code()).isZero();
    assertThat(isochrone("table", "create", "-f", file.toString()).out()).contains("created");
    assertThat(isochrone("table", "describe", "users", "-o", "yaml").out())
        .isEqualTo(Files.readString(file));

    Command other = isochrone("table", "create", "users", "--key", "region,id:uuid");
    assertThat(other.code()).isEqualTo(ExitCode.INPUT.number());
    assertThat(other.err())
        .contains("already exists with a different key, columns; no table was created");
  }

  /** Nodes learn after half a minute that the first release need not read their logs. */
  @Test
  void drop_tableWithRows_rowsLeaveTheDisks() {
    create("visits", "--key", "id:int64", "--pinned", "eu-west");
    for (int id = 0; id < 20; id++) {
      assertThat(isochrone("put", "visits", Integer.toString(id), "{}").code()).isZero();
    }
    int newestTable = rowCounts().lastKey();
    assertThat(rowCounts()).containsEntry(newestTable, 20L);

    assertThat(isochrone("table", "drop", "visits", "--yes", "--purge").code()).isZero();

    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> !rowCounts().containsKey(newestTable));
  }

  /** The number of rows that the nodes store, by table. */
  private static SortedMap<Integer, Long> rowCounts() {
    SortedMap<Integer, Long> counts = new TreeMap<>();
    for (ZoneNode node : region.nodes()) {
      for (int partition : new int[] {0, 1}) {
        node.replica(partition)
            .ifPresent(replica ->
                replica
                    .metadata()
                    .parts()
                    .rowCounts()
                    .forEach((key, rows) -> counts.merge(key.tableId(), rows, Long::sum)));
      }
    }
    return counts;
  }

  @Test
  void create_consistency_isStoredAndValidated() {
    create("pages", "--key", "id", "--pinned", "eu-west", "--max-staleness", "5s");

    assertThat(isochrone("table", "describe", "pages").out())
        .containsPattern("consistency +bounded-staleness, up to 5s old");
    assertThat(isochrone("table", "describe", "pages", "-o", "yaml").out())
        .contains("consistency: \"bounded-staleness\"", "max-staleness: \"5s\"");
    Command strong =
        isochrone(
            "table", "create", "t", "--key", "id", "--locality", "multi-master", "-c", "strong");
    assertThat(strong.code()).isEqualTo(ExitCode.INPUT.number());
    assertThat(strong.err()).contains("region-strong is the strongest");
    Command other =
        isochrone("table", "create", "pages", "--key", "id", "--pinned", "eu-west", "-c", "strong");
    assertThat(other.err()).contains("already exists with a different consistency");
  }

  @Test
  void create_localityGlobal_namesAlternative() throws Exception {
    Path file = dir.resolve("global.yaml");
    Files.writeString(
        file,
        """
        prices:
          key: [{name: sku, type: string}]
          locality: global
          home: {pinned: eu-west}
          partitioning: hash
        """);
    for (Command refused :
        List.of(
            isochrone(
                "table",
                "create",
                "prices",
                "--key",
                "sku",
                "--pinned",
                "eu-west",
                "--locality",
                "global"),
            isochrone("table", "create", "-f", file.toString()))) {
      assertThat(refused.code()).isEqualTo(ExitCode.INPUT.number());
      assertThat(refused.err())
          .contains("default.prices: locality global is not supported; use regional-by-table");
    }
    assertThat(isochrone("table", "describe", "prices").err()).contains("NO_SUCH_TABLE");
  }

  @Test
  void create_withoutHomeRule_isRejected() {
    Command refused = isochrone("table", "create", "orders", "--key", "id:int64");

    assertThat(refused.code()).isEqualTo(ExitCode.INPUT.number());
    assertThat(refused.err())
        .contains("string column 'region'", "the key is (id:int64)", "--pinned REGION");
    assertThat(isochrone("table", "describe", "orders").err()).contains("NO_SUCH_TABLE");
  }

  @Test
  void create_byHash_storesWeights() {
    create("sessions", "--key", "id:uuid", "--by-hash", "eu-west=2");

    assertThat(isochrone("table", "describe", "sessions").out())
        .containsPattern("key +id uuid")
        .containsPattern("home +by-hash, eu-west 2")
        .containsPattern("partitioning +hash")
        .containsPattern("columns +any document");
    assertThat(isochrone("table", "alter", "sessions", "--add-column", "n:int64").err())
        .contains("already accepts documents with any fields");
    Command unknownRegion =
        isochrone("table", "create", "t", "--key", "id", "--by-hash", "eu-west=1,mars=1");
    assertThat(unknownRegion.code()).isEqualTo(ExitCode.INPUT.number());
    assertThat(unknownRegion.err()).contains("unknown region mars");
    assertThat(
            isochrone(
                    "table",
                    "create",
                    "t",
                    "--key",
                    "id",
                    "--pinned",
                    "eu-west",
                    "--partitioning",
                    "range")
                .err())
        .contains("this release does not support");
  }

  @Test
  void create_fileWithInvalidTable_createsNone() throws Exception {
    Path file = dir.resolve("two.yaml");
    Files.writeString(
        file,
        """
        fits:
          key: [{name: id, type: int64}]
          locality: regional-by-table
          home: {pinned: eu-west}
          partitioning: hash
        does_not:
          key: [{name: id, type: int64}]
          locality: regional-by-row
          partitioning: hash
        """);

    Command refused = isochrone("table", "create", "-f", file.toString());

    assertThat(refused.code()).isEqualTo(ExitCode.INPUT.number());
    assertThat(refused.err()).contains("two.yaml: default.does_not has no home rule");
    assertThat(isochrone("table", "describe", "fits").err()).contains("NO_SUCH_TABLE");
  }

  @Test
  void table_canBeListedAlteredAndDropped() {
    create("places", "--key", "id:int64", "--pinned", "eu-west", "--columns", "name");
    assertThat(isochrone("put", "places", "1", "{\"name\": \"Lyon\"}").code()).isZero();
    assertThat(isochrone("put", "places", "2", "{\"name\": \"Metz\"}").code()).isZero();

    assertThat(isochrone("table", "list").out())
        .containsPattern("default.places +regional-by-table +pinned to eu-west .*2  eu-west 2");
    assertThat(isochrone("table", "describe", "places", "-o", "json").out())
        .contains("\"live_rows\":{\"eu-west\":2}");

    Command altered = isochrone("table", "alter", "places", "--add-column", "people:int64");
    assertThat(altered.out()).contains("name string, people int64", "all 2 nodes");
    assertThat(isochrone("table", "alter", "places", "--add-column", "people:int64").out())
        .contains("none: the columns already exist");
    assertThat(isochrone("table", "drop", "places").err()).contains("confirm with --yes");
    assertThat(isochrone("get", "places", "1").code()).isZero();
    Command dropped = isochrone("table", "drop", "places", "--yes");
    assertThat(dropped.out()).contains("dropped", "all 2 nodes");
    assertThat(isochrone("get", "places", "1").err()).contains("NO_SUCH_TABLE");
  }

  @Test
  void residency_singleRegionDomain_isWarnedOf() {
    Command command = isochrone("residency", "create", "eu", "--regions", "eu-west");
    assertThat(command.out()).contains("created", "all 2 nodes", "eu has only the region eu-west");
    assertThat(isochrone("residency", "create", "eu", "--regions", "eu-west").out())
        .contains("already exists");
    assertThat(isochrone("residency", "create", "no", "--regions", "eu-wset").err())
        .contains("eu-wset");

    Command bound =
        isochrone(
            "table", "create", "files", "--key", "id", "--policy", "lww", "--residency", "eu");
    assertThat(bound.out()).contains("multi-master", "default.files] have no copy in another");
    assertThat(isochrone("residency", "list").out())
        .containsPattern("eu +eu-west +default.files")
        .contains("are lost if this region is destroyed");
    assertThat(isochrone("residency", "drop", "eu").err()).contains("is bound to domain eu");

    assertThat(isochrone("table", "drop", "files", "--yes").code()).isZero();
    assertThat(isochrone("residency", "drop", "eu").out()).contains("dropped");
    assertThat(isochrone("residency", "drop", "eu").out())
        .contains("nothing: the domain does not exist");
  }

  @Test
  void regionList_showsCoordinatesAndRoundTrips() {
    Command listed = isochrone("region", "list");

    assertThat(listed.code()).as(listed.err()).isZero();
    assertThat(listed.out())
        .containsPattern("eu-west +nearby +2 +2 +2 +53.35 +-6.26 +[0-9]+\\.[0-9] ms");
    assertThat(isochrone("region", "list", "-o", "json").out())
        .contains("\"nearby\":\"eu-west\"", "\"measured_from_here_millis\":");
  }

  private static void create(String... args) {
    String[] all = new String[args.length + 2];
    all[0] = "table";
    all[1] = "create";
    System.arraycopy(args, 0, all, 2, args.length);
    Command created = isochrone(all);
    assertThat(created.code()).as(created.err()).isZero();
  }

  private static Command isochrone(String... args) {
    return Command.at(region.endpoint(), args);
  }
}
