package dev.isochrone.region.load.grpc;

import dev.isochrone.api.internal.v1.LoadGrpc;
import dev.isochrone.api.internal.v1.MoveTenantRequest;
import dev.isochrone.api.internal.v1.PartitionLoadRequest;
import dev.isochrone.api.internal.v1.WritersRequest;
import dev.isochrone.api.v1.LeadersGrpc;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.load.FollowPolicy;
import dev.isochrone.region.load.LoadCalls;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.LeaderOrder;
import dev.isochrone.wire.cluster.LeaderWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.traffic.LoadWire;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeUsage;
import dev.isochrone.wire.traffic.NodeWriters;
import io.grpc.MethodDescriptor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Calls {@code isochrone.internal.v1.Load}. Thread-safe; never blocks. */
public record GrpcLoadCalls(Channels channels) implements LoadCalls {
  @Override
  public CompletableFuture<Map<NodeId, NodeLoad>> partitions(
      ClusterId cluster, Collection<NodeEntry> nodes) {
    PartitionLoadRequest request =
        PartitionLoadRequest.newBuilder().setClusterId(cluster.hex()).build();
    return askEach(
        nodes, node -> call(node, LoadGrpc.getPartitionsMethod(), request, LoadWire::fromProto));
  }

  @Override
  public CompletableFuture<Map<NodeId, NodeWriters>> writers(
      ClusterId cluster, Collection<NodeEntry> nodes, Map<NodeId, Long> since) {
    return askEach(
        nodes,
        node -> {
          WritersRequest.Builder request = WritersRequest.newBuilder().setClusterId(cluster.hex());
          Optional.ofNullable(since.get(node.id())).ifPresent(request::setSince);
          return call(node, LoadGrpc.getWritersMethod(), request.build(), LoadWire::fromProto);
        });
  }

  @Override
  public CompletableFuture<Map<NodeId, NodeUsage>> usage(
      ClusterId cluster, Collection<NodeEntry> nodes) {
    PartitionLoadRequest request =
        PartitionLoadRequest.newBuilder().setClusterId(cluster.hex()).build();
    return askEach(
        nodes, node -> call(node, LoadGrpc.getUsageMethod(), request, LoadWire::fromProto));
  }

  @Override
  public CompletableFuture<Boolean> moveTenant(
      Collection<NodeEntry> nodes, FollowPolicy.Move move) {
    MoveTenantRequest request =
        MoveTenantRequest.newBuilder()
            .setTableId(move.table().id())
            .setToken(ProtoBytes.toProto(move.rows().path().scope().token()))
            .setFrom(move.rows().home().name())
            .setTo(move.to().name())
            .build();
    CompletableFuture<Boolean> begun = CompletableFuture.completedFuture(false);
    for (NodeEntry node : nodes) {
      begun =
          begun.thenCompose(hasBegun ->
              hasBegun
                  ? CompletableFuture.completedFuture(true)
                  : call(node, LoadGrpc.getMoveTenantMethod(), request, Outcome::done)
                      .thenApply(answer -> answer.toOptional().isPresent()));
    }
    return begun;
  }

  @Override
  public CompletableFuture<Boolean> transfer(NodeEntry leader, LeaderOrder order) {
    return call(
            leader,
            LeadersGrpc.getTransferMethod(),
            LeaderWire.toProto(order),
            LeaderWire::fromProto)
        .thenApply(result -> result.fold(LeaderOrder.Result::handedOver, refusal -> false));
  }

  private <Q, A, V> CompletableFuture<Outcome<V>> call(
      NodeEntry node, MethodDescriptor<Q, A> method, Q request, Function<A, Outcome<V>> parser) {
    return new ControllerClient(channels, List.of(Address.of(node.internal())))
        .callAny(method, request)
        .thenApply(answer -> answer.flatMap(parser));
  }

  private static <V> CompletableFuture<Map<NodeId, V>> askEach(
      Collection<NodeEntry> nodes, Function<NodeEntry, CompletableFuture<Outcome<V>>> call) {
    Map<NodeId, CompletableFuture<Outcome<V>>> pending = new TreeMap<>();
    nodes.forEach(node -> pending.put(node.id(), call.apply(node)));
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture[]::new))
        .thenApply(all -> {
          Map<NodeId, V> answers = new TreeMap<>();
          pending.forEach(
              (node, answer) -> answer.join().toOptional().ifPresent(it -> answers.put(node, it)));
          return answers;
        });
  }
}
