package dev.isochrone.zone.comparison.grpc;

import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.server.access.Demand.toChange;
import static dev.isochrone.server.access.Demand.toInspect;

import dev.isochrone.api.v1.ComparisonsGrpc;
import dev.isochrone.api.v1.ResendAnswer;
import dev.isochrone.model.access.Action;
import dev.isochrone.server.Services;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.comparison.ComparisonWire;
import dev.isochrone.zone.comparison.ComparisonHandler;
import dev.isochrone.zone.comparison.ComparisonRounds;
import dev.isochrone.zone.comparison.ComparisonThreads;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import java.util.List;
import java.util.function.IntFunction;

/** Compares this region's rows with their copies elsewhere, and describes its copies to others. */
public final class ComparisonFeature implements NodeFeature {
  private final ComparisonThreads threads;
  private final ComparisonHandler handler;
  private final ComparisonRounds rounds;
  private final CopiesService copies;

  /**
   * Creates the feature.
   *
   * @param links the links from a partition that this node leads to other regions
   */
  public ComparisonFeature(
      NodeParts node,
      LocalNode localNode,
      Gateway gateway,
      LocalReplicas replicas,
      IntFunction<List<ReplicaStatus.Link>> links) {
    this.threads = new ComparisonThreads(localNode.node());
    this.handler =
        new ComparisonHandler(
            localNode,
            gateway,
            replicas,
            links,
            (region, partition, scope) ->
                new GrpcCopies(node.cluster(), region, partition, scope, node.channels()),
            () -> node.outboxLimits().isPresent(),
            threads,
            node.work());
    this.rounds = handler.rounds(node.config().observability().compareEvery());
    this.copies = new CopiesService(gateway, replicas, threads);
  }

  /** The threads that read whole stores. */
  public ComparisonThreads threads() {
    return threads;
  }

  /** The regular comparisons of all rows. */
  public ComparisonRounds rounds() {
    return rounds;
  }

  @Override
  public void declare(Permissions permissions) {
    // Differences and page tokens contain the keys of rows. So if any table has row security, only
    // administrators may compare.
    permissions.declare(
        ComparisonsGrpc.getCompareMethod(),
        (rows, q) ->
            toInspect(
                rows.directory().tables().values().stream()
                        .anyMatch(table -> table.attributes().hasRowSecurity())
                    ? Action.ADMIN
                    : OPERATE));
    permissions.needs(ComparisonsGrpc.getResendMethod(), toChange(OPERATE));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(
        ComparisonsGrpc.getCompareMethod(),
        request -> handler.handle(ComparisonWire.fromProto(request).orThrow()),
        ComparisonWire::toProto);
    clients.add(
        ComparisonsGrpc.getResendMethod(),
        request -> handler.resend(ComparisonWire.keyOf(request).orThrow()),
        done -> ResendAnswer.getDefaultInstance());
    copies.serve(servers);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(NodeTasks.TICK, rounds::tick);
  }

  @Override
  public void closeReaders() {
    threads.close();
  }
}
