package dev.isochrone.zone.partition.retention;

import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the tables of one partition, and removes what has expired: old tombstones, old
 * conflict records, and the rows of dropped tables. Not thread-safe.
 *
 * <p>A <b>pass</b> reads the tables one {@link Slice} at a time, which is a few rows or conflict
 * records of one table. Each pass begins a fixed time after the previous one began. A slice with
 * expired data waits until every region has passed the slice's <b>point</b>, that is, has applied
 * all changes that the partition had when the slice was read. The sweep then proposes the removal.
 * It reads no further slice meanwhile, since nothing else could be removed either.
 *
 * <p>While the partition does not change, a pass reads only the tables in which something can still
 * expire.
 */
final class Sweep {
  /**
   * Each removed row allows {@code catchUp} to read this many rows ahead of the regular steps. So a
   * sweep speeds up only while it finds much to remove.
   */
  private static final int READS_PER_REMOVAL = 16;

  private final Replica replica;
  private final Predicate<ActiveRule> includes;
  private final Supplier<Expiry> expiry;
  private final Duration interval;
  private final Ticker ticker;
  private final LongAdder removed;

  private Optional<Slice.Place> place = Optional.empty(); // Empty between two passes.

  /** The slice that is read, but whose expired data is not removed yet. */
  private @Nullable Slice waiting;

  /** The proposed removal of the waiting slice's data; null unless one is under way. */
  private @Nullable CompletableFuture<Outcome<ApplyResult.Acknowledged>> removal;

  private long passBeganNanos;

  /** How many rows extra steps may still read in this pass. */
  private long readsEarned;

  /** What the partition had when the last pass over all tables began. */
  private @Nullable Content surveyed;

  /** The tables in which that pass has found something that can expire. */
  private final Set<Integer> withCandidates = new HashSet<>();

  /** Whether the partition had the same content at the start of this pass as {@code surveyed}. */
  private boolean isUnchanged;

  /**
   * Tells whether the partition has changed between two passes.
   *
   * @param digest a checksum of the partition's rows
   * @param rules by table id, what the partition's log knows of each table, such as whether it is
   *     dropped
   */
  private record Content(Digest digest, Map<Integer, ActiveRule> rules, int homeVersion) {}

  /**
   * Creates a sweep that begins its first pass immediately.
   *
   * @param includes the tables to go through
   * @param expiry what has expired now
   * @param interval the time from the beginning of a pass to the next one
   * @param removed counts removed rows and conflict records
   */
  Sweep(
      Replica replica,
      Predicate<ActiveRule> includes,
      Supplier<Expiry> expiry,
      Duration interval,
      Ticker ticker,
      LongAdder removed) {
    this.replica = replica;
    this.includes = includes;
    this.expiry = expiry;
    this.interval = interval;
    this.ticker = ticker;
    this.removed = removed;
    this.passBeganNanos = ticker.nanos() - interval.toNanos();
  }

  /** Reads at most one slice, and proposes at most one removal. */
  void step() {
    finishRemoval();
    // Read the next slice. Read a waiting one again if a partition of another region has merged
    // since: its changes then arrive under other sequences, so the slice's point can't be compared
    // any more.
    if (waiting == null || (removal == null && waiting.point().isOutdated(replica.metadata()))) {
      waiting = read();
    }
    Slice slice = waiting;
    if (slice != null && slice.expired().size() == 0) {
      finish(slice);
    } else if (slice != null && removal == null && slice.isRemovable(replica.metadata())) {
      removal = replica.propose(slice.expired());
    }
  }

  /**
   * Makes an extra step if this pass has removed enough to pay for it. It first waits for the last
   * removal.
   *
   * @return false if the sweep is not behind, or can't go on in time
   */
  boolean catchUp(TimeLimit limit) {
    if (removal != null) {
      try {
        var _ = Uninterruptibles.getUninterruptibly(removal, limit.remaining());
      } catch (ExecutionException | TimeoutException e) {
        return false; // The next step looks at it again.
      }
      finishRemoval();
    }
    // No extra step while a slice still waits for other regions, between two passes, or before the
    // removals have earned the reads of a whole slice.
    if (waiting != null || place.isEmpty() || readsEarned < Slice.READ_MAX) {
      return false;
    }
    readsEarned -= Slice.READ_MAX;
    step();
    return true;
  }

  private void finishRemoval() {
    Slice slice = waiting;
    if (slice != null && removal != null && removal.isDone()) {
      if (removal.join() instanceof Outcome.Done) {
        removed.add(slice.expired().size());
        readsEarned += (long) READS_PER_REMOVAL * slice.expired().size();
        finish(slice);
      } // Otherwise it is proposed again. Removing a row twice changes nothing.
      removal = null;
    }
  }

  private void finish(Slice slice) {
    if (slice.hasCandidates()) {
      withCandidates.add(slice.rule().tableId());
    }
    place = slice.next().or(() -> nextTable(slice.rule().tableId() + 1));
    waiting = null;
  }

  private @Nullable Slice read() {
    long nanos = ticker.nanos();
    if (place.isEmpty() && nanos - passBeganNanos >= interval.toNanos()) {
      passBeganNanos = nanos;
      beginPass();
    }
    return place.map(from -> Slice.read(replica, from, expiry.get())).orElse(null);
  }

  private void beginPass() {
    PartitionMetadata metadata = replica.metadata();
    Content content =
        new Content(
            metadata.digest(), metadata.parts().rules(), metadata.parts().freeze().homeVersion());
    isUnchanged = content.equals(surveyed);
    if (!isUnchanged) {
      surveyed = content;
      withCandidates.clear();
    }
    readsEarned = 0;
    place = nextTable(0);
  }

  /**
   * The start of the first table with this id or a higher one that the pass must read; empty at the
   * end of the pass. If the partition is unchanged, that is only a table in which the last full
   * pass has found something that can expire.
   */
  private Optional<Slice.Place> nextTable(int from) {
    return Streams.stream(SharedMap.copyOf(replica.metadata().parts().rules()).from(from))
        .map(Map.Entry::getValue)
        .filter(rule -> !isUnchanged || withCandidates.contains(rule.tableId()))
        .filter(includes)
        .findFirst()
        .map(Slice.Place::beginOf);
  }
}
