package dev.isochrone.cli.server;

import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.cli.node.AcceptDamageCommand;
import dev.isochrone.cli.node.DrainCommand;
import dev.isochrone.cli.node.ListCommand;
import dev.isochrone.cli.node.RebuildCommand;
import dev.isochrone.cli.node.RemoveCommand;
import dev.isochrone.cli.node.ReplaceCommand;
import dev.isochrone.cli.node.SalvageCommand;
import dev.isochrone.console.Console;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.server.disk.DiskReserve;
import dev.isochrone.server.metrics.JvmMeters;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.zone.boot.ClusterMembership;
import dev.isochrone.zone.boot.FirstStart;
import dev.isochrone.zone.boot.NodeContext;
import dev.isochrone.zone.boot.ZoneNode;
import dev.isochrone.zone.config.NodeFile;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone node}. */
@Command(
    name = "node",
    description = {
      "Runs a zone node until SIGTERM, Ctrl-C or an unrecoverable error (exit code 70).",
      "Prints one line when it is ready; the log goes to standard error."
    },
    subcommands = {
      ListCommand.class,
      ReplaceCommand.class,
      DrainCommand.class,
      RemoveCommand.class,
      RebuildCommand.class,
      SalvageCommand.class,
      AcceptDamageCommand.class
    },
    footer = "  isochrone node --config docs/examples/eu-west-a.yaml")
public final class NodeCommand extends Subcommand {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The node's configuration, a YAML file.")
  private @Nullable Path config;

  @Mixin private StdinOption stdin = new StdinOption();

  @Override
  public Integer call() throws Exception {
    if (config == null) {
      throw new CommandLine.ParameterException(
          commandLine(), "Missing required option: '--config=FILE'");
    }
    LocalDeployment.useHostsOf(config);
    NodeFile.Settings settings = NodeFile.read(config, EnvironmentOverrides.of(System.getenv()));
    ServerLog log = ServerLog.start(settings.log());
    ServerLifetime.logOverrides(settings.fromEnvironment());
    ServerLifetime lifetime = new ServerLifetime();
    try (ShutdownSequence shutdown = new ShutdownSequence(lifetime)) {
      Runtime.getRuntime().addShutdownHook(new Thread(shutdown::close, "stop-node"));
      if (stdin.isSet()) {
        lifetime.stopAtEndOf(System.in);
      }
      // The reserve is a file that holds room on the disk, so that a node can start on a full disk.
      DiskReserve reserve = DiskReserve.in(settings.config().dataDir());
      reserve.releaseIfFull();
      NodeContext nodeContext = openContext(settings, lifetime, shutdown);
      reserve.refill();
      ZoneNode.Clocks clocks = new ZoneNode.Clocks(PhysicalClock.system(), Ticker.system());
      ZoneNode node =
          ZoneNode.start(
              withDiagnostics(settings.config(), log, config),
              nodeContext,
              clocks,
              NodeSql::new,
              lifetime::fail);
      shutdown.add(node::close);
      if (settings.http().isPresent()) {
        shutdown.add(JvmMeters.bind(node.metrics().registry())::close);
        Optional<Console> console =
            settings.hasConsole()
                ? Optional.of(new Console(node.frontEnd(), Optional.empty()))
                : Optional.empty();
        shutdown.add(
            HttpPages.ofNode(settings.http().get(), settings.config().tls(), node, console)::close);
      }
      announce(settings, nodeContext);
      return lifetime.awaitEnd("node", err());
    }
  }

  private static ZoneNodeConfig withDiagnostics(ZoneNodeConfig settings, ServerLog log, Path config)
      throws IOException {
    var observability =
        new ZoneNodeConfig.Observability(
            settings.observability().slowRequest(),
            settings.observability().compareEvery(),
            new ProcessDiagnostics(Optional.of(log), Files.readString(config)));
    return settings.with(draft -> draft.observability = observability);
  }

  /**
   * Returns the node's directory and addresses. Waits until the cluster has accepted the node's
   * disk, and until the controllers, if there are any, provide the directory.
   */
  private static NodeContext openContext(
      NodeFile.Settings settings, ServerLifetime lifetime, ShutdownSequence shutdown)
      throws IOException, InterruptedException, RefusedException {
    ZoneNodeConfig config = settings.config();
    if (settings.directoryMode() instanceof NodeFile.DirectoryMode.FromFile fromFile) {
      NodeContext nodeContext =
          NodeContext.fixed(config, fromFile.directory()).withListenAddresses(settings.listenAt());
      FirstStart.await(config, nodeContext, Ticker.system(), check -> lifetime.onEnd(check::close));
      return nodeContext;
    }
    NodeFile.DirectoryMode.FromControllers fromControllers =
        (NodeFile.DirectoryMode.FromControllers) settings.directoryMode();
    config.refuseRamDisk();
    DataDirectory data = DataDirectory.open(config.dataDir(), config.node(), config.region());
    ClusterMembership membership =
        ClusterMembership.open(
            data,
            new ClusterMembership.Self(
                config.region(), fromControllers.self(), Credentials.openIfAny(config.tls())),
            fromControllers.controllers(),
            Ticker.system(),
            lifetime::fail);
    shutdown.add(membership::close);
    lifetime.onEnd(membership::close);
    data.bind(membership.awaitDirectory().cluster().id());
    return new NodeContext(
        data,
        fromControllers.self().named(data.node()),
        settings.listenAt(),
        membership::directory,
        membership.controllers());
  }

  private void announce(NodeFile.Settings settings, NodeContext nodeContext) {
    String clients = nodeContext.self().client().address();
    ServerLifetime.announce(
        out(),
        "node "
            + nodeContext.self().id()
            + " of region "
            + settings.config().region()
            + " serves clients at "
            + clients
            + settings.config().sql().map(address -> ", SQL at " + address).orElse("")
            + HttpPages.describe(settings.http(), settings.config().tls()));
  }
}
