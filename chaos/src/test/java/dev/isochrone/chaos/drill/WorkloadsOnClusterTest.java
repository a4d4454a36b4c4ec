package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.chaos.recording.RecorderLimits;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.workload.DrillWorkload;
import dev.isochrone.chaos.workload.DrillWorkloads;
import dev.isochrone.chaos.workload.WorkloadParams;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs all workloads on two regions with one node each. No server fails, but replication is paused
 * for a while, so that there are conflicts.
 */
@Tag("full")
@Tag("processes")
class WorkloadsOnClusterTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Region EU = DemoTable.EU_WEST;
  private static final Region US = DemoTable.US_EAST;

  @TempDir private Path dir;
  private final Recorder recorder = new Recorder(Ticker.system(), RecorderLimits.DEFAULT);
  private final Map<String, DrillWorkload> workloads = new TreeMap<>();

  @Test
  @Timeout(600)
  void check_healthyCluster_passesUntilRowsAreChanged() throws Exception {
    List<Zone> zones = List.of(new Zone("a"));
    LocalDeployment deployment =
        LocalDeployment.create(
            dir,
            LocalDeploymentFile.plan(
                "loads",
                new TreeMap<>(Map.of(EU, zones, US, zones)),
                /* partitions= */ 1,
                FreeLoopbackRange.find(RandomGenerator.getDefault())),
            InstalledServers.program());
    try {
      deployment.up(TIMEOUT, waitedFor -> {});
      try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
        runWorkloads(deployment, client);
        awaitConvergence(client);
        checkAll();

        changeRows(client);
        awaitConvergence(client);
        assertThat(violations(workload("inserts")))
            .contains(Violation.ELEMENT_LOST, Violation.ELEMENT_OF_NOBODY);

        workloads.values().forEach(DrillWorkload::close);
        assertThat(client.schema().awaitPropagation(WorkloadsOnClusterTest::hasNoOwnTables))
            .as(() -> "nodes that still have " + client.directory().tables().keySet())
            .isEmpty();
        Awaitility.await()
            .untilAsserted(() ->
                assertThat(client.schema().droppedTables())
                    .extracting(kept -> kept.undropped().name())
                    .isEmpty());
      }
    } finally {
      workloads.values().forEach(DrillWorkload::close);
      deployment.kill(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
    }
  }

  /** The first NOTIFY and the first backup create tables for the whole cluster, which stay. */
  private static boolean hasNoOwnTables(Directory directory) {
    return directory.tables().keySet().stream()
        .allMatch(table -> List.of("pg_notify", "backups").contains(table.namespace()));
  }

  private void runWorkloads(LocalDeployment deployment, IsochroneClient client) throws Exception {
    WorkloadParams params =
        new WorkloadParams(
            deployment.clientConfig(),
            List.of(EU, US),
            recorder,
            /* seed= */ 17,
            /* keepsTables= */ false);
    List<String> names = new ArrayList<>(DrillWorkloads.names());
    names.remove("sql-orders"); // It would count the round trips of the others.
    for (String name : names) {
      DrillWorkload workload = DrillWorkloads.create(name, params).orElseThrow();
      workloads.put(name, workload);
      workload.prepare();
    }
    workloads.values().forEach(DrillWorkload::start);
    awaitIterations(1, workloads.values());
    setLinksPaused(client, /* paused= */ true);
    awaitIterations(40, List.of(workload("documents"), workload("siblings")));
    setLinksPaused(client, /* paused= */ false);
    workloads.values().forEach(workload -> workload.setIntensity(2));
    // Loads are half a minute apart.
    awaitIterations(
        5, workloads.values().stream().filter(other -> !other.name().equals("loads")).toList());
    for (DrillWorkload workload : workloads.values()) {
      workload.stop();
    }
  }

  /** Waits until the slowest worker of each workload has finished this many more iterations. */
  private static void awaitIterations(int more, Collection<DrillWorkload> workloads) {
    Map<DrillWorkload, Long> goals = new LinkedHashMap<>();
    workloads.forEach(workload -> goals.put(workload, workload.fewestIterations() + more));
    goals.forEach((workload, goal) ->
        Awaitility.await(workload.name())
            .atMost(TIMEOUT)
            .pollInSameThread()
            .until(() -> workload.fewestIterations() >= goal));
  }

  private static void setLinksPaused(IsochroneClient client, boolean paused) throws Exception {
    assertThat(client.setLinkPaused(new LinkOrder(EU, US, paused))).isNotEmpty();
    assertThat(client.setLinkPaused(new LinkOrder(US, EU, paused))).isNotEmpty();
  }

  private void checkAll() throws Exception {
    Map<String, Verdict> verdicts = new TreeMap<>();
    for (DrillWorkload workload : workloads.values()) {
      for (CheckResult checkResult : workload.check()) {
        verdicts.put(checkResult.workload() + ": " + checkResult.name(), checkResult.verdict());
      }
    }
    assertThat(verdicts)
        .hasSize(63)
        .allSatisfy((checkName, verdict) -> assertThat(verdict).isInstanceOf(Verdict.Passed.class));
    assertThat(
            List.of(
                figure(verdicts, "documents: no write is lost silently", "recorded"),
                figure(verdicts, "siblings: no write is lost silently", "overwritten"),
                figure(verdicts, "registers: session guarantees hold", "reads")))
        .allMatch(figure -> figure > 0);
  }

  private static long figure(Map<String, Verdict> verdicts, String checkName, String figure) {
    return Objects.requireNonNull(verdicts.get(checkName)).figures().get(figure);
  }

  /** Deletes an acknowledged row, and inserts a row that no worker wrote. */
  private void changeRows(IsochroneClient client) throws Exception {
    Table inserts = client.table("drill.inserts");
    Operation victim =
        recorder.history(new Provenance("loads", 17, "")).operations().stream()
            .filter(operation -> operation.key().startsWith("inserts/"))
            .filter(operation -> operation.action() instanceof Action.Add)
            .filter(Operation::isAcknowledgedWrite)
            .findFirst()
            .orElseThrow();
    String home = victim.key().substring("inserts/".length());
    inserts.delete(home + "/" + ((Action.Add) victim.action()).element());
    inserts.put(home + "/unexpected", Document.EMPTY);
  }

  private DrillWorkload workload(String name) {
    return Objects.requireNonNull(workloads.get(name));
  }

  private static List<Violation> violations(DrillWorkload workload) throws Exception {
    List<Violation> violations = new ArrayList<>();
    for (CheckResult checkResult : workload.check()) {
      if (checkResult.verdict() instanceof Verdict.Failed failed) {
        failed.findings().stream().map(Finding::violation).forEach(violations::add);
      }
    }
    return violations;
  }

  /**
   * @param pendingRows changes that peers have not acknowledged
   * @param outboxRows last sequences of all outboxes
   */
  private record Backlog(long pendingRows, long outboxRows) {}

  /**
   * Waits until all changes are acknowledged, and applying the last ones has created no new ones.
   */
  private static void awaitConvergence(IsochroneClient client) {
    AtomicReference<Backlog> last = new AtomicReference<>(new Backlog(1, 0));
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          Backlog now = backlog(client);
          return now.pendingRows() == 0 && now.equals(last.getAndSet(now));
        });
  }

  private static Backlog backlog(IsochroneClient client) {
    long pendingRows = 0;
    long outboxRows = 0;
    for (Outcome<NodeStatus> outcome : client.status().values()) {
      for (ReplicaStatus replica : ((Outcome.Done<NodeStatus>) outcome).value().replicas()) {
        outboxRows += replica.outbox().last();
        for (ReplicaStatus.Link link : replica.outbox().links()) {
          pendingRows += link.behind().rows();
        }
      }
    }
    return new Backlog(pendingRows, outboxRows);
  }
}
