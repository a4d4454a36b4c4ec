package dev.isochrone.cli.server;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.command.TlsOptions;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.FailoverMode;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.grpc.ClusterInitializer;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone init}. */
@Command(
    name = "init",
    description = {
      "Creates the cluster described in a file.",
      "The controllers of all its regions must be running.",
      "Running it again only sets 'failover', if the option or the file has it. It is refused if"
          + " the controllers already belong to another cluster.",
      "With TLS, use a node certificate, because the command connects to the controllers'"
          + " internal port."
    },
    footer = "  isochrone init -f docs/examples/world/world.yaml")
public final class InitCommand extends PrintingCommand {
  private static final long PAUSE_MILLIS = 200;

  private static final TableColumns<RegionSpec> REGIONS =
      new TableColumns<RegionSpec>()
          .json("name", RegionSpec::region)
          .json("data", InitCommand::isData)
          .json("nodes_awaited", spec -> isData(spec) ? spec.topology().nodes() : 0);

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      required = true,
      description = "The description of the cluster, the same YAML file that its controllers use.")
  private Path file = Path.of("");

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "How long to wait for the controllers (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Mixin private FailoverOption failover = new FailoverOption();

  @Mixin private TlsOptions tls = new TlsOptions();

  @Override
  protected ExitCode run() throws Exception {
    if (timeoutSeconds < 1) {
      throw new InputException("--timeout " + timeoutSeconds + ": must be at least 1 second");
    }
    FoundingFile foundingFile = FoundingFile.read(file);
    List<RegionSpec> specs = Inputs.parse(file + ": ", foundingFile::specs);
    Optional<FailoverMode> mode =
        failover.mode().or(() -> Optional.ofNullable(foundingFile.failover()));
    Optional<String> unfit = mode.flatMap(foundingFile::check);
    if (unfit.isPresent()) {
      throw new InputException(file + ": " + unfit.get());
    }
    List<Address> voters =
        foundingFile.controllerEntries().stream()
            .filter(ControllerEntry::votes)
            .map(controllerEntry -> Address.of(controllerEntry.internal()))
            .toList();
    Ticker ticker = Ticker.system();
    try (Channels channels = Channels.open(ChannelConfig.DEFAULT, ticker, tls.credentials())) {
      ClusterInitializer initializer =
          new ClusterInitializer(new ControllerClient(channels, voters));
      TimeLimit deadline = TimeLimit.in(Duration.ofSeconds(timeoutSeconds), ticker);
      ClusterId cluster = create(initializer, foundingFile, deadline);
      if (mode.isPresent()) {
        var _ = repeat(() -> initializer.setLeases(cluster, mode.get().settings()), deadline);
      }
      print(foundingFile, specs, cluster, mode);
      return ExitCode.DONE;
    }
  }

  /**
   * Creates the cluster, or finds the existing one. If the file's regions would not do for a new
   * cluster, the request names none: it then finds an existing cluster, and creates none.
   */
  private ClusterId create(
      ClusterInitializer initializer, FoundingFile foundingFile, TimeLimit deadline)
      throws InputException, RefusedException, InterruptedException {
    Optional<String> unfit = foundingFile.checkNewCluster();
    List<RegionSpec> specs = unfit.isEmpty() ? foundingFile.specs() : List.of();
    try {
      return repeat(() -> initializer.createCluster(foundingFile.cluster(), specs), deadline);
    } catch (RefusedException e) {
      if (unfit.isPresent() && e.refusal().code() == RefusalCode.INVALID_REQUEST) {
        throw new InputException(
            file + ": " + unfit.get() + ". Then start all controllers with empty data directories");
      }
      throw e;
    }
  }

  /**
   * Repeats a request until it is done, because controllers refuse requests while they start or
   * elect a leader.
   */
  static <T> T repeat(Supplier<CompletableFuture<Outcome<T>>> request, TimeLimit deadline)
      throws RefusedException, InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    while (true) {
      Outcome<T> outcome = request.get().join();
      if (!(outcome instanceof Outcome.Refused<T> refused)
          || refused.refusal().kind() == RefusalKind.NEVER
          || refused.refusal().code() == RefusalCode.NOT_TRUSTED
          || deadline.isExpired()) {
        return outcome.orThrow();
      }
      var _ = never.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void print(
      FoundingFile foundingFile,
      List<RegionSpec> specs,
      ClusterId cluster,
      Optional<FailoverMode> mode) {
    CommandOutput result =
        new CommandOutput()
            .text("cluster", foundingFile.cluster() + ", " + cluster.hex())
            .json("cluster", foundingFile.cluster())
            .json("id", cluster.hex())
            .json("regions", REGIONS.toJson(specs));
    specs.forEach(spec -> result.text("region " + spec.region(), describe(spec)));
    mode.ifPresent(set -> result.text("failover", set.name().toLowerCase(Locale.ROOT)));
    output.print(result.text("next", "start the nodes: isochrone node --config FILE"));
  }

  private static String describe(RegionSpec spec) {
    return isData(spec)
        ? spec.topology().partitions()
            + " partitions of "
            + spec.topology().replicas()
            + " replicas, assigned to nodes when "
            + spec.topology().nodes()
            + " nodes have joined"
        : "a witness: votes but stores no data";
  }

  private static boolean isData(RegionSpec spec) {
    return spec.role() == RegionRole.DATA;
  }
}
