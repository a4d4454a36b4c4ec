package dev.isochrone.replication.grpc;

import dev.isochrone.api.internal.v1.AdvanceRequest;
import dev.isochrone.api.internal.v1.DeliverRequest;
import dev.isochrone.api.internal.v1.ReplicationGrpc;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.Advance;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.LeaderCall;
import dev.isochrone.wire.grpc.UnaryCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes that this node has received from another region to partitions that other
 * nodes of this region lead, with one call for each batch. It remembers the last leader of each
 * partition. The owner of the channels closes them. Thread-safe.
 */
public final class RemotePartitionDelivery implements PartitionDelivery {
  /** Longer than a commit on a busy disk, and shorter than a sender waits. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final LinkTarget region;
  private final long layoutVersion;
  private final IntFunction<List<Endpoint>> servers;
  private final Function<Endpoint, ManagedChannel> channels;
  private final Ticker ticker;
  private final Map<Integer, NodeId> leaders = new ConcurrentHashMap<>(); // by partition

  /**
   * Creates the delivery without calling any node.
   *
   * @param region this region
   * @param layoutVersion version of the layout by which this node splits batches
   * @param servers server ports of the other nodes that hold a partition
   * @param channels always returns the same open channel for the same endpoint
   */
  public RemotePartitionDelivery(
      LinkTarget region,
      long layoutVersion,
      IntFunction<List<Endpoint>> servers,
      Function<Endpoint, ManagedChannel> channels,
      Ticker ticker) {
    this.region = region;
    this.layoutVersion = layoutVersion;
    this.servers = servers;
    this.channels = channels;
    this.ticker = ticker;
  }

  @Override
  public CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> part) {
    DeliverRequest request =
        DeliveryWire.toProto(
            new DeliveryWire.Delivery(partition, origin, part), region, layoutVersion);
    return callLeader(partition, ReplicationGrpc.getDeliverMethod(), request)
        .thenApply(outcome -> outcome.flatMap(DeliveryWire::fromProto));
  }

  /**
   * Tells partitions to move their cursors past changes that have no rows for them; each such
   * message is an <i>advance</i>. It makes one call for all partitions, to the leader of the first.
   * The caller passes only partitions that share one Raft log, and so have the same leader. The
   * cluster must have the format feature {@code BUNDLED_LINKS}.
   */
  @Override
  public CompletableFuture<List<Outcome<Inbox.Applied>>> advance(
      List<Integer> partitions, List<Advance> advances) {
    AdvanceRequest request = DeliveryWire.toRequest(partitions, advances, region, layoutVersion);
    return callLeader(partitions.get(0), ReplicationGrpc.getAdvanceMethod(), request)
        .thenApply(outcome ->
            IntStream.range(0, advances.size())
                .mapToObj(
                    i -> outcome.flatMap(answer -> DeliveryWire.readResult(answer.getResults(i))))
                .toList());
  }

  private <Q, A> CompletableFuture<Outcome<A>> callLeader(
      int partition, MethodDescriptor<Q, A> method, Q request) {
    List<Endpoint> nodes = servers.apply(partition);
    if (nodes.isEmpty()) {
      return CompletableFuture.completedFuture(
          Outcome.refused(
              Refusal.of(RefusalCode.NO_LEADER, "no other node holds partition " + partition)));
    }

    TimeLimit deadline = TimeLimit.in(TIMEOUT, ticker);
    int first = find(leaders.get(partition), nodes).map(nodes::indexOf).orElse(0);
    return LeaderCall.send(
        nodes,
        first,
        leader -> find(leader.node(), nodes),
        deadline::isExpired,
        (node, onOutcome) -> send(partition, method, request, node, deadline, onOutcome));
  }

  private static Optional<Endpoint> find(@Nullable NodeId id, List<Endpoint> nodes) {
    return nodes.stream().filter(node -> node.node().equals(id)).findAny();
  }

  private <Q, A> void send(
      int partition,
      MethodDescriptor<Q, A> method,
      Q request,
      Endpoint node,
      TimeLimit deadline,
      Consumer<Outcome<A>> onOutcome) {
    UnaryCall.sendFromServer(
        () -> channels.apply(node),
        method,
        request,
        deadline.remaining(),
        // Like a read, a delivery may be repeated whatever its outcome was, because the partition's
        // cursor filters out the changes that it already has.
        (failure, sendState) -> GrpcRefusals.ofRead(failure),
        outcome -> {
          if (outcome instanceof Outcome.Done<A>) {
            leaders.put(partition, node.node());
          }
          onOutcome.accept(outcome);
        });
  }
}
