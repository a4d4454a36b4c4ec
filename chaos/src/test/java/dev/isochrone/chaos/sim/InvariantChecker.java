package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks the invariants of docs/ARCHITECTURE.md at every entry that any replica applies. Stores the
 * changes of each partition as they were first seen, for {@link OutcomeChecker}.
 */
final class InvariantChecker {
  private static final int SLICE_BYTES = 1 << 20;

  /**
   * A change as it was written.
   *
   * @param row the written version; empty if the change is a conflict record, or repeats a row for
   *     a peer that gets a copy of all rows
   * @param metadata the partition's metadata after the entry
   * @param millis when a replica first applied it
   */
  record WrittenChange(
      Change change, Optional<RowVersion> row, PartitionMetadata metadata, long millis) {}

  /** The observed history of one partition. */
  private static final class PartitionHistory {
    private final SortedMap<Long, PartitionMetadata> byIndex = new TreeMap<>();
    private final List<WrittenChange> changes = new ArrayList<>();
    private final SortedMap<Long, HlcTimestamp> frontiers = new TreeMap<>();
    private final SortedMap<OriginPartition, Long> received = new TreeMap<>();
    private HlcTimestamp closed = HlcTimestamp.MIN;
  }

  private final SimulationScheduler scheduler;
  private final SortedMap<OriginPartition, PartitionHistory> histories = new TreeMap<>();
  private long entries;

  InvariantChecker(SimulationScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Returns all changes of a partition so far. The first one has sequence 1. */
  List<WrittenChange> changesOf(OriginPartition origin) {
    return historyOf(origin).changes;
  }

  /** Returns the greatest timestamp that the partition has written. */
  HlcTimestamp lastWrite(OriginPartition origin) {
    HlcTimestamp last = HlcTimestamp.MIN;
    for (WrittenChange change : changesOf(origin)) {
      last = change.row().map(row -> row.version().stamp().at()).orElse(last);
    }
    return last;
  }

  /** Returns all versions of a row that any region has ever written. */
  List<RowVersion> versions(StoredKey key) {
    List<RowVersion> versions = new ArrayList<>();
    for (PartitionHistory history : histories.values()) {
      for (WrittenChange change : history.changes) {
        if (change.change().key().equals(key)) {
          change.row().ifPresent(versions::add);
        }
      }
    }
    return versions;
  }

  /**
   * Returns the last state of a partition before its log froze this home version, or a later one.
   */
  PartitionMetadata beforeFreeze(OriginPartition partition, int homeVersion) {
    return historyOf(partition).byIndex.values().stream()
        .takeWhile(metadata -> metadata.parts().freeze().homeVersion() < homeVersion)
        .reduce(PartitionMetadata.EMPTY, (earlier, later) -> later);
  }

  long entries() {
    return entries;
  }

  private PartitionHistory historyOf(OriginPartition partition) {
    return histories.computeIfAbsent(partition, none -> new PartitionHistory());
  }

  /**
   * A replica was opened with this metadata, or has installed a state with it. It has no digest of
   * the sessions yet; the next entry compares that.
   */
  void onOpened(SimulatedReplica simulatedReplica, PartitionMetadata metadata) {
    PartitionMetadata known =
        historyOf(simulatedReplica.partition().self()).byIndex.get(metadata.applied().index());
    scheduler.require(
        known == null || known.withSessionDigest(0).equals(metadata.withSessionDigest(0)),
        () ->
            simulatedReplica
                + " was opened with a different state than another replica had at that index");
  }

  /** A replica has applied an entry. */
  void onApplied(
      SimulatedReplica simulatedReplica, PartitionMetadata before, PartitionMetadata after) {
    entries++;
    PartitionHistory history = historyOf(simulatedReplica.partition().self());
    PartitionMetadata known = history.byIndex.putIfAbsent(after.applied().index(), after);
    scheduler.require(
        known == null || known.equals(after),
        () -> simulatedReplica + " differs from another replica at " + after.applied());
    checkMonotonic(simulatedReplica, before, after);
    scheduler.require(
        after.lineage().equals(Lineage.INTACT),
        () -> simulatedReplica + " reports lost changes: " + after.lineage());
    if (after.outbox().last() > before.outbox().last()) {
      checkChanges(simulatedReplica, before, after);
    }
    history.closed = history.closed.max(after.time().closed());
    after
        .parts()
        .cursors()
        .forEach((origin, cursor) -> checkCursor(simulatedReplica, before, origin, cursor));
    after
        .parts()
        .peers()
        .forEach((peer, progress) -> checkAcknowledged(simulatedReplica, peer, progress));
  }

  private void checkMonotonic(
      SimulatedReplica simulatedReplica, PartitionMetadata before, PartitionMetadata after) {
    boolean isMonotonic =
        after.applied().isAfter(before.applied())
            && after.time().last().compareTo(before.time().last()) >= 0
            && after.time().closed().compareTo(before.time().closed()) >= 0
            && after.time().announced().sequence() >= before.time().announced().sequence()
            && after.time().announced().closed().compareTo(before.time().announced().closed()) >= 0
            && after.outbox().last() >= before.outbox().last()
            && after.outbox().trimmed() >= before.outbox().trimmed()
            && after.time().announced().sequence() <= after.outbox().last();
    scheduler.require(
        isMonotonic, () -> simulatedReplica + " moved backwards from " + before + " to " + after);
  }

  /**
   * Checks the new changes of the outbox: none of them may be at or below an earlier closed
   * timestamp.
   */
  private void checkChanges(
      SimulatedReplica simulatedReplica, PartitionMetadata before, PartitionMetadata after) {
    long from = before.outbox().last();
    while (from < after.outbox().last()) {
      PartitionStore store = simulatedReplica.replica().store();
      OutboxSlice slice = store.outbox().slice(from, SLICE_BYTES, /* withCopies= */ true);
      Set<Change> written =
          new LinkedHashSet<>(
              store.outbox().slice(from, SLICE_BYTES, /* withCopies= */ false).changes());
      if (slice.from() != from || slice.to() == from) {
        scheduler.fail(
            simulatedReplica + " has no change after " + from + ", of " + after.outbox(), null);
        return;
      }
      for (Change change : slice.changes()) {
        checkChange(
            simulatedReplica, before, after, change, /* isCopy= */ !written.contains(change));
      }
      from = slice.to();
    }
  }

  private void checkChange(
      SimulatedReplica simulatedReplica,
      PartitionMetadata before,
      PartitionMetadata after,
      Change change,
      boolean isCopy) {
    PartitionHistory history = historyOf(simulatedReplica.partition().self());
    int index = Math.toIntExact(change.sequence() - 1);
    if (index < history.changes.size()) {
      scheduler.require(
          history.changes.get(index).change().equals(change),
          () ->
              simulatedReplica
                  + " has a different change "
                  + change.sequence()
                  + " than another replica");
      return;
    }
    scheduler.require(
        index == history.changes.size(),
        () -> simulatedReplica + " skipped a change after " + history.changes.size());
    Optional<RowVersion> row = isCopy ? Optional.empty() : decodeRow(simulatedReplica, change);
    row.ifPresent(version -> checkVersion(simulatedReplica, before, change.sequence(), version));
    history.changes.add(new WrittenChange(change, row, after, scheduler.millis()));
  }

  /**
   * Returns the written version. A change of a row with siblings contains all of them, and the
   * newest is the written one.
   */
  private Optional<RowVersion> decodeRow(SimulatedReplica simulatedReplica, Change change) {
    try {
      if (change.kind() != Change.Kind.ROW) {
        return Optional.empty();
      }
      return Optional.of(
          Tables.isHomed(change.key().tableId())
              ? RecordCodec.decode(change.key(), change.record())
              : SiblingCodec.decode(change.key(), change.record()).newest());
    } catch (FormatException e) {
      scheduler.fail(simulatedReplica + " wrote a corrupt record", e);
      return Optional.empty();
    }
  }

  private void checkVersion(
      SimulatedReplica simulatedReplica, PartitionMetadata before, long sequence, RowVersion row) {
    HlcTimestamp at = row.version().stamp().at();
    scheduler.require(
        at.isAfter(before.time().closed())
            && row.version().stamp().origin().equals(simulatedReplica.partition().self().origin()),
        () ->
            simulatedReplica
                + " wrote "
                + sequence
                + " as "
                + row.version()
                + ", closed "
                + before.time());
    HlcTimestamp frontier =
        historyOf(simulatedReplica.partition().self()).frontiers.get(sequence - 1);
    scheduler.require(
        frontier == null || at.isAfter(frontier),
        () ->
            simulatedReplica
                + " wrote at "
                + at
                + " although a peer already has the frontier "
                + frontier);
  }

  /**
   * Checks that the frontier is not beyond the applied changes, and not beyond what the origin has
   * closed.
   */
  private void checkCursor(
      SimulatedReplica simulatedReplica,
      PartitionMetadata before,
      OriginPartition origin,
      Cursor cursor) {
    Cursor old = before.parts().cursors().getOrDefault(origin, Cursor.NONE);
    if (cursor.equals(old)) {
      return;
    }
    PartitionHistory sender = historyOf(origin);
    long sequence = cursor.sequence();
    boolean isMonotonic =
        sequence >= old.sequence() && cursor.frontier().compareTo(old.frontier()) >= 0;
    scheduler.require(
        isMonotonic
            && sequence <= sender.changes.size()
            && !cursor.frontier().isAfter(sender.closed),
        () ->
            simulatedReplica
                + " moved "
                + origin
                + " from "
                + old
                + " to "
                + cursor
                + ", closed "
                + sender.closed);
    if (sequence < sender.changes.size()) {
      WrittenChange next = sender.changes.get(Math.toIntExact(sequence));
      scheduler.require(
          next.row().isEmpty()
              || next.row().get().version().stamp().at().isAfter(cursor.frontier()),
          () ->
              simulatedReplica + " has " + origin + " at " + cursor + ", but lacks " + next.row());
    }
    checkComplete(simulatedReplica, sender, old.frontier(), cursor.frontier());
    HlcTimestamp frontier = simulatedReplica.replica().frontier(origin.origin()).frontier();
    scheduler.require(
        histories.keySet().stream()
            .filter(other -> other.origin().equals(origin.origin()))
            .noneMatch(other -> frontier.isAfter(frontier(simulatedReplica, other))),
        () ->
            simulatedReplica
                + " considers "
                + origin.origin()
                + " complete up to "
                + frontier
                + ", but a partition is behind");
    sender.frontiers.merge(sequence, cursor.frontier(), HlcTimestamp::max);
    historyOf(simulatedReplica.partition().self()).received.merge(origin, sequence, Math::max);
  }

  /** Checks that a replica has all rows that it claims to have, even if it got them as copies. */
  private void checkComplete(
      SimulatedReplica receiver, PartitionHistory sender, HlcTimestamp from, HlcTimestamp to) {
    for (int i = sender.changes.size() - 1; i >= 0 && to.isAfter(from); i--) {
      WrittenChange change = sender.changes.get(i);
      HlcTimestamp at = change.row().map(row -> row.version().stamp().at()).orElse(to);
      if (change.row().isPresent() && at.compareTo(from) <= 0) {
        return;
      }
      if (change.row().isPresent()
          && at.compareTo(to) <= 0
          && receiver.mustHold(change.change().key())
          && !mayBeForgotten(receiver, change.change().key(), change.row().get())) {
        scheduler.require(
            receiver
                .replica()
                .store()
                .newest(change.change().key())
                .filter(row -> row.version().compareTo(change.row().get().version()) >= 0)
                .isPresent(),
            () -> receiver + " lacks " + change.row() + ", but claims to have all up to " + to);
      }
    }
  }

  /** A region that joins gets nothing of rows whose deletion was forgotten before. */
  private boolean mayBeForgotten(SimulatedReplica receiver, StoredKey key, RowVersion row) {
    return receiver.partition().region().joinsLater()
        && Tables.isHomed(key.tableId())
        && receiver.replica().store().newest(key).isEmpty()
        && versions(key).stream()
            .anyMatch(later -> later.tombstone() && later.version().compareTo(row.version()) >= 0);
  }

  private static HlcTimestamp frontier(SimulatedReplica simulatedReplica, OriginPartition origin) {
    return simulatedReplica
        .replica()
        .metadata()
        .parts()
        .cursors()
        .getOrDefault(origin, Cursor.NONE)
        .frontier();
  }

  /** Checks that a peer has applied everything it is said to have acknowledged. */
  private void checkAcknowledged(
      SimulatedReplica simulatedReplica, Origin peer, PeerProgress progress) {
    OriginPartition self = simulatedReplica.partition().self();
    long applied =
        histories.entrySet().stream()
            .filter(entry -> entry.getKey().origin().equals(peer))
            .mapToLong(entry -> entry.getValue().received.getOrDefault(self, 0L))
            .min()
            .orElse(0);
    scheduler.require(
        progress.acknowledged() <= Math.max(applied, progress.copyBegin()),
        () ->
            simulatedReplica
                + " considers "
                + peer
                + " to have acknowledged "
                + progress.acknowledged()
                + ", but it has only applied "
                + applied);
  }
}
