package dev.isochrone.cli.server;

import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.region.RegionController;
import dev.isochrone.region.config.ControllerFile;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.metrics.ControllerMetrics;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.server.disk.DiskReserve;
import dev.isochrone.server.metrics.JvmMeters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone controller}. */
@Command(
    name = "controller",
    description = {
      "Runs a region controller until SIGTERM, Ctrl-C or an unrecoverable error (exit code"
          + " 70).",
      "Prints one line when it is ready; the log goes to standard error."
    },
    footer = "  isochrone controller --config docs/examples/world/eu-west-ctl.yaml")
public final class ControllerCommand extends Subcommand {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "The controller's configuration, a YAML file.")
  private Path config = Path.of("");

  @Mixin private StdinOption stdin = new StdinOption();

  @Override
  public Integer call() throws Exception {
    LocalDeployment.useHostsOf(config);
    ControllerFile.Settings settings =
        ControllerFile.read(config, EnvironmentOverrides.of(System.getenv()));
    RegionControllerConfig regionControllerConfig = settings.config();
    ServerLog log = ServerLog.start(settings.log());
    ServerLifetime.logOverrides(settings.fromEnvironment());
    ServerLifetime lifetime = new ServerLifetime();
    try (ShutdownSequence shutdown = new ShutdownSequence(lifetime)) {
      Runtime.getRuntime().addShutdownHook(new Thread(shutdown::close, "stop-controller"));
      if (stdin.isSet()) {
        lifetime.stopAtEndOf(System.in);
      }
      settings.refuseRamDisk();
      ProcessDiagnostics process =
          new ProcessDiagnostics(Optional.of(log), Files.readString(config));
      CompletableFuture<Boolean> stop = new CompletableFuture<>();
      lifetime.onEnd(() -> stop.complete(true));
      // A start must write files. On a full disk, deleting the reserve file makes room for them.
      DiskReserve reserve = DiskReserve.in(regionControllerConfig.dataDir());
      reserve.releaseIfFull();
      RegionController controller =
          RegionController.start(
              regionControllerConfig, process, Ticker.system(), stop, lifetime::fail);
      shutdown.add(controller::close);
      reserve.refill();

      if (settings.http().isPresent()) {
        ControllerMetrics metrics = controller.metrics();
        shutdown.add(JvmMeters.bind(metrics.registry())::close);
        shutdown.add(
            HttpPages.ofController(
                    settings.http().get(),
                    regionControllerConfig.tls(),
                    metrics::metrics,
                    metrics::ready)
                ::close);
      }
      ServerLifetime.announce(
          out(),
          "controller "
              + regionControllerConfig.controller()
              + " of region "
              + regionControllerConfig.self().region()
              + " serves servers at "
              + regionControllerConfig.self().internal().address()
              + HttpPages.describe(settings.http(), regionControllerConfig.tls()));
      return lifetime.awaitEnd("controller", err());
    }
  }
}
