package dev.isochrone.zone.links;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.replication.Advance;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.RegionReceiver;
import dev.isochrone.replication.driver.AdvanceAnswers;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.replication.driver.RegionInbox;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.homes.LateChangeFinder;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.AdvanceCursors;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes that arrive from other regions to the partitions that this node leads.
 * Thread-safe; never blocks.
 *
 * <p>An incoming batch has been split by slot into <b>parts</b>, and {@code deliver} logs one part
 * in its partition. Partitions without rows in the batch get an {@link Advance} instead, which only
 * moves their cursors, in one command for the whole log. An advance without a batch is a
 * <b>query</b>, which just asks for the cursors. Each answer says how far the partition has applied
 * the sender's changes.
 *
 * @param layout the layout of this region by which the batches were split
 * @param leaders finds the leader of a partition that this node does not lead, if known
 */
public record LocalPartitionDelivery(
    Region region,
    Layout layout,
    Supplier<Directory> directory,
    LocalReplicas replicas,
    IntFunction<Optional<Endpoint>> leaders)
    implements PartitionDelivery {

  /**
   * What a partition has applied of one origin. Most partitions of a log have equal progress.
   *
   * @param promise the time up to which no failover of the origin will revert its versions here
   * @param hasRestarted whether the replica was opened at a later time than its frontier of the
   *     origin, so that its disk may be an older one
   */
  private record Progress(
      SortedMap<OriginPartition, Cursor> cursors, HlcTimestamp promise, boolean hasRestarted) {
    /**
     * The answer to one advance or query. A query also learns whether the disk may be an older one,
     * and an advance with a batch learns the promise. A sending partition that has merged into
     * another one is refused.
     */
    Outcome<Inbox.Applied> answer(Advance advance) {
      Cursor cursor = cursors.getOrDefault(advance.sender(), Cursor.NONE);
      return cursor.isMerged()
          ? Outcome.refused(OwnSlots.SENDER_MERGED)
          : Outcome.done(
              advance.batch().isEmpty()
                  ? applied(cursor).withRestart(hasRestarted)
                  : applied(cursor).withResolved(promise));
    }
  }

  /**
   * The route for batches that arrive at this node. It delivers locally if this node leads the
   * partition, and otherwise through {@code remote}.
   */
  public RegionInbox.Route route(PartitionDelivery remote, int formatLevel) {
    PartitionDelivery inBulk = new Routed(this, remote, /* isForCalls= */ false);
    // Servers of older releases don't know advances. This lambda inherits the interface's default
    // `advance`, which sends an empty part to each partition instead.
    PartitionDelivery partByPart = (id, origin, part) -> inBulk.deliver(id, origin, part);
    return new RegionInbox.Route(
        layout, FormatFeature.BUNDLED_LINKS.isOn(formatLevel) ? inBulk : partByPart);
  }

  /**
   * The delivery for calls from other nodes of the region. It refuses partitions that this node
   * does not lead, with one exception. Partitions can share a Raft log, and some of them can leave
   * it for a log of their own. Meanwhile, an advance may name partitions that already have
   * different leaders. The leader of the first partition then passes the rest on through {@code
   * remote}.
   */
  public PartitionDelivery forCalls(PartitionDelivery remote) {
    return new Routed(this, remote, /* isForCalls= */ true);
  }

  private record Routed(LocalPartitionDelivery local, PartitionDelivery remote, boolean isForCalls)
      implements PartitionDelivery {
    @Override
    public CompletableFuture<Outcome<Inbox.Applied>> deliver(
        int partition, OriginPartition origin, Optional<ChangeBatch> part) {
      return (isForCalls || local.leads(partition) ? local : remote)
          .deliver(partition, origin, part);
    }

    @Override
    public CompletableFuture<List<Outcome<Inbox.Applied>>> advance(
        List<Integer> partitions, List<Advance> advances) {
      if (isForCalls && !local.leads(partitions.get(0))) {
        return refusedAll(advances, local.notLeader(partitions.get(0)));
      }
      Map<Boolean, List<Integer>> isLed =
          partitions.stream().collect(Collectors.partitioningBy(local::leads));
      AdvanceAnswers answers = new AdvanceAnswers(advances.size());
      answers.expect(local.advance(isLed.getOrDefault(true, List.of()), advances));
      isLed.getOrDefault(false, List.of()).stream()
          .collect(Collectors.groupingBy(id -> local.layout.partition(id).log()))
          .forEach((log, ids) -> answers.expect(remote.advance(ids, advances)));
      return answers.whenComplete();
    }
  }

  @Override
  public CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> batch) {
    if (batch.isEmpty()) {
      return advance(List.of(partition), List.of(Advance.query(origin)))
          .thenApply(answers -> answers.get(0));
    }
    return findReady(partition, origin.origin())
        .fold(
            replica ->
                receive(replica, batch.get())
                    .thenApply(outcome -> ifSameSlots(replica, partition, outcome)),
            FutureOutcomes::refused);
  }

  /** Advances the partitions that are ready, also if others are not. */
  @Override
  public CompletableFuture<List<Outcome<Inbox.Applied>>> advance(
      List<Integer> partitions, List<Advance> advances) {
    AdvanceCursors command = new AdvanceCursors(layout.version(), advances);
    Map<Integer, Outcome<PartitionReplica>> found = new LinkedHashMap<>();
    partitions.forEach(id -> found.put(id, findReady(id, command.origin())));
    boolean hasOnlyQueries = advances.stream().allMatch(advance -> advance.batch().isEmpty());
    List<PartitionReplica> ready =
        hasOnlyQueries
            ? List.of()
            : found.values().stream().flatMap(each -> each.toOptional().stream()).toList();
    return PartitionReplica.advance(ready, command)
        .thenCompose(refusal ->
            refusal.isPresent()
                ? refusedAll(advances, refusal.get())
                : answer(found, advances, command).whenComplete());
  }

  /**
   * Joins the progress of all partitions into one answer for each advance, which says how far they
   * all have come. Skips a partition whose progress equals that of an earlier one that answered all
   * advances, because it would add nothing. A partition that is handing slots over refuses
   * advances, but may still answer queries; see {@code findBeforeGive}. It is never skipped,
   * because two such partitions have equal refusals, but can have different answers to queries.
   */
  private AdvanceAnswers answer(
      Map<Integer, Outcome<PartitionReplica>> found,
      List<Advance> advances,
      AdvanceCursors command) {
    AdvanceAnswers answers = new AdvanceAnswers(advances.size());
    Origin origin = command.origin();
    @Nullable Outcome<Progress> answered = null;
    // `answered` is the last progress that was added for all advances. An advance can leave out a
    // partition that has rows in its batch. So only a "plain" partition, one without rows in any of
    // the advances, is sure to have answered all of them.
    for (Map.Entry<Integer, Outcome<PartitionReplica>> each : found.entrySet()) {
      int partition = each.getKey();
      Outcome<Progress> progress =
          each.getValue()
              .flatMap(replica ->
                  ifSameSlots(
                      replica,
                      partition,
                      Outcome.done(progress(replica, cursors(replica), origin))));
      boolean isHandingOver =
          progress.equals(Outcome.<Progress>refused(RegionReceiver.HANDING_OVER));
      if (isHandingOver || !progress.equals(answered)) {
        Outcome<Progress> ofQueries =
            isHandingOver
                ? findBeforeGive(partition, origin).map(Outcome::done).orElse(progress)
                : progress;
        for (int i = 0; i < advances.size(); i++) {
          Advance advance = advances.get(i);
          if (advance.isFor(partition)) {
            answers.add(
                i,
                (advance.batch().isEmpty() ? ofQueries : progress)
                    .flatMap(known -> known.answer(advance)));
          }
        }
        answered = command.isPlainFor(partition) ? progress : answered;
      }
    }
    return answers;
  }

  /**
   * Whether this node answers for the partition: it leads the partition, or the partition is the
   * child of a split that has not begun, and this node leads the child's log.
   */
  private boolean leads(int partition) {
    return replicas.findLeader(partition).isPresent()
        || (layout.contains(partition)
            && layout.partition(partition).isChild()
            && replicas.find(partition).flatMap(child -> child.metadata().identity()).isEmpty()
            && replicas.findLeader(layout.partition(partition).log()).isPresent());
  }

  /**
   * The partition's leader on this node, if it can take changes from this origin now. It refuses an
   * origin that is <b>sealed</b>: one that has left the cluster, and from which the partition takes
   * nothing more.
   */
  private Outcome<PartitionReplica> findReady(int partition, Origin sender) {
    Optional<PartitionReplica> replica = replicas.findLeader(partition);
    if (replica.isEmpty()) {
      return Outcome.refused(leads(partition) ? RegionReceiver.HANDING_OVER : notLeader(partition));
    } else if (replica.get().metadata().parts().departures().isSealed(sender)) {
      return Outcome.refused(DepartureRefusals.SEALED);
    }
    return ifSameSlots(
        replica.get(),
        partition,
        replica.get().isReadyForWrites()
            ? Outcome.done(replica.get())
            : Outcome.refused(
                Refusal.of(
                    RefusalCode.NOT_READY, "the new leader is not ready to accept changes yet")));
  }

  /**
   * Returns the outcome only if the replica has the slots that the layout gives its partition.
   * Otherwise a split or merge is under way, and changes could be lost in two ways. Before the
   * split, a part made for the new layout would move the parent's cursor past rows of the child.
   * After the split, an answer to a part made for the old layout would let the sender forget what
   * the child lacks. So the slots are compared before a proposal, and again after the cursors were
   * read.
   */
  private <T> Outcome<T> ifSameSlots(PartitionReplica replica, int partition, Outcome<T> outcome) {
    return OwnSlots.checkSame(replica, layout.partition(partition)).isPresent()
        ? Outcome.refused(RegionReceiver.HANDING_OVER)
        : outcome;
  }

  private CompletableFuture<Outcome<Inbox.Applied>> receive(
      PartitionReplica replica, ChangeBatch batch) {
    // The first release can't read a command with a layout version, so version 1 is logged as 0,
    // which means none.
    long layoutVersion = layout.version() == 1 ? 0 : layout.version(); // For the first release.
    return new LateChangeFinder(region, directory.get())
        .classify(batch, replica.metadata())
        .map(remote -> new RowCommand.Remote(batch, remote.late(), layoutVersion))
        .fold(replica::receive, FutureOutcomes::<ApplyResult.Received>refused)
        .thenApply(outcome ->
            outcome.map(received ->
                applied(received.cursor())
                    .withResolved(promise(replica, batch.source().origin().origin()))));
  }

  /**
   * The time up to which no failover of the sender will revert its versions here: normally the
   * sender's resolved timestamp. MIN if the sender is failed over, or may be. It may be if the
   * directory does not know the sender, or if the log has frozen a home version that the directory
   * lacks. The failover's cut may then already be chosen, and lie before versions that arrive now.
   *
   * <p>{@code isForced} with the first home version holds for any failover of the sender that has
   * not ended.
   */
  private HlcTimestamp promise(PartitionReplica replica, Origin sender) {
    PartitionMetadata metadata = replica.metadata();
    Directory current = directory.get();
    HomeVersions versions = current.overrides().versions();
    boolean mayBeCut =
        metadata.parts().freeze().homeVersion() > versions.current()
            || current
                .regionName(sender)
                .map(name -> versions.isForced(name, HomeVersions.FIRST))
                .orElse(true);
    return mayBeCut ? HlcTimestamp.MIN : OriginFrontier.resolved(metadata, sender);
  }

  /**
   * The progress of a partition whose split or merge is waiting for other regions; empty if it is
   * not. The partition has to answer their queries, because their own splits can be waiting for
   * this region in turn. Its rows are still in the <b>giver</b>, the partition that is to give the
   * slots away, which has a replica on the same nodes. So it answers with the giver's cursors, or
   * with its own where those are lower.
   */
  private Optional<Progress> findBeforeGive(int partition, Origin origin) {
    for (PartitionEntry entry : layout.entries()) {
      // The giver is the partition itself, or one that is to give it slots.
      Optional<PartitionReplica> giver =
          replicas
              .find(entry.id())
              .filter(each -> entry.id() == partition || each.splitPlan().givesTo(partition))
              .filter(PartitionReplica::isGiveHeldUp);
      if (giver.isPresent()) {
        PartitionReplica replica = replicas.find(partition).orElse(giver.get());
        SortedMap<OriginPartition, Cursor> lower = new TreeMap<>(cursors(giver.get()));
        // The child of a split has no identity before it begins, and no cursors of its own.
        if (replica.metadata().identity().isPresent()) {
          lower.replaceAll(
              (sender, given) -> given.lower(cursors(replica).getOrDefault(sender, Cursor.NONE)));
        }
        return Optional.of(progress(replica, lower, origin));
      }
    }
    return Optional.empty();
  }

  private static SortedMap<OriginPartition, Cursor> cursors(PartitionReplica replica) {
    return replica.metadata().parts().cursors();
  }

  private Progress progress(
      PartitionReplica replica, SortedMap<OriginPartition, Cursor> cursors, Origin origin) {
    return new Progress(cursors, promise(replica, origin), replica.wasOpenedAfterFrontier(origin));
  }

  private static Inbox.Applied applied(Cursor cursor) {
    return new Inbox.Applied(cursor.sequence(), cursor.frontier());
  }

  private Refusal notLeader(int partition) {
    return Refusal.notLeader(region, leaders.apply(partition));
  }

  private static CompletableFuture<List<Outcome<Inbox.Applied>>> refusedAll(
      List<Advance> advances, Refusal refusal) {
    return CompletableFuture.completedFuture(
        Collections.nCopies(advances.size(), Outcome.refused(refusal)));
  }
}
