package dev.isochrone.region;

import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.GlobalDirectory;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.metrics.ControllerMetrics;
import dev.isochrone.region.metrics.ControllerStatus;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.server.diagnostics.DiagnosticText;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.server.diagnostics.ServerDiagnostics;
import dev.isochrone.server.diagnostics.ServersService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Sets up the metrics and diagnostics of a controller. */
record Monitoring(ControllerMetrics metrics, ServersService servers) {
  static Monitoring of(
      ControllerEntry self,
      ProcessDiagnostics process,
      ControlPlane controlPlane,
      GlobalDirectory globalDirectory,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory,
      RegionNodes nodes) {
    Supplier<ControllerStatus> status =
        () -> status(controlPlane, globalDirectory, regionDirectory, nodes);
    ControllerMetrics metrics = new ControllerMetrics(status);
    ServerDiagnostics diagnostics =
        new ServerDiagnostics(
            self.id().name(),
            self.internal().address(),
            process,
            List.of(
                new ServerDiagnostics.DiagnosticSource(
                    "directory.txt",
                    () ->
                        controlPlane
                            .view(Optional.empty())
                            .fold(
                                view -> DiagnosticText.of(view.directory()),
                                refusal -> refusal.code() + ": " + refusal.message())),
                new ServerDiagnostics.DiagnosticSource("status.txt", () -> status.get().toString()),
                new ServerDiagnostics.DiagnosticSource(
                    "metrics.txt", () -> metrics.metrics().text())));
    return new Monitoring(metrics, new ServersService(diagnostics));
  }

  private static ControllerStatus status(
      ControlPlane controlPlane,
      GlobalDirectory globalDirectory,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> regionDirectory,
      RegionNodes nodes) {
    List<ControllerStatus.Vote> votes = new ArrayList<>(List.of(vote("region", regionDirectory)));
    controlPlane.votedDirectory().ifPresent(voted -> votes.add(vote("global", voted)));
    GlobalDirectoryState global = globalDirectory.state();
    RegionDirectoryState region = regionDirectory.state();
    return new ControllerStatus(
        votes,
        new ControllerStatus.Known(
            global.version(),
            region.version(),
            region.nodes().size(),
            global.regions().size(),
            global.tables().size(),
            controlPlane.revertGuard().refusal().isPresent()),
        nodes.capacity().advice());
  }

  /** The state of this controller's Raft member in the group that replicates a directory. */
  private static ControllerStatus.Vote vote(String directory, ReplicatedDirectory<?, ?> voted) {
    return new ControllerStatus.Vote(
        directory,
        voted.isLeader(),
        voted.isLeaderKnown(),
        voted.group().term(),
        voted.group().status().appliedIndex(),
        voted.group().logBytes());
  }
}
