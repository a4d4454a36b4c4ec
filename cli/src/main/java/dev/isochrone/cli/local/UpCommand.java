package dev.isochrone.cli.local;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.server.FailoverOption;
import dev.isochrone.cli.server.HttpPages;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.deployment.FreeLoopbackRange;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.local.deployment.LocalDeploymentFile.NodePart;
import dev.isochrone.local.proxy.ToxiproxyProgram;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.FailoverMode;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.wire.failover.LeaseState;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone local up}. */
@Command(
    name = "up",
    description = {
      "Creates a cluster in a directory and starts its servers, or starts the stopped"
          + " servers of an existing cluster and repairs its network.",
      "The servers listen on separate loopback addresses, which DIR/cluster.yaml lists. To"
          + " connect other commands to the cluster, run '. DIR/env' in the shell."
          + " That also sets a database URL for each region, such as $URL_EU_WEST."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone local up",
      "  isochrone local up --failover automatic",
      "  isochrone local up --dir /tmp/two --regions eu-west,us-east --zones 1",
      "  isochrone local up --dir /tmp/far --wan eu-west:us-east=80ms,eu-west:ap-south=120ms~10ms"
    })
final class UpCommand extends PrintingCommand {
  private static final int ZONES_MAX = 26;

  @Mixin private LocalClusterOption localClusterOption = new LocalClusterOption();

  @Option(
      names = "--regions",
      paramLabel = "REGION",
      split = ",",
      description = {
        "The regions of a new cluster (default: ap-south,eu-west,us-east).",
        "Of an existing cluster: all its regions and new ones, which get copies of the rows."
      })
  private List<String> regions = List.of();

  @Option(
      names = "--zones",
      paramLabel = "N",
      description = "Zones in each region of a new cluster; each has one node (default: 3).")
  private int zones;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Partitions in each region of a new cluster (default: 1).")
  private int partitions;

  @Option(
      names = "--tls",
      description =
          "Use TLS on all ports of a new cluster; the certificates are created in DIR/tls.")
  private boolean tls;

  @Option(
      names = "--encrypt",
      description = "Encrypt the disks from now on; the wrapping key is DIR/wrapping.key.")
  private boolean encrypt;

  @Mixin private FailoverOption failover = new FailoverOption();

  @Option(
      names = "--proxies",
      description =
          "Put a Toxiproxy proxy between the servers of a new cluster, so that drills can cut"
              + " and slow their connections.")
  private boolean proxies;

  @Option(
      names = "--wan",
      paramLabel = "REGION:REGION=ROUNDTRIP[~JITTER]",
      split = ",",
      description =
          "Emulated round-trip times between the regions of a new cluster; implies --proxies.")
  private List<String> wan = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "180",
      description = "How long to wait until the cluster is healthy (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds;

  @Override
  protected ExitCode run() throws Exception {
    LocalDeployment deployment =
        LocalDeployment.isIn(localClusterOption.dir()) ? openExisting() : create();
    PrintWriter err = err();
    err.println(
        "starting " + deployment.servers().size() + " servers in " + localClusterOption.dir());
    err.flush();
    deployment.up(
        Duration.ofSeconds(timeoutSeconds),
        waitedFor -> {
          err.println("waiting for " + waitedFor);
          err.flush();
        });
    if (encrypt) {
      enableEncryption(deployment);
    }
    if (failover.mode().isPresent()) {
      setFailover(deployment, failover.mode().get());
    }
    boolean all = ServerTable.print(deployment, output);
    Path environment = EnvironmentFile.write(localClusterOption.dir(), deployment);
    err.println();
    err.println("Next:");
    err.println(
        "  . "
            + EnvironmentFile.quote(environment.toString())
            + "   # tells commands where the cluster is");
    err.println("  isochrone status");
    err.println(
        "  "
            + HttpPages.url(deployment.file().httpAddresses().get(0), deployment.file().usesTls())
            + "   # the console, in a browser");
    Address sql = deployment.file().sqlAddresses().get(0);
    err.println("  psql -h %s -p %s   # or: isochrone sql".formatted(sql.host(), sql.port()));
    return all ? ExitCode.DONE : ExitCode.LATER;
  }

  private static void enableEncryption(LocalDeployment deployment)
      throws IOException, RefusedException, InterruptedException {
    Path file = deployment.directory().resolve("wrapping.key");
    WrappingKeyUri key =
        Files.exists(file) ? new WrappingKeyUri.File(file) : WrappingKeys.createFile(file);
    try (IsochroneClient client = IsochroneClient.connect(deployment.clientConfig())) {
      for (Region region : client.directory().regions().keySet()) {
        // The primary is the number of the key that encrypts; 0 if encryption is off.
        if (client.encryption().status(region).primary() == 0) {
          var _ = client.encryption().enable(region, key.toString(), Set.of());
        }
      }
    }
  }

  private void setFailover(LocalDeployment deployment, FailoverMode mode)
      throws IOException, RefusedException, InterruptedException {
    ClientConfig config = deployment.clientConfig().withTimeout(Duration.ofSeconds(timeoutSeconds));
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      LeaseState state = client.failovers().setLeases(mode.settings());
      if (state.policy().isOn() && !state.policy().isInForce()) {
        String why = "failover becomes automatic once these nodes know it: " + state.unaware();
        throw Refusal.of(RefusalCode.NOT_READY, why).asException();
      }
    }
  }

  private void requireFitForFailover(LocalDeploymentFile file) throws InputException {
    List<LocalDeploymentFile.RegionPart> present =
        file.regions().values().stream().filter(region -> !region.hasLeft()).toList();
    long data = present.stream().filter(region -> !region.nodes().isEmpty()).count();
    Optional<String> unfit = failover.mode().flatMap(mode -> mode.check(present.size(), data));
    if (unfit.isPresent()) {
      throw new InputException("--failover: " + unfit.get());
    }
  }

  private LocalDeployment openExisting() throws IOException, InputException, InterruptedException {
    LocalDeployment deployment = localClusterOption.open();
    List<String> differing = differingOptions(deployment.file());
    if (!differing.isEmpty()) {
      throw new InputException(
          localClusterOption.dir()
              + " already contains a cluster, which differs in "
              + String.join(", ", differing)
              + " and can't be changed; omit that to start it, or choose another --dir");
    }
    deployment.dropRemovedRegions();
    if (!regions.isEmpty()) {
      addRegions(deployment);
    }
    requireFitForFailover(deployment.file());
    return deployment;
  }

  /** Returns the given options that the cluster was not created with. */
  List<String> differingOptions(LocalDeploymentFile file) throws InputException {
    List<String> differing = new ArrayList<>();
    LocalDeploymentFile.RegionPart first = file.foundingRegion();
    if (zones != 0 && zones != first.foundingZones()) {
      differing.add("--zones (it has " + first.foundingZones() + ")");
    }
    int existingPartitions = Objects.requireNonNullElse(first.partitions(), 1);
    if (partitions != 0 && partitions != existingPartitions) {
      differing.add("--partitions (it began with " + existingPartitions + ")");
    }
    if (tls && !file.usesTls()) {
      differing.add("--tls");
    }
    if (proxies && file.proxies() == null) {
      differing.add("--proxies");
    }
    if (!wan.isEmpty() && !Set.copyOf(WanOption.parse(wan)).equals(Set.copyOf(file.wan()))) {
      differing.add("--wan");
    }
    return differing;
  }

  private void addRegions(LocalDeployment deployment) throws IOException, InputException {
    SortedMap<String, LocalDeploymentFile.RegionPart> existing = deployment.file().regions();
    List<String> missing =
        existing.entrySet().stream()
            .filter(region -> !region.getValue().nodes().isEmpty()) // Witnesses are not named.
            .map(Map.Entry::getKey)
            .filter(region -> !regions.contains(region))
            .toList();
    if (!missing.isEmpty()) {
      throw new InputException(
          "--regions lacks " + missing + ", which the cluster has; see 'isochrone region remove'");
    }
    List<Zone> sameZones =
        existing.values().stream()
            .map(part -> part.nodes().values().stream().map(NodePart::zone).distinct().toList())
            .filter(names -> !names.isEmpty())
            .findFirst()
            .orElseThrow()
            .stream()
            .map(Zone::new)
            .toList();
    for (String region : regions) {
      LocalDeploymentFile.RegionPart part = existing.get(region);
      if (part == null && partitions > 1) {
        throw new InputException(
            "--partitions: " + region + " is new, and begins with one partition; omit the option");
      } else if (part == null) {
        deployment.addRegion(Inputs.region("--regions ", region), sameZones);
      } else if (part.hasLeft()) {
        throw new InputException(
            "--regions: " + region + " was removed; a new region needs a new name");
      }
    }
  }

  private LocalDeployment create() throws IOException, InputException {
    int perRegion = zones == 0 ? 3 : zones;
    if (perRegion < 1 || perRegion > ZONES_MAX) {
      throw new InputException("--zones " + zones + ": must be from 1 to " + ZONES_MAX);
    }
    List<Zone> named = new ArrayList<>();
    for (int i = 0; i < perRegion; i++) {
      named.add(new Zone(String.valueOf((char) ('a' + i))));
    }
    SortedMap<Region, List<Zone>> layout = new TreeMap<>();
    for (String region : regions.isEmpty() ? List.of("ap-south", "eu-west", "us-east") : regions) {
      layout.put(Inputs.region("--regions ", region), named);
    }
    try {
      int network = FreeLoopbackRange.find(RandomGenerator.getDefault());
      LocalDeploymentFile file =
          LocalDeploymentFile.plan("local", layout, partitions == 0 ? 1 : partitions, network);
      requireFitForFailover(file);
      if (proxies || !wan.isEmpty()) {
        file = file.with(planProxies());
      }
      return LocalClusterOption.fit(
          LocalDeployment.create(
              localClusterOption.dir(),
              tls ? file.withTls() : file,
              LocalClusterOption.commandLine()));
    } catch (IllegalArgumentException e) {
      throw new InputException(String.valueOf(e.getMessage()));
    }
  }

  private LocalDeploymentFile.ProxyPart planProxies() throws IOException, InputException {
    if (ToxiproxyProgram.find(System.getenv()).isEmpty()) {
      throw new InputException("Toxiproxy is not installed: " + ToxiproxyProgram.HOW_TO_GET_IT);
    }
    List<LocalDeploymentFile.WanPart> distances = WanOption.parse(wan);
    return new LocalDeploymentFile.ProxyPart(
        FreeLoopbackRange.find(RandomGenerator.getDefault()),
        distances.isEmpty() ? null : distances);
  }
}
