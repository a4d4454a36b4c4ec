package dev.isochrone.cli.server;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.InputException;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.cli.OutputValue;
import dev.isochrone.cli.certificate.TlsOptions;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.region.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.grpc.ControllerPeerClient;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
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
          + " are only cut off, the cluster gets two directories. It ends an upgrade that is not final.",
      "With TLS, use a node certificate, because the command connects to the controllers'"
          + " internal port."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone directory restore docs/examples/world/world.yaml --dry-run")
public final class RestoreDirectoryCommand implements Callable<Integer> {
  /** A controller asks all servers several times, and then waits for its election. */
  private static final Duration CALL_MAX = Duration.ofMinutes(1);

  @Parameters(paramLabel = "FILE", description = "The description of the cluster.")
  private Path file = Path.of("");

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "Restore the directory of this region (default: the global directory).")
  private String region = "";

  @Option(
      names = "--without",
      paramLabel = "NAME",
      split = ",",
      description = "Nodes or regions that are lost for good, so that their copies are given up.")
  private List<String> without = new ArrayList<>();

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
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    if (!isDryRun && !yes) {
      throw new InputException(
          "this replaces the directory for good; see --dry-run, and state with --yes that the lost"
              + " voters stay down");
    }
    FoundingFile described = FoundingFile.read(file);
    List<ControllerEntry> controllers =
        described.controllerEntries().stream()
            .filter(each -> region.isEmpty() || each.region().name().equals(region))
            .toList();
    if (controllers.isEmpty()) {
      throw new InputException(file + " has no region " + region);
    }
    RestoreOrder order =
        new RestoreOrder(
            described.cluster(),
            region.isEmpty() ? Optional.empty() : Optional.of(new Region(region)),
            Set.copyOf(without),
            isDryRun);
    List<Address> addresses = controllers.stream().map(it -> Address.of(it.internal())).toList();
    Ticker ticker = Ticker.system();
    TimeLimit deadline = TimeLimit.in(Duration.ofSeconds(timeoutSeconds), ticker);
    try (Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, tls.credentials())) {
      ControllerPeerClient client =
          new ControllerPeerClient(new ControllerClient(channels, addresses, CALL_MAX));
      output.print(describe(InitCommand.repeat(() -> client.restore(order), deadline)));
    }
    return ExitCode.DONE.number();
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
    if (isDryRun) {
      return result.text("dry run", "nothing has changed");
    }
    List<String> next = new ArrayList<>();
    report
        .missingRegions()
        .forEach(lost -> next.add("isochrone region forget " + lost + " --lost"));
    next.add("start the lost controllers with empty disks");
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
