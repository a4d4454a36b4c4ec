package dev.isochrone.cli.server;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.command.TlsOptions;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.table.TableName;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.region.votes.grpc.ControllerPeerClient;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone directory restore}. */
@Command(
    name = "restore",
    description = {
      "Rebuilds a directory from the nodes' copies, after most of its voters are lost for good.",
      "It is refused while a majority answers. Make sure that the lost voters stay down: if they"
          + " are only cut off, the cluster gets two directories."
          + " It raises the format level to at least 3, so older servers can't return.",
      "With TLS, use a node certificate, because the command connects to the controllers'"
          + " internal port."
    },
    footer = "  isochrone directory restore docs/examples/world/world.yaml --dry-run")
public final class RestoreDirectoryCommand extends PrintingCommand {
  /** A controller asks all servers several times, and then waits for its election. */
  private static final Duration CALL_MAX = Duration.ofMinutes(1);

  @Parameters(paramLabel = "FILE", arity = "0..1", description = "The description of the cluster.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Instead of FILE: the cluster's name.")
  private String cluster = "";

  @Option(
      names = "--controller",
      paramLabel = "HOST:PORT",
      description = "Instead of FILE: the internal address of a controller that runs.")
  private String controller = "";

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "Restore the directory of this region (default: the global directory).")
  private String region = "";

  @Option(
      names = "--without",
      paramLabel = "NAME",
      split = ",",
      description =
          "Nodes or regions that are lost for good. A region without any other node is forgotten, with the writes that only it has.")
  private List<String> without = new ArrayList<>();

  @Option(
      names = "--drop",
      paramLabel = "TABLE",
      split = ",",
      description = "Tables to drop, because their residency domains have only lost regions.")
  private List<TableName> drop = new ArrayList<>();

  @Option(names = "--dry-run", description = "Only check, and show what would happen.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "State that the lost voters stay down.")
  private boolean yes;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "360",
      description =
          "How long to wait for the controllers, and for region leases to run out (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Mixin private TlsOptions tls = new TlsOptions();

  private record Target(String cluster, List<Address> controllers) {}

  @Override
  protected ExitCode run() throws Exception {
    if (!isDryRun && !yes) {
      throw new InputException(
          "this replaces the directory for good; see --dry-run, and state with --yes that the lost"
              + " voters stay down");
    }
    if (!drop.isEmpty() && !region.isEmpty()) {
      throw new InputException("a region's directory has no tables; leave out --drop or --region");
    }
    Target target = target();
    RestoreOrder order =
        new RestoreOrder(
            target.cluster(),
            region.isEmpty() ? Optional.empty() : Optional.of(Inputs.region("--region ", region)),
            Set.copyOf(without),
            Set.copyOf(drop),
            isDryRun);
    Ticker ticker = Ticker.system();
    TimeLimit deadline = TimeLimit.in(Duration.ofSeconds(timeoutSeconds), ticker);
    try (Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, tls.credentials())) {
      ControllerPeerClient client =
          new ControllerPeerClient(new ControllerClient(channels, target.controllers(), CALL_MAX));
      output.print(describe(InitCommand.repeat(() -> client.restore(order), deadline)));
    }
    return ExitCode.DONE;
  }

  private Target target() throws InputException, IOException {
    if (file.isEmpty() == cluster.isEmpty() || cluster.isEmpty() != controller.isEmpty()) {
      throw new InputException(
          "name either the cluster's FILE, or both --cluster and --controller");
    } else if (file.isEmpty()) {
      return Inputs.parse(
          "--controller: ", () -> new Target(cluster, List.of(Address.parse(controller))));
    }
    FoundingFile described = FoundingFile.read(file.get());
    List<Address> controllers =
        described.controllerEntries().stream()
            .filter(each -> region.isEmpty() || each.region().name().equals(region))
            .map(each -> Address.of(each.internal()))
            .toList();
    if (controllers.isEmpty()) {
      throw new InputException(file.get() + " has no region " + region);
    }
    return new Target(described.cluster(), controllers);
  }

  private CommandOutput describe(RestoreReport report) {
    CommandOutput result =
        new CommandOutput()
            .add("newest copy", "version", report.version())
            .add("nodes asked", "nodes", report.nodes())
            .json("missing_nodes", report.missingNodes())
            .json("missing_regions", report.missingRegions())
            .json("complete", report.isComplete())
            .json("restored", !isDryRun)
            .text("may be lost", describeLoss(report));
    if (!report.missingRegions().isEmpty()) {
      result.text(
          "forgotten",
          OutputValue.text(report.missingRegions())
              + ", for good, with the writes that no other region has received");
    }
    if (isDryRun) {
      return result.text("dry run", "nothing has changed");
    }
    List<String> next = new ArrayList<>();
    if (!report.missingRegions().isEmpty()) {
      next.add("wait until 'isochrone region list' shows the end of the removal");
    }
    next.add("start the lost controllers of the remaining regions with empty disks");
    return result.text("next", String.join("; ", next));
  }

  private String describeLoss(RestoreReport report) {
    if (report.isComplete()) {
      return "nothing: the remaining voter's log has every change";
    }
    return "changes of "
        + (region.isEmpty()
            ? "tables, homes, regions, leases, access and subjects"
            : "nodes, partitions and keys")
        + (report.missingNodes().isEmpty()
            ? " that had reached no node"
            : " that had reached no node, or only " + OutputValue.text(report.missingNodes()))
        + "; repeat those of the last minute before the loss";
  }
}
