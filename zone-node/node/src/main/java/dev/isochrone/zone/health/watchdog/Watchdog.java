package dev.isochrone.zone.health.watchdog;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.server.Threads;
import dev.isochrone.server.diagnostics.ThreadDump;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a node's replicas once a second. It has its own thread, because the node's scheduler waits
 * for the disk and could not detect that the disk hangs. It tells three problems apart:
 *
 * <ul>
 *   <li>A <b>stuck</b> replica can't recover by itself: its Raft member has stopped, or it leads
 *       and commits none of its pending work. The first one ends the process, after a thread dump
 *       was logged.
 *   <li>A <b>waiting</b> leader makes no progress for a reason that a restart can't remove. It
 *       resigns.
 *   <li>A <b>lagging</b> replica applies no entries although some are available. It is logged once
 *       until it makes progress again.
 * </ul>
 */
public final class Watchdog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

  /**
   * A replica to monitor.
   *
   * @param sample must not block on anything that a stuck replica may hold
   * @param resign gives up the leadership; must not block either
   */
  public record Target(
      int partition, MemberId self, Supplier<ProgressSample> sample, Runnable resign) {}

  /**
   * Records that a replica is stuck and ends the process. Called once, on threads of the watchdog.
   */
  public interface StuckReplicaHandler {
    /**
     * Durably records that the process ends. May block; the watchdog waits for a limited time only.
     */
    void record(PartitionStuckException reason) throws IOException;

    /** Ends the process, or notifies its owner. */
    void terminate(PartitionStuckException reason);
  }

  /** The monitoring state of one replica. */
  private record Monitor(
      Target target, ProgressMonitor progress, StallTimer<Boolean> disconnected) {}

  /**
   * The members of a partition that can't be reached, as this node's replica knows.
   *
   * @param leaderless for how long this replica has neither led nor heard a leader
   * @param silentMembers if this replica leads: the members that do not respond, and for how long
   */
  public record Missing(Duration leaderless, SortedMap<MemberId, Duration> silentMembers) {
    private static final Missing NONE = new Missing(Duration.ZERO, Collections.emptySortedMap());
  }

  private final Supplier<List<Target>> replicas;
  private final WatchdogConfig config;
  private final Ticker ticker;
  private final StuckReplicaHandler stuckReplicaHandler;
  private final ScheduledExecutorService scheduler;
  private final Map<Integer, SortedMap<MemberId, Duration>> laggingMembers =
      new ConcurrentHashMap<>();
  private final Map<Integer, Missing> missing = new ConcurrentHashMap<>();

  // Accessed by the watchdog's thread only.
  private Map<Target, Monitor> monitors = Map.of();
  private boolean isTerminating;
  private boolean hasSampleFailed;

  private Watchdog(
      Supplier<List<Target>> replicas,
      WatchdogConfig config,
      Ticker ticker,
      StuckReplicaHandler stuckReplicaHandler,
      String name) {
    this.replicas = replicas;
    this.config = config;
    this.ticker = ticker;
    this.stuckReplicaHandler = stuckReplicaHandler;
    this.scheduler = Threads.scheduler(name);
  }

  /**
   * Starts the watchdog.
   *
   * @param name the name of its thread
   * @param replicas the replicas to monitor now; the same objects for as long as they are open
   */
  public static Watchdog start(
      String name,
      Supplier<List<Target>> replicas,
      WatchdogConfig config,
      Ticker ticker,
      StuckReplicaHandler stuckReplicaHandler) {

    Watchdog watchdog = new Watchdog(replicas, config, ticker, stuckReplicaHandler, name);
    Threads.every(watchdog.scheduler, config.interval(), watchdog::checkAll);
    return watchdog;
  }

  /**
   * The members of a partition that make no progress although entries are available, and for how
   * long: this node's own or, if it leads, responsive followers. Thread-safe.
   */
  public SortedMap<MemberId, Duration> laggingMembers(int partition) {
    return laggingMembers.getOrDefault(partition, Collections.emptySortedMap());
  }

  /** The members of a partition that were unreachable at the last check. Thread-safe. */
  public Missing missing(int partition) {
    return missing.getOrDefault(partition, Missing.NONE);
  }

  /** Stops monitoring. Must be called before replicas are stopped on purpose. Idempotent. */
  @Override
  public void close() {
    scheduler.shutdownNow();
    Threads.awaitEnd(
        scheduler, config.exitRecordMax(), () -> LOG.warn("the watchdog did not stop in time"));
  }

  private void checkAll() {
    Map<Target, Monitor> before = monitors;
    monitors =
        replicas.get().stream()
            .collect(
                Collectors.toMap(
                    target -> target, target -> before.getOrDefault(target, monitor(target))));
    Set<Integer> partitions =
        monitors.keySet().stream().map(Target::partition).collect(Collectors.toSet());
    missing.keySet().retainAll(partitions);
    laggingMembers.keySet().retainAll(partitions);
    for (Monitor monitor : monitors.values()) {
      if (!isTerminating) {
        check(monitor);
      }
    }
  }

  private Monitor monitor(Target target) {
    return new Monitor(target, new ProgressMonitor(target.self(), config), new StallTimer<>());
  }

  private void check(Monitor monitor) {
    ProgressSample sample;
    try {
      sample = monitor.target().sample().get();
      hasSampleFailed = false;
    } catch (RuntimeException e) {
      if (!hasSampleFailed) {
        LOG.warn(
            "partition {}: could not read the progress of the replica",
            monitor.target().partition(),
            e);
      }
      hasSampleFailed = true;
      return;
    }
    long now = ticker.nanos();
    missing.put(monitor.target().partition(), missing(monitor, now, sample.memberStatus().role()));
    ReplicaHealth health = monitor.progress().check(now, sample);
    switch (health) {
      case ReplicaHealth.Stuck stuck -> {
        isTerminating = true;
        terminate(
            new PartitionStuckException(
                monitor.target().partition(), stuck, sample.memberStatus()));
      }
      case ReplicaHealth.Waiting waiting -> {
        LOG.warn(
            "partition {}: this leader resigns, because it has waited {} s for {}",
            monitor.target().partition(),
            waiting.since().toSeconds(),
            waiting.awaited());
        monitor.target().resign().run();
      }
      case ReplicaHealth.Lagging lagging ->
          updateLagging(monitor.target().partition(), lagging.members());
      case ReplicaHealth.Healthy _ ->
          updateLagging(monitor.target().partition(), Collections.emptySortedMap());
      default -> throw new AssertionError(health);
    }
  }

  private static Missing missing(Monitor monitor, long now, MemberStatus.Role role) {
    boolean isDisconnected = role instanceof MemberStatus.Disconnected;
    long nanos = monitor.disconnected().unchangedFor(now, isDisconnected ? Boolean.TRUE : null);
    // A replica without a leader reports at least a millisecond, because zero means that it has
    // one.
    return new Missing(
        isDisconnected ? Duration.ofNanos(Math.max(1_000_000, nanos)) : Duration.ZERO,
        role instanceof MemberStatus.Leader leader
            ? leader.unresponsive()
            : Collections.emptySortedMap());
  }

  private void updateLagging(int partition, SortedMap<MemberId, Duration> current) {
    SortedMap<MemberId, Duration> before = laggingMembers(partition);
    laggingMembers.put(partition, current);
    for (Map.Entry<MemberId, Duration> entry : current.entrySet()) {
      if (!before.containsKey(entry.getKey())) {
        LOG.warn(
            "partition {}: {} has applied no log entries for {} s although more are available; restart"
                + " that node if it does not recover, unless 'isochrone status' shows that it fetches a state",
            partition,
            entry.getKey(),
            entry.getValue().toSeconds());
      }
    }
    SortedMap<MemberId, Duration> recovered = new TreeMap<>(before);
    recovered.keySet().removeAll(current.keySet());
    recovered
        .keySet()
        .forEach(
            member -> LOG.info("partition {}: {} applies log entries again", partition, member));
  }

  /**
   * Logs and records the exit on another thread, because both may block, and waits for a limited
   * time.
   */
  private void terminate(PartitionStuckException reason) {
    Thread recorder = Threads.daemon("watchdog-last-words", () -> logAndRecord(reason));
    recorder.start();
    try {
      recorder.join(config.exitRecordMax().toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    stuckReplicaHandler.terminate(reason);
  }

  private void logAndRecord(PartitionStuckException reason) {
    LOG.error("{}; terminating the process. Thread dump:", reason.getMessage());
    LOG.error("{}", ThreadDump.capture(config.dumpCharsMax()));
    try {
      stuckReplicaHandler.record(reason);
    } catch (IOException e) {
      LOG.warn("could not record this exit of the watchdog", e);
    }
  }
}
