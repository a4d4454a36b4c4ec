package dev.isochrone.region.load;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.region.homes.HomeRequest;
import dev.isochrone.region.load.FollowPolicy.Move;
import dev.isochrone.wire.traffic.Candidates;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets rows follow their users while this controller leads the global directory: a table with that
 * option moves rows to the region that writes them most. The driver asks all nodes from which
 * regions their writes came, and makes the moves that the {@link FollowPolicy} decides.
 *
 * <p>It proposes most moves to the directory. A tenant of SQL can only be moved by a node, so the
 * driver asks a node to do that. One thread calls {@link #advance}, which never blocks.
 */
public final class FollowDriver {
  private static final Logger LOG = LoggerFactory.getLogger(FollowDriver.class);

  // Nodes remember the writes of ten seconds, so these intervals leave time to repeat a failed
  // round.
  private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(3);

  private static final Summary<TableSpec, SharedMap<Integer, TableSpec>> OBSERVED =
      SqlTables.select(table -> table.placement().followUsers().isObserved());
  private static final int ROUNDS_PER_PERIOD = 8;

  /** A moved home stays in the directory for good, so some room is left for operators. */
  private static final int SCOPES_MAX = DirectoryLimits.FIRST.scopes() * 3 / 4;

  private final ControlPlane controlPlane;
  private final LoadCalls calls;
  private final Ticker ticker;
  private final PhysicalClock clock;
  private final FollowPolicy policy = new FollowPolicy();
  private final WriterRounds rounds = new WriterRounds(policy);
  private long askedNanos;

  /**
   * The call in progress. It completes with the next step, which {@code advance} runs on its own
   * thread, or with nothing if the driver is idle.
   */
  private CompletableFuture<Optional<Runnable>> pending = idle();

  private volatile Candidates latest = Candidates.paused(FollowPolicy.STARTING);

  public FollowDriver(
      ControlPlane controlPlane, LoadCalls calls, Ticker ticker, PhysicalClock clock) {
    this.controlPlane = controlPlane;
    this.calls = calls;
    this.ticker = ticker;
    this.clock = clock;
    this.askedNanos = ticker.nanos();
  }

  /** The result of the last round. Thread-safe. */
  public Candidates candidates() {
    return latest;
  }

  /** Takes the next step, if one is due. */
  public void advance() {
    GlobalDirectoryState state = controlPlane.global();
    policy.observe(state.homes().versions().current(), ticker.nanos());
    Optional<Duration> interval =
        controlPlane.isGlobalLeader() ? findInterval(state) : Optional.empty();
    if (interval.isEmpty()) {
      restart();
      return;
    }
    try {
      if (pending.isDone()) {
        Optional<Runnable> next = pending.join();
        pending = idle();
        next.ifPresentOrElse(Runnable::run, () -> askIfDue(state, interval.get()));
      }
    } catch (RuntimeException e) {
      controlPlane.stalls().onFailure("the move of rows to their users", e);
      restart();
    }
  }

  private void restart() {
    rounds.restart();
    pending = idle();
    latest = Candidates.paused(FollowPolicy.STARTING);
  }

  /**
   * The time between two rounds: an eighth of the shortest period of any table, within the limits.
   * Empty if no table follows its users.
   */
  private static Optional<Duration> findInterval(GlobalDirectoryState state) {
    return OBSERVED.of(state.tables().values()).values().stream()
        .map(table -> table.placement().followUsers())
        .map(settings -> settings.period().dividedBy(ROUNDS_PER_PERIOD))
        .min(Duration::compareTo)
        .map(wish -> wish.compareTo(INTERVAL_MIN) < 0 ? INTERVAL_MIN : wish)
        .map(wish -> wish.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : wish);
  }

  private void askIfDue(GlobalDirectoryState state, Duration interval) {
    long now = ticker.nanos();
    if (now - askedNanos < interval.toNanos()) {
      return;
    }
    askedNanos = now;
    Directory directory = state.directory();
    Optional<String> obstacle = FollowPolicy.findObstacle(directory);
    if (obstacle.isPresent()) {
      rounds.restart();
      latest = Candidates.paused(obstacle.get());
      return;
    }
    List<NodeEntry> nodes =
        directory.regions().values().stream()
            .flatMap(region -> LoadCalls.serving(region).stream())
            .toList();
    List<NodeId> asked = nodes.stream().map(NodeEntry::id).toList();
    pending =
        calls
            .writers(directory.cluster().id(), nodes, rounds.since())
            .thenApply(
                answers -> Optional.of(() -> decide(new WriterRounds.Round(asked, now, answers))));
  }

  private void decide(WriterRounds.Round round) {
    GlobalDirectoryState state = controlPlane.global();
    FollowPolicy.Decision decision =
        rounds.decide(state.directory(), round, ticker.nanos(), move -> check(state, move));
    latest = decision.candidates();
    decision
        .move()
        .ifPresent(move ->
            pending =
                move.rows().isTenant()
                    ? order(state.directory(), move)
                    : propose(move, command(state, move)));
  }

  /**
   * Why a move would be refused, or would add a moved home beyond {@code SCOPES_MAX}. A tenant
   * moves without a command of the directory, so only its target is checked. Any other move is
   * tried on a copy of the directory. A move that adds no moved home passes even above the limit.
   */
  private Optional<Refusal> check(GlobalDirectoryState state, Move move) {
    if (move.rows().isTenant()) {
      return state.directory().homes(move.table()).contains(move.to())
          ? Optional.empty()
          : Optional.of(
              Refusal.of(RefusalCode.NO_HOME, move.to() + " can't be a home of this table"));
    }
    CommandResult<GlobalDirectoryState> tried = state.apply(command(state, move));
    return tried.state().homes().all().size() > Math.max(SCOPES_MAX, state.homes().all().size())
        ? Optional.of(
            Refusal.of(
                RefusalCode.TOO_LARGE,
                "the cluster has " + SCOPES_MAX + " moved homes; only an operator can add more"))
        : tried.refusal();
  }

  /**
   * The command for a move. It names the home epoch under which the rows were written, so the
   * directory refuses it if they have moved since.
   */
  private MoveHome command(GlobalDirectoryState state, Move move) {
    TableSpec table = move.table();
    return new MoveHome(
        new HomeRequest(
            "follows-users-" + state.version(),
            move.rows().epoch(),
            Instant.ofEpochMilli(clock.millis())),
        table.name(),
        table.id(),
        move.rows().path(),
        move.to(),
        MoveReason.FOLLOWS_USERS);
  }

  /**
   * Asks a node to move a tenant. Only the nodes of its home and of the target region are asked,
   * because the statements of a tenant run in its home, or in the region of their user.
   */
  private CompletableFuture<Optional<Runnable>> order(Directory directory, Move move) {
    List<NodeEntry> nodes =
        Stream.of(move.rows().home(), move.to())
            .flatMap(region -> directory.region(region).stream())
            .flatMap(region -> LoadCalls.serving(region).stream())
            .toList();
    return calls
        .moveTenant(nodes, move)
        .thenApply(hasBegun -> {
          LOG.info(
              "a tenant of {} {} its users to {}",
              move.table().name(),
              hasBegun ? "begins to follow" : "could not follow",
              move.to());
          return hasBegun
              ? Optional.of(() -> policy.onProposed(move, ticker.nanos()))
              : Optional.of(() -> policy.postpone(move));
        });
  }

  /**
   * Proposes a move to the directory. The policy is told of it even if it is refused, so that the
   * rows wait for another period before the next attempt.
   */
  private CompletableFuture<Optional<Runnable>> propose(Move move, MoveHome command) {
    return controlPlane
        .submit(command)
        .thenApply(outcome -> {
          log(command, outcome);
          return Optional.of(() -> policy.onProposed(move, ticker.nanos()));
        });
  }

  /** Names no rows: a home value is user data. */
  private static void log(MoveHome command, Outcome<?> outcome) {
    if (outcome instanceof Outcome.Refused<?> refused) {
      LOG.info(
          "rows of {} could not follow their users to {}: {}",
          command.table(),
          command.to(),
          refused.refusal().code());
    } else {
      LOG.info("rows of {} follow their users to {}", command.table(), command.to());
    }
  }

  private static CompletableFuture<Optional<Runnable>> idle() {
    return CompletableFuture.completedFuture(Optional.empty());
  }
}
