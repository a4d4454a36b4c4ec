package dev.isochrone.zone.health.clocks;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Tells which other regions this node can't reach, so that requests for them fail at once, instead
 * of filling an application's pool of connections. Thread-safe; never blocks.
 *
 * <pre>
 *   state      entered by                                   each tick
 *   reachable  any answer                                   does nothing
 *   silent     a missed measurement of a clock              probes the region's next node
 *   away       ten seconds of failed probes, to all nodes   probes the region's next node
 * </pre>
 */
public final class RegionWatch {
  /**
   * How long a region must be silent to count as away. A statement of SQL waits as long for a
   * leader.
   */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  /**
   * How many probes must have failed, too. Time alone proves nothing, because this node may have
   * paused.
   */
  private static final int FAILURES_MIN = 15;

  private static final class Silence {
    final TimeLimit limit;
    final AtomicInteger probes = new AtomicInteger();
    final AtomicInteger failures = new AtomicInteger();
    volatile boolean isAway;

    Silence(TimeLimit limit) {
      this.limit = limit;
    }

    /**
     * Counts a failed probe. The region is away once {@code SILENCE_MAX} has passed and at least
     * {@code FAILURES_MIN} probes have failed. A region with more nodes needs as many failures as
     * it has nodes, because the probes go to its nodes in turn, and each must have had its chance.
     */
    void onFailure(int nodeCount) {
      isAway = failures.incrementAndGet() >= Math.max(FAILURES_MIN, nodeCount) && limit.isExpired();
    }
  }

  private final Supplier<Directory> directory;
  private final Ticker ticker;
  private final RemoteClocks clocks;
  private final Map<Region, Silence> silent = new ConcurrentHashMap<>();

  public RegionWatch(Supplier<Directory> directory, Ticker ticker, RemoteClocks clocks) {
    this.directory = directory;
    this.ticker = ticker;
    this.clocks = clocks;
  }

  public boolean isAway(Region region) {
    Silence silence = silent.get(region);
    return silence != null && silence.isAway;
  }

  /** Whether the region has missed a measurement, and has not answered since. */
  public boolean isSilent(Region region) {
    return silent.containsKey(region);
  }

  public void onAnswer(Region region) {
    silent.remove(region);
  }

  void onNoAnswer(Region region) {
    silent.putIfAbsent(region, new Silence(TimeLimit.in(SILENCE_MAX, ticker)));
  }

  /** Probes one node of each silent region. */
  public void tick() {
    silent.forEach(this::probe);
  }

  private void probe(Region region, Silence silence) {
    List<NodeEntry> nodes =
        directory.get().region(region).stream()
            .flatMap(entry -> entry.nodes().values().stream())
            .toList();
    if (nodes.isEmpty()) {
      silent.remove(region);
      return;
    }
    clocks.read(
        nodes.get(Math.floorMod(silence.probes.getAndIncrement(), nodes.size())),
        answer ->
            answer.ifPresentOrElse(any -> onAnswer(region), () -> silence.onFailure(nodes.size())));
  }
}
