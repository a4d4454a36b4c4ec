package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A partition's part in a relocation, as long as this replica leads. In the stage COPY it hands
 * rows over to their future holders, and in FORGET it removes those that its region does not hold
 * any more. Either takes one <b>pass</b> over the rows of each table. Other stages need no pass.
 * The log does not know how far the work has come: another leader begins again.
 */
public final class RelocationWork {
  /**
   * What the passes are for: a stage, named by the home version at which it began, and the
   * partition with its slots. A merge adds slots, whose rows an earlier pass has not seen.
   */
  private record Task(int homeVersion, PartitionIdentity identity) {}

  /** A task whose passes have ended, and the end of the outbox after them. */
  private record Done(Task task, long sequence) {}

  private final Replica replica;
  private final Supplier<Directory> directory;
  private final Region region;

  /** Used by the thread that calls {@link #next}. */
  private Optional<Task> begun = Optional.empty();

  private final Deque<TablePass> passes = new ArrayDeque<>();

  private volatile Optional<Done> done = Optional.empty();

  public RelocationWork(Replica replica, Supplier<Directory> directory, Region region) {
    this.replica = replica;
    this.directory = directory;
    this.region = region;
  }

  /**
   * The slots for which the stage of this version is finished: all of the partition, or none. It is
   * finished once the passes have ended, and all peers have received the outbox up to that point.
   * Thread-safe.
   */
  public List<SlotRange> finishedSlots(int homeVersion) {
    PartitionMetadata metadata = replica.metadata();
    return done.filter(last -> last.task.homeVersion == homeVersion)
        .filter(last -> metadata.identity().equals(Optional.of(last.task.identity)))
        .filter(last ->
            metadata.parts().peers().values().stream()
                .allMatch(peer -> hasReceived(peer, last.sequence)))
        .map(last -> last.task.identity.slots())
        .orElse(List.of());
  }

  /**
   * Whether a peer has the outbox up to this sequence, or was removed and needs nothing.
   *
   * <p>A peer that was away too long has missed changes that are trimmed by now. It is not {@code
   * ACTIVE} until a copy of all rows begins for it, and gets the handed-over rows with that copy
   * instead. So it must also have acknowledged the end of the copy, which is {@code Long.MAX_VALUE}
   * while the copy's last row is not in the outbox yet.
   */
  private static boolean hasReceived(PeerProgress peer, long sequence) {
    long end = Math.max(sequence, peer.copy().map(PeerProgress.Copy::end).orElse(0L));
    return peer.state() == PeerProgress.State.REMOVED
        || (peer.state() == PeerProgress.State.ACTIVE && peer.acknowledged() >= end);
  }

  /**
   * Proposes the next step. Call this method again when the step has completed. Empty if there is
   * nothing to do now.
   */
  public Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> next() {
    Directory current = directory.get();
    PartitionMetadata metadata = replica.metadata();
    Optional<Relocation> relocation = current.relocation();
    if (relocation.isEmpty() || !isDue(current, relocation.get(), metadata)) {
      return Optional.empty();
    }
    Task task = new Task(relocation.get().homeVersion(), metadata.identity().orElseThrow());
    if (!begun.equals(Optional.of(task))) {
      begun = Optional.of(task);
      passes.clear();
      if (relocation.get().stage() == Relocation.Stage.COPY
          || relocation.get().stage() == Relocation.Stage.FORGET) {
        relocation
            .get()
            .others()
            .keySet()
            .forEach(table -> passes.add(new TablePass(replica, region, relocation.get(), table)));
      }
    }
    passes.removeIf(pass -> pass.isDone(current));
    if (passes.isEmpty() && done.filter(last -> last.task.equals(task)).isEmpty()) {
      done = Optional.of(new Done(task, replica.metadata().outbox().last()));
    }
    return Optional.ofNullable(passes.peek()).flatMap(pass -> pass.next(current));
  }

  /**
   * Whether the work of the stage may begin. A pass sees each row only once, so the partition must
   * have all its rows, and their holders must be settled:
   *
   * <ul>
   *   <li>The leader is ready, is not still copying its rows after a split, and has no loss of
   *       changes to repair.
   *   <li>Its region is still in the cluster, and no departure is pending. A departure sends rows
   *       to regions that don't hold them yet.
   *   <li>No cut is open, whose heirs would still revert rows.
   *   <li>The partition has all that any region wrote before its freeze for this stage, with the
   *       outcomes of the transactions that were prepared by then.
   * </ul>
   */
  private boolean isDue(Directory current, Relocation relocation, PartitionMetadata metadata) {
    return replica.isReadyForWrites()
        && !replica.isAdopting()
        && metadata.lineage().loss().isEmpty()
        && current.regions().containsKey(region)
        && current.departures().stream().noneMatch(Departure::isPending)
        && current.overrides().versions().openCuts().isEmpty()
        && current.regions().values().stream()
            .allMatch(each ->
                OriginFrontier.hasResolvedFreeze(
                    metadata, each.origin(), relocation.homeVersion()));
  }
}
