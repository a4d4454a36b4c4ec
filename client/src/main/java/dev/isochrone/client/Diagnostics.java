package dev.isochrone.client;

import dev.isochrone.api.v1.CollectRequest;
import dev.isochrone.api.v1.ServersGrpc;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.inside.Collected;
import dev.isochrone.wire.inside.LogOrder;
import dev.isochrone.wire.inside.ServersWire;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Collects diagnostic files of the cluster's servers and changes their log levels, for operators. A
 * controller is reached through the nodes of its region, so at least one of them must answer.
 * Thread-safe.
 */
public final class Diagnostics {
  private final IsochroneClient client;

  Diagnostics(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Changes a server's log level until the server restarts. Blocks for at most the configured
   * timeout. Idempotent.
   *
   * @throws RefusedException the cluster has no server with this id or address, or it did not
   *     answer
   */
  public LogOrder.Done setLogLevel(LogOrder order) throws RefusedException {
    Optional<NodeEntry> node =
        client.nodes().stream().filter(each -> each.id().name().equals(order.server())).findFirst();
    // Each candidate is a list of nodes, any of which can take the order. A name that is no node's
    // may be a controller's, so each region is asked in turn. INVALID_REQUEST from a region then
    // only means that the controller is not there.
    List<List<NodeEntry>> candidates = new ArrayList<>();
    if (node.isPresent()) {
      candidates.add(List.of(node.get()));
    } else {
      client
          .directory()
          .regions()
          .values()
          .forEach(region -> candidates.add(List.copyOf(region.nodes().values())));
    }
    Refusal lastRefusal =
        Refusal.of(RefusalCode.INVALID_REQUEST, "the cluster has no server " + order.server());
    for (List<NodeEntry> nodes : candidates) {
      Outcome<LogOrder.Done> outcome =
          IsochroneClient.outcome(
              send(
                  nodes,
                  ServersGrpc.getSetLogLevelMethod(),
                  ServersWire.toProto(order),
                  ServersWire::fromProto));
      if (outcome instanceof Outcome.Done<LogOrder.Done> done) {
        return done.value();
      } else if (outcome instanceof Outcome.Refused<LogOrder.Done> refused
          && (node.isPresent() || refused.refusal().code() != RefusalCode.INVALID_REQUEST)) {
        lastRefusal = refused.refusal();
      }
    }
    throw lastRefusal.asException();
  }

  /**
   * Collects the diagnostic files of every node and of every controller that a node knows. The
   * result has node ids and controller addresses as keys, and a refusal for each server that did
   * not answer.
   */
  public SortedMap<String, Outcome<Collected>> collect() {
    SortedMap<String, CompletableFuture<Collected>> pending = new TreeMap<>();
    SortedMap<NodeId, Outcome<NodeStatus>> statuses = client.status();
    for (RegionEntry region : client.directory().regions().values()) {
      List<NodeEntry> reachableNodes = new ArrayList<>();
      for (NodeEntry node : region.nodes().values()) {
        pending.put(node.id().name(), collect(List.of(node), node.id().name()));
        if (statuses.get(node.id()) instanceof Outcome.Done<NodeStatus>) {
          reachableNodes.add(node);
        }
      }
      for (String controller : controllers(region.region(), statuses)) {
        pending.put(controller, collect(reachableNodes, controller));
      }
    }
    return IsochroneClient.outcomes(pending);
  }

  private static SortedSet<String> controllers(
      Region region, SortedMap<NodeId, Outcome<NodeStatus>> statuses) {
    SortedSet<String> controllers = new TreeSet<>();
    for (Outcome<NodeStatus> outcome : statuses.values()) {
      if (outcome instanceof Outcome.Done<NodeStatus> done
          && done.value().region().equals(region)) {
        done.value()
            .around()
            .controllers()
            .forEach(controller -> controllers.add(controller.at().toString()));
      }
    }
    return controllers;
  }

  private CompletableFuture<Collected> collect(List<NodeEntry> nodes, String server) {
    return send(
        nodes,
        ServersGrpc.getCollectMethod(),
        CollectRequest.newBuilder().setServer(server).build(),
        ServersWire::fromProto);
  }

  private <Q, A, V> CompletableFuture<V> send(
      List<NodeEntry> nodes,
      MethodDescriptor<Q, A> method,
      Q request,
      Function<A, Outcome<V>> parser) {
    return client
        .failoverCall(method, request, parser, client.newDeadline())
        .send(IsochroneClient.addresses(nodes));
  }
}
