package dev.isochrone.local.deployment;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Emulates round-trip times between the regions of an in-process cluster. Messages between nodes of
 * different regions pass through proxies that delay them. Clients connect to the nodes directly.
 */
public final class EmulatedWan implements AutoCloseable {

  private final ProxyNetwork network;

  private EmulatedWan(ProxyNetwork network) {
    this.network = network;
  }

  /**
   * Starts the proxies.
   *
   * @param directory directory of the cluster; its nodes may be stopped
   * @param dir directory for the log of the proxies' process
   * @throws IOException Toxiproxy is not installed, with instructions, or it does not start
   * @throws IllegalArgumentException a round-trip time names an unknown region or is given twice
   */
  public static EmulatedWan between(
      Directory directory, List<LocalDeploymentFile.WanPart> wan, Path dir)
      throws IOException, InterruptedException {
    LocalDeploymentFile.ProxyPart proxies =
        new LocalDeploymentFile.ProxyPart(
            FreeLoopbackRange.find(RandomGenerator.getDefault()), wan);
    LocalDeploymentFile file = describe(directory).with(proxies);
    EmulatedWan emulatedWan =
        new EmulatedWan(new ProxyNetwork(file, proxies.network(), dir.toAbsolutePath()));
    try {
      emulatedWan.network.end(); // Ends proxies left by an earlier process.
      emulatedWan.network.start();
      return emulatedWan;
    } catch (IOException | InterruptedException | RuntimeException e) {
      emulatedWan.close();
      throw e;
    }
  }

  private static LocalDeploymentFile describe(Directory directory) {
    SortedMap<String, LocalDeploymentFile.RegionPart> regions = new TreeMap<>();
    directory
        .regions()
        .forEach((region, entry) -> {
          SortedMap<String, LocalDeploymentFile.NodePart> nodes = new TreeMap<>();
          entry.nodes().forEach((id, node) -> nodes.put(id.name(), describe(node)));
          regions.put(
              region.name(),
              new LocalDeploymentFile.RegionPart(
                  /* witness= */ null,
                  /* partitions= */ null,
                  Collections.emptySortedMap(),
                  nodes,
                  /* lost= */ null,
                  /* joined= */ null));
        });
    return new LocalDeploymentFile(
        directory.cluster().name(),
        regions,
        LocalDeploymentFile.DOMAIN,
        /* proxies= */ null,
        /* tls= */ null);
  }

  private static LocalDeploymentFile.NodePart describe(NodeEntry node) {
    Address internal = Address.of(node.internal());
    return new LocalDeploymentFile.NodePart(
        node.zone().name(),
        Address.of(node.client()),
        internal,
        node.raft().map(Address::of).orElse(internal),
        internal,
        /* joined= */ null);
  }

  /** Returns the directory for a node: it reaches nodes of other regions through proxies. */
  public Directory directoryFor(NodeId node, Directory directory) {
    SortedMap<Region, RegionEntry> regions = new TreeMap<>();
    directory
        .regions()
        .forEach((region, entry) -> {
          SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>(entry.nodes());
          if (!nodes.containsKey(node)) {
            nodes.replaceAll((id, other) -> behindProxy(node, other));
          }
          regions.put(
              region,
              new RegionEntry(region, entry.origin(), entry.layout(), nodes, entry.coordinates()));
        });
    return new Directory(
        directory.version(),
        directory.cluster(),
        regions,
        directory.tables(),
        directory.domains(),
        directory.overrides(),
        directory.lastTableId(),
        directory.departures(),
        directory.joinedLater(),
        directory.copyPlan(),
        directory.relocation());
  }

  private NodeEntry behindProxy(NodeId from, NodeEntry to) {
    Address listen =
        network.plan().between(from.name(), to.id().name()).stream()
            .filter(line -> line.upstream().equals(Address.of(to.internal())))
            .findAny()
            .orElseThrow()
            .listen();
    return new NodeEntry(
        to.id(),
        to.zone(),
        to.client(),
        new Endpoint(to.id(), listen.host(), listen.port()),
        to.raft(),
        to.weight());
  }

  /** Ends the proxies. */
  @Override
  public void close() {
    try {
      network.end();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
