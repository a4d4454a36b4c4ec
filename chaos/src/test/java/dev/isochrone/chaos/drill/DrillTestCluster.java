package dev.isochrone.chaos.drill;

import dev.isochrone.chaos.check.PartitionLog;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.disk.DiskChecker;
import dev.isochrone.chaos.report.Report;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.run.DrillRun;
import dev.isochrone.chaos.run.RunEvents;
import dev.isochrone.chaos.run.SmallOutboxes;
import dev.isochrone.chaos.run.StopSignal;
import dev.isochrone.chaos.scenario.ClusterSize;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.local.proxy.ToxiproxyProgram;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Assumptions;

/** A cluster of processes with proxies between them, for drill tests. */
record DrillTestCluster(LocalDeployment deployment) implements AutoCloseable {
  static final long SEED = 1;
  static final Duration RECOVERY_MAX = Duration.ofMinutes(3);

  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** Without Toxiproxy, skips the test, or fails if {@code chaos.required} is set. */
  static void requireToxiproxy() {
    boolean hasToxiproxy = ToxiproxyProgram.find(System.getenv()).isPresent();
    if (!hasToxiproxy && Boolean.getBoolean("chaos.required")) {
      throw new AssertionError("Toxiproxy is missing: " + ToxiproxyProgram.HOW_TO_GET_IT);
    }
    Assumptions.assumeTrue(hasToxiproxy, "Toxiproxy is missing: " + ToxiproxyProgram.HOW_TO_GET_IT);
  }

  /** Starts a cluster for a first drill. */
  static DrillTestCluster start(Path dir, NodeCommandLine program, Drill first, String... regions)
      throws Exception {
    List<Zone> zones = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    SortedMap<Region, List<Zone>> layout = new TreeMap<>();
    for (String region : regions) {
      layout.put(new Region(region), zones);
    }
    return start(dir, program, first, layout, ClusterSize.DEFAULT.partitions());
  }

  /** The same with regions of any size. */
  static DrillTestCluster start(Path dir, Drill first, ClusterSize size) throws Exception {
    return start(dir, InstalledServers.program(), first, size.zones(SEED), size.partitions());
  }

  private static DrillTestCluster start(
      Path dir,
      NodeCommandLine program,
      Drill first,
      SortedMap<Region, List<Zone>> layout,
      int partitions)
      throws Exception {
    requireToxiproxy();
    int network = FreeLoopbackRange.find(RandomGenerator.getDefault());
    int between = FreeLoopbackRange.find(RandomGenerator.getDefault());
    DrillTestCluster cluster =
        new DrillTestCluster(
            LocalDeployment.create(
                dir,
                LocalDeploymentFile.plan("drills", layout, partitions, network)
                    .with(new LocalDeploymentFile.ProxyPart(between, /* wan= */ null)),
                program));
    try {
      SmallOutboxes.prepare(cluster.deployment(), first);
      cluster.deployment().up(TIMEOUT, waitedFor -> {});
      return cluster;
    } catch (Exception e) {
      cluster.close();
      throw e;
    }
  }

  /** The calibration only serves the limits. The remaining deadlines guard against a hang. */
  static Drill withoutTimeLimits(Drill drill) {
    return new Drill(
        drill.name(),
        drill.about(),
        drill.workloads(),
        /* calibration= */ Duration.ofSeconds(2),
        drill.rounds(),
        drill.faults(),
        new Drill.Limits(Collections.emptySortedMap(), RECOVERY_MAX, RECOVERY_MAX),
        drill.commitsMin(),
        drill.cluster());
  }

  /** Runs a drill and writes its report to {@code target/drills}. */
  DrillRun.DrillResult run(Drill drill, String reportName) throws Exception {
    return run(drill, reportName, RunEvents.NONE);
  }

  /** The same with a listener. */
  DrillRun.DrillResult run(Drill drill, String reportName, RunEvents events) throws Exception {
    DrillRun.DrillResult result =
        DrillRun.run(
            drill,
            new DrillRun.Params(
                deployment, Ticker.system(), events, new StopSignal(), /* keepsTables= */ true),
            SEED,
            "this build");
    Path reports = Files.createDirectories(Path.of("target", "drills"));
    Report.write(reports.resolve(reportName + ".html"), result.record(), result.history());
    return result;
  }

  /** Stops all servers and checks their disks. No drill can run afterwards. */
  List<CheckResult> checkDisks(List<PartitionLog.Leadership> leaderships, Path scratch)
      throws Exception {
    deployment.stop(deployment.servers().stream().map(LocalDeployment.Server::name).toList());
    return DiskChecker.of(deployment, scratch).check(leaderships);
  }

  /** Returns the checks that did not pass, as {@code workload: check}. */
  static List<String> failed(List<CheckResult> results) {
    return results.stream()
        .filter(checkResult -> !(checkResult.verdict() instanceof Verdict.Passed))
        .map(DrillTestCluster::nameOf)
        .toList();
  }

  private static String nameOf(CheckResult checkResult) {
    return checkResult.workload() + ": " + checkResult.name();
  }

  @Override
  public void close() throws IOException {
    deployment.remove();
  }
}
