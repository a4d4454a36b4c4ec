package dev.isochrone.zone.replicas.grpc;

import dev.isochrone.api.internal.v1.DeadRangeHintsGrpc;
import dev.isochrone.api.internal.v1.DeadRangesAnswer;
import dev.isochrone.api.internal.v1.DeadRangesRequest;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Services;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets followers learn the <b>dead ranges</b> of their leader: ranges of keys with only tombstones,
 * which scans can skip. A new leader that did not know them would, at the first poll of a queue
 * table, read the tombstones of all finished jobs.
 *
 * <p>The leader sends only the bounds as hints, and each follower reads its own tombstones there.
 * So a hint that is lost, late or wrong hides no row.
 */
public final class DeadRangesFeature implements NodeFeature {
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

  private final NodeParts node;
  private final Supplier<SortedMap<Integer, PartitionReplica>> replicas;
  private final Supplier<RegionEntry> region;
  private final GroupMembers members;
  private final ScheduledExecutorService thread;

  /** The partitions whose last hints wait or are being read. They ignore further hints. */
  private final Set<Integer> busy = ConcurrentHashMap.newKeySet();

  public DeadRangesFeature(
      NodeParts node,
      LocalReplicas local,
      Supplier<SortedMap<Integer, PartitionReplica>> replicas,
      Supplier<RegionEntry> region) {
    this.node = node;
    this.replicas = replicas;
    this.region = region;
    this.members = new GroupMembers(node.cluster(), node.self().id(), local);
    this.thread = Threads.scheduler("dead-ranges-" + node.self().id());
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(DeadRangeHintsGrpc.getHintMethod(), this::onHints, answer -> answer);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(PERIOD, this::sendHints);
  }

  private void sendHints() {
    if (!FormatFeature.DEAD_RANGE_HINTS.isOn(node.formatLevel())) {
      return;
    }
    for (Map.Entry<Integer, PartitionReplica> each : replicas.get().entrySet()) {
      PartitionReplica replica = each.getValue();
      List<StoredKeyRange> ranges =
          replica.isLeader() ? replica.store().deadRanges().heaviest() : List.of();
      if (!ranges.isEmpty()) {
        send(each.getKey(), replica, ranges);
      }
    }
  }

  /** It ignores the answers, because the next round repeats the hints. */
  private void send(int partition, PartitionReplica leader, List<StoredKeyRange> ranges) {
    var request = DeadRangesRequest.newBuilder();
    ranges.forEach(range ->
        request
            .addRangeBuilder()
            .setFrom(ProtoBytes.toProto(range.from()))
            .setTo(ProtoBytes.toProto(range.to())));
    var subject = new GrpcPeerTermClient.Subject(node.cluster(), partition, leader.groupId());
    List<MemberId> hosts = leader.group().members().stream().map(Member::id).toList();
    for (NodeEntry other : region.get().nodes().values()) {
      MemberId member = PartitionReplica.member(other.id());
      if (!other.id().equals(node.self().id()) && hosts.contains(member)) {
        var _ =
            DeadRangeHintsGrpc.newFutureStub(node.channels().to(other.internal()))
                .withDeadlineAfter(PERIOD.toMillis(), TimeUnit.MILLISECONDS)
                .hint(request.setSubject(subject.to(member)).build());
      }
    }
  }

  private CompletableFuture<Outcome<DeadRangesAnswer>> onHints(DeadRangesRequest request)
      throws RefusedException {
    PartitionStore store = members.findReplica(request.getSubject()).orThrow().store();
    int partition = request.getSubject().getPartition();
    List<StoredKeyRange> ranges =
        request.getRangeList().stream()
            .map(range ->
                new StoredKeyRange(
                    ProtoBytes.fromProto(range.getFrom()), ProtoBytes.fromProto(range.getTo())))
            .filter(StoredKeyRange::isInOneTable)
            .toList();
    if (busy.add(partition)) {
      Threads.runUnlessStopped(
          thread,
          () ->
              node.stalls()
                  .run("the reading of deleted rows", () -> learn(partition, store, ranges)));
    }
    return CompletableFuture.completedFuture(Outcome.done(DeadRangesAnswer.getDefaultInstance()));
  }

  private void learn(int partition, PartitionStore store, List<StoredKeyRange> ranges) {
    try (LongWork.Task task =
        node.work().begin("search for the deleted rows of partition " + partition, "batches", 0)) {
      for (StoredKeyRange range : ranges) {
        Optional<StoredKeyRange> rest = Optional.of(range);
        while (rest.isPresent() && !thread.isShutdown()) {
          try (StoreSnapshot snapshot = store.snapshot()) {
            rest = snapshot.learnDeadRange(rest.get());
          }
          if (rest.isPresent()) {
            task.add(1);
            task.giveWay();
          }
        }
      }
    } catch (StoreException e) {
      // The store is closed or being replaced, or its replica reports the problem.
    } finally {
      busy.remove(partition);
    }
  }

  @Override
  public void closeReaders() {
    thread.shutdown();
    Threads.awaitEnd(thread, CLOSE_WAIT, () -> {});
  }
}
