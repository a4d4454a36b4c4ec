package dev.isochrone.region.homes;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.core.OperationDriver;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.HomeCommand.ChooseStandbys;
import dev.isochrone.wire.cluster.NodeStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces standbys that are away or behind, while this controller leads the global directory.
 * Commits over regions wait for the standbys, so they fail until such a standby is replaced.
 *
 * <p>The directory has a <b>choice</b> for each region: the regions that its failover avoids as
 * heirs. The standbys follow from that. Every tenth of the {@code patience}, by default each
 * second, this class asks the nodes for their status, lets a {@link StandbyPolicy} choose for each
 * region, and proposes the choices if they have changed. Thread-safe; never blocks.
 */
public final class StandbyDriver extends OperationDriver<ChooseStandbys> {
  /**
   * How long a region may lag before it counts as away: longer than an election or the restart of a
   * link.
   */
  public static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(StandbyDriver.class);

  private final DepartureCalls calls;
  private final Duration patience;
  private final Ticker ticker;
  private volatile TimeLimit pause;
  private final AtomicBoolean hasSeenFence = new AtomicBoolean();

  // Accessed by the running attempt only.
  private final Map<Region, StandbyPolicy> policies = new HashMap<>();

  /** A status is large, so one node speaks for its region for as long as it leads a partition. */
  private final Map<Region, NodeId> speakers = new HashMap<>();

  public StandbyDriver(
      ControlPlane controlPlane, DepartureCalls calls, Duration patience, Ticker ticker) {
    super(controlPlane);
    this.calls = calls;
    this.patience = patience;
    this.ticker = ticker;
    this.pause = TimeLimit.in(patience, ticker);
  }

  /**
   * Notes that DDL is waiting for regions to pass a fence. Only after such a call may the next
   * survey <b>bar</b> a region that is away. DDL then goes on without that region, which may
   * therefore lack what the DDL has written. So a barred region must not inherit rows at all,
   * whereas a region that is only avoided still inherits if no other region can.
   */
  public void onFence() {
    hasSeenFence.set(true);
  }

  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    // A survey is useful if other regions could replace a standby. That needs more than two
    // regions, a transactional table, and a format level with choices. It is also needed while the
    // directory still has a choice, which may have to end.
    if (pause.isExpired()
        && (StandbyPolicy.hasChoices(state) || !state.homes().versions().standbys().isEmpty())) {
      pause = TimeLimit.in(patience.dividedBy(10), ticker);
      attempt("the choice of standbys", () -> survey(state.directory()).thenApply(this::decide));
    }
  }

  @Override
  protected void onCommitted(ChooseStandbys command) {
    LOG.info("the choices of standbys are {}", controlPlane.global().homes().versions().standbys());
  }

  /**
   * Asks the nodes for their status. While a choice is changing from one standby to the next, it
   * asks all nodes for their full status. Otherwise a small status suffices, from each region's
   * speaker, or from all nodes of a region that has no speaker.
   */
  private CompletableFuture<List<NodeStatus>> survey(Directory directory) {
    if (directory.overrides().versions().standbys().values().stream()
        .anyMatch(StandbyChoice::isChanging)) {
      return calls.survey(directory);
    }
    Set<NodeId> asked = new HashSet<>(speakers.values());
    directory.regions().values().stream()
        .filter(region -> !speakers.containsKey(region.region()))
        .forEach(region -> asked.addAll(region.nodes().keySet()));
    return calls.sample(directory, asked::contains);
  }

  private Outcome<ChooseStandbys> decide(List<NodeStatus> nodes) {
    speakers.clear();
    nodes.stream()
        .filter(node -> node.replicas().stream().anyMatch(each -> each.leadership().leads()))
        .forEach(node -> speakers.put(node.region(), node.node()));
    GlobalDirectoryState state = controlPlane.global();
    Directory directory = state.directory();
    // canBar needs a format level with barred regions. It is also false while a staged commit is
    // decided but has not ended, because the regions for which that commit waits must stay the
    // same.
    boolean mayBar = hasSeenFence.getAndSet(false) && StandbyPolicy.canBar(state);
    SortedMap<Region, StandbyChoice> choices = new TreeMap<>();
    for (Region region : directory.regions().keySet()) {
      StandbyPolicy policy =
          policies.computeIfAbsent(region, any -> new StandbyPolicy(region, patience, ticker));
      choices.put(region, policy.choose(directory, nodes, mayBar));
    }
    // The directory has no entry for a region that avoids no heir.
    choices.values().removeIf(StandbyChoice.NONE::equals);
    return choices.equals(state.homes().versions().standbys())
        ? waitFor("a region that falls behind or catches up")
        : Outcome.done(new ChooseStandbys(state.version(), choices));
  }
}
