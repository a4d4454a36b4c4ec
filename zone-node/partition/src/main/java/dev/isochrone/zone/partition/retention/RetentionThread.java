package dev.isochrone.zone.partition.retention;

import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.kv.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the <b>sweepers</b> of a node's partitions on one thread, which pauses between steps. While
 * this node leads a partition, its sweeper removes old tombstones and conflict records, a few in
 * each step.
 */
public final class RetentionThread implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RetentionThread.class);
  private static final Duration STEP = Duration.ofMillis(500);

  /**
   * After each step, the sweepers that have much left to remove take turns with extra steps for
   * this long.
   */
  private static final Duration CATCH_UP_MAX = Duration.ofMillis(250);

  private final Supplier<? extends Collection<? extends Replica>> replicas;
  private final IntSupplier formatLevel;
  private final Stalls stalls;
  private final Ticker ticker;
  private final Function<Replica, PartitionSweeper> newSweeper;
  private final ScheduledExecutorService scheduler;
  private final LongAdder removed = new LongAdder();

  /** Used by the thread only. */
  private final Map<Replica, PartitionSweeper> sweepers = new HashMap<>();

  /**
   * Starts the thread {@code "retention-" + name}.
   *
   * @param replicas the node's open replicas
   * @param formatLevel the cluster's format level. Nothing is removed until it allows {@code
   *     RETENTION}, because the first release can't read these log entries
   */
  public RetentionThread(
      String name,
      Supplier<? extends Collection<? extends Replica>> replicas,
      IntSupplier formatLevel,
      RetentionConfig config,
      Survey survey,
      HybridClock clock,
      Ticker ticker,
      Stalls stalls) {
    this.stalls = stalls;
    this.ticker = ticker;
    this.replicas = replicas;
    this.formatLevel = formatLevel;
    this.newSweeper =
        replica ->
            new PartitionSweeper(replica, formatLevel, config, clock::now, ticker, survey, removed);
    this.scheduler = Threads.scheduler("retention-" + name);
    Threads.every(scheduler, STEP, this::run);
  }

  /** The number of rows and conflict records that this node removed as a leader. Thread-safe. */
  public long removed() {
    return removed.sum();
  }

  private void run() {
    if (!FormatFeature.RETENTION.isOn(formatLevel.getAsInt())) {
      return;
    }
    Collection<? extends Replica> open = replicas.get();
    sweepers.keySet().retainAll(new HashSet<>(open));
    Deque<PartitionSweeper> behind = new ArrayDeque<>();
    for (Replica replica : open) {
      attempt(() -> {
        PartitionSweeper sweeper = sweepers.computeIfAbsent(replica, newSweeper);
        sweeper.step();
        behind.add(sweeper);
      });
    }
    TimeLimit limit = TimeLimit.in(CATCH_UP_MAX, ticker);
    while (!behind.isEmpty()) {
      PartitionSweeper sweeper = behind.remove();
      attempt(() -> {
        if (sweeper.catchUp(limit)) {
          behind.add(sweeper);
        }
      });
    }
  }

  private void attempt(Runnable step) {
    try {
      step.run();
    } catch (StoreException e) {
      // The next step tries again.
      LOG.debug("a partition can't be read now: {}", e.getMessage());
    } catch (RuntimeException e) {
      stalls.onFailure("the removal of old deletions and conflict records", e);
    }
  }

  /** Waits until the thread no longer reads a store. */
  @Override
  public void close() {
    scheduler.shutdown();
    Threads.awaitEnd(
        scheduler,
        Duration.ofSeconds(5),
        () -> LOG.warn("the removal of expired data did not stop in time"));
  }
}
