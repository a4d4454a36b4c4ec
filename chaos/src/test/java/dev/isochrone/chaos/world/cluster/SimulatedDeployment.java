package dev.isochrone.chaos.world.cluster;

import static java.util.Objects.requireNonNull;

import dev.isochrone.chaos.operator.Deployment;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.chaos.world.machine.Program;
import dev.isochrone.local.deployment.LocalDeployment.Kind;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.local.deployment.ProxyNetwork;
import dev.isochrone.local.deployment.ServerDisk;
import dev.isochrone.model.Region;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Lets the random operator of the drills work on simulated servers. */
public final class SimulatedDeployment implements Deployment {
  private static final String KEY = "/wrapping.key";

  /** One workload in so many runs beside the operator's own, so that a seed stays short. */
  private static final int WORKLOAD_ODDS = 4;

  private final Servers servers;
  private final Map<String, Runnable> copies = new HashMap<>();
  private final byte[] key;

  /** Creates the wrapping key, and starts the cluster. */
  public SimulatedDeployment(Servers servers, Story story) throws IOException {
    this.servers = servers;
    var _ = WrappingKeys.createFile(Path.of(KEY));
    this.key = Files.readAllBytes(Path.of(KEY));
    servers.letStop((server, cause) -> story.step(server + " stops: " + cause));
    start(servers.all().stream().map(Machine::toString).toList());
    servers.found();
  }

  @Override
  public List<Server> servers() {
    return servers.all().stream()
        .map(machine ->
            new Server(
                machine.toString(),
                servers.isNode(machine) ? Kind.NODE : Kind.CONTROLLER,
                new Region(machine.region()),
                servers.addressOf(machine)))
        .toList();
  }

  private List<Machine> find(List<String> names) {
    return servers.all().stream().filter(machine -> names.contains(machine.toString())).toList();
  }

  private Machine find(String name) {
    return find(List.of(name)).get(0);
  }

  private Stream<Program> programs(List<String> names) {
    return find(names).stream().filter(Machine::isRunning).map(Machine::program);
  }

  @Override
  public boolean isRunning(String server) {
    return find(server).isRunning();
  }

  @Override
  public boolean takes(String workload) {
    return Draws.oneIn(WORKLOAD_ODDS);
  }

  @Override
  public Path wrappingKey() {
    return Path.of(KEY);
  }

  @Override
  public void start(List<String> names) throws IOException {
    for (Machine machine : find(names)) {
      machine.disk().install(KEY, key);
      servers.start(machine);
    }
  }

  @Override
  public void kill(List<String> names) {
    find(names).forEach(Machine::kill);
  }

  @Override
  public void stopForUpgrade(List<String> names) {
    throw new UnsupportedOperationException("a simulation has one build");
  }

  @Override
  public void suspend(List<String> names) {
    programs(names).forEach(Program::pause);
  }

  @Override
  public void resume(List<String> names) {
    programs(names).forEach(Program::resume);
  }

  @Override
  public ProxyNetwork.InjectedFault cut(List<String> names, List<String> peers) {
    List<Runnable> repairs =
        List.of(
            servers.network().cut(find(names), find(peers)),
            servers.network().cut(find(peers), find(names)));
    return () -> repairs.forEach(Runnable::run);
  }

  @Override
  public void copyDisk(String server) {
    copies.put(server, find(server).copyDisk());
  }

  @Override
  public void revertDisk(String server) {
    requireNonNull(copies.remove(server)).run();
  }

  @Override
  public void emptyDisk(String server) {
    find(server).emptyDisk();
  }

  @Override
  public void addNodeLike(Server node) throws IOException {
    start(List.of(servers.addNode(node.region(), servers.zoneOf(find(node.name()))).toString()));
  }

  @Override
  public void discard(Server node) {
    servers.discard(find(node.name()));
  }

  @Override
  public void addRegion(Region region) {
    servers.addRegion(region);
  }

  @Override
  public Optional<String> announceRegions() {
    return servers.announceRegions();
  }

  @Override
  public void dropRemovedRegions() {
    List<String> removed =
        servers.all().stream()
            .filter(servers::isNode)
            .flatMap(node -> ServerDisk.removedRegions(node.disk().path("/data")).stream())
            .map(Region::name)
            .toList();
    servers.all().stream()
        .filter(server -> removed.contains(server.region()))
        .forEach(servers::discard);
  }
}
