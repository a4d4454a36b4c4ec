package dev.isochrone.chaos.grpc;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.RemoveNodeRequest;
import dev.isochrone.api.internal.v1.ReplaceNodeRequest;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsFileException;
import java.util.List;
import java.util.Optional;

/** Calls the controllers of one region, without retries. Thread-safe; calls block. */
public final class ControllerCalls implements AutoCloseable {
  private final Region region;
  private final Channels channels;
  private final ControllerClient controllers;

  /**
   * Creates an instance without connecting. It acts as a server, because controllers trust no
   * clients.
   */
  public ControllerCalls(LocalDeployment deployment, Region region, Ticker ticker)
      throws TlsFileException {
    List<Address> addresses =
        deployment.servers().stream()
            .filter(server -> !server.isNode() && server.region().equals(region))
            .map(LocalDeployment.Server::address)
            .toList();
    this.region = region;
    this.channels =
        Channels.open(ChannelConfig.DEFAULT, ticker, Credentials.openIfAny(deployment.serverTls()));
    this.controllers = new ControllerClient(channels, addresses);
  }

  /** Returns the nodes and partitions of the region, and the moves that are under way. */
  public RegionEntry region() throws RefusedException {
    return directory().region(region).orElseThrow();
  }

  private Directory directory() throws RefusedException {
    return FetchedDirectoryWire.fromProto(
            controllers
                .callAny(DirectoriesGrpc.getFetchMethod(), FetchRequest.getDefaultInstance())
                .join()
                .orThrow())
        .orThrow()
        .orElseThrow()
        .directory();
  }

  /**
   * Lets other nodes store what this one stores. Returns whether something still has to move;
   * repeat the call until then.
   *
   * @param by the node that takes over; empty to let the controllers choose
   */
  public boolean replace(NodeId node, Optional<NodeId> by) throws RefusedException {
    ReplaceNodeRequest request =
        ReplaceNodeRequest.newBuilder()
            .setClusterId(directory().cluster().id().hex())
            .setNode(node.name())
            .setByNode(by.map(NodeId::name).orElse(""))
            .build();
    return controllers
            .callLeader(DirectoriesGrpc.getReplaceNodeMethod(), request)
            .join()
            .orThrow()
            .getMoveCount()
        > 0;
  }

  /** Removes a node that stores nothing. */
  public void remove(NodeId node) throws RefusedException {
    RemoveNodeRequest request =
        RemoveNodeRequest.newBuilder()
            .setClusterId(directory().cluster().id().hex())
            .setNode(node.name())
            .build();
    var _ = controllers.callLeader(DirectoriesGrpc.getRemoveNodeMethod(), request).join().orThrow();
  }

  @Override
  public void close() {
    channels.close();
  }
}
