package dev.isochrone.zone.transaction.participant;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.wire.failover.Standbys;
import dev.isochrone.zone.partition.PeerQuorum;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the sequences whose counters this node leads. A sequence's <b>counter</b> is a stored row,
 * which nodes advance to reserve values. They offer these values to a <b>pool</b> in the memory of
 * the counter's leader. All nodes of the region draw their values from that pool, so that ids
 * ascend across them. Losing a pool only leaves a gap. Thread-safe; never blocks.
 */
final class SequenceCalls {
  private static final int POOLS_MAX = 10_000;
  private static final Refusal HEIR_LAGS =
      Refusal.of(RefusalCode.NOT_READY, "a possible heir lacks writes of this region");

  /**
   * Identifies a period in which no other leader has served a counter, and nothing has given the
   * counter a reason to jump. Each tenure gets a new, empty pool of values, because the rest of an
   * old pool could be below values that were drawn since.
   *
   * @param epoch changes when the sequence is set to another position
   * @param lastCut the home version of the latest failover with a cut; 0 if there is none
   * @param arrival when the leader's replica has last got rows by its start, a split, a merge or a
   *     region's departure
   */
  private record Tenure(
      StoredKey counter,
      long epoch,
      int homeEpoch,
      int lastCut,
      GroupId log,
      long term,
      HlcTimestamp arrival) {}

  private final Homes homes;
  private final TransactionEnvironment environment;
  private final LongSupplier random;
  private final Cache<Tenure, ValuePool> pools =
      CacheBuilder.newBuilder().maximumSize(POOLS_MAX).softValues().build();

  SequenceCalls(Homes homes, TransactionEnvironment environment, LongSupplier random) {
    this.homes = homes;
    this.environment = environment;
    this.random = random;
  }

  /**
   * Hands out values. The leader's lease suffices, because a former leader could only break the
   * order of the values, and never repeat one.
   */
  Step<Reply> draw(PartitionReplica leader, Call.Draw call) {
    return Step.unless(leader.confirmLeadership(Consistency.LEASED))
        .then(any -> Step.done(new Reply.Drawn(poolOf(leader, call).draw(call.draw()))));
  }

  private ValuePool poolOf(PartitionReplica leader, Call.Draw call) throws RefusedException {
    int homeEpoch = homes.admit(call.counter(), leader).home().epoch();
    int lastCut = homes.routes().versions().cuts().stream().mapToInt(Cut::since).max().orElse(0);
    Tenure tenure =
        new Tenure(
            call.counter(),
            call.draw().epoch(),
            homeEpoch,
            lastCut,
            leader.groupId(),
            leader.term(),
            leader.arrivals().ofSlots());
    return pools.asMap().computeIfAbsent(tenure, any -> new ValuePool(random.getAsLong()));
  }

  /**
   * Waits until the possible heirs of this region have its versions up to a time.
   *
   * <p>A failover can lose the last writes of a counter, although their values were handed out. To
   * repeat none of them, the heir skips a fixed number of values. That is enough only if the
   * counter never runs further ahead of the heir. So a node that advances a counter calls this at
   * regular checkpoints, with the time of the previous checkpoint, and goes on only if it succeeds.
   *
   * <p>It does not wait for regions that are away or get a copy of all rows, so that they stop no
   * inserts.
   */
  Step<Reply> awaitHeirs(PartitionReplica leader, HlcTimestamp upTo, TimeLimit answerBy) {
    Routes routes = homes.routes();
    List<Origin> heirs =
        routes.directory().regions().values().stream()
            .filter(other -> canInherit(routes.directory(), other.region()))
            .filter(other -> !environment.isAway(other.region()))
            .map(RegionEntry::origin)
            .filter(origin -> isFollowing(leader.metadata().parts().peers().get(origin)))
            .toList();
    return new Step<>(
            leader
                .awaitPeers(PeerQuorum.resolvedBy(heirs, upTo), answerBy)
                .thenApply(Outcome::done))
        .then(reached ->
            reached.containsAll(heirs) ? Step.done(new Reply.Done(upTo)) : Step.refused(HEIR_LAGS));
  }

  /**
   * Whether a peer gets this partition's changes in the ordinary way: it neither needs a copy of
   * all rows nor is still receiving one, and it was not removed.
   */
  private static boolean isFollowing(@Nullable PeerProgress peer) {
    return peer != null && peer.state() == PeerProgress.State.ACTIVE && peer.copy().isEmpty();
  }

  /**
   * Whether another region may inherit rows of any transactional table from this one. That is so if
   * the table has a home here, and a failover that prefers the other region would really choose it.
   * It would not if, for example, the other region may not store the rows.
   *
   * <p>All such tables count, not only the sequence's own. A failover has one cut for all of them,
   * at the time that the slowest heir has reached. So a slow heir of any table can make the
   * failover undo writes of the counter.
   */
  private boolean canInherit(Directory directory, Region other) {
    Region here = homes.gateway().localRegion();
    Optional<Region> preferred = Optional.of(other);
    return directory.tables().values().stream()
        .filter(table -> table.attributes().isTransactional())
        .filter(table ->
            TableHomes.of(directory, table).stream().anyMatch(home -> home.region().equals(here)))
        .anyMatch(table -> new Standbys(directory).heir(table, here, preferred).equals(preferred));
  }
}
