package dev.isochrone.chaos.run;

import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.scenario.Fault;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.ServerDisk;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Restarts servers with an empty, incomplete or older disk, and gives them their own disks back
 * when the fault ends. Then checks that no server has joined a partition with a disk that lacks its
 * logs. Not thread-safe.
 */
final class DiskFaults {
  private final LocalDeployment deployment;
  private final Consumer<CheckResult> checkResults;

  /** The servers that run with a replaced disk now. */
  private final SortedSet<String> affected = new TreeSet<>();

  DiskFaults(LocalDeployment deployment, Consumer<CheckResult> checkResults) {
    this.deployment = deployment;
    this.checkResults = checkResults;
  }

  /** Copies the disks of running servers, which are suspended meanwhile. */
  void copyDisks(Collection<String> servers) throws IOException {
    for (String server : servers) {
      deployment.suspend(List.of(server));
      try {
        deployment.disk(server).copy();
      } finally {
        deployment.resume(List.of(server));
      }
    }
  }

  /** Gives servers other disks until the returned removal runs. */
  Nemesis.FaultRemoval replaceDisks(SortedSet<String> servers, Fault.ReplaceDisk.Disk kind)
      throws IOException, InterruptedException {
    deployment.kill(servers);
    for (String server : servers) {
      ServerDisk disk = deployment.disk(server);
      switch (kind) {
        case EMPTY -> disk.replaceByEmpty();
        case WITHOUT_LOGS -> disk.replaceByIdentity();
        case OLD -> disk.replaceByCopy();
      }
    }
    affected.addAll(servers);
    deployment.start(servers);
    return () -> restore(servers, kind);
  }

  private void restore(SortedSet<String> servers, Fault.ReplaceDisk.Disk kind)
      throws IOException, InterruptedException {
    affected.removeAll(servers);
    deployment.kill(servers);
    for (String server : servers) {
      ServerDisk disk = deployment.disk(server);
      if (kind != Fault.ReplaceDisk.Disk.OLD) {
        checkResults.accept(checkStayedOut(server, disk));
      }
      disk.restore();
    }
    deployment.start(servers);
  }

  /** Checks that a server has joined no partition with the disk that lacked its logs. */
  private static CheckResult checkStayedOut(String server, ServerDisk disk) throws IOException {
    Optional<String> problem =
        disk.hasJoinedPartition()
            ? Optional.of(server + " joined a partition without its logs")
            : Optional.empty();
    return new CheckResult(
        CheckResult.CLUSTER,
        server + " stayed out without its logs",
        Verdict.of(Violation.FOREIGN_DISK_JOINED, server, problem, Figures.NONE));
  }

  /** Starts the servers again that refused their disk and ended. */
  void restartEndedServers() throws IOException {
    if (!affected.isEmpty()) {
      deployment.start(affected);
    }
  }
}
