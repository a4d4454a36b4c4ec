package dev.isochrone.cli.server;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.command.TlsOptions;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.grpc.ClusterInitializer;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone region add}. */
@Command(
    name = "add",
    description = {
      "Adds regions to the running cluster, which then get copies of all rows.",
      "They are those with 'joined-later: true' in the cluster's file, which their controllers use."
          + " Running it again has no effect.",
      "With TLS, use a node certificate, because the command connects to the controllers'"
          + " internal port."
    },
    footer = "  isochrone region add docs/examples/world/world.yaml")
public final class AddRegionCommand extends PrintingCommand {
  @Parameters(paramLabel = "FILE", description = "The description of the cluster.")
  private Path file = Path.of("");

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to wait for the controllers (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  protected ExitCode run() throws Exception {
    FoundingFile described = FoundingFile.read(file);
    List<RegionSpec> specs = described.laterSpecs();
    if (specs.isEmpty()) {
      throw new InputException(
          file + ": no region has 'joined-later: true', which marks those to add");
    }
    // The file's voters are asked first, but all controllers are listed: votes may have moved, and
    // any controller with a directory names the leader.
    List<Address> voters =
        described.controllerEntries().stream()
            .sorted(Comparator.comparing(controller -> !controller.votes()))
            .map(controller -> Address.of(controller.internal()))
            .toList();
    Ticker ticker = Ticker.system();
    TimeLimit deadline = TimeLimit.in(Duration.ofSeconds(timeoutSeconds), ticker);
    try (Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, tls.credentials())) {
      ClusterInitializer controllers =
          new ClusterInitializer(new ControllerClient(channels, voters));
      for (RegionSpec spec : specs) {
        Object _ = InitCommand.repeat(() -> controllers.addRegion(spec), deadline);
      }
    }
    output.print(
        new CommandOutput()
            .add("added", "regions", specs.stream().map(RegionSpec::region).toList())
            .text("next", "start the nodes; 'isochrone replication status' shows what they lack"));
    return ExitCode.DONE;
  }
}
