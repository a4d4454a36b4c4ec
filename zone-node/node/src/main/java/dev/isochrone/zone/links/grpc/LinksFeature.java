package dev.isochrone.zone.links.grpc;

import static dev.isochrone.model.access.Action.OPERATE;
import static dev.isochrone.server.access.Demand.toChange;

import dev.isochrone.api.v1.LinksGrpc;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.model.Endpoint;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.ClockSkewGuard;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.driver.RegionInbox;
import dev.isochrone.replication.grpc.RemotePartitionDelivery;
import dev.isochrone.replication.grpc.ReplicationService;
import dev.isochrone.server.Services;
import dev.isochrone.wire.cluster.LinkWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.links.LinkOrders;
import dev.isochrone.zone.links.LinkThreads;
import dev.isochrone.zone.links.LocalPartitionDelivery;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.routing.LocalReplicas;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Receives the changes of other regions, and serves {@code isochrone.v1.Links} for operators. */
public final class LinksFeature implements NodeFeature {
  private final NodeParts node;
  private final Gateway gateway;
  private final LocalReplicas replicas;
  private final Supplier<RegionEntry> region;
  private final LinkOrders pauses;
  private final LongAdder clockRejections = new LongAdder();
  private final ReplicationService replication;
  private final LinkThreads threads;
  private volatile @Nullable Deliveries deliveries;

  /**
   * The two ways by which arriving changes reach a partition: {@code local} if this node leads it,
   * and {@code remote} if another node of the region does. Both belong to one layout, the
   * assignment of slots to partitions. They are kept until the layout changes, because the remote
   * one remembers leaders.
   */
  private record Deliveries(LocalPartitionDelivery local, RemotePartitionDelivery remote) {}

  public LinksFeature(
      NodeParts node,
      Gateway gateway,
      LocalReplicas replicas,
      Supplier<RegionEntry> region,
      LinkOrders pauses) {
    this.node = node;
    this.gateway = gateway;
    this.replicas = replicas;
    this.region = region;
    this.pauses = pauses;
    LinkTarget target =
        new LinkTarget(
            node.cluster(),
            new Peer(node.region().region(), node.region().origin()),
            FeatureLevels.SUPPORTED,
            LinkTarget.CREDITS);
    ReplicationService.Time guard =
        new ReplicationService.Time(
            node.clock()::observe,
            ClockSkewGuard.of(node.clockProber().clock(), node.config().offsetMax()));
    // The batch groups a thread's work into units, such as the handling of one received message,
    // and delays the answers of a unit so that they leave in one message.
    ResponseBatch units = node.replicaContext().responseBatch();
    this.threads = new LinkThreads(units, node.onFailure());
    RegionInbox inbox =
        new RegionInbox(() -> route(target), threads.start("inbox-" + node.config().node()));
    this.replication =
        new ReplicationService(
            target,
            () -> receivers(target, inbox),
            Residency.of(node.directory()),
            countRejections(clockRejections, guard),
            node.config().memory().linkBytes(),
            new ReplicationService.Batching(units::run, units::defer),
            node.onFailure());
  }

  /** The number of timestamps from other regions that were too far ahead. */
  public long clockRejections() {
    return clockRejections.sum();
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.needs(
        LinksGrpc.getPauseMethod(),
        q ->
            toChange(
                OPERATE,
                q.getPaused() ? "pause" : "resume",
                q.getFromRegion(),
                "to",
                q.getToRegion()));
    permissions.needs(
        LinksGrpc.getAcceptLossMethod(),
        q -> toChange(OPERATE, q.getFromRegion(), "to", q.getToRegion()));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(
        LinksGrpc.getPauseMethod(),
        request -> pauses.handle(LinkWire.fromProto(request).orThrow()),
        LinkWire::toProto);
    clients.add(
        LinksGrpc.getAcceptLossMethod(),
        request -> pauses.acceptLoss(LinkWire.fromProto(request).orThrow()),
        LinkWire::toAcceptLossAnswer);
    servers.add(replication);
  }

  @Override
  public void closeStreams() {
    replication.close();
  }

  @Override
  public void close() {
    threads.close();
  }

  @Override
  public void kill() {
    threads.close();
  }

  /**
   * What the replication service needs under the present layout: the inbox for streams from other
   * regions, and the delivery for changes that other nodes of this region pass on.
   */
  private ReplicationService.Receivers receivers(LinkTarget target, RegionInbox inbox) {
    Deliveries current = deliveries(target);
    return new ReplicationService.Receivers(
        current.local().layout().version(),
        inbox::open,
        current.local().forCalls(current.remote()));
  }

  private RegionInbox.Route route(LinkTarget target) {
    Deliveries current = deliveries(target);
    return current.local().route(current.remote(), node.formatLevel());
  }

  /**
   * The deliveries for the region's present layout. It builds new ones if the layout has changed.
   * Threads that race here may each build their own, of which the last one is kept.
   */
  private Deliveries deliveries(LinkTarget target) {
    Layout layout = region.get().layout();
    Deliveries known = deliveries;
    if (known == null || !Objects.equals(known.local().layout(), layout)) {
      known =
          new Deliveries(
              new LocalPartitionDelivery(
                  node.region().region(),
                  layout,
                  node.directory(),
                  replicas,
                  partition -> gateway.leader(partition).map(NodeEntry::client)),
              new RemotePartitionDelivery(
                  target,
                  layout.version(),
                  this::otherReplicaEndpoints,
                  node.channels()::to,
                  node.ticker()));
      deliveries = known;
    }
    return known;
  }

  /** The endpoints of the other nodes that hold a replica of the partition. */
  private List<Endpoint> otherReplicaEndpoints(int partition) {
    RegionEntry current = region.get();
    return current.hosts(current.layout().partition(partition).log()).stream()
        .filter(host -> !host.equals(node.self().id()))
        .flatMap(host -> Optional.ofNullable(current.nodes().get(host)).stream())
        .map(NodeEntry::internal)
        .toList();
  }

  /**
   * Counts the timestamps of other regions that are rejected as too far ahead. There are two
   * checks, and both keep their results: {@code observe} merges the clock reading that arrives with
   * a batch into this node's clock, and {@code guard} checks the timestamps inside the batch.
   */
  private static ReplicationService.Time countRejections(
      LongAdder rejections, ReplicationService.Time guard) {
    return new ReplicationService.Time(
        reading -> {
          ObserveResult observeResult = guard.observe().apply(reading);
          if (observeResult instanceof ObserveResult.TooFarAhead) {
            rejections.increment();
          }
          return observeResult;
        },
        at -> {
          long ahead = guard.guard().tooFarAheadMillis(at);
          if (ahead > 0) {
            rejections.increment();
          }
          return ahead;
        });
  }
}
