package dev.isochrone.chaos.e2e;

import static dev.isochrone.chaos.e2e.UnevenCluster.ONE;
import static dev.isochrone.chaos.e2e.UnevenCluster.PARTITIONS;
import static dev.isochrone.chaos.e2e.UnevenCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Main;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.comparison.grpc.GrpcSurvey;
import dev.isochrone.zone.partition.retention.PartitionProgress;
import dev.isochrone.zone.partition.retention.Survey;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code isochrone verify --regions} between a region with one partition and one of three.
 */
@Tag("full")
@Timeout(180)
class RegionComparisonTest {
  private static final int ROWS = 300;
  private static final OriginPartition SENDER = new OriginPartition(new Origin(1), 0);

  private UnevenCluster cluster;

  /** The output of the command for one pair of partition and region. */
  private record Compared(int exitCode, List<JsonNode> comparisons) {
    List<String> results() {
      return comparisons.stream().map(result -> result.path("result").asText()).toList();
    }

    /** Table, key and kind of each difference. */
    List<String> different() {
      return comparisons.stream()
          .flatMap(result -> StreamSupport.stream(result.path("different").spliterator(), false))
          .map(row ->
              row.path("table").asText()
                  + " "
                  + row.path("key").asText()
                  + " "
                  + row.path("copy_is").asText())
          .toList();
    }

    long rows() {
      return comparisons.stream().mapToLong(result -> result.path("rows").asLong()).sum();
    }
  }

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    cluster = UnevenCluster.start(dir);
  }

  @AfterEach
  void stop() {
    assertThat(cluster.errors()).isEmpty();
    cluster.close();
  }

  @Test
  void verify_equalRows_matchesWithoutRowsOfOneRegion() throws Exception {
    put(cluster.client(ONE).table("people"), "FR", 7);
    put(cluster.client(ONE).table("cities"), "FR", ROWS);
    put(cluster.client(THREE).table("cities"), "US", ROWS);
    cluster.client(ONE).table("cities").delete("FR/1");

    Compared all = awaitMatch();

    assertThat(all.comparisons()).hasSize(1 + PARTITIONS);
    assertThat(all.rows()).isEqualTo(2 * ROWS - 1);
  }

  @Test
  void survey_unevenRegions_reachesAllPartitionsWithSameSlots() throws Exception {
    IsochroneClient client = cluster.client(THREE);
    put(client.table("carts"), "FR", 10);
    awaitMatch();
    try (Channels channels =
        Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty())) {
      Survey survey = new GrpcSurvey(client::directory, channels);
      PartitionIdentity one = cluster.replica(ONE, 0).metadata().identity().orElseThrow();

      List<PartitionProgress> answers = survey.ask(one).get().orElseThrow();

      assertThat(answers)
          .hasSize(PARTITIONS)
          .allMatch(answer -> answer.regions().size() == 2 && answer.complete().millis() > 0);
      assertThat(answers.stream().mapToLong(PartitionProgress::written).sum()).isEqualTo(10);
      cluster.killOnlyNode();
      assertThat(survey.ask(cluster.replica(THREE, 0).metadata().identity().orElseThrow()).get())
          .isEmpty();
    }
  }

  @Test
  void verify_wrongCopies_areReportedAndRepaired() throws Exception {
    IsochroneClient client = cluster.client(ONE);
    put(client.table("cities"), "FR", ROWS);
    awaitMatch();

    client.setLinkPaused(new LinkOrder(ONE, THREE, true));
    Compared paused = verify("--from", "eu-west");
    assertThat(paused.exitCode()).isEqualTo(3);
    assertThat(paused.results()).containsExactly("starved");
    assertThat(paused.comparisons().get(0).path("why").asText()).contains("paused");

    Table cities = client.table("cities");
    falsifyNextChange(cities, "FR/7777", Optional.empty());
    falsifyNextChange(cities, "FR/8888", Optional.of(row(2)));
    client.setLinkPaused(new LinkOrder(ONE, THREE, false));

    RunningCluster.await()
        .until(() -> verify("--from", "eu-west").results().equals(List.of("diverged")));
    Compared diverged = verify("--from", "eu-west");
    assertThat(diverged.exitCode()).isEqualTo(1);
    assertThat(diverged.different())
        .containsExactlyInAnyOrder(
            "default.cities FR/7777 missing", "default.cities FR/8888 altered");
    assertThat(verify("--from", "us-east").exitCode()).isZero();
    RunningCluster.await() // The next round in the background finds them, too.
        .until(() -> wrongCopies(client).equals(List.of(0, 0, 0, 2)));

    assertThat(verify("--repair").exitCode()).isZero();
    Compared repaired = awaitMatch();
    assertThat(repaired.rows()).isEqualTo(ROWS + 2);
    Table nearby = cluster.client(THREE).table("cities");
    for (String key : List.of("FR/7777", "FR/8888")) {
      RunningCluster.await()
          .until(
              () -> nearby.get(key, Consistency.EVENTUAL).document().equals(Optional.of(row(1))));
    }
  }

  @Test
  void verify_wrongMultiMasterRows_areMergedWithoutLosingSiblings() throws Exception {
    IsochroneClient client = cluster.client(ONE);
    Table carts = client.table("carts");
    Table far = cluster.client(THREE).table("carts");
    awaitMatch();
    client.setLinkPaused(new LinkOrder(ONE, THREE, true));
    RunningCluster.await().until(() -> verify("--from", "eu-west").exitCode() == 3);
    falsifyNextChange(carts, "FR/1", Optional.empty());
    falsifyNextChange(carts, "FR/2", Optional.empty());
    falsifyNextChange(carts, "FR/3", Optional.of(row(2)));
    far.put("FR/2", row(2));
    client.setLinkPaused(new LinkOrder(ONE, THREE, false));
    String altered = "default.carts FR/3 altered";
    RunningCluster.await()
        .untilAsserted(() ->
            assertThat(verify().different())
                .containsExactlyInAnyOrder(
                    "default.carts FR/1 missing", "default.carts FR/2 older", altered, altered));

    assertThat(verify("--repair").exitCode()).isEqualTo(1);

    RunningCluster.await().until(() -> verify().different().equals(List.of(altered, altered)));
    assertThat(far.get("FR/1", Consistency.EVENTUAL).documents()).containsExactly(row(1));
    assertThat(far.get("FR/2", Consistency.EVENTUAL).documents())
        .containsExactlyInAnyOrder(row(1), row(2));
    carts.put("FR/3", row(1));
    awaitMatch();
  }

  /** What the leaders report for each partition and other region. */
  private static List<Integer> wrongCopies(IsochroneClient client) {
    return client.status().values().stream()
        .flatMap(status -> status.<Stream<NodeStatus>>fold(Stream::of, refusal -> Stream.empty()))
        .flatMap(node -> node.replicas().stream())
        .flatMap(replica -> replica.outbox().links().stream())
        .flatMap(link -> link.wrongCopies().stream())
        .sorted()
        .toList();
  }

  @Test
  void verify_concurrentWrites_findsNoDifference() throws Exception {
    Table cities = cluster.client(ONE).table("cities");
    put(cities, "FR", ROWS);
    awaitMatch();
    AtomicBoolean stopped = new AtomicBoolean();
    AtomicInteger written = new AtomicInteger();
    ExecutorService writers = Executors.newFixedThreadPool(2);
    try {
      List<Future<?>> running = new ArrayList<>();
      for (int writer = 0; writer < 2; writer++) {
        running.add(
            writers.submit(() -> {
              while (!stopped.get()) {
                int count = written.incrementAndGet();
                if (count % 5 == 4) {
                  cities.delete("FR/" + count % ROWS);
                } else {
                  cities.put("FR/" + count % ROWS, row(count));
                }
              }
              return null;
            }));
      }
      int matches = 0;
      while (matches < 10 || written.get() < 2 * ROWS) {
        List<String> results = verify("--from", "eu-west").results();
        assertThat(results)
            .singleElement()
            .isIn("match", "starved"); // A busy machine delays the link.
        matches += results.contains("match") ? 1 : 0;
      }
      stopped.set(true);
      for (Future<?> writer : running) {
        var _ = writer.get();
      }
    } finally {
      stopped.set(true);
      writers.shutdown();
    }
  }

  /**
   * Writes a row while the link is paused, and lets the other region believe that it has received
   * the change.
   *
   * @param copy what the other region receives instead; empty: nothing
   */
  private void falsifyNextChange(Table table, String key, Optional<Document> copy)
      throws Exception {
    long before = cluster.replica(ONE, 0).metadata().outbox().last();
    table.put(key, row(1));
    OutboxWatermark announced =
        RunningCluster.await()
            .until(
                () -> cluster.replica(ONE, 0).metadata().time().announced(),
                watermark -> watermark.sequence() == before + 1);
    Change change =
        cluster
            .replica(ONE, 0)
            .store()
            .outbox()
            .slice(before, 1, /* withCopies= */ false)
            .changes()
            .get(0);
    int owner = cluster.owner(table.locate(key).slot());
    for (int partition = 0; partition < PARTITIONS; partition++) {
      PartitionMetadata metadata = cluster.replica(THREE, partition).metadata();
      Cursor cursor = metadata.parts().cursors().getOrDefault(SENDER, Cursor.NONE);
      assertThat(cursor.sequence()).isEqualTo(before);
      List<Change> changes =
          partition == owner && copy.isPresent() ? List.of(altered(change, copy.get())) : List.of();
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(SENDER, 1, 1),
              new ChangeBatch.Interval(before, before + 1, /* heldBack= */ 1 - changes.size(), 0),
              /* endsInsideEntry= */ false,
              announced.closed(),
              0,
              changes,
              Freeze.NONE);
      cluster.replica(THREE, partition).receive(batch).get().orThrow();
    }
  }

  /** The same version of the row with other content. */
  private static Change altered(Change change, Document document) throws FormatException {
    RowVersion row = RecordCodec.decode(change.key(), change.record());
    return new Change(
        change.sequence(),
        change.key(),
        RecordCodec.encode(
            change.key(),
            new RowVersion(
                row.version(),
                /* tombstone= */ false,
                row.writtenBy(),
                row.cause(),
                row.context(),
                DocumentCodec.encode(document))));
  }

  /** Compares all regions until no link is starved any more. */
  private Compared awaitMatch() {
    return RunningCluster.await()
        .until(this::verify, compared -> compared.results().stream().allMatch("match"::equals));
  }

  private Compared verify(String... options) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of("verify", "--regions", "-o", "json", "--endpoints", cluster.endpoint(ONE)));
    arguments.addAll(Arrays.asList(options));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        Main.run(new PrintWriter(out), new PrintWriter(err), arguments.toArray(String[]::new));
    assertThat(err.toString()).isEmpty();
    List<JsonNode> comparisons = new ArrayList<>();
    new ObjectMapper().readTree(out.toString()).path("comparisons").forEach(comparisons::add);
    return new Compared(exitCode, comparisons);
  }

  private static void put(Table table, String country, int rows) throws Exception {
    for (int i = 0; i < rows; i++) {
      table.put(country + "/" + i, row(i));
    }
  }

  private static Document row(int number) {
    return Document.of(Map.of("number", new Value.Int64(number)));
  }
}
