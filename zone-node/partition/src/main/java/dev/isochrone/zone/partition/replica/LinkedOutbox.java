package dev.isochrone.zone.partition.replica;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.placement.Departure;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.replication.PeerAckListener;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.SplitProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The outbox as links see it, and the receiver of what links learn about their peers. Thread-safe.
 *
 * <p>A partition that starts from older disks has a <b>loss</b>: it lacks changes that peers have
 * already applied. The outbox numbers its changes by <b>sequence</b>, but links use
 * <b>positions</b>: the sequence plus an offset from the partition's {@link Lineage}. The offset is
 * 0 until the partition continues after a loss. It then jumps, so that a peer never takes a new
 * change for a lost one with the same number. That jump is a <b>renumbering</b>.
 *
 * <p>A peer that is new, or lacks changes that were trimmed from the outbox, gets a <b>copy</b> of
 * all rows, which travels through the outbox too. Each peer has its own view, which adds the rows
 * of its copy, and checks the peer's frontier for signs of a loss. A view that names {@code
 * HlcTimestamp.MIN} as its closed timestamp promises nothing; it "closes no time".
 */
public final class LinkedOutbox implements PeerAckListener {

  private final PartitionReplica replica;
  private final BooleanSupplier mayCopy;
  private final Supplier<Optional<Duration>> deletionsKept;

  /**
   * Creates the links' view of a replica's outbox.
   *
   * @param mayCopy whether a peer that lacks trimmed changes gets a copy of all rows: not as long
   *     as servers of the first release may have to read the log
   * @param deletionsKept the time that regions remember deletions; zero is unlimited. Empty below
   *     format level 3, where only lost changes show that disks went back in time
   */
  public LinkedOutbox(
      PartitionReplica replica,
      BooleanSupplier mayCopy,
      Supplier<Optional<Duration>> deletionsKept) {
    this.deletionsKept = deletionsKept;
    this.replica = replica;
    this.mayCopy = mayCopy;
  }

  /** The outbox as this peer may see it. */
  public Outbox forPeer(Origin peer) {
    return forPeer(peer, slice -> Optional.empty());
  }

  /** The same, with a function that implements {@link Outbox#findWait}. */
  public Outbox forPeer(Origin peer, Function<OutboxSlice, Optional<String>> waits) {
    return new PeerView(peer, waits);
  }

  /** The changes that this partition made itself, for any peer. It closes no time. */
  public Outbox withoutCopies() {
    return new Outbox() {
      @Override
      public OutboxWatermark announced() {
        long last = replica.metadata().outbox().last() + lineage().offset();
        return new OutboxWatermark(last, HlcTimestamp.MIN);
      }

      @Override
      public OutboxSlice read(long from, int bytesMax) {
        return LinkedOutbox.this.read(lineage(), from, bytesMax, /* withCopies= */ false);
      }
    };
  }

  /** The sequence up to which a peer at this position has acknowledged the outbox. */
  public long acknowledged(long position) {
    return lineage().sequence(position);
  }

  @Override
  public void onApplied(Origin peer, long position) {
    long sequence = acknowledged(position);
    if (sequence > 0) {
      replica.recordAck(peer, sequence);
    }
  }

  @Override
  public void onResolved(Origin peer, HlcTimestamp time) {
    replica.onResolvedBy(peer, time);
  }

  @Override
  public void onChangesLost(Origin peer, long position) {
    // If the peer's position lies within the outbox, the outbox has another change there by now.
    // The last argument says that.
    long last = lineage().offset() + replica.metadata().time().announced().sequence();
    replica.reportLoss(peer, position, position <= last);
  }

  /** Keeps no more changes for a peer, which gets a copy of all rows when it is back. */
  public void dropChanges(Origin peer) {
    replica.proposeAndForget(new OutboxCommand.PeerBehind(peer));
  }

  @Override
  public void onPeerBehind(Origin peer) {
    PeerProgress progress = replica.metadata().parts().peers().get(peer);
    if (progress != null && mayCopy.getAsBoolean()) {
      replica.proposeAndForget(new OutboxCommand.BeginCopy(peer, progress.copyBegin()));
    }
  }

  @Override
  public void onRegionRemoved(LinkSource sender) {
    Origin self = sender.source().origin().origin();
    if (!replica.metadata().isDeparting()) {
      replica.proposeAndForget(
          new OwnershipCommand.Depart(
              new Departure(sender.region(), self, Departure.Stage.LOST, HlcTimestamp.MIN)));
    }
  }

  private Lineage lineage() {
    return replica.metadata().lineage();
  }

  /**
   * Reads the changes after a position. A peer from before the last renumbering continues with the
   * first renumbered change.
   *
   * <p>Such a peer lacks nothing that can still be sent if its position is at least {@code
   * lineage.oldest()}, and no renumbered change was trimmed. The slice then begins at the peer's
   * own position, so that the link sees no hole. Otherwise the slice begins later, and the link
   * finds that the peer needs a copy.
   */
  private OutboxSlice read(Lineage lineage, long from, int bytesMax, boolean withCopies) {
    if (lineage.offset() == 0) {
      return readPublished(from, bytesMax, withCopies);
    }
    if (!lineage.isBeforeRenumbering(from)) {
      return slice(lineage, lineage.sequence(from), bytesMax, withCopies);
    }
    OutboxSlice renumbered = slice(lineage, lineage.renumbered(), bytesMax, withCopies);
    boolean hasAll =
        from >= lineage.oldest() && renumbered.from() == lineage.offset() + lineage.renumbered();
    // The positions in between belong to changes that were lost.
    return hasAll ? from(from, renumbered) : renumbered;
  }

  private OutboxSlice slice(Lineage lineage, long fromSequence, int bytesMax, boolean withCopies) {
    OutboxSlice slice = readPublished(fromSequence, bytesMax, withCopies);
    long offset = lineage.offset();
    List<Change> changes =
        slice.changes().stream()
            .map(change -> change.withSequence(change.sequence() + offset))
            .toList();
    return slice.at(slice.from() + offset, slice.to() + offset, changes);
  }

  /**
   * Reads only changes that the replica's metadata covers. The store has an entry's changes
   * earlier, and apply can wait for the disk in between.
   */
  private OutboxSlice readPublished(long from, int bytesMax, boolean withCopies) {
    long last = replica.metadata().outbox().last();
    return replica.store().outbox().slice(from, last, bytesMax, withCopies);
  }

  /** The same changes, but the positions before them count as empty. */
  private static OutboxSlice from(long from, OutboxSlice slice) {
    return slice.at(from, slice.to(), slice.changes());
  }

  /**
   * The outbox for one peer. While the peer gets a copy of all rows, the view has these rows, too,
   * and closes no time until it has all of them: the peer's frontier must not pass a row that has
   * not arrived. The copy replaces the trimmed changes that the peer lacks.
   */
  private final class PeerView implements Outbox {
    private final Origin peer;
    private final Function<OutboxSlice, Optional<String>> waits;

    PeerView(Origin peer, Function<OutboxSlice, Optional<String>> waits) {
      this.peer = peer;
      this.waits = waits;
    }

    @Override
    public Optional<String> findWait(OutboxSlice slice) {
      return waits.apply(slice);
    }

    @Override
    public OutboxWatermark announced() {
      // Ask before reading the metadata. In the other order, the partition could become verified in
      // between, and the freeze of its unverified state would be sent.
      boolean isWithheld = replica.mayLackOwnWrites();
      PartitionMetadata metadata = replica.metadata();
      OutboxWatermark announced = metadata.time().announced();
      boolean hasAllRows = announced.sequence() >= endOfCopy(metadata);
      return new OutboxWatermark(
          announced.sequence() + metadata.lineage().offset(),
          hasAllRows ? announced.closed() : HlcTimestamp.MIN,
          hasAllRows ? announced.resolved() : HlcTimestamp.MIN,
          freeze(metadata, isWithheld));
    }

    /**
     * The freeze to send. It is <b>withheld</b> while this partition may run on older disks: its
     * time is then one that no frontier reaches.
     */
    private static Freeze freeze(PartitionMetadata metadata, boolean isWithheld) {
      Freeze freeze = metadata.parts().freeze();
      return isWithheld ? freeze.withheld() : freeze;
    }

    @Override
    public ChangeBatch.Source current(ChangeBatch.Source atStart) {
      PartitionMetadata metadata = replica.metadata();
      SplitProgress split = metadata.parts().split();
      return !split.hasHappened()
          ? atStart
          : new ChangeBatch.Source(
              atStart.origin(),
              Math.max(atStart.layoutVersion(), metadata.identity().orElseThrow().layoutVersion()),
              Math.max(atStart.partitions(), split.partitions()),
              split.merged());
    }

    /**
     * Compares the peer's frontiers with the times that this log has closed, and returns whether
     * the link may open. The peer reports two: the lowest of all its partitions, and that of the
     * partition that is furthest ahead.
     *
     * <p>A <b>gap</b> is a period that the log has skipped at a start, and so has never closed. A
     * frontier is always a time that this partition once closed. So a frontier in a gap proves that
     * the disks went back, and is logged as a loss. The loss is too old if other regions may have
     * forgotten deletions that happened since the gap began.
     *
     * <p>A frontier after the last closed time proves nothing, because a new leader may not have
     * applied its whole log yet; the peer then stays unverified.
     */
    @Override
    public boolean verifyFrontier(Inbox.Applied applied) {
      Optional<Duration> kept = deletionsKept.get();
      if (replica.metadata().isDeparting()) {
        return true; // A departing region closes no more time, and will be no home.
      }
      TimeGaps known = replica.timeGaps();
      Optional<Lineage.Gap> gap =
          known.find(applied.frontier()).or(() -> known.find(applied.greatestFrontier()));
      if (gap.isPresent() && kept.isPresent()) {
        long ageMillis = known.closed().millis() - gap.get().skipped().after().millis();
        boolean isTooOld = !kept.get().isZero() && ageMillis >= kept.get().toMillis();
        // Apply ignores a loss at a position before the last renumbering, and the peer may have
        // only such positions. So the loss names at least the first position after it.
        long position =
            Math.max(
                applied.greatestCursor(),
                known.lineage().offset() + known.lineage().renumbered() + 1);
        replica.proposeAndForget(
            new LossCommand.RolledBack(
                new Lineage.Loss(
                    peer, position, gap.get().complete(), isTooOld, gap.get().skipped())));
      }
      if (gap.isPresent()
          || applied.greatestFrontier().max(applied.frontier()).isAfter(known.closed())) {
        return kept.isEmpty(); // Below format level 3 the link opens, but verifies nothing.
      }
      // Note the peer also below that level, because the link can stay open while the upgrade ends.
      replica.onVerified(peer);
      return true;
    }

    @Override
    public boolean isInDoubt() {
      return replica.isInDoubt();
    }

    /**
     * Whether the peer may lack rows that this partition got by a split or merge, and that
     * therefore never were in this outbox. It may if it has restarted, perhaps from older disks,
     * and its frontier is before the split or merge. Once a later time has reached the peer, this
     * check has already been made.
     *
     * <p>The answer is false if the peer needs or gets a copy anyway, and below format level 3.
     */
    @Override
    public boolean mayLackInheritedRows(Inbox.Applied applied) {
      SplitProgress split = replica.metadata().parts().split();
      HlcTimestamp inheritedAt =
          replica.splitPlan().isChild() ? split.since() : split.merged().at();
      return applied.hasRestarted()
          && inheritedAt.isAfter(applied.frontier())
          && hasPeerAllRows()
          && deletionsKept.get().isPresent();
    }

    @Override
    public boolean hasPeerAllRows() {
      PeerProgress progress = replica.metadata().parts().peers().get(peer);
      return progress != null && progress.hasAllRows();
    }

    /**
     * Reads changes, and adds the last freeze afterwards. A peer must not learn a time after a
     * freeze without that freeze.
     */
    @Override
    public OutboxSlice read(long from, int bytesMax) {
      boolean isWithheld = replica.mayLackOwnWrites();
      OutboxSlice slice = readChanges(from, bytesMax);
      return slice.with(freeze(replica.metadata(), isWithheld));
    }

    /**
     * Reads the changes after a position, with the rows of the peer's copy if it gets one. For a
     * peer that needs a copy, the slice begins after that position, so the link takes the changes
     * for trimmed, and asks for a copy.
     *
     * <p>Once a copy has begun, the changes after the peer's position are usually trimmed. If the
     * peer has nothing of the copy yet, it skips them, and continues at the copy's begin. If it has
     * acknowledged a part of the copy and still asks for trimmed changes, it has lost that part.
     * The slice then keeps its later start, which leads to another copy.
     */
    private OutboxSlice readChanges(long from, int bytesMax) {
      PartitionMetadata metadata = replica.metadata();
      PeerProgress progress = metadata.parts().peers().get(peer);
      // A link to a new region can open before the log knows that the region needs a copy.
      boolean needsCopy =
          progress == null
              ? metadata.identity().isPresent()
              : progress.state() == PeerProgress.State.NEEDS_BOOTSTRAP;
      if (needsCopy) {
        return new OutboxSlice(from + 1, from + 1, false, HlcTimestamp.MIN, List.of());
      }
      Lineage lineage = metadata.lineage();
      if (progress == null || progress.copy().isEmpty()) {
        return LinkedOutbox.this.read(lineage, from, bytesMax, /* withCopies= */ false);
      }
      OutboxSlice slice = LinkedOutbox.this.read(lineage, from, bytesMax, /* withCopies= */ true);
      long begin = progress.copyBegin();
      boolean hasNothingOfCopy =
          progress.acknowledged() == begin && from < lineage.offset() + begin;
      if (slice.from() > from && hasNothingOfCopy) { // Else it lost a part, and needs another copy.
        OutboxSlice rows = slice(lineage, begin, bytesMax, /* withCopies= */ true);
        // Jump to the begin of the copy only together with its first rows, or if the copy is
        // complete without any. A former leader knows the position before the first row, but not
        // the copy. It could send a closed timestamp to a peer at that position, which still lacks
        // the rows.
        boolean hasRows = rows.to() > rows.from() || !progress.isCopying();
        slice =
            from(
                from,
                hasRows ? rows : new OutboxSlice(from, from, false, HlcTimestamp.MIN, List.of()));
      }
      // Mark the slice as a part of the copy only if a table keeps history. Only history needs the
      // mark, and such a table shows that the format level allows it.
      boolean isMarked =
          slice.from() - lineage.offset() < endOfCopy(metadata)
              && replica.store().historyLog().keepsAnyHistory();
      return isMarked ? withTime(slice, lineage).asPartOfCopy() : withTime(slice, lineage);
    }

    /**
     * The slice without its closed timestamp if it is a part of the copy. A slice that ends exactly
     * at the end of the copy counts as a part: the peer may have had all changes before the copy
     * was known to be complete.
     */
    private OutboxSlice withTime(OutboxSlice slice, Lineage lineage) {
      long to = slice.to() - lineage.offset();
      return to > endOfCopy(replica.metadata())
          ? slice
          : new OutboxSlice(
              slice.from(), slice.to(), slice.endsInsideEntry(), HlcTimestamp.MIN, slice.changes());
    }

    /**
     * The last sequence of the peer's copy; -1 if it gets none. {@code Copy.OPEN}, the greatest
     * long, while rows are still being added.
     */
    private long endOfCopy(PartitionMetadata metadata) {
      PeerProgress progress = metadata.parts().peers().get(peer);
      if (progress == null || progress.copy().isEmpty()) {
        return -1;
      }
      // A partition that merges copies no rows any more; the peer gets them from its parent.
      return metadata.identity().orElseThrow().isEmpty()
          ? PeerProgress.Copy.OPEN
          : progress.copy().get().end();
    }
  }
}
