package dev.isochrone.zone.health.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.metrics.JvmMeters;
import dev.isochrone.wire.cluster.Measured;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.cluster.ReplicaStatus.LinkState;
import dev.isochrone.zone.health.stats.NodeStats;
import dev.isochrone.zone.health.stats.RequestKind;
import dev.isochrone.zone.health.stats.RequestOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
  private static final Path TABLE = Path.of("../../docs/operating/metrics.md");
  private static final Pattern DOCUMENTED =
      Pattern.compile(
          "^\\| `(isochrone_(?!controller_|certificate_|confirmations|crl_|connections|audit_|backup_|erasures_|expired_|feed_|history_|sql_|store_|transactions_)[a-z_]+)` \\| ([a-z]+) \\|",
          Pattern.MULTILINE);
  private static final Pattern EXPORTED =
      Pattern.compile("^# TYPE (\\S+) (\\S+)$", Pattern.MULTILINE);

  private static final String TO_US = "{dst=\"us-east\",partition=\"3\",src=\"eu-west\"}";
  private static final String TO_AP = "{dst=\"ap-south\",partition=\"3\",src=\"eu-west\"}";
  private static final String STREAMING = ",state=\"streaming\"}";

  private long nanos;
  private long hits = 30;
  private long unacknowledged;
  private Optional<Refusal> writesRefused = Optional.empty();
  private final NodeStats stats = NodeStats.of(() -> nanos);
  private final NodeMetrics metrics =
      new NodeMetrics(
          this::status,
          NodeMetricsTest::directory,
          stats,
          new NodeMetrics.Counts(
              () -> 4,
              (partition, state) -> partition + (state == ConflictRecord.State.RECORDED ? 30 : 40),
              () -> 5));

  /** Keeps the table for readers complete and correct. */
  @Test
  void documentation_listsExactlyTheExportedMetrics() throws IOException {
    stats.links().record(new Region("us-east"), 2, 1);

    assertThat(typesByName(DOCUMENTED, Files.readString(TABLE)))
        .isEqualTo(typesByName(EXPORTED, page()));
  }

  @Test
  void ready_leaderWithoutClock_isUnavailable() {
    assertThat(metrics.ready().status()).isEqualTo(200);

    writesRefused =
        Optional.of(Refusal.later(RefusalCode.CLOCK_STALLED, "not compared yet", Duration.ZERO));
    assertThat(metrics.ready().status()).isEqualTo(503);
    assertThat(metrics.ready().text()).contains("not compared yet");

    writesRefused = Optional.of(Refusal.of(RefusalCode.DISK_FULL, "full")); // Reads still work.
    assertThat(metrics.ready().status()).isEqualTo(200);
  }

  @Test
  void metricNames_havePrefixAndBaseUnits() {
    assertThat(typesByName(EXPORTED, page()).keySet())
        .allMatch(name -> name.startsWith("isochrone_"))
        .noneMatch(name -> name.matches(".*_(millis|ms|nanos|kib|mib|percent|permille).*"));
  }

  @Test
  void requests_areExportedByKindAndOutcome() {
    stats.clients().record(RequestKind.PUT, RequestOutcome.DONE, nanos);
    stats.clients().record(RequestKind.PUT, RequestOutcome.DONE, nanos);
    stats
        .clients()
        .record(RequestKind.BATCH, RequestOutcome.of(RefusalCode.CONDITION_FAILED), nanos);
    stats
        .gateways()
        .record(RequestKind.GET_STRONG, RequestOutcome.of(RefusalCode.NOT_LEADER), nanos);

    assertThat(page())
        .contains("isochrone_requests_total{kind=\"put\",outcome=\"done\"} 2.0")
        .contains("isochrone_requests_total{kind=\"batch\",outcome=\"CONDITION_FAILED\"} 1.0")
        .contains("isochrone_requests_total{kind=\"get_strong\",outcome=\"NOT_LEADER\"} 0.0")
        .contains("isochrone_forwarded_requests_total{kind=\"get_strong\"} 1.0");
  }

  @Test
  void latencies_areExportedAsHistogramInSeconds() {
    nanos = Duration.ofMillis(1).toNanos();
    stats.clients().record(RequestKind.PUT, RequestOutcome.DONE, 0);
    nanos = Duration.ofMillis(40).toNanos();
    stats.clients().record(RequestKind.PUT, RequestOutcome.DONE, 0);
    nanos = Duration.ofSeconds(2).toNanos();
    stats.clients().record(RequestKind.PUT, RequestOutcome.of(RefusalCode.OUTCOME_UNKNOWN), 0);

    assertThat(page())
        .contains("isochrone_request_seconds_bucket{kind=\"put\",le=\"0.001\"} 1\n")
        .contains("isochrone_request_seconds_bucket{kind=\"put\",le=\"0.025\"} 1\n")
        .contains("isochrone_request_seconds_bucket{kind=\"put\",le=\"0.05\"} 2\n")
        .contains("isochrone_request_seconds_bucket{kind=\"put\",le=\"1.0\"} 2\n")
        .contains("isochrone_request_seconds_bucket{kind=\"put\",le=\"+Inf\"} 3\n")
        .contains("isochrone_request_seconds_count{kind=\"put\"} 3\n")
        .contains("isochrone_request_seconds_sum{kind=\"put\"} 2.041\n")
        .contains("isochrone_request_seconds_count{kind=\"scan\"} 0\n");
  }

  @Test
  void queueAndRowCache_showCurrentStatus() {
    assertThat(page())
        .contains("isochrone_queue_commands{partition=\"3\"} 7.0")
        .contains("isochrone_queue_bytes{partition=\"3\"} 900.0")
        .contains("isochrone_entries_in_flight{partition=\"3\"} 2.0")
        .contains("isochrone_row_cache_bytes{partition=\"3\"} 4096.0")
        .contains("isochrone_row_cache_hits_total{partition=\"3\"} 30.0")
        .contains("isochrone_row_cache_misses_total{partition=\"3\"} 10.0");

    hits = 31;

    assertThat(page()).contains("isochrone_row_cache_hits_total{partition=\"3\"} 31.0");
  }

  @Test
  void memoryLogAndCheckpoint_showCurrentStatus() {
    assertThat(page())
        .contains("isochrone_memory_bytes{partition=\"3\"} 1024.0")
        .contains("isochrone_log_bytes{partition=\"3\"} 1048576.0")
        .contains("isochrone_checkpoint_index{partition=\"3\"} 10.0")
        .contains("isochrone_flush_overdue_seconds{partition=\"3\"} 0.0")
        .contains("isochrone_checkpoint_overdue_seconds{partition=\"3\"} 1.5")
        .contains("isochrone_purge_overdue_seconds{partition=\"3\"} 3600.0");
  }

  @Test
  void links_unknownLag_isOmitted() {
    assertThat(page())
        .contains("isochrone_replication_lag_seconds" + TO_US + " 1.5\n")
        .doesNotContain("isochrone_replication_lag_seconds" + TO_AP)
        .contains("isochrone_replication_lag_ops" + TO_US + " 1.0\n")
        .contains("isochrone_outbox_bytes" + TO_US + " 100.0\n")
        .contains("isochrone_rpo_seconds" + TO_US + " 1.5\n")
        .contains("isochrone_rpo_seconds" + TO_AP + " 0.0\n") // It has all changes.
        .contains("isochrone_link_state" + TO_US.replace("}", STREAMING) + " 1.0\n")
        .contains("isochrone_link_state" + TO_AP.replace("}", STREAMING) + " 0.0\n")
        .contains("isochrone_link_state" + TO_AP.replace("}", ",state=\"parked\"}") + " 1.0\n");
  }

  @Test
  void rpo_unknownLoss_isInfinite() {
    unacknowledged = 3;

    assertThat(page()).contains("isochrone_rpo_seconds" + TO_AP + " +Inf\n");
  }

  @Test
  void linkBytes_areCountedBeforeAndAfterCompression() {
    stats.links().record(new Region("us-east"), 900, 300);
    stats.links().record(new Region("us-east"), 100, 110);

    assertThat(page())
        .contains(
            "isochrone_link_bytes_total{dst=\"us-east\",form=\"raw\",src=\"eu-west\"} 1000.0\n")
        .contains(
            "isochrone_link_bytes_total{dst=\"us-east\",form=\"wire\",src=\"eu-west\"} 410.0\n");
  }

  @Test
  void conflicts_areCountedByState() {
    assertThat(page())
        .contains("isochrone_conflicts_total{partition=\"3\",verdict=\"recorded\"} 33.0\n")
        .contains("isochrone_conflicts_total{partition=\"3\",verdict=\"withdrawn\"} 43.0\n");
  }

  @Test
  void roundTripsAndClockOffsets_areExported() {
    assertThat(page())
        .contains("isochrone_region_round_trip_seconds{dst=\"us-east\",src=\"eu-west\"} 0.081\n")
        .contains("isochrone_clock_offset_seconds{peer=\"us-east-a\"} -0.007\n")
        .contains("isochrone_clock_offset_error_seconds{peer=\"us-east-a\"} 0.0415\n");
  }

  @Test
  void failingKeys_areExported() {
    assertThat(page())
        .contains("isochrone_wrapping_keys_failing{of=\"region\"} 1.0\n")
        .contains("isochrone_wrapping_keys_failing{of=\"subjects\"} 2.0\n");
  }

  @Test
  void formatLevel_isExported() {
    assertThat(page()).contains("isochrone_format_level 1.0\n");
  }

  @Test
  void frontierAndClosedTimestamp_areExportedAsLagInSeconds() {
    assertThat(page())
        .contains(
            "isochrone_replication_frontier_seconds{dst=\"eu-west\",partition=\"3\",src=\"us-east\",src_partition=\"0\"}"
                + " 0.25\n")
        .contains("isochrone_closed_ts_lag_seconds{partition=\"3\"} 3.0\n");
  }

  @Test
  void residencyDenialsClockRejectionsAndFollowerReads_areCounted() {
    stats
        .clients()
        .record(RequestKind.GET_STRONG, RequestOutcome.of(RefusalCode.NOT_RESIDENT), nanos);
    stats.clients().record(RequestKind.GET_EVENTUAL, RequestOutcome.DONE, nanos);
    stats.clients().record(RequestKind.GET_EVENTUAL, RequestOutcome.DONE, nanos);
    stats
        .clients()
        .record(RequestKind.GET_EVENTUAL, RequestOutcome.of(RefusalCode.NOT_HOME), nanos);

    assertThat(page())
        .contains("isochrone_residency_denied_total{dst=\"ap-south\",path=\"replication\"} 7.0\n")
        .contains("isochrone_residency_denied_total{dst=\"eu-west\",path=\"request\"} 1.0\n")
        .contains("isochrone_follower_reads_total{result=\"served\"} 2.0\n")
        .contains("isochrone_follower_reads_total{result=\"redirected\"} 1.0\n")
        .contains("isochrone_hlc_rejected_total 4.0\n");
  }

  @Test
  void metrics_mergedPartitionsAndRemovedRegions_areExportedOnceTheyAreGone() {
    assertThat(page().lines())
        .filteredOn(line -> line.matches("isochrone_(partition_merged|region_removed).*"))
        .containsExactly(
            "isochrone_partition_merged{partition=\"1\"} 1.0",
            "isochrone_region_removed{name=\"sa-east\"} 1.0");
  }

  /** Partition 1 has merged, and 2 is merging. One region was removed, and one is leaving. */
  private static Directory directory() {
    NodeId id = new NodeId("a");
    Endpoint endpoint = new Endpoint(id, "localhost", 7400);
    NodeEntry node = new NodeEntry(id, new Zone("a"), endpoint, endpoint, Optional.empty());
    Layout layout =
        new Layout(
            1,
            List.of(
                new PartitionEntry(0, List.of(SlotRange.ALL), List.of(id)),
                new PartitionEntry(1, List.of(), List.of(), /* log= */ 1, /* parent= */ 0),
                new PartitionEntry(2, List.of(), List.of(id), /* log= */ 2, /* parent= */ 0)));
    Region own = new Region("eu-west");
    RegionEntry region =
        new RegionEntry(own, new Origin(1), layout, new TreeMap<>(Map.of(id, node)));
    return new Directory(
        /* version= */ 1,
        new Directory.Cluster(new ClusterId("0".repeat(32)), "test"),
        new TreeMap<>(Map.of(own, region)),
        new TreeMap<>(),
        new TreeMap<>(),
        HomeOverrides.NONE,
        /* lastTableId= */ 0,
        List.of(
            Departure.leaving(own, region.origin()),
            Departure.leaving(new Region("sa-east"), new Origin(2)).ended()),
        Set.of(),
        CopyPlan.NONE);
  }

  @Test
  void jvmMetrics_matchDocumentation() throws IOException {
    Pattern listed = Pattern.compile("`((?:jvm|process|system)_[a-z_]+)`");
    List<String> documented =
        listed
            .matcher(Files.readString(TABLE))
            .results()
            .map(found -> found.group(1))
            .filter(name -> !name.equals("jvm_gc_pause_seconds")) // Exists after the first pause.
            .toList();
    try (JvmMeters bound = JvmMeters.bind(metrics.registry())) {
      assertThat(bound).isNotNull();
      assertThat(documented).hasSizeGreaterThan(5);
      assertThat(typesByName(EXPORTED, page()).keySet()).containsAll(documented);
    }
  }

  private static ReplicaStatus.Link link(
      String to, LinkState state, Optional<Duration> lag, long rows) {
    return new ReplicaStatus.Link(
        new Region(to),
        state,
        "",
        4,
        new ReplicaStatus.Behind(lag, rows, 100 * rows),
        7,
        lag.map(Duration::toSecondsPart));
  }

  private String page() {
    return metrics.metrics().text();
  }

  private NodeStatus status() {
    return new NodeStatus(
        new Region("eu-west"),
        new NodeId("eu-west-a"),
        HlcTimestamp.of(5_000, 0),
        List.of(replica()),
        new NodeStatus.Around(
            List.of(),
            Optional.empty(),
            new Measured(
                new TreeMap<>(Map.of(new Region("us-east"), Duration.ofMillis(81))),
                new TreeMap<>(
                    Map.of(
                        new NodeId("us-east-a"),
                        new Measured.Offset(Duration.ofMillis(-7), Duration.ofNanos(41_500_000)))),
                Optional.empty()),
            Optional.empty(),
            /* formatLevel= */ 1,
            Optional.empty(),
            new NodeStatus.FailingKeys(/* ofRegion= */ true, 2)));
  }

  private ReplicaStatus replica() {
    return new ReplicaStatus(
        3,
        new ReplicaStatus.Leadership(
            1, true, Optional.empty(), Duration.ZERO, List.of(), writesRefused),
        new ReplicaStatus.Progress(1, 20, 10, List.of()),
        HlcTimestamp.of(2_000, 0),
        new ReplicaStatus.Outbox(
            5,
            4,
            List.of(
                link("us-east", LinkState.STREAMING, Optional.of(Duration.ofMillis(1_500)), 1),
                link("ap-south", LinkState.PARKED, Optional.empty(), unacknowledged))),
        List.of(
            new ReplicaStatus.Arrived(
                new Region("us-east"),
                new OriginPartition(new Origin(2), 0),
                9,
                new HlcTimestamp(0),
                Duration.ofMillis(250))),
        List.of(new ReplicaStatus.RowCount(TableName.parse("cities"), new Region("eu-west"), 100)),
        new ReplicaStatus.Storage(
            1 << 20,
            500,
            10,
            1 << 10,
            new ReplicaStatus.Overdue(Duration.ZERO, Duration.ofMillis(1_500), Duration.ofHours(1)),
            ReplicaStatus.Content.EMPTY),
        new ReplicaStatus.RowCache(hits, 10, 4_096),
        new ReplicaStatus.Queue(7, 900, 2),
        Bytes.wrap(new byte[ReplicaStatus.DIGEST_BYTES]),
        OptionalLong.empty());
  }

  private static Map<String, String> typesByName(Pattern line, String text) {
    return line.matcher(text)
        .results()
        .collect(
            Collectors.toMap(
                match -> match.group(1),
                (MatchResult match) -> match.group(2),
                (first, second) -> {
                  throw new AssertionError("named twice");
                },
                TreeMap::new));
  }
}
