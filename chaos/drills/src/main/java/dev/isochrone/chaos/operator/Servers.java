package dev.isochrone.chaos.operator;

import dev.isochrone.chaos.operator.plan.Shape;
import dev.isochrone.chaos.operator.plan.Step;
import dev.isochrone.chaos.operator.plan.Step.Verb;
import dev.isochrone.chaos.run.ClusterObserver;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.local.deployment.ProxyNetwork;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Injects and ends the faults of one round of the random operator, and remembers what it has done
 * to each server. So it can tell a server that was killed from one that has crashed.
 *
 * <p>The random operator is a drill that plays several overlapping <b>stories</b> in each round. A
 * story is a sequence of commands and faults. Each of its steps has a verb, such as kill, pause or
 * cut (of the network), and an <b>object</b>: the name of a server, of a region, or of a region's
 * nodes.
 *
 * <p>Faults of several stories may hit the same server: it runs again when the last of them has
 * ended. Thread-safe.
 */
final class Servers {
  private static final Duration CONNECT_MAX = Duration.ofSeconds(5);

  private final Deployment deployment;
  private final Region wide;
  private final List<Fault> faults = new ArrayList<>();

  /** Killed by the operator, and not started since. */
  private final Set<String> stopped = new TreeSet<>();

  /**
   * The servers that got an older copy of their disk. Such a server may refuse the disk and end,
   * which does not count as a crash.
   */
  private final Set<String> reverted = new TreeSet<>();

  /** The nodes that {@code discard} has ended for good. */
  private final Set<String> discarded = new TreeSet<>();

  /**
   * A kill, pause or cut that has not ended.
   *
   * @param owner the story that injected it
   */
  private record Fault(
      Object owner, Step step, List<String> servers, ProxyNetwork.InjectedFault network) {}

  /**
   * Begins without faults.
   *
   * @param wide the region with three replicas of each partition, which never leaves
   */
  Servers(Deployment deployment, Region wide) {
    this.deployment = deployment;
    this.wide = wide;
  }

  /** Injects a kill, a pause or a cut. */
  synchronized void begin(Object owner, Step step) throws IOException, InterruptedException {
    List<String> servers = resolve(step.object());
    ProxyNetwork.InjectedFault network = () -> {};
    switch (step.verb()) {
      case KILL -> kill(servers);
      case PAUSE -> deployment.suspend(servers);
      case CUT -> network = deployment.cut(servers, names(peer -> !servers.contains(peer.name())));
      default -> throw new AssertionError(step);
    }
    faults.add(new Fault(owner, step, servers, network));
  }

  /** Ends the fault that this step began, and starts the servers that it killed. */
  synchronized void end(Object owner, Step begin) throws IOException {
    for (Fault fault : remove(each -> each.owner().equals(owner) && each.step().equals(begin))) {
      if (begin.verb() == Verb.KILL) {
        start(fault.servers());
      }
    }
  }

  /** Ends all faults of a story, but starts no server. Returns the steps that began them. */
  synchronized List<Step> endAll(Object owner) throws IOException {
    return remove(fault -> fault.owner().equals(owner)).stream().map(Fault::step).toList();
  }

  private List<Fault> remove(Predicate<Fault> condition) throws IOException {
    List<Fault> ending = faults.stream().filter(condition).toList();
    faults.removeAll(ending);
    for (Fault fault : ending) {
      fault.network().close();
      if (fault.step().verb() == Verb.PAUSE) {
        deployment.resume(without(Verb.PAUSE, fault.servers()));
      }
    }
    return ending;
  }

  /** Pauses the servers and copies their disks, for a later {@code revertDisks}. */
  synchronized void copyDisks(String object) throws IOException {
    List<String> servers = resolve(object);
    deployment.suspend(servers);
    try {
      for (String server : servers) {
        deployment.copyDisk(server);
      }
    } finally {
      deployment.resume(without(Verb.PAUSE, servers));
    }
  }

  /** Restarts the servers on the older copies of their disks that {@code copyDisks} has made. */
  synchronized void revertDisks(String object) throws IOException, InterruptedException {
    List<String> servers = resolve(object);
    kill(servers);
    for (String server : servers) {
      deployment.revertDisk(server);
    }
    reverted.addAll(servers);
    start(servers);
  }

  synchronized void emptyDisks(String object) throws IOException, InterruptedException {
    List<String> servers = resolve(object);
    kill(servers);
    for (String server : servers) {
      deployment.emptyDisk(server);
    }
    reverted.removeAll(servers);
    start(servers);
  }

  synchronized void discard(String node) throws IOException, InterruptedException {
    for (Server server : find(each -> each.name().equals(node))) {
      deployment.discard(server);
      stopped.remove(node);
      discarded.add(node);
    }
  }

  /** Starts a new node in the zone of this one. */
  synchronized void addNodeLike(String node) throws IOException {
    for (Server server : find(each -> each.name().equals(node))) {
      deployment.addNodeLike(server);
    }
  }

  /** Starts the servers of a new region, which the cluster does not know yet. */
  synchronized void addRegion(String region) throws IOException {
    deployment.addRegion(new Region(region));
    start(resolve(region));
  }

  /** Restarts a server with the build of the upgrade, which all later starts use, too. */
  synchronized void upgrade(String server) throws IOException, InterruptedException {
    List<String> servers = resolve(server);
    deployment.stopForUpgrade(servers);
    stopped.addAll(servers);
    start(servers);
  }

  /** Starts the servers whose kill has ended, except those of regions that are lost or removed. */
  synchronized List<String> startStopped(Directory directory) throws IOException {
    List<String> servers =
        names(server ->
            stopped.contains(server.name())
                && directory.departure(server.region()).filter(Departure::isSealed).isEmpty());
    List<String> free = without(Verb.KILL, servers);
    start(free);
    return free;
  }

  /** Ends the servers of the regions that have left. */
  synchronized void dropRemovedRegions() throws IOException, InterruptedException {
    deployment.dropRemovedRegions();
  }

  private void kill(List<String> servers) throws IOException, InterruptedException {
    stopped.addAll(servers);
    deployment.kill(servers);
  }

  private void start(List<String> servers) throws IOException {
    List<String> free = without(Verb.KILL, servers);
    deployment.start(free);
    free.forEach(stopped::remove);
  }

  /** Returns those of the servers that no open fault of this verb affects. */
  private List<String> without(Verb verb, List<String> servers) {
    return servers.stream()
        .filter(server ->
            faults.stream()
                .noneMatch(
                    fault -> fault.step().verb() == verb && fault.servers().contains(server)))
        .toList();
  }

  /** Returns the servers that ended without a reason that the operator gave them. */
  synchronized List<String> crashed(Directory directory) throws IOException {
    return ended().stream()
        .filter(server -> !reverted.contains(server.name()))
        .filter(server -> directory.departure(server.region()).isEmpty())
        .map(Server::name)
        .toList();
  }

  /**
   * Returns the names of what can't come back: the ids of the discarded nodes, and the regions in
   * which a server has refused its older disk. The wide region is never lost.
   */
  synchronized Set<String> lost(Shape before) throws IOException {
    Set<String> lost = new TreeSet<>();
    for (Shape.Region region : before.regions()) {
      region.nodes().stream()
          .filter(node -> discarded.contains(node.server()))
          .forEach(node -> lost.add(node.id()));
    }
    ended().stream()
        .filter(server -> reverted.contains(server.name()) && !server.region().equals(wide))
        .forEach(server -> lost.add(server.region().name()));
    return lost;
  }

  /** Returns the servers that don't run although the operator has not stopped them. */
  private List<Server> ended() throws IOException {
    List<Server> ended = new ArrayList<>();
    for (Server server : deployment.servers()) {
      if (!stopped.contains(server.name()) && !deployment.isRunning(server.name())) {
        ended.add(server);
      }
    }
    return ended;
  }

  /**
   * Describes a server that does not run, or a node that is not in the directory; empty if there is
   * none.
   */
  synchronized Optional<String> missing(Directory directory) throws IOException {
    for (Server server : deployment.servers()) {
      if (!deployment.isRunning(server.name())) {
        return Optional.of(server.name() + " does not run");
      } else if (server.isNode() && ClusterObserver.nodeOf(server, directory).isEmpty()) {
        return Optional.of(server.name() + " has not joined");
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the addresses of all nodes. Nodes without a fault come first, and among equals those of
   * the wide region.
   */
  synchronized List<String> endpoints() {
    Predicate<Server> isDisturbed =
        server ->
            stopped.contains(server.name())
                || faults.stream().anyMatch(fault -> fault.servers().contains(server.name()));
    return nodes().stream()
        .sorted(
            Comparator.comparing(isDisturbed::test)
                .thenComparing(server -> !server.region().equals(wide)))
        .map(server -> server.address().toString())
        .toList();
  }

  synchronized List<Server> nodes() {
    return find(Server::isNode);
  }

  ClientConfig clientConfig() {
    return ClientConfig.forEndpoints(endpoints().toArray(String[]::new));
  }

  /** Asks a node for its directory. */
  Directory directory() throws RefusedException {
    try (IsochroneClient client =
        IsochroneClient.connect(clientConfig().withTimeout(CONNECT_MAX))) {
      return client.directory();
    }
  }

  /** Returns the regions of a healthy cluster, the wide one first. */
  List<Shape.Region> shape(Directory directory) {
    return directory.regions().values().stream()
        .sorted(Comparator.comparing(region -> !region.region().equals(wide)))
        .map(region -> shape(directory, region))
        .toList();
  }

  private Shape.Region shape(Directory directory, RegionEntry region) {
    List<Shape.Node> nodes = new ArrayList<>();
    String controller = "";
    for (Server server : find(each -> each.region().equals(region.region()))) {
      if (!server.isNode()) {
        controller = server.name();
      }
      ClusterObserver.nodeOf(server, directory)
          .ifPresent(node ->
              nodes.add(new Shape.Node(server.name(), node.id().name(), node.zone().name())));
    }
    List<Shape.Partition> partitions =
        region.layout().partitions().stream()
            .map(partition ->
                new Shape.Partition(
                    partition.id(),
                    partition.isChild(),
                    partition.slots().stream().mapToInt(SlotRange::size).sum() >= Slot.COUNT / 2))
            .toList();
    return new Shape.Region(
        region.region().name(), controller, nodes, partitions, region.layout().entries().size());
  }

  /** Returns the servers that a step's object names now; none if they have left. */
  private List<String> resolve(String object) {
    return names(server ->
        object.equals(server.name())
            || object.equals(server.region().name())
            || (server.isNode() && object.equals(Step.nodesOf(server.region().name()))));
  }

  private List<String> names(Predicate<Server> condition) {
    return find(condition).stream().map(Server::name).toList();
  }

  private List<Server> find(Predicate<Server> condition) {
    return deployment.servers().stream().filter(condition).toList();
  }
}
