package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four regions in two domains. The keys and values of each domain have a mark, and the tests search
 * for it. The last one removes a region, so their order matters.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("ci")
@Timeout(600)
class ResidencyByHomeTest {
  private static final String EU_WEST = "eu-west";
  private static final String EU_NORTH = "eu-north";
  private static final String US_EAST = "us-east";
  private static final String US_WEST = "us-west";
  private static final String LATER = "ap-south";
  private static final List<String> FIRST = List.of(EU_WEST, EU_NORTH, US_EAST, US_WEST);
  private static final List<String> ALL = List.of(EU_WEST, EU_NORTH, US_EAST, US_WEST, LATER);
  private static final String EU_MARK = "EuropeanMark";
  private static final String US_MARK = "AmericanMark";
  private static final String FREE_MARK = "UnboundMark";

  private final Map<String, Tap> taps = new HashMap<>();
  private Path dir;
  private SmallRegions cluster;
  private IsochroneClient client;
  private int rows;
  private boolean isLaterAmerican;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    cluster = new SmallRegions(dir, ALL.toArray(String[]::new));
    for (String region : ALL) {
      taps.put(region, cluster.tap(region));
    }
    String file = cluster.describe(FIRST, List.of());
    cluster.startControllers(FIRST.toArray(String[]::new));
    done(Command.run("init", "-f", file));
    cluster.startNodes(FIRST.toArray(String[]::new));
    eventually(() -> done(run("residency create eu --regions eu-west,eu-north")));
    done(run("residency create us --regions us-east,us-west"));
    done(run("table create free --key region,id"));
    done(run("table create users --key region,id --residency by-home --transactional"));
    client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster.endpoint(US_EAST))
                .withTimeout(Duration.ofMinutes(1)));
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    for (Tap tap : taps.values()) {
      tap.close();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  @Order(1)
  void rows_areServedAndScannedFromAnywhere_butStayInTheDomainOfTheirHome() throws Exception {
    writeInEach(FIRST);

    assertThat(done(run("get users eu-west/" + EU_MARK + "0 -c eventual")))
        .contains(EU_MARK, "eu-");
    assertThat(done(run("scan users"))).contains("4 rows", EU_MARK, US_MARK);
    assertThat(done(run("scan users -c snapshot --domain eu"))).doesNotContain(US_MARK);
    done(run("export users " + dir.resolve("eu.jsonl") + " --domain eu"));
    assertThat(dir.resolve("eu.jsonl")).content().contains(EU_MARK).doesNotContain(US_MARK);
    assertThat(done(run("watch users --domain eu --from -1h --until now")))
        .contains(EU_MARK)
        .doesNotContain(US_MARK);
    assertThat(run("watch users").err()).contains("name one of them");
    done(run("table create visits --key region,day,id --residency by-home --pinned eu-west"));
    done(run("table create logins --key region,day,id --residency by-home"));
    assertThat(done(run("scan visits -c snapshot"))).contains("0 rows");
    assertThat(done(run("scan logins eu-west/" + EU_MARK))).contains("0 rows", "served by eu-");
    assertThat(scanOneByOne()).hasSize(4).doesNotHaveDuplicates();
    assertThat(done(run("residency check -o json"))).contains("\"proven\":true");
    assertThat(done(run("table describe users -o yaml"))).contains("by-home:eu,us");
    assertMarksAreInside();
  }

  private List<Key> scanOneByOne() throws RefusedException {
    List<Key> keys = new ArrayList<>();
    Bytes token = Bytes.EMPTY;
    do {
      try (RowScan scan =
          client
              .table("users")
              .scan(ScanRange.ALL, ScanOptions.DEFAULT.withLimit(1).resumeFrom(token))) {
        for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
          keys.add(row.get().key());
        }
        token = scan.resumeToken();
      }
    } while (!token.isEmpty());
    return keys;
  }

  @Test
  @Order(2)
  void whatWouldCrossABorder_isRefused() throws Exception {
    assertThat(run("home move users eu-west --to us-east").err())
        .contains("NOT_RESIDENT", "eu-north");
    assertThat(run("residency drop eu").err()).contains("is bound to domain");
    assertThat(run("table create bad --key id --by-hash eu-west=1 --residency by-home").err())
        .contains("jurisdiction");
    assertThat(run("table create bad --key id --policy lww --residency by-home").err())
        .contains("with homes");
    assertThat(run("table create bad --key id --pinned us-east --residency by-home:eu").err())
        .contains("outside");
    done(run("residency create atlantic --regions eu-west,us-east"));
    assertThat(run("table create bad --key region,id --residency by-home").err())
        .contains("don't overlap");

    Table users = client.table("users");
    client.transact(tx -> {
      tx.put(users, new KeyForm.Text("eu-west/" + EU_MARK + "0"), marked(EU_MARK));
      tx.put(users, new KeyForm.Text("eu-north/" + EU_MARK + "1"), marked(EU_MARK));
    });
    assertThatThrownBy(() ->
            client.transact(tx -> {
              tx.getForUpdate(users, new KeyForm.Text("us-east/" + US_MARK + "2"));
              tx.put(users, new KeyForm.Text("eu-west/" + EU_MARK + "0"), marked(EU_MARK));
            }))
        .hasMessageContaining("no region is in the residency domains");

    ManagedChannel channel =
        Grpc.newChannelBuilder(cluster.endpoint(US_EAST), InsecureChannelCredentials.create())
            .build();
    try {
      DataGrpc.DataBlockingStub data = DataGrpc.newBlockingStub(channel);
      GetRequest.Builder get = GetRequest.newBuilder().setTable("users");
      get.getKeyBuilder().setText("eu-west/" + EU_MARK + "0");
      ScanRequest.Builder scan = ScanRequest.newBuilder().setTable("users");
      assertThatThrownBy(() -> data.get(get.build())).hasMessageContaining("residency domain eu");
      assertThatThrownBy(() -> data.scan(scan.build()).next())
          .hasMessageContaining("name one of them");
      assertThatThrownBy(() -> data.scan(scan.setDomain("eu").build()).next())
          .hasMessageContaining("residency domain eu");
    } finally {
      channel.shutdownNow();
    }
    assertMarksAreInside();
  }

  @Test
  @Order(3)
  void check_findsAPlantedRow_andProvesNothingWithoutANode() throws Exception {
    done(run("table create planted --key region,id --residency by-home:eu,us"));
    done(run("put planted us-west/1 {}"));
    Directory directory = cluster.directory(US_WEST);
    TableSpec table = directory.table(TableName.parse("planted")).orElseThrow();
    RowPlace place = Placement.place(directory, table, Key.of(EU_WEST, "stray")).orThrow();
    int partition =
        directory.region(new Region(US_WEST)).orElseThrow().layout().owner(place.slot()).id();
    Mutation stray =
        new Mutation(
            place.key(),
            Optional.of(DocumentCodec.encode(Document.EMPTY)),
            Condition.None.NONE,
            new Mutation.RoutedBy(1, 1, directory.overrides().versions().current()),
            new RowVersion.WrittenBy(1, 1),
            Optional.empty());
    eventually(() ->
        cluster
            .node(US_WEST)
            .replica(partition)
            .orElseThrow()
            .write(
                new RowCommand.Write(Optional.empty(), List.of(stray)),
                TimeLimit.in(Duration.ofMinutes(1), Ticker.system()))
            .join()
            .orThrow());

    cluster.stopNode(US_WEST); // Only its log has the row.
    cluster.startNodes(US_WEST);

    Command check = run("residency check planted --timeout 60");
    assertThat(check.code()).isOne();
    assertThat(check.out()).containsPattern("planted +eu +us-west +us-west-a +1 +0 +0 +OUTSIDE");

    assertThat(run("residency check free").err()).contains("has no residency domain");
    done(run("table drop planted --yes"));
    assertThat(run("residency check").out()).containsPattern("isochrone_dropped.+OUTSIDE");
    done(run("table drop planted --yes --purge --id " + table.id()));
    cluster.stopNode(US_WEST);
    check = run("residency check --timeout 2");
    cluster.startNodes(US_WEST);
    assertThat(check.code()).isEqualTo(3);
    assertThat(check.out()).contains("nothing is proven", "us-west-a");
  }

  @Test
  @Order(4)
  @Tag("full")
  void rows_stayInside_throughAMoveASplitAFailoverAndChangesOfRegions() throws Exception {
    done(run("home move users eu-north --to eu-west"));
    eventually(() -> done(run("partition split eu-west 0")));
    writeInEach(FIRST);

    done(run("replication pause --from eu-west --to eu-north"));
    client.table("users").put("eu-west/" + EU_MARK + "late", marked(EU_MARK));
    cluster.stopNode(EU_WEST);
    eventually(() -> done(run("region failover eu-west --isolated --timeout 30")));
    client.table("users").put("eu-west/" + EU_MARK + "heir", marked(EU_MARK));
    cluster.startNodes(EU_WEST);
    eventually(() -> done(run("replication resume --from eu-west --to eu-north")));
    eventually(() -> assertThat(done(run("conflicts list users"))).contains(EU_MARK + "late"));
    eventually(() -> done(run("region failback eu-west")));

    String file = cluster.describe(FIRST, List.of(LATER));
    eventually(() -> done(Command.run("region", "add", file)));
    cluster.startControllers(LATER);
    cluster.startNodes(LATER);
    eventually(() ->
        assertThat(done(Command.at(cluster.endpoint(LATER), "scan", "free"))).contains(FREE_MARK));
    assertThat(run("put users ap-south/1 {}").err()).contains("NO_HOME");
    eventually(this::assertMarksAreInside);

    eventually(() -> done(run("residency alter us --regions us-east,us-west," + LATER)));
    isLaterAmerican = true;
    writeInEach(List.of(LATER));

    eventually(() -> done(run("region remove eu-north --to us-east --yes --timeout 60")));
    assertThat(run("region remove eu-west --yes").err()).contains("has no region left");
    done(run("table drop visits --yes"));
    writeInEach(FIRST);

    eventually(() -> assertThat(done(run("scan users"))).contains(rows + 1 + " rows"));
    assertThat(done(run("residency check"))).contains("are inside their domains");
    assertMarksAreInside();

    cluster.stop(EU_WEST);
    eventually(() ->
        assertThat(done(run("region forget eu-west --lost --yes --timeout 60")))
            .contains("all rows lost", "users"));
    eventually(() -> assertThat(done(run("scan users"))).contains(US_MARK).doesNotContain(EU_MARK));
    eventually(() -> assertThat(run("put users eu-north/1 {}").err()).contains("NO_HOME"));
  }

  private void writeInEach(List<String> homes) throws RefusedException {
    for (String home : homes) {
      String mark = home.startsWith("eu") ? EU_MARK : US_MARK;
      client.table("users").with(WriteConcern.ALL).put(home + "/" + mark + rows++, marked(mark));
      client.table("free").with(WriteConcern.ALL).put(home + "/row", marked(FREE_MARK));
    }
  }

  private static Document marked(String mark) {
    return Document.of(Map.of("mark", mark));
  }

  /** The unbound mark, and each mark inside its domain, show that the search works. */
  private void assertMarksAreInside() throws IOException {
    for (String region : ALL) {
      if (Files.exists(dir.resolve("data-" + region))) {
        List<String> own =
            region.equals(LATER) && !isLaterAmerican
                ? List.of(FREE_MARK)
                : List.of(FREE_MARK, region.startsWith("eu") ? EU_MARK : US_MARK);
        assertThat(marksIn(cluster.files("data-" + region)))
            .as("the disk of %s", region)
            .containsExactlyInAnyOrderElementsOf(own);
        assertThat(marksIn(Objects.requireNonNull(taps.get(region)).streams()))
            .as("the port of %s", region)
            .containsExactlyInAnyOrderElementsOf(own);
        assertThat(marksIn(cluster.files(region + "-ctl")))
            .as("the controller of %s", region)
            .isEmpty();
      }
    }
  }

  private static List<String> marksIn(List<byte[]> contents) {
    List<String> texts =
        contents.stream().map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1)).toList();
    return Stream.of(EU_MARK, US_MARK, FREE_MARK)
        .filter(mark -> texts.stream().anyMatch(text -> text.contains(mark)))
        .toList();
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(US_EAST), line.split(" ", -1));
  }
}
