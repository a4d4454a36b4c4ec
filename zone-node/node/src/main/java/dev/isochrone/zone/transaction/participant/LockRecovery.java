package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.Maps;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.NamedLocks;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.write.LockQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives a new leader the row locks that earlier leaders of its rows have granted. These locks are
 * only in memory, so after an election, a split or a merge, the leader collects them from the
 * coordinators before it grants any. It also collects the fences of table locks, which refuse the
 * writes of nodes that were silent when such a lock was granted.
 *
 * <p>It asks the nodes of its own region, and the <b>guests</b>: nodes of other regions that hold
 * locks here. A guest announces itself once a second. A node that does not answer loses its locks,
 * so its commits may fail. Thread-safe; never blocks.
 */
public final class LockRecovery {
  /** How long a collection waits for one answer of a node. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

  /** Short, because the node whose death has caused an election refuses each attempt at once. */
  private static final Duration REPEATS_MAX = Duration.ofMillis(300);

  /** How long a node counts as a guest after it has last announced itself. */
  private static final Duration VISIT_MAX = Duration.ofSeconds(5);

  private record Guest(Origin region, TimeLimit end) {}

  /**
   * A period in which this node has led some slots without a break. Each needs one collection;
   * giving slots away does not end it.
   *
   * @param collected ends when that collection has ended
   */
  private record Tenure(
      GroupId log, long term, PartitionIdentity identity, Step<Step.Ok> collected) {
    /**
     * Whether the tenure still lasts: the node leads the same log in the same term, and the
     * partition has no slot that it lacked before.
     */
    boolean covers(PartitionReplica leader, PartitionIdentity now) {
      return term == leader.term()
          && log.equals(leader.groupId())
          && (now.equals(identity) || now.slots().stream().allMatch(identity::covers));
    }
  }

  private final Calls calls;
  private final LocalNode self;
  private final LocalReplicas replicas;
  private final LockQueue locks;
  private final Supplier<NamedLocks> namedLocks;
  private final Map<NodeId, Guest> guests = new ConcurrentSkipListMap<>();
  private final Map<Integer, Tenure> tenures = new ConcurrentHashMap<>();

  public LockRecovery(
      Calls calls,
      LocalNode self,
      LocalReplicas replicas,
      LockQueue locks,
      Supplier<NamedLocks> namedLocks) {
    this.calls = calls;
    this.self = self;
    this.replicas = replicas;
    this.locks = locks;
    this.namedLocks = namedLocks;
  }

  NamedLocks namedLocks() {
    return namedLocks.get();
  }

  public void onVisit(TransactionId guest) {
    guests.put(guest.node(), new Guest(guest.origin(), calls.in(VISIT_MAX)));
  }

  /**
   * Lets new leaders collect before a transaction has to wait for it; a child of a split first
   * copies all its rows ("adopting"). Also forgets silent guests, and stops watching the changes of
   * rows that are not locked any more.
   */
  public void tick() {
    guests.values().removeIf(guest -> guest.end().isExpired());
    for (PartitionEntry partition : self.region().layout().partitions()) {
      replicas
          .find(partition.id())
          .ifPresent(replica -> {
            replica.transactions().events().watchOnly(locks::isLocked);
            if (!replica.isIdle() && replica.isReadyForWrites() && !replica.isAdopting()) {
              var _ = await(replica);
            }
          });
    }
  }

  /**
   * Ends once the leader has the locks of its rows. The first call of a tenure starts collecting,
   * and all later ones wait for that collection. A partition that has only given slots away keeps
   * its collection, under its new identity. Below the format level of {@code LOCK_MODES}, nothing
   * is collected.
   */
  Step<Step.Ok> await(PartitionReplica leader) {
    PartitionIdentity identity = leader.metadata().identity().orElse(null);
    if (identity == null) {
      return Step.OK;
    }
    Tenure known = tenures.get(identity.self().partition());
    if (known != null && known.identity().equals(identity) && known.covers(leader, identity)) {
      return known.collected();
    }
    Step<Step.Ok> next = new Step<>(new CompletableFuture<>());
    Step<Step.Ok> first = calls.isOn(FormatFeature.LOCK_MODES) ? next : Step.OK;
    Tenure tenure =
        tenures.compute(
            identity.self().partition(),
            (partition, last) ->
                new Tenure(
                    leader.groupId(),
                    leader.term(),
                    identity,
                    last != null && last.covers(leader, identity) ? last.collected() : first));
    // Only the caller whose step has entered the map starts the collection.
    if (tenure.collected().equals(next)) {
      // Drops the locks that this node still has from an earlier tenure. The coordinators report
      // those that still hold.
      locks.clear(identity::contains);
      Step<?> _ =
          collect(identity.slots()).always(() -> next.future().complete(Outcome.done(Step.Ok.OK)));
    }
    return tenure.collected();
  }

  /**
   * Collects the fences and, from each node, the row locks in these slots. It ends when each
   * request is answered or refused; {@code await} lets the leader go on either way.
   */
  private Step<?> collect(List<SlotRange> slots) {
    Map<NodeId, Origin> nodes = new TreeMap<>(Maps.transformValues(guests, Guest::region));
    self.region().nodes().keySet().forEach(node -> nodes.put(node, calls.origin()));
    Step<?> fences =
        calls.repeat(Refusals::isTransient, calls.in(REPEATS_MAX), this::collectFences);
    Step<?> rows =
        Step.all(
            nodes.entrySet().stream()
                .map(node -> collect(node.getValue(), node.getKey(), slots, Optional.empty())));
    return Step.all(Stream.of(fences.then(any -> Step.OK), rows.then(any -> Step.OK)));
  }

  /**
   * Collects the fences of table locks. Refused if some may be missing, so that the caller tries
   * again.
   */
  Step<Step.Ok> collectFences() {
    return Step.unless(
        namedLocks()
            .collectFences()
            .thenApply(
                hasAll -> hasAll ? Optional.empty() : Optional.of(Refusals.OTHER_DIRECTORY)));
  }

  /**
   * Restores the locks that one node's transactions hold, page by page. A full page means that more
   * may follow.
   */
  private Step<Step.Ok> collect(
      Origin region, NodeId node, List<SlotRange> slots, Optional<Reply.Holding> after) {
    Call collect = new Call.Collect(calls.origin(), slots, after);
    return calls
        .repeat(
            Refusals::isTransient,
            calls.in(REPEATS_MAX),
            () -> calls.toNode(region, node, collect, calls.in(SILENCE_MAX)))
        .then(reply -> {
          List<Reply.Holding> page = ((Reply.Holdings) reply).locks();
          page.forEach(lock -> locks.restore(lock.owner(), lock.key(), lock.mode()));
          return page.size() < Routes.KEYS_PER_CALL
              ? Step.OK
              : collect(region, node, slots, Optional.of(page.get(page.size() - 1)));
        });
  }
}
