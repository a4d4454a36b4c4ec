package dev.isochrone.chaos.operator;

import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.local.deployment.ProxyNetwork;
import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Runs the random operator, a test of administrative commands under faults, on servers that are
 * processes of this machine.
 *
 * @param cluster must have proxies between its servers, which {@code cut} needs
 * @param upgradeTo the program that the servers get in an upgrade; empty if the run has none
 */
public record ProcessDeployment(LocalDeployment cluster, Optional<NodeCommandLine> upgradeTo)
    implements Deployment {
  @Override
  public List<Server> servers() {
    return cluster.servers();
  }

  @Override
  public boolean isRunning(String server) throws IOException {
    return cluster.serverStates().stream()
        .anyMatch(state -> state.server().name().equals(server) && state.pid().isPresent());
  }

  /**
   * Takes only the multi-master workload {@code documents} if the run upgrades the servers, because
   * every earlier release has such tables. Otherwise takes all workloads, but those of SQL only if
   * the nodes have SQL ports.
   */
  @Override
  public boolean takes(String workload) {
    return workload.equals("documents")
        || (upgradeTo.isEmpty() && (cluster.hasSqlPorts() || !workload.startsWith("sql-")));
  }

  @Override
  public Path wrappingKey() {
    return cluster.directory().resolve("wrapping.key");
  }

  @Override
  public void start(List<String> servers) throws IOException {
    cluster.start(servers);
  }

  @Override
  public void kill(List<String> servers) throws IOException, InterruptedException {
    cluster.kill(servers);
  }

  @Override
  public void stopForUpgrade(List<String> servers) throws IOException, InterruptedException {
    cluster.setProgram(upgradeTo.orElseThrow());
    cluster.resume(servers);
    cluster.stop(servers);
  }

  @Override
  public void suspend(List<String> servers) throws IOException {
    cluster.suspend(servers);
  }

  @Override
  public void resume(List<String> servers) throws IOException {
    cluster.resume(servers);
  }

  @Override
  public ProxyNetwork.InjectedFault cut(List<String> servers, List<String> peers)
      throws IOException {
    List<ProxyNetwork.Traffic> traffic =
        ProxyNetwork.Traffic.between(servers, peers, /* oneWay= */ false);
    return cluster.network().orElseThrow().addFault(traffic, new Toxic.BlackHole());
  }

  @Override
  public void copyDisk(String server) throws IOException {
    cluster.disk(server).copy();
  }

  @Override
  public void revertDisk(String server) throws IOException {
    cluster.disk(server).revert();
  }

  @Override
  public void emptyDisk(String server) throws IOException {
    cluster.disk(server).destroy();
  }

  @Override
  public void addNodeLike(Server node) throws IOException {
    String zone =
        Objects.requireNonNull(cluster.file().part(node.region()).nodes().get(node.name())).zone();
    var _ = cluster.addNode(node.region(), new Zone(zone));
  }

  @Override
  public void discard(Server node) throws IOException, InterruptedException {
    cluster.loseNode(node);
  }

  @Override
  public void addRegion(Region region) throws IOException {
    cluster.addRegion(region, List.of(new Zone("a")));
  }

  @Override
  public Optional<String> announceRegions() throws IOException {
    return cluster.announceRegions();
  }

  @Override
  public void dropRemovedRegions() throws IOException, InterruptedException {
    cluster.dropRemovedRegions();
  }
}
