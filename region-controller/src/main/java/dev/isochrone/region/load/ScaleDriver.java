package dev.isochrone.region.load;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.Capacity;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the nodes which resources they use while this controller leads their region, and publishes
 * the advice of the {@link ScalePolicy} on how many nodes each zone needs. One thread calls {@link
 * #advance}, which never blocks.
 */
public final class ScaleDriver {
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);

  /**
   * The nodes are asked at least this many times within {@code outAfter}, the time for which all
   * reports must ask for more nodes before the advice rises.
   */
  private static final int ROUNDS_MIN = 4;

  private final RegionNodes nodes;
  private final ReplicatedDirectory<?, RegionDirectoryState> directory;
  private final LoadCalls calls;
  private final Ticker ticker;
  private final ScalePolicy policy;
  private final long intervalNanos;

  private long askedNanos;

  /** The answers to the question that is under way; empty between questions. */
  private Optional<CompletableFuture<Map<NodeId, NodeUsage>>> reports = Optional.empty();

  public ScaleDriver(
      RegionNodes nodes,
      ReplicatedDirectory<?, RegionDirectoryState> directory,
      LoadCalls calls,
      ScaleConfig config,
      BalanceConfig balance,
      Ticker ticker) {
    this.nodes = nodes;
    this.directory = directory;
    this.calls = calls;
    this.ticker = ticker;
    this.policy = new ScalePolicy(config, balance.maySplit() && !balance.after().isZero());
    this.intervalNanos = Math.min(INTERVAL_MAX.toNanos(), config.outAfter().toNanos() / ROUNDS_MIN);
    this.askedNanos = ticker.nanos() - intervalNanos;
  }

  /** Asks the nodes, or takes their answers, if that is due. */
  public void advance() {
    RegionDirectoryState state = directory.state();
    Optional<RegionEntry> region = state.entry();
    long now = ticker.nanos();
    if (!directory.isLeader() || region.isEmpty()) {
      policy.restart();
      reports = Optional.empty();
      nodes.noteCapacity(Capacity.UNKNOWN);
    } else if (reports.isEmpty() && now - askedNanos >= intervalNanos) {
      askedNanos = now;
      reports =
          Optional.of(
              calls.usage(state.binding().orElseThrow().cluster(), region.get().nodes().values()));
    } else if (reports.isPresent() && reports.get().isDone()) {
      Map<NodeId, NodeUsage> usages = reports.get().join();
      reports = Optional.empty();
      nodes.noteCapacity(
          new Capacity(usages, policy.advise(region.get(), state.leaving(), usages, now)));
    }
  }
}
