package dev.isochrone.zone.idle.grpc;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.idle.IdleAnnouncer;
import dev.isochrone.zone.idle.IdleNotice;
import dev.isochrone.zone.idle.NoticeRelay;
import dev.isochrone.zone.idle.NoticeTree;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Connects a node's idle notices to its own reads and to the other nodes. Thread-safe.
 *
 * <p>In an <b>idle notice</b>, a leader states that its partitions have had no writes up to some
 * time. A replica that has all earlier writes can then report a small staleness, although no change
 * arrives.
 *
 * <p>In a small cluster, each node sends its notices to all others at every tick. In a large one,
 * they are <b>relayed</b>: the nodes of each region form a tree, whose root polls the others at its
 * tick. Their notices are merged on the way up, and the roots exchange the results and pass them
 * down. The trees leave out the nodes that are <b>suspected</b> of having failed.
 */
public final class IdleFeature implements NodeFeature, NoticeRelay.Node {
  /**
   * In a cluster of up to this many nodes, each leader sends its notices directly to all nodes.
   * That needs fewer messages than the tree.
   */
  private static final int DIRECT_NODES_MAX = 12;

  private final NodeParts node;
  private final Supplier<List<PartitionReplica>> replicas;
  private final Supplier<List<NodeId>> suspected;
  private final Consumer<IdleNotice> onNotice;
  private final Duration interval;
  private final IdleAnnouncer announcer;
  private final NoticeRelay relay;
  private final IdleNoticeStreams streams;
  private final IdlenessService service;
  private volatile Others others =
      new Others(
          0,
          List.of(),
          Map.of(),
          Set.of(),
          new NoticeTree(/* isRoot= */ false, List.of(), 0, List.of()));

  /** The other nodes, by a version of the directory and the suspicions of that time. */
  private record Others(
      long version,
      List<NodeId> suspected,
      Map<NodeId, Endpoint> byId,
      Set<Endpoint> all,
      NoticeTree tree) {}

  /**
   * Creates the feature.
   *
   * @param onNotice takes the notices of all nodes, including this one
   */
  public IdleFeature(
      NodeParts node,
      Supplier<List<PartitionReplica>> replicas,
      Supplier<List<NodeId>> suspected,
      Consumer<IdleNotice> onNotice) {
    this.node = node;
    this.replicas = replicas;
    this.suspected = suspected;
    this.onNotice = onNotice;
    this.interval = node.config().intervals().idleNotice();
    this.announcer =
        new IdleAnnouncer(node.region().origin(), node.clock(), interval, this::onOwnNotice);
    this.relay = new NoticeRelay(node.self().id(), this);
    this.streams = new IdleNoticeStreams(node.cluster(), node.channels());
    this.service = new IdlenessService(node.cluster(), onNotice, relay::onMessage);
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(service);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    if (!interval.isZero()) {
      tasks.every(interval, this::tick);
    }
  }

  /**
   * Sends this node's notices, or drives a round of the tree. While notices are relayed, only a
   * root acts at its tick, and the other nodes announce when they are polled. Half an interval
   * later, the root passes down the notices that have arrived since, so that they don't wait for
   * the next poll.
   */
  private void tick() {
    if (!isRelaying()) {
      announce();
    } else if (tree().isRoot()) {
      relay.poll();
      after(interval.dividedBy(2), relay::flush);
    }
  }

  private boolean isRelaying() {
    return others().all().size() >= DIRECT_NODES_MAX
        && FormatFeature.MERGED_IDLE_NOTICES.isOn(node.formatLevel());
  }

  private void onOwnNotice(IdleNotice notice) {
    take(notice);
    if (isRelaying()) {
      relay.gather(notice);
    } else {
      Set<Endpoint> all = others().all();
      streams.send(IdleWire.toProto(notice), all, all);
    }
  }

  @Override
  public NoticeTree tree() {
    return others().tree();
  }

  @Override
  public void send(NoticeRelay.Message message, List<NodeId> to) {
    Others known = others();
    if (!to.isEmpty()) {
      streams.send(
          IdleWire.toProto(message),
          to.stream().map(known.byId()::get).filter(Objects::nonNull).toList(),
          known.all());
    }
  }

  @Override
  public void take(IdleNotice notice) {
    onNotice.accept(notice);
  }

  @Override
  public void announce() {
    announcer.announce(replicas.get());
  }

  @Override
  public void after(Duration delay, Runnable task) {
    try {
      var _ = node.channels().eventLoop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The node is stopping.
    }
  }

  private Others others() {
    Directory directory = node.directory().get();
    List<NodeId> failed = suspected.get();
    Others known = others;
    if (known.version() != directory.version() || !known.suspected().equals(failed)) {
      Map<NodeId, Endpoint> byId = new HashMap<>();
      directory
          .regions()
          .values()
          .forEach(region -> region.nodes().forEach((id, entry) -> byId.put(id, entry.internal())));
      byId.remove(node.self().id());
      List<Set<NodeId>> regions =
          directory.regions().values().stream().map(region -> region.nodes().keySet()).toList();
      known =
          new Others(
              directory.version(),
              failed,
              byId,
              Set.copyOf(byId.values()),
              NoticeTree.of(node.self().id(), regions, Set.copyOf(failed)));
      others = known;
    }
    return known;
  }

  @Override
  public void closeStreams() {
    service.close();
  }
}
