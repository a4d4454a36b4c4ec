package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.ImmutableList;
import dev.isochrone.api.v1.Consistency;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.cli.Command;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.server.encryption.WrappingKeys;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The history of rows through commands and the Java client, in two regions with controllers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class RowHistoryCommandsTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";

  private Path dir;
  private SmallRegions cluster;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    dir = temporary;
    cluster = new SmallRegions(dir, EU, US, SmallRegions.WITNESS);
    String file = cluster.describe(List.of(EU, US), List.of());
    cluster.startControllers(EU, US, SmallRegions.WITNESS);
    done(Command.run("init", "-f", file));
    cluster.startNodes(EU, US);
    eventually(() -> done(run(EU, "table create carts --key id:int64 --policy lww")));
  }

  @AfterAll
  void stop() {
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void attributes_createdAndAltered_areDescribedAndChecked() throws IOException {
    String create = "table create pages --key id --pinned eu-west";
    done(run(EU, create));
    assertThat(done(run(US, "table describe pages"))).containsPattern("history +1d");

    done(run(EU, "table alter pages --history 30m --transactional"));
    done(run(EU, create));

    assertThat(done(run(US, "table describe pages -o yaml")))
        .containsPattern("history: \"?30m")
        .contains("transactional: true");
    assertRefused(create + " --history 2h", "different history");
    assertRefused("table alter pages --history 5m", "at least 10m");
    assertRefused("table alter pages --history 7d", "retention.deleted-rows");
    assertRefused("table alter pages --transactional=false", "stays transactional");

    assertRefused("history carts 1", "NO_SINGLE_HOME");
    done(run(EU, "table create plain --key id --pinned eu-west --history none"));
    assertRefused("scan plain -c snapshot", "keeps no history");
    assertThat(json(EU, "table describe carts").get("history_millis").asLong()).isPositive();
  }

  @Test
  void history_listsVersionsToReadAsOf_untilItIsPurged() throws IOException {
    done(run(EU, "table create notes --key id:int64 --pinned eu-west --copies none"));
    done(run(EU, "put notes 1 {\"n\":1}"));
    done(run(EU, "put notes 1 {\"n\":2}"));
    done(run(EU, "delete notes 1"));

    JsonNode first = json(US, "history notes 1 --limit 2");
    JsonNode oldest = json(US, "history notes 1 --resume " + first.get("resume").asText());
    String asOf = " --as-of " + oldest.at("/versions/0/as_of").asText();

    assertThat(first.findValuesAsText("deleted")).containsExactly("true", "false");
    assertThat(done(run(EU, "history notes 1"))).containsSubsequence("deleted", ":2}", ":1}");
    assertThat(done(run(US, "get notes 1" + asOf))).contains("{\"n\":1}");
    assertThat(done(run(US, "scan notes" + asOf))).contains("{\"n\":1}", "1 row");
    assertThat(done(run(EU, "get notes 1 --as-of " + first.at("/versions/1/time").asText())))
        .contains("{\"n\":2}");
    assertThat(run(EU, "get notes 1 --as-of -10m").code()).isEqualTo(ExitCode.NEGATIVE.number());
    assertRefused("get notes 1 --as-of yesterday", "not a time");

    done(run(US, "history purge notes --yes"));

    assertRefused("get notes 1" + asOf, "HISTORY_GONE");
    assertRefused("scan notes" + asOf, "HISTORY_GONE");
    assertThat(json(EU, "history notes 1").get("versions")).hasSize(1);
  }

  @Test
  void snapshot_linkIsPaused_showsOneMomentOfAllHomes() throws Exception {
    done(run(EU, "table create accounts --key region,id:int64"));
    try (IsochroneClient client = connect(US)) {
      Table accounts = client.table("accounts");
      putAll(accounts, 1);
      eventually(() -> assertThat(snapshot(accounts)).hasSize(16).containsOnly(row(1)));
      done(run(EU, "replication pause --from eu-west --to us-east"));
      try {
        HlcTimestamp moment = accounts.get("eu-west/0", ReadLevel.SNAPSHOT).moment().orElseThrow();
        ReadLevel later = ReadLevel.asOf(putAll(accounts, 2));

        assertThat(snapshot(accounts)).hasSize(16).containsOnly(row(1));
        assertThat(accounts.get("us-east/0", ReadLevel.asOf(moment)).document()).contains(row(1));
        assertThat(accounts.get("eu-west/0", later).document()).contains(row(2));
        assertThat(done(run(US, "scan accounts -c snapshot --limit 1")))
            .contains("as of", "--resume");
      } finally {
        done(run(EU, "replication resume --from eu-west --to us-east"));
      }
    }
  }

  /** The caller stays at a node that has no copy, or one that lacks the moment. */
  @ParameterizedTest
  @CsvSource({"uncopied, ' --copies none'", "lagging, ''"})
  void asOf_scanIsRelayed_showsThatMomentOfAllPartitions(String name, String copies)
      throws Exception {
    done(run(EU, "table create " + name + " --key area,id:int64 --pinned eu-west" + copies));
    done(run(EU, "replication pause --from eu-west --to us-east"));
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(cluster.endpoint(US)).usePlaintext().build();
    try (IsochroneClient client = connect(EU)) {
      Table table = client.table(name);
      HlcTimestamp moment = putAll(table, 1);
      putAll(table, 2);
      table.put("eu-west/99", row(2));
      table.delete("us-east/0");
      ScanRequest.Builder scan = ScanRequest.newBuilder().setTable(name).setPageRows(3);
      scan.getConsistencyBuilder().setLevel(Consistency.Level.AS_OF).setAsOfHlc(moment.packed());

      List<ScanPage> pages =
          ImmutableList.copyOf(DataGrpc.newBlockingStub(channel).scan(scan.build()));

      assertThat(pages).extracting(page -> page.getHeader().getRegion()).containsOnly(EU);
      assertThat(pages.stream().flatMap(page -> page.getRowList().stream()))
          .extracting(row -> row.getDocument().getFields().getFieldOrThrow("balance").getInt64())
          .hasSize(16)
          .containsOnly(1L);
    } finally {
      channel.shutdownNow();
      done(run(EU, "replication resume --from eu-west --to us-east"));
    }
  }

  @Test
  void asOf_homeHasMoved_readsVersionsOfBothHomes() throws IOException {
    done(run(EU, "table create users --key region,id:int64 --partition-key-columns 1"));
    done(run(EU, "put users eu-west/1 {\"n\":1}"));
    done(run(EU, "home move users eu-west --to us-east"));
    done(run(EU, "put users eu-west/1 {\"n\":2}"));

    JsonNode versions = json(EU, "history users eu-west/1").get("versions");

    assertThat(versions.findValuesAsText("region")).containsExactly(US, EU);
    for (String region : List.of(EU, US)) {
      for (JsonNode version : versions) {
        JsonNode read =
            json(region, "get users eu-west/1 --as-of " + version.get("as_of").asText());
        assertThat(read.get("row")).isEqualTo(version.get("row"));
      }
    }
  }

  @Test
  void asOf_residencyDomain_isServedOnlyInside() throws IOException {
    done(run(EU, "residency create eu --regions eu-west"));
    done(run(EU, "table create files --key id:int64 --pinned eu-west --residency eu"));
    done(run(EU, "put files 1 {}"));

    assertThat(json(US, "get files 1 --as-of -0s").get("region").asText()).isEqualTo(EU);
    assertThat(done(run(US, "scan files --as-of -0s"))).contains("1 row, served by eu-west");
  }

  @Test
  void asOf_subjectIsErased_showsNoVersion() throws IOException {
    Path key = dir.resolve("ann.key");
    var _ = WrappingKeys.createFile(key);
    done(run(EU, "table create orders --key customer,id:int64 --pinned eu-west"));
    eventually(() -> done(run(EU, "subject create ann --rows orders/ann --key file:" + key)));
    done(run(EU, "put orders ann/1 {\"n\":1}"));
    done(run(EU, "put orders ann/1 {\"n\":2}"));
    String asOf = " --as-of " + json(EU, "history orders ann/1").at("/versions/1/as_of").asText();
    assertThat(done(run(US, "get orders ann/1" + asOf))).contains("{\"n\":1}");

    Files.delete(key);
    eventually(() -> done(run(EU, "subject erase ann --yes")));

    assertThat(run(US, "get orders ann/1" + asOf).code()).isEqualTo(ExitCode.NEGATIVE.number());
    assertThat(done(run(US, "scan orders" + asOf))).contains("0 rows");
    assertThat(run(US, "history orders ann/1").code()).isEqualTo(ExitCode.NEGATIVE.number());
  }

  /** Writes rows in both homes and partitions, and returns the time of the latest. */
  private static HlcTimestamp putAll(Table accounts, long balance) throws RefusedException {
    HlcTimestamp latest = HlcTimestamp.MIN;
    for (int id = 0; id < 8; id++) {
      for (String home : List.of(EU, US)) {
        WriteAnswer written = accounts.put(home + "/" + id, row(balance));
        latest = latest.max(written.header().version().orElseThrow().stamp().at());
      }
    }
    return latest;
  }

  private static Document row(long balance) {
    return Document.of(Map.of("balance", new Value.Int64(balance)));
  }

  private static List<Document> snapshot(Table accounts) throws RefusedException {
    List<Document> balances = new ArrayList<>();
    try (RowScan scan =
        accounts.scan(
            ScanRange.ALL, ScanOptions.DEFAULT.withLevel(ReadLevel.SNAPSHOT).withPageSize(3))) {
      for (var next = scan.next(); next.isPresent(); next = scan.next()) {
        balances.add(next.get().document().orElseThrow());
      }
    }
    return balances;
  }

  private IsochroneClient connect(String region) throws RefusedException {
    return IsochroneClient.connect(
        ClientConfig.forEndpoints(cluster.endpoint(region)).withRegion(new Region(region)));
  }

  private Command run(String region, String line) {
    return Command.at(cluster.endpoint(region), line.split(" ", -1));
  }

  private JsonNode json(String region, String line) throws IOException {
    return new ObjectMapper().readTree(done(run(region, line + " -o json")));
  }

  private void assertRefused(String line, String why) {
    Command command = run(EU, line);
    assertThat(command.err()).as("%s", command).contains(why);
    assertThat(command.code()).as("%s", command).isEqualTo(ExitCode.INPUT.number());
  }
}
