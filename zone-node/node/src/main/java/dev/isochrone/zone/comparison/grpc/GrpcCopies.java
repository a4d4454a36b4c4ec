package dev.isochrone.zone.comparison.grpc;

import dev.isochrone.api.internal.v1.CopiesGrpc;
import dev.isochrone.api.internal.v1.CopySubject;
import dev.isochrone.api.internal.v1.DigestRequest;
import dev.isochrone.api.internal.v1.ListCopiesRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.LeaderCall;
import dev.isochrone.wire.grpc.UnaryCall;
import dev.isochrone.zone.comparison.RowScope;
import dev.isochrone.zone.comparison.RowSource;
import dev.isochrone.zone.partition.loss.RowPull;
import dev.isochrone.zone.partition.retention.PartitionProgress;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The copies in a partition of another region, read over {@code isochrone.internal.v1.Copies}, to
 * compare them with the rows of their home. Thread-safe; {@code digests} and {@code list} block
 * until there is an answer.
 *
 * <p>A <b>digest</b> is a checksum of a range of rows. Both sides must compute it over the same
 * versions, although the copies lag behind. So the copies go first: their digests always cover the
 * versions up to their partition's frontier, and the answer names that time. The caller passes it
 * to the home's side as the {@code cut}, which is unrelated to the cut of a failover. This class
 * therefore ignores the {@code cut} of {@code digests}.
 */
public final class GrpcCopies implements RowSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final CopySubject subject;
  private final List<NodeEntry> nodes;
  private final Channels channels;

  /**
   * Creates the source without calling any node.
   *
   * @param region the region with the copies
   * @param partition the partition with the copies
   * @param scope the rows of their home partition
   */
  public GrpcCopies(
      ClusterId cluster, RegionEntry region, int partition, RowScope scope, Channels channels) {
    this.subject =
        CopySubject.newBuilder()
            .setClusterId(cluster.hex())
            .setRegion(region.region().name())
            .setPartition(partition)
            .setOrigin(scope.origin().origin().number())
            .setOriginPartition(scope.origin().partition())
            .setRemovedRegions(scope.removedRegions())
            .build();
    List<NodeId> replicas = region.layout().partition(partition).replicas();
    this.nodes =
        region.nodes().values().stream().filter(node -> replicas.contains(node.id())).toList();
    this.channels = channels;
  }

  @Override
  public Outcome<Digests> digests(List<StoredKeyRange> ranges, HlcTimestamp cut) {
    DigestRequest.Builder request = DigestRequest.newBuilder().setSubject(subject);
    ranges.forEach(range -> request.addRange(CopiesWire.toProto(range)));
    return call(CopiesGrpc.getDigestMethod(), request.build())
        .join()
        .fold(answer -> CopiesWire.fromProto(answer, ranges.size()), Outcome::refused);
  }

  @Override
  public Outcome<RowList> list(StoredKeyRange range) {
    ListCopiesRequest request =
        ListCopiesRequest.newBuilder()
            .setSubject(subject)
            .setRange(CopiesWire.toProto(range))
            .build();
    return call(CopiesGrpc.getListMethod(), request)
        .join()
        .fold(CopiesWire::fromProto, Outcome::refused);
  }

  /** Asks other regions for the rows that partitions of this node lack. */
  public static RowPull.Source lostRows(Supplier<Directory> directory, Channels channels) {
    return (region, partition, asker, query) -> {
      Directory current = directory.get();
      GrpcCopies copies =
          new GrpcCopies(
              current.cluster().id(), region, partition, RowScope.of(current, asker), channels);
      return copies
          .call(CopiesGrpc.getRestoreMethod(), CopiesWire.toProto(copies.subject, query))
          .thenApply(answer -> answer.fold(CopiesWire::fromProto, Outcome::refused));
    };
  }

  /** Asks how far the partition has come. Does not block. */
  CompletableFuture<Outcome<PartitionProgress>> progress() {
    return call(CopiesGrpc.getProgressMethod(), subject)
        .thenApply(answer -> answer.fold(CopiesWire::fromProto, Outcome::refused));
  }

  private <Q, A> CompletableFuture<Outcome<A>> call(MethodDescriptor<Q, A> method, Q request) {
    TimeLimit deadline = TimeLimit.in(TIMEOUT, channels.ticker());
    return LeaderCall.<NodeEntry, A>send(
        nodes,
        0,
        leader -> nodes.stream().filter(node -> node.id().equals(leader.node())).findAny(),
        deadline::isExpired,
        (node, onOutcome) -> send(node, method, request, deadline.remaining(), onOutcome));
  }

  private <Q, A> void send(
      NodeEntry node,
      MethodDescriptor<Q, A> method,
      Q request,
      Duration timeout,
      Consumer<Outcome<A>> onOutcome) {
    UnaryCall.sendFromServer(
        () -> channels.to(node.internal()),
        method,
        request,
        timeout,
        (failure, sendState) -> GrpcRefusals.ofRead(failure),
        onOutcome);
  }
}
