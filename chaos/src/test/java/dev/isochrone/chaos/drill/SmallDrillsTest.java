package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.run.RunEvents;
import dev.isochrone.chaos.scenario.ClusterSize;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.DrillCatalogue;
import dev.isochrone.chaos.scenario.TimedFault;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs drills on clusters that fit two cores. On a slow machine they take longer, but do as much.
 */
@Tag("ci")
@Tag("processes")
class SmallDrillsTest {
  private static final ClusterSize TWO_NODES = new ClusterSize(List.of(1, 1), /* partitions= */ 1);
  private static final int WRITES_MIN = 30;

  @TempDir private Path dir;

  @Test
  @Timeout(600)
  void cutThroughToxiproxy_bothRegionsWriteMeanwhile_passes() throws Exception {
    Drill isolation = DrillCatalogue.find("region-isolation").orElseThrow();
    List<TimedFault> cut = List.of(TimedFault.parse("for 5s, cut A from others"));
    HeldCut held = new HeldCut();

    assertPasses(
        new Drill(
            "short-isolation",
            isolation.about(),
            isolation.workloads(),
            isolation.calibration(),
            /* rounds= */ 1,
            cut,
            isolation.limits()),
        TWO_NODES,
        held);

    assertThat(held.hasHeld).isTrue();
  }

  /** The short form of the drill {@code outage}. A kill can miss all commits, so it may repeat. */
  @Test
  @Timeout(1_200)
  void outage_regionIsKilledDuringACommit_allRequestsWorkAgainWithoutAnOperator() throws Exception {
    Drill outage = DrillCatalogue.find("outage").orElseThrow();
    List<TimedFault> faults =
        Stream.of(
                "for 7s, use automatic failover",
                "for 7s, slow A from others by 40ms",
                "for 7s, slow B from C by 40ms",
                "for 4500ms, press 10 times",
                "after 4s, for 1s, kill A",
                "after 6s, for 500ms, fail back A")
            .map(TimedFault::parse)
            .toList();
    Drill drill =
        DrillTestCluster.withoutTimeLimits(
            new Drill(
                "short-outage",
                outage.about(),
                outage.workloads(),
                Duration.ZERO,
                1,
                faults,
                outage.limits()));
    List<String> noDoubt = List.of("cluster: a commit in doubt was ended");
    try (DrillTestCluster cluster =
        DrillTestCluster.start(dir.resolve("world"), drill, outage.cluster().orElseThrow())) {
      List<CheckResult> results;
      int attempts = 0;
      do {
        results = cluster.run(drill, drill.name(), new HeldKill()).record().checkResults();
      } while (DrillTestCluster.failed(results).equals(noDoubt) && ++attempts < 4);

      assertThat(DrillTestCluster.failed(results)).as("%s", results).isEmpty();
    }
  }

  private void assertPasses(Drill drill, ClusterSize size, RunEvents events) throws Exception {
    try (DrillTestCluster cluster = DrillTestCluster.start(dir.resolve("world"), drill, size)) {
      DrillRun.DrillResult run =
          cluster.run(DrillTestCluster.withoutTimeLimits(drill), drill.name(), events);
      List<CheckResult> results = new ArrayList<>(run.record().checkResults());
      results.addAll(cluster.checkDisks(run.leaderships(), dir));

      assertThat(DrillTestCluster.failed(results)).as("%s", results).isEmpty();
    }
  }

  /** Keeps the region dead until each client has got an answer to a later request. */
  private static final class HeldKill implements RunEvents {
    /** Six kinds of requests in three regions, and the backup. */
    private static final int CLIENTS = 19;

    private boolean hasHeld;

    @Override
    public void onFaultExpired(Supplier<History> history) {
      long since = Ticker.system().nanos();
      if (!hasHeld) {
        Awaitility.await()
            .atMost(DrillTestCluster.RECOVERY_MAX)
            .pollInterval(Duration.ofMillis(500))
            .until(() -> answeredSince(history.get(), since), clients -> clients.size() == CLIENTS);
      }
      hasHeld = true;
    }

    private static Set<String> answeredSince(History history, long nanos) {
      return history.operations().stream()
          .filter(each -> each.isAnswered() && each.invokedNanos() > nanos)
          .map(each -> each.key() + " in " + each.client().region())
          .collect(Collectors.toSet());
    }
  }

  /** Holds the cut until replication lags, and each region has written meanwhile. */
  private static final class HeldCut implements RunEvents {
    private volatile Duration lag = Duration.ZERO;
    private boolean hasHeld;

    @Override
    public void onProgress(Recorder.Counts soFar, Duration greatestLag) {
      lag = greatestLag;
    }

    @Override
    public void onFaultExpired(Supplier<History> history) {
      long since = Ticker.system().nanos();
      List<Region> regions =
          Drill.assignLetters(
              List.copyOf(TWO_NODES.zones(DrillTestCluster.SEED).keySet()), DrillTestCluster.SEED);
      awaitWrites(history, "registers/", regions.get(0), since);
      for (Region region : regions) {
        awaitWrites(history, "documents/", region, since);
        awaitWrites(history, "siblings/", region, since);
      }
      Awaitility.await("lag")
          .atMost(DrillTestCluster.RECOVERY_MAX)
          .until(() -> lag.toSeconds() >= 5);
      hasHeld = true;
    }

    private static void awaitWrites(Supplier<History> history, String keys, Region in, long since) {
      Awaitility.await(keys + " in " + in)
          .atMost(DrillTestCluster.RECOVERY_MAX)
          .until(() -> countWrites(history.get(), keys, in, since) >= WRITES_MIN);
    }

    private static long countWrites(History history, String keys, Region in, long since) {
      return history.operations().stream()
          .filter(each -> each.isAcknowledgedWrite() && each.invokedNanos() > since)
          .filter(each -> each.key().startsWith(keys) && each.client().region().equals(in.name()))
          .count();
    }
  }
}
