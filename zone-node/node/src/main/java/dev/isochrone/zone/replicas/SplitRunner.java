package dev.isochrone.zone.replicas;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move.Transfer;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.split.RowSync;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SlotTransferReader;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.store.SlotSum;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.SlotSet;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.SplitProgress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the region's split or merge, as far as this node leads its partitions. In both, a
 * <b>giver</b> stops serving some slots, and a <b>taker</b> continues with their rows. In a split
 * the parent gives to a new child; in a merge the child gives back to the parent.
 *
 * <p>The slow work comes first, while the giver still serves the rows. In a split, each replica
 * sums up the digest of the child's slots ({@link SlotSum}). In a merge, the parent copies the
 * child's rows ({@link RowSync}) in SYNC commands. Then the layout changes, which is the
 * <b>hand-over</b>, and the giver logs GIVE, after which it serves the slots no more.
 *
 * <p>A split continues with FORK, in which the child gets the rows from the parent's files. With
 * ADOPT the child takes the rest of the parent's state, with BEGIN it serves the slots, and with
 * RELEASE the parent removes what it has given away. A merge continues with a last SYNC, with
 * ABSORB for the rest of the child's state, and with TAKE, from which on the parent serves the
 * slots. These commands are in {@link SplitStep}. A split without FORK, as at earlier format
 * levels, copies its rows like a merge.
 *
 * <p>{@code next} derives each step from the directory and the logs, so the next leader can
 * continue. Used by one thread.
 */
public final class SplitRunner {
  private static final Logger LOG = LoggerFactory.getLogger(SplitRunner.class);
  private static final Duration TURN = Duration.ofSeconds(1);

  /** A step that takes longer is proposed again. */
  private static final Duration STEP_MAX = Duration.ofSeconds(5);

  /**
   * A step for the log of a partition that this node leads.
   *
   * @param onApplied to be run by the runner's thread once the log has applied the step
   */
  public record Step(PartitionReplica leader, SplitStep step, Runnable onApplied) {
    /** Completes with whether the log has applied the step. */
    public CompletableFuture<Boolean> propose() {
      return leader
          .propose(new SlotCommand.Split(step))
          .thenApply(outcome -> outcome instanceof Outcome.Done<?>);
    }
  }

  private final IntFunction<Optional<PartitionReplica>> replicas;
  private final BooleanSupplier isDiskFull;
  private final Ticker ticker;

  /** The split or merge last worked on. When it changes, the fields below are reset. */
  private Transfer transfer = new Transfer(-1, -1);

  /** How far the parent has removed the child's rows while this node led it. */
  private Bytes released = Bytes.EMPTY;

  /**
   * The messages that were written to the server's log for this transfer, so that each appears
   * once.
   */
  private final Set<String> logged = new HashSet<>();

  /** Present while this node leads a taker that syncs. */
  private Optional<RowSync> sync = Optional.empty();

  /** Numbers the SYNC steps. With the Raft term, that gives each step a unique token. */
  private long syncSteps;

  /** Present while this node's replica of a parent prepares its fork. */
  private Optional<SlotSum> sum = Optional.empty();

  /** Whether this node's replica of the parent leads, and its sum is complete. */
  private boolean mayFork;

  public SplitRunner(
      IntFunction<Optional<PartitionReplica>> replicas, BooleanSupplier isDiskFull, Ticker ticker) {
    this.replicas = replicas;
    this.isDiskFull = isDiskFull;
    this.ticker = ticker;
  }

  /**
   * Whether this log must stay on its nodes. In a split or merge, each leader needs a local replica
   * of the other partition. A partition that merges stays too, because it is deleted, not moved.
   */
  public boolean mustKeepMembers(RegionEntry region, int log) {
    Layout layout = SlotChanges.withPlannedChild(region.layout(), region.moves());
    return layout.partition(log).isMerging()
        || find(region)
            .filter(transfer ->
                log == layout.partition(transfer.giver()).log()
                    || log == layout.partition(transfer.taker()).log())
            .isPresent();
  }

  /**
   * Whether this node may delete its replica of a partition that has merged: only once its replica
   * of the parent has taken the rows. On an older disk, the parent may still lack them.
   */
  public boolean mayDelete(Layout layout, PartitionEntry merged) {
    return progress(layout.mergeTarget(merged).id())
        .map(parent -> parent.merged().ids().contains(merged.id()))
        .orElse(true);
  }

  /**
   * The log whose move this node shall end now; empty if there is none. During the preparation, the
   * directory has the split or merge as a move of the parent's log. Ending that move changes the
   * layout, so that the slots change hands.
   *
   * <p>That waits until this runner has completed the preparation (the sum for a fork, or else a
   * copy that has caught up), the giver could give the slots at once, and the disk is not full. Of
   * giver and taker, the parent is the one with the lower id.
   */
  public Optional<Integer> findHandOver(RegionEntry region) {
    return SlotChanges.findCopy(region.moves())
        .filter(copy ->
            copy.equals(transfer) && (mayFork || sync.filter(RowSync::isCaughtUp).isPresent()))
        .filter(copy -> replicas.apply(copy.giver()).filter(PartitionReplica::canGive).isPresent())
        .filter(any -> !isDiskFull.getAsBoolean())
        .map(copy -> region.layout().partition(Math.min(copy.giver(), copy.taker())).log());
  }

  /**
   * The split or merge to work on: the one that is being prepared, or else an unfinished one whose
   * hand-over has happened.
   */
  private Optional<Transfer> find(RegionEntry region) {
    return SlotChanges.findCopy(region.moves()).or(() -> find(region.layout()));
  }

  /**
   * The split or merge that the layout already has, but this node's replicas have not finished. It
   * looks at the replicas' logged state, because a replica's plan may be older than the layout.
   *
   * <p>A merge is finished once the parent lists the child as merged. The last split is unfinished
   * while the parent has not logged GIVE, or still has the rows that it has given away ({@code
   * transfer}). {@code partitions()} is the number of partition ids that the parent's log knows, so
   * before GIVE it is at most the child's id.
   */
  private Optional<Transfer> find(Layout layout) {
    Optional<PartitionEntry> merging = layout.merging();
    if (merging.isPresent()) {
      Transfer merge = new Transfer(merging.get().id(), layout.mergeTarget(merging.get()).id());
      boolean isTaken =
          progress(merge.taker())
              .filter(parent -> parent.merged().ids().contains(merge.giver()))
              .isPresent();
      return isTaken ? Optional.empty() : Optional.of(merge);
    }
    return SplitPlan.lastChild(layout)
        .map(child -> new Transfer(child.parent(), child.id(), child.isForked()))
        .filter(split -> layout.contains(split.giver()))
        .filter(split ->
            progress(split.giver())
                .filter(
                    parent -> parent.partitions() <= split.taker() || parent.transfer().isPresent())
                .isPresent());
  }

  private Optional<SplitProgress> progress(int partition) {
    return replicas.apply(partition).map(replica -> replica.metadata().parts().split());
  }

  /** Takes steps for about a second, or until it has to wait. Blocks. */
  void run(RegionEntry region, LongWork work) {
    long start = ticker.nanos();
    boolean isAdvancing = true;
    while (isAdvancing && ticker.nanos() - start < TURN.toNanos()) {
      Optional<Step> applied = next(region).filter(SplitRunner::await);
      applied.ifPresent(step -> step.onApplied().run());
      isAdvancing = applied.isPresent();
      if (isAdvancing && applied.get().step() instanceof SplitStep.Sync copied) {
        onCopied(copied, work);
      }
    }
  }

  /**
   * Counts the progress of a copy. It gives way to requests only during its first walk over the
   * rows. After that it has to outrun the writes, and in the end the writes wait for it.
   */
  private void onCopied(SplitStep.Sync step, LongWork work) {
    LongWork.Task task =
        work.resume(
            "copy of the rows of partition %s to %s".formatted(transfer.giver(), transfer.taker()),
            "records");
    task.add(step.changes().size());
    if (sync.filter(RowSync::isWalkingFirst).isPresent()) {
      task.giveWay();
    }
  }

  /** The next step; empty if this node has to wait. Never waits for a log. */
  public Optional<Step> next(RegionEntry region) {
    Optional<Transfer> found = find(region);
    Optional<PartitionReplica> giver = found.map(Transfer::giver).flatMap(replicas::apply);
    Optional<PartitionReplica> taker = found.map(Transfer::taker).flatMap(replicas::apply);
    if (giver.isEmpty() || taker.isEmpty()) {
      endCopy();
      return Optional.empty();
    }
    if (!found.orElseThrow().equals(transfer)) {
      endCopy();
      transfer = found.get();
      released = Bytes.EMPTY;
      logged.clear();
      // Prepares of transactions were paused so that the split or merge could begin. It has begun.
      giver.get().resumePrepares();
    }
    if (transfer.isFork() && isYetToFork(giver.get(), transfer.taker())) {
      return fork(region, giver.get());
    }
    SplitProgress progress = taker.get().metadata().parts().split();
    // The taker has to sync if it is in the middle of doing so. It also has to before the
    // hand-over, unless it is past that stage: it adopts the rest of the giver's state (isTaking),
    // or already serves the slots.
    boolean isSyncing =
        progress.isSyncing()
            || (SlotChanges.findCopy(region.moves()).isPresent()
                && !progress.isTaking()
                && !isTaken(taker.get()));
    if (isSyncing && !transfer.isFork() && taker.get().isLeader()) {
      return hasRoom(taker.get()) ? sync(region, giver.get(), taker.get()) : Optional.empty();
    }
    endCopy();
    return afterGive(giver.get(), taker.get());
  }

  /**
   * Whether the parent has not given the child its slots yet, or has given them and not forked yet.
   * {@code partitions()} is the number of partition ids that the parent's log knows, so before GIVE
   * it is at most the child's id.
   */
  private static boolean isYetToFork(PartitionReplica parent, int child) {
    SplitProgress split = parent.metadata().parts().split();
    return split.partitions() <= child
        || split
            .transfer()
            .filter(given -> given.partition() == child && !given.isForked())
            .isPresent();
  }

  /**
   * Whether the child of a fork is an orphan on this node: it is empty, and no entry of its log
   * will fill it. Only the parent's FORK can fill it. That can't come any more if this node has no
   * replica of the parent, if the parent is in another log, or if the parent has already forked.
   */
  public boolean isOrphan(PartitionEntry child) {
    return child.isForked()
        && replicas
            .apply(child.id())
            // Read the parent's state before the child's, because a fork changes the parent last.
            .filter(own ->
                replicas
                    .apply(child.parent())
                    .filter(parent ->
                        parent.groupId().equals(own.groupId()) && isYetToFork(parent, child.id()))
                    .isEmpty())
            .filter(own -> own.durable().equals(LogPosition.START))
            .isPresent();
  }

  /**
   * Advances the sum of the child's slots, and returns FORK once the parent has logged GIVE and
   * this node leads. Followers compute the sum too, or they would have to do so while they apply
   * the fork.
   */
  private Optional<Step> fork(RegionEntry region, PartitionReplica parent) {
    log(transfer.giver(), "sums the rows of partition " + transfer.taker());
    if (parent.isLeader() && given(parent).isPresent()) {
      log(transfer.giver(), "gives slots to partition " + transfer.taker());
    }
    sum = Optional.of(parent.store().slotSum());
    mayFork =
        sum.get().advance(SlotSet.of(givenSlots(region, parent).orElseThrow()))
            && parent.isLeader();
    return given(parent)
        // Propose FORK only once GIVE is flushed: the giver's position at GIVE must be durable.
        // Otherwise the whole log would wait for that flush.
        .filter(given -> mayFork && !given.giver().applied().isAfter(parent.durable()))
        .map(given -> new Step(parent, new SplitStep.Fork(given.partition()), () -> {}));
  }

  private Optional<Step> sync(RegionEntry region, PartitionReplica giver, PartitionReplica taker) {
    if (sync.filter(running -> running.connects(giver, taker)).isEmpty()) {
      endCopy();
      sync =
          givenSlots(region, giver)
              .map(slots ->
                  new RowSync(
                      giver,
                      transfer.giver(),
                      taker,
                      slots,
                      () -> SplitProgress.token(taker.term(), ++syncSteps)));
    }
    log(transfer.taker(), "copies rows while partition " + transfer.giver() + " serves them");
    return sync.flatMap(running -> running.next(giver.canGive()))
        .map(step -> new Step(taker, step, () -> {}));
  }

  /**
   * The slots that change hands, which are the child's. Once the layout has merged them into the
   * parent's, only the giver's GIVE still says which they are; empty until it is applied.
   */
  private Optional<List<SlotRange>> givenSlots(RegionEntry region, PartitionReplica giver) {
    Layout layout = SlotChanges.withPlannedChild(region.layout(), region.moves());
    PartitionEntry child = layout.partition(Math.max(transfer.giver(), transfer.taker()));
    return child.isMerging()
        ? given(giver).flatMap(given -> given.giver().identity()).map(PartitionIdentity::slots)
        : Optional.of(child.slots());
  }

  private void endCopy() {
    sum.ifPresent(SlotSum::cancel);
    sum = Optional.empty();
    mayFork = false;
    sync.ifPresent(RowSync::close);
    sync = Optional.empty();
  }

  private boolean hasRoom(PartitionReplica taker) {
    if (isDiskFull.getAsBoolean()) {
      log(transfer.taker(), "waits for disk space to copy its rows");
      return false;
    }
    return !taker.store().isFull();
  }

  /** What the giver has recorded with its GIVE to this taker; empty before GIVE. */
  private Optional<SplitProgress.SlotTransfer> given(PartitionReplica giver) {
    return giver.metadata().parts().split().transfer().filter(this::isForTaker);
  }

  /**
   * The next step after GIVE: the taker adopts the rest of the giver's state until it serves the
   * slots. After that, the parent of a split removes what it has given away.
   */
  private Optional<Step> afterGive(PartitionReplica giver, PartitionReplica taker) {
    Optional<SplitProgress.SlotTransfer> given = given(giver);
    if (given.isEmpty()) {
      return Optional.empty();
    }
    if (giver.isLeader()) {
      log(
          transfer.giver(),
          (transfer.isMerge() ? "returns its slots to partition " : "gives slots to partition ")
              + transfer.taker());
    }
    if (!isTaken(taker)) {
      // In a merge, the parent must first know all tables, departures and home versions that the
      // child knew at its GIVE.
      boolean isReady =
          !transfer.isMerge() || taker.metadata().knowsDirectoryOf(given.get().giver());
      return taker.isLeader() && hasRoom(taker) && isReady ? adopt(giver, taker) : Optional.empty();
    }
    // A partition that merges is deleted with its rows.
    return !transfer.isMerge() && giver.isLeader() && !giver.store().isFull()
        ? release(giver)
        : Optional.empty();
  }

  private boolean isForTaker(SplitProgress.SlotTransfer given) {
    return given.partition() == transfer.taker();
  }

  /**
   * Whether the taker serves the slots: in a merge, the parent lists the child as merged; in a
   * split, the child has its identity.
   */
  private boolean isTaken(PartitionReplica taker) {
    PartitionMetadata metadata = taker.metadata();
    return transfer.isMerge()
        ? metadata.parts().split().merged().ids().contains(transfer.giver())
        : metadata.identity().isPresent();
  }

  private Optional<Step> adopt(PartitionReplica giver, PartitionReplica taker) {
    SplitProgress progress = taker.metadata().parts().split();
    Optional<SplitStep> step =
        progress.isSyncing()
            ? Optional.empty()
            : read(giver, reader -> reader.adopt(progress.adopted()));
    if (step.isEmpty()) {
      return Optional.empty();
    }
    log(
        transfer.taker(),
        (transfer.isMerge() ? "takes back rows of partition " : "copies rows of partition ")
            + transfer.giver());
    if (step.get() instanceof SplitStep.Begin) {
      log(transfer.taker(), "has all rows of partition " + transfer.giver());
    } else if (step.get() instanceof SplitStep.Take) {
      log(transfer.taker(), "has taken back all rows of partition " + transfer.giver());
    }
    return Optional.of(new Step(taker, step.get(), () -> onAdopted(taker)));
  }

  private void onAdopted(PartitionReplica taker) {
    if (isTaken(taker)) {
      log(
          transfer.taker(),
          transfer.isMerge()
              ? "serves the slots of partition " + transfer.giver()
              : "serves its slots");
      taker.closeTimestamp();
    }
  }

  private Optional<Step> release(PartitionReplica parent) {
    Optional<SlotTransferReader.Removal> removal = read(parent, reader -> reader.release(released));
    if (removal.isEmpty()) {
      return Optional.empty();
    }
    log(transfer.giver(), "removes the rows of partition " + transfer.taker());
    return Optional.of(
        new Step(parent, removal.get().step(), () -> onReleased(parent, removal.get())));
  }

  private void onReleased(PartitionReplica parent, SlotTransferReader.Removal removal) {
    released = removal.upTo();
    if (removal.step().isLast()) {
      log(transfer.giver(), "split is complete");
      parent.store().requestFlush(); // The controllers go by its size on disk.
    }
  }

  /**
   * Reads from the giver's flushed store. Empty until the giver has flushed the entry that gave the
   * slots away.
   */
  private <T> Optional<T> read(PartitionReplica giver, Function<SlotTransferReader, T> reading) {
    try (KvSnapshot store = giver.store().flushed()) {
      return PartitionMetadataCodec.isInstalling(store)
          ? Optional.empty()
          : PartitionMetadataCodec.read(store)
              .parts()
              .split()
              .transfer()
              .filter(this::isForTaker)
              .map(given -> reading.apply(new SlotTransferReader(store, given)));
    }
  }

  private static boolean await(Step step) {
    return step.propose()
        .completeOnTimeout(false, STEP_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void log(int partition, String event) {
    if (logged.add(event)) {
      LOG.info("partition {}: {}", partition, event);
    }
  }
}
