package dev.isochrone.zone.partition.retention;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.SplitProgress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Removes the dropped tables of a partition as a whole, while this node leads it. Not thread-safe.
 *
 * <p>The partition keeps a digest over all its rows and conflict records, from which a removed
 * table's part must be subtracted. So the leader first makes the table immutable (<b>detaches</b>
 * it), then computes that part with a {@link TableSum}, and logs it in the command that clears the
 * table. The table's rule in the log records the stage, so any leader can continue.
 *
 * <pre>
 *   stage      rows and conflict records            left by
 *   dropped    links, splits and merges add some    DETACH_TABLES
 *   detached   never change; the leader sums them   CLEAR_TABLES, which has their digest
 *   cleared    go with the next flush               never
 * </pre>
 */
public final class TableClearer {
  /**
   * The least time between two DETACH commands. Each command costs a flush, so the tables that are
   * dropped within this time share their commands.
   */
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final int TABLES_PER_COMMAND_MAX = 2_000;
  private static final long STEP_BYTES_MAX = 16L << 20;

  private static final Summary<ActiveRule, SharedMap<Integer, ActiveRule>> UNCLEARED =
      Summary.byId(
          ActiveRule::tableId,
          rule -> Optional.of(rule).filter(any -> rule.isDropped() && !rule.isCleared()));

  private final Replica replica;
  private final Ticker ticker;
  private final LongAdder removed;

  private CompletableFuture<?> proposal = CompletableFuture.completedFuture(true);
  private long nextDetachNanos;

  /** The sum that the last step could not complete, by table id; at most one. */
  private Map<Integer, TableSum> unfinished = Map.of();

  /**
   * The last known value of {@code SplitProgress.partitions}. It changes with each split, which
   * takes rows of detached tables away, and so makes an unfinished sum wrong.
   */
  private int partitions;

  /**
   * Creates the clearer of a replica.
   *
   * @param removed counts removed rows and conflict records
   */
  public TableClearer(Replica replica, Ticker ticker, LongAdder removed) {
    this.replica = replica;
    this.ticker = ticker;
    this.removed = removed;
    this.nextDetachNanos = ticker.nanos();
  }

  /** Reads a bounded amount, and proposes at most one command. May wait for the disk. */
  public void step() {
    if (!proposal.isDone() || uncleared(replica.metadata()).isEmpty()) {
      return;
    }
    List<Integer> detached = tables(replica.metadata(), TableClearer::awaitsClearing);
    if (!detached.isEmpty()) {
      clear(detached);
    } else if (ticker.nanos() - nextDetachNanos >= 0) {
      detach(tables(replica.metadata(), rule -> rule.isDropped() && !rule.isDetached()));
    }
  }

  private void detach(List<Integer> tables) {
    if (!tables.isEmpty()) {
      nextDetachNanos = ticker.nanos() + INTERVAL.toNanos();
      proposal = replica.propose(new RetentionCommand.Detach(tables));
    }
  }

  /**
   * Sums detached tables from the store's flushed files, and proposes to clear those whose sums are
   * complete. The files must show the same detached tables as the log, because only then do they
   * have all rows of these tables. They must also show no split that has given slots away, but has
   * yet to move their rows to the child ({@code isForked}): the sum would count rows that are about
   * to leave. Otherwise this only requests a flush.
   *
   * <p>The command names the value of {@code partitions} at which the sums were made, and has no
   * effect if a split has changed that since.
   */
  private void clear(List<Integer> tables) {
    try (KvSnapshot engine = replica.store().flushed()) {
      if (PartitionMetadataCodec.isInstalling(engine)) {
        return;
      }
      PartitionMetadata flushed = PartitionMetadataCodec.read(engine);
      SplitProgress split = flushed.parts().split();
      if (partitions != split.partitions()) {
        partitions = split.partitions();
        unfinished = Map.of();
      }
      boolean isSplitting =
          split.transfer().filter(given -> !given.isMerge() && !given.isForked()).isPresent();
      if (!isSplitting && tables(flushed, TableClearer::awaitsClearing).equals(tables)) {
        propose(sum(tables, engine), flushed);
      } else {
        replica.store().requestFlush();
      }
    }
  }

  /** Returns the sums that this step completes. */
  private Map<Integer, TableSum> sum(List<Integer> tables, KvSnapshot engine) {
    Map<Integer, TableSum> begun = unfinished;
    unfinished = Map.of();
    Map<Integer, TableSum> complete = new TreeMap<>();
    long bytesLeft = STEP_BYTES_MAX;
    for (int table : tables) {
      TableSum sum = begun.getOrDefault(table, new TableSum(table));
      bytesLeft -= sum.advance(engine, bytesLeft);
      if (!sum.isComplete()) {
        unfinished = Map.of(table, sum);
        break;
      }
      complete.put(table, sum);
    }
    return complete;
  }

  private void propose(Map<Integer, TableSum> sums, PartitionMetadata flushed) {
    if (!sums.isEmpty()) {
      long entries = sums.values().stream().mapToLong(TableSum::entries).sum();
      proposal =
          replica
              .propose(
                  new RetentionCommand.Clear(
                      Maps.transformValues(sums, sum -> sum.digest(flushed)), partitions))
              .thenAccept(outcome -> removed.add(outcome instanceof Outcome.Done ? entries : 0));
    }
  }

  private static Collection<ActiveRule> uncleared(PartitionMetadata metadata) {
    return UNCLEARED.of(metadata.parts().rules().values()).values();
  }

  private static boolean awaitsClearing(ActiveRule rule) {
    return rule.isDetached() && !rule.isCleared();
  }

  private static List<Integer> tables(PartitionMetadata metadata, Predicate<ActiveRule> includes) {
    return uncleared(metadata).stream()
        .filter(includes)
        .limit(TABLES_PER_COMMAND_MAX)
        .map(ActiveRule::tableId)
        .toList();
  }
}
