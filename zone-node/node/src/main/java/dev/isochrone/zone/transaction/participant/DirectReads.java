package dev.isochrone.zone.transaction.participant;

import com.google.common.collect.Iterables;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.scan.RowCursor;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Confirmed;
import dev.isochrone.zone.transaction.protocol.OwnReplicas;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Serves a transaction's reads as of a given time from this node's replicas, on the caller's
 * thread, which saves a call to the leader. A follower can serve such a read once it has applied a
 * closed timestamp at or after that time.
 *
 * <p>It makes the same checks as {@link SnapshotReads}, but never waits: where that class would
 * wait, log an entry, raise the time or refuse, the answer here is empty, and the caller asks the
 * leader. Thread-safe; blocks on the disk.
 */
public final class DirectReads implements OwnReplicas {
  /** After a follower has lacked a write, it probably lacks the next ones too. */
  private static final Duration LAG_PAUSE = Duration.ofMillis(100);

  private final SnapshotReads reads;
  private final LongAdder rowGets;
  private final LongAdder scans;

  /** Until it expires, the followers on this node count as lagging, and are not tried. */
  private volatile TimeLimit lagPause;

  /** Adds its work to the counters. */
  public DirectReads(SnapshotReads reads, LongAdder rowGets, LongAdder scans) {
    this.reads = reads;
    this.rowGets = rowGets;
    this.scans = scans;
    this.lagPause = TimeLimit.in(Duration.ZERO, reads.homes().gateway().ticker());
  }

  @Override
  public boolean areFollowersCurrent() {
    return lagPause.isExpired();
  }

  @Override
  public boolean mayRead(int partition) {
    return reads
        .replicas()
        .find(partition)
        .filter(own -> own.isLeader() || areFollowersCurrent())
        .isPresent();
  }

  /**
   * Returns the latest time that all partitions of the leader's answer have closed on this node,
   * and at least the leader's time. These partitions are the ones for which the leader has
   * confirmed that its time covers all acknowledged writes; without any, the result is the leader's
   * time. The leader's time alone may be too early: it is that of the last write, and on a quiet
   * log history may no longer reach back to it.
   */
  @Override
  public HlcTimestamp timeAfter(Reply.Rows ofLeader) {
    HlcTimestamp closed = HlcTimestamp.MAX;
    for (int partition : ofLeader.confirmed().partitions()) {
      closed =
          closed.min(
              reads
                  .replicas()
                  .find(partition)
                  .map(own -> own.metadata().time().closed())
                  .orElse(HlcTimestamp.MIN));
    }
    return closed.equals(HlcTimestamp.MAX) ? ofLeader.at() : closed.max(ofLeader.at());
  }

  @Override
  public Optional<Reply.Rows> get(LocatedRow first, List<StoredKey> keys, HlcTimestamp at) {
    return read(
        first,
        at,
        open -> Iterables.concat(Iterables.transform(keys, open::writing)),
        (replica, view) -> {
          rowGets.add(keys.size());
          return view.reply(reads.rows(replica, keys, reads.storedAt(at)));
        });
  }

  @Override
  public Optional<Reply.Rows> scan(LocatedRow any, Call.Scan scan) {
    StoredKeyRange keys = scan.range().keys();
    HlcTimestamp at = scan.moment().at();
    return read(
        any,
        at,
        open -> open.writing(keys),
        (replica, view) -> {
          scans.increment();
          try (StoreSnapshot snapshot = replica.store().snapshot()) {
            Checks.require(OwnSlots.check(snapshot.metadata(), keys));
            var source =
                new RowCursor.Source(
                    snapshot,
                    replica.store().history(),
                    reads.storedAt(at),
                    /* showsTombstones= */ false);
            return view.reply(
                SnapshotReads.page(
                    new RowCursor(source, keys, scan.direction(), key -> true), scan));
          }
        });
  }

  @Override
  public Optional<List<KeyedRow>> getCopies(List<PlacedKey> keys, HlcTimestamp upTo) {
    try {
      return new OwnCopies(reads, upTo).get(keys);
    } catch (RefusedException | StoreException e) {
      return Optional.empty();
    }
  }

  @FunctionalInterface
  private interface Read {
    Reply.Rows from(PartitionReplica replica, SnapshotReads.View view) throws RefusedException;
  }

  /**
   * Runs a read if the replica has closed the time, serves the row as its home, has history back to
   * that time, and no earlier prepare writes the rows. A prepare up to that time may still commit
   * at or before it, while a later one can't.
   *
   * @param writers finds the prepares that write the rows
   */
  private Optional<Reply.Rows> read(
      LocatedRow row,
      HlcTimestamp at,
      Function<OpenTransactions, Iterable<OpenTransactions.Prepared>> writers,
      Read read) {
    PartitionReplica replica = reads.replicas().find(row.partition().id()).orElse(null);
    if (replica == null
        || !isClosed(replica, at)
        || reads.homes().check(row, replica).isPresent()) {
      return Optional.empty();
    }
    try {
      Optional<HlcTimestamp> floor = reads.findFloor(replica, row.table().id(), at);
      // A transaction that was just decided has no locks any more, but snapshots have its rows only
      // once its whole log entry is applied. areDecided checks that, even for no prepares.
      if (floor.isEmpty()
          || Iterables.any(writers.apply(replica.transactions()), each -> !each.at().isAfter(at))
          || !replica.areDecided(List.of())) {
        return Optional.empty();
      }
      Reply.Rows rows = read.from(replica, new SnapshotReads.View(at, floor.get(), Confirmed.NONE));
      // The region may have been failed over meanwhile. This is checked after the read, because the
      // process can pause at any point.
      Checks.require(reads.homes().checkFence(new Routes(row.directory())));
      return Optional.of(rows);
    } catch (RefusedException | StoreException e) {
      return Optional.empty(); // The leader meets the same, and knows what to do.
    }
  }

  /** Whether the replica has closed this time. If a follower has not, the pause for lag begins. */
  private boolean isClosed(PartitionReplica replica, HlcTimestamp at) {
    boolean isClosed = reads.isClosed(replica, at);
    if (!isClosed && !replica.isLeader()) {
      lagPause = TimeLimit.in(LAG_PAUSE, lagPause.ticker());
    }
    return isClosed;
  }
}
