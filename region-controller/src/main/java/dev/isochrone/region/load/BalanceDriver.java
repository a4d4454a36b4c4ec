package dev.isochrone.region.load;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.wire.cluster.LeaderOrder;
import dev.isochrone.wire.traffic.NodeLoad;
import dev.isochrone.wire.traffic.NodeUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evens out the load of a region while this controller leads it. In each <b>round</b>, it asks the
 * nodes what they serve, and takes the step that the {@link BalancePolicy} decides, if any. One
 * thread calls {@link #advance}, which never blocks.
 *
 * <p>Partitions on the same nodes share a Raft log, and so a leader. A step gives a log another
 * leader, gives some partitions a log of their own, splits a partition, or merges two.
 */
public final class BalanceDriver {
  private static final Logger LOG = LoggerFactory.getLogger(BalanceDriver.class);

  /** The longest time between two rounds, which is the time that a node's report covers. */
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(10);

  /**
   * At least so many rounds fall into {@code BalanceConfig.after}, the time for which a step must
   * stay worthwhile.
   */
  private static final int ROUNDS_MIN = 4;

  private final ControlPlane controlPlane;
  private final RegionNodes nodes;
  private final ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> directory;
  private final LoadCalls calls;
  private final Ticker ticker;
  private final BalancePolicy policy;

  /** Zero if the load is left as it is. */
  private final long intervalNanos;

  private long askedNanos;

  /** The nodes' answers in the present round; empty between rounds. */
  private Optional<CompletableFuture<Map<NodeId, NodeLoad>>> reports = Optional.empty();

  public BalanceDriver(
      ControlPlane controlPlane,
      RegionNodes nodes,
      ReplicatedDirectory<RegionDirectoryCommand, RegionDirectoryState> directory,
      LoadCalls calls,
      BalanceConfig config,
      Ticker ticker) {
    this.controlPlane = controlPlane;
    this.nodes = nodes;
    this.directory = directory;
    this.calls = calls;
    this.ticker = ticker;
    this.policy = new BalancePolicy(config);
    this.intervalNanos = Math.min(INTERVAL_MAX.toNanos(), config.after().toNanos() / ROUNDS_MIN);
    this.askedNanos = ticker.nanos();
  }

  /** Takes the next step, if one is due. */
  public void advance() {
    RegionDirectoryState state = directory.state();
    Optional<RegionEntry> region = isCalm(state) ? state.entry() : Optional.empty();
    try {
      if (region.isEmpty()) {
        restart();
      } else {
        advance(state.binding().orElseThrow().cluster(), region.get());
      }
    } catch (RuntimeException e) {
      controlPlane.stalls().onFailure("the balancing of load", e);
      restart();
    }
  }

  /**
   * Whether load may be balanced now: balancing is on, this controller leads the region, no region
   * is failed over or departing, no log moves, and no node with partitions is being drained.
   */
  private boolean isCalm(RegionDirectoryState state) {
    return intervalNanos > 0
        && directory.isLeader()
        && FormatFeature.BALANCING.isOn(controlPlane.global().formatLevel())
        && controlPlane.global().departures().pending().isEmpty()
        && controlPlane.global().homes().versions().failovers().isEmpty()
        && state.moves().isEmpty()
        && state.entry().stream()
            .flatMap(region -> LoadCalls.serving(region).stream())
            .noneMatch(node -> state.leaving().contains(node.id()));
  }

  /**
   * Drops the present round, the planned step and the notes for operators, so that the waiting time
   * of a step begins again.
   */
  private void restart() {
    policy.restart();
    reports = Optional.empty();
    nodes.noteLoad(List.of());
  }

  /**
   * Begins a round if the interval has passed, or ends the present round once the nodes have
   * answered. Reports that were asked for more than {@code INTERVAL_MAX} ago count as missing. The
   * policy then decides nothing, and the waiting time of its planned step begins again.
   */
  private void advance(ClusterId cluster, RegionEntry region) {
    long now = ticker.nanos();
    if (reports.isEmpty() && now - askedNanos >= intervalNanos) {
      askedNanos = now;
      reports = Optional.of(calls.partitions(cluster, LoadCalls.serving(region)));
    } else if (reports.isPresent() && reports.get().isDone()) {
      boolean isFresh = now - askedNanos <= INTERVAL_MAX.toNanos();
      BalancePolicy.Decision decision =
          policy.decide(region, isFresh ? reports.get().join() : Map.of(), usages(), now);
      reports = Optional.empty();
      nodes.noteLoad(decision.notes());
      decision.step().ifPresent(step -> take(cluster, region, step));
    }
  }

  /**
   * What the nodes that are not leaving use of their machines. It is empty below the format level
   * at which a split copies rows before it hands them over. That keeps the policy from splitting,
   * which would pause the rows for the whole copy.
   */
  private Map<NodeId, NodeUsage> usages() {
    Set<NodeId> leaving = directory.state().leaving();
    return FormatFeature.COPIES_BEFORE_HAND_OVERS.isOn(controlPlane.global().formatLevel())
        ? Maps.filterKeys(nodes.capacity().usages(), node -> !leaving.contains(node))
        : Map.of();
  }

  /**
   * Starts a step without waiting for its result. A transfer can name a second log that goes the
   * other way in exchange, which is transferred only after the first one has succeeded.
   */
  private void take(ClusterId cluster, RegionEntry region, BalancePolicy.Step step) {
    if (step instanceof BalancePolicy.Transfer transfer) {
      var _ =
          transfer(region, transfer.log(), transfer.from(), transfer.to())
              .thenCompose(isDone ->
                  isDone && transfer.inExchange().isPresent()
                      ? transfer(
                          region, transfer.inExchange().getAsInt(), transfer.to(), transfer.from())
                      : CompletableFuture.completedFuture(isDone));
    } else if (step instanceof BalancePolicy.Split split) {
      var command = new LayoutCommand.SplitPartition(split.partition(), split.number());
      log(split.partition(), "split", nodes.split(cluster, command, /* isDryRun= */ false));
    } else if (step instanceof BalancePolicy.Divide divide) {
      var command = new LayoutCommand.DivideLog(divide.log(), divide.partitions());
      log(divide.partitions().first(), "given a log", nodes.change(cluster, command));
    } else if (step instanceof BalancePolicy.Merge merge) {
      var command = new LayoutCommand.MergePartition(merge.partition());
      log(merge.partition(), "merged", nodes.merge(cluster, command, /* isDryRun= */ false));
    }
  }

  private static <T> void log(int partition, String verb, CompletableFuture<Outcome<T>> answer) {
    var _ =
        answer.thenAccept(outcome ->
            LOG.info(
                "partition {} {}",
                partition,
                outcome.<String>fold(
                    done -> "is " + verb,
                    refusal -> "can't be " + verb + ": " + refusal.message())));
  }

  private CompletableFuture<Boolean> transfer(RegionEntry region, int log, NodeId from, NodeId to) {
    LOG.info("log {}: {} shall lead it in place of {}, to even out the load", log, to, from);
    NodeEntry leader = Optional.ofNullable(region.nodes().get(from)).orElseThrow();
    return calls.transfer(leader, new LeaderOrder(region.region(), log, to));
  }
}
