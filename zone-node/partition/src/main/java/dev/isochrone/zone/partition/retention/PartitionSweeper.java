package dev.isochrone.zone.partition.retention;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Summary;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes expired data of one partition while this node leads it. Not thread-safe.
 *
 * <p>One {@link Sweep} goes through the tables a <b>slice</b> of rows at a time, and removes old
 * tombstones and conflict records, once no other region needs them. The tombstone of a multi-master
 * or moved row must stay while an older version of the row can still arrive. The {@link
 * DeletionHorizon} is the time up to which that is ruled out. To advance it, the sweeper regularly
 * asks the other regions how far they have come, which is a <b>survey</b>.
 *
 * <p>Dropped tables wait for no other region. The {@link TableClearer} removes them as a whole.
 * Below format level 4, a second sweep removes them row by row instead.
 */
public final class PartitionSweeper {
  /**
   * How often the sweep of dropped tables begins again. Changes that other regions sent before they
   * knew of the drop may arrive after a pass.
   */
  private static final Duration DROPPED_INTERVAL = Duration.ofSeconds(10);

  private static final Duration INTERVAL_MAX = Duration.ofHours(1);

  private static final Summary<ActiveRule, Long> TABLES =
      Summary.sum(rule -> rule.isDropped() ? 0 : 1);
  private static final Summary<ActiveRule, Long> MULTI_MASTER_TABLES =
      Summary.sum(rule -> rule.isDropped() || rule.policy().isEmpty() ? 0 : 1);

  private final Replica replica;
  private final IntSupplier formatLevel;
  private final TableClearer clearer;
  private final Sweep dropped;
  private final Sweep old;
  private final DeletionHorizon horizon = new DeletionHorizon();
  private final Survey survey;
  private final RetentionConfig config;
  private final Ticker ticker;

  /** The survey that is under way; null if there is none. */
  private @Nullable CompletableFuture<Optional<List<PartitionProgress>>> asked;

  private long nextSurveyNanos;

  /**
   * Creates the sweeper of a replica, which may be a follower.
   *
   * @param removed counts rows and conflict records that this node removed as the leader
   */
  public PartitionSweeper(
      Replica replica,
      IntSupplier formatLevel,
      RetentionConfig config,
      Supplier<HlcTimestamp> clock,
      Ticker ticker,
      Survey survey,
      LongAdder removed) {
    Supplier<Expiry> expiry =
        () ->
            Expiry.at(clock.get(), config, horizon.current(replica.metadata()))
                .afterSplits(replica.metadata());
    this.survey = survey;
    this.config = config;
    this.ticker = ticker;
    this.nextSurveyNanos = ticker.nanos();
    this.replica = replica;
    this.formatLevel = formatLevel;
    this.clearer = new TableClearer(replica, ticker, removed);
    this.dropped =
        new Sweep(replica, ActiveRule::isDropped, expiry, DROPPED_INTERVAL, ticker, removed);
    this.old = new Sweep(replica, this::canExpire, expiry, interval(config), ticker, removed);
  }

  /**
   * Whether a table that is not dropped can have anything that expires. It can have conflict
   * records if it is multi-master, or once the log has a freeze, because homes may then have
   * changed. A configured age of zero means "keep for ever".
   */
  private boolean canExpire(ActiveRule rule) {
    boolean mayHaveConflicts =
        rule.policy().isPresent() || replica.metadata().parts().freeze().homeVersion() > 0;
    return !rule.isDropped()
        && (!config.deletedRows().isZero() || (mayHaveConflicts && !config.conflicts().isZero()));
  }

  /**
   * The time between two passes: a tenth of the shorter of the two configured ages, and at most an
   * hour. So data stays only a little longer than configured.
   */
  private static Duration interval(RetentionConfig config) {
    Duration interval = INTERVAL_MAX;
    for (Duration age : new Duration[] {config.deletedRows(), config.conflicts()}) {
      Duration tenth = age.dividedBy(10);
      interval = age.isZero() || tenth.compareTo(interval) > 0 ? interval : tenth;
    }
    return interval;
  }

  /**
   * Reads at most a slice for each sweep, and proposes what can be removed. May wait for the disk.
   */
  public void step() {
    if (canRemove()) {
      advanceHorizon();
      old.step();
      if (FormatFeature.CLEARED_TABLES.isOn(formatLevel.getAsInt())) {
        clearer.step();
      } else {
        dropped.step();
      }
    }
  }

  /**
   * Makes an extra step while much has expired, and returns whether it did. Blocks up to the limit.
   */
  public boolean catchUp(TimeLimit limit) {
    return !limit.isExpired() && canRemove() && old.catchUp(limit);
  }

  private boolean canRemove() {
    return replica.isReadyForWrites() && !replica.store().isFull();
  }

  private void advanceHorizon() {
    PartitionMetadata metadata = replica.metadata();
    if (asked == null && ticker.nanos() - nextSurveyNanos >= 0 && needsHorizon(metadata)) {
      nextSurveyNanos = ticker.nanos() + interval(config).toNanos();
      asked = survey.ask(metadata.identity().orElseThrow());
    }
    if (asked != null && asked.isDone()) {
      asked.join().ifPresent(others -> horizon.onSurvey(metadata, others));
      asked = null;
    }
  }

  /**
   * Whether any tombstone may wait for the horizon, so that surveys are needed. Those of
   * multi-master tables do. Once the log has a freeze, rows of any table may have moved.
   */
  private boolean needsHorizon(PartitionMetadata metadata) {
    boolean hasMoves = metadata.parts().freeze().homeVersion() > 0;
    return !config.deletedRows().isZero()
        && (hasMoves ? TABLES : MULTI_MASTER_TABLES).of(metadata.parts().rules().values()) > 0;
  }
}
