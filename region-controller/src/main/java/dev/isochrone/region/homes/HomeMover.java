package dev.isochrone.region.homes;

import static dev.isochrone.server.FutureOutcomes.refused;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableName;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.wire.home.HomeListing;
import dev.isochrone.wire.home.ScopeMove;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Executes requests to move homes. A move is one change of the global directory; the controllers do
 * not wait for the partitions to hand the rows over. Thread-safe; never blocks.
 */
public record HomeMover(ControlPlane controlPlane, PhysicalClock clock) {
  private static final Comparator<MovedScope> WIDER_FIRST =
      Comparator.comparing(MovedScope::table)
          .thenComparing(moved -> moved.scope().kind(), Comparator.reverseOrder())
          .thenComparing(moved -> moved.scope().toString());

  /** Checks the move and, unless it is a dry run, commits it. Only the leader answers. */
  public CompletableFuture<Outcome<HomeMove>> move(ClusterId cluster, ScopeMove move) {
    return controlPlane.withConfirmed(cluster, state -> move(state, move));
  }

  /** The moved homes and the history of one table, or of all. Only the leader answers. */
  public CompletableFuture<Outcome<HomeListing>> list(
      ClusterId cluster, Optional<TableName> table) {
    return controlPlane.withConfirmed(cluster, state -> completedFuture(list(state, table)));
  }

  /**
   * Applies the command to a copy of the state first. A command that is refused or changes nothing
   * then never reaches the log. That matters during an upgrade: a controller of the first release
   * may still read the log, and stops at an entry that it can't decode.
   */
  private CompletableFuture<Outcome<HomeMove>> move(GlobalDirectoryState state, ScopeMove move) {
    HomeRequest request;
    try {
      request =
          new HomeRequest(
              move.requestId(),
              move.homeVersion().orElse(state.homes().versions().current()),
              Instant.ofEpochMilli(clock.millis()));
    } catch (IllegalArgumentException e) {
      return refused(Refusal.of(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
    }
    MoveHome command =
        new MoveHome(request, move.table(), move.tableId(), move.path(), move.to(), move.reason());
    CommandResult<GlobalDirectoryState> tried = state.apply(command);
    if (tried.refusal().isPresent()) {
      return refused(tried.refusal().get());
    } else if (move.isDryRun() || tried.state().version() == state.version()) {
      return completedFuture(result(tried.state(), move, state.homes().versions().current()));
    }
    return controlPlane
        .submit(command)
        .thenApply(outcome ->
            outcome.flatMap(after -> result(after, move, after.homes().versions().current())));
  }

  /**
   * The answer to a request, from the change that the state's history has for its request id.
   * Without such a change, the rows were already in their new home. A change of other rows, or to
   * another home, shows that the caller has used the id before for a different request.
   *
   * @param committed the newest home version that exists. The state of a dry run is one ahead of
   *     it, so the answer names no version above this one
   */
  private static Outcome<HomeMove> result(
      GlobalDirectoryState state, ScopeMove move, int committed) {
    ScopeId scope = move.path().scope();
    Optional<HomeChange> change = state.homes().changeBy(move.requestId());
    if (change.isEmpty()) {
      return Outcome.done(new HomeMove(move.table(), scope, move.to(), move.to(), committed));
    } else if (!change.get().rows().equals(Optional.of(new HomeChange.Rows(move.table(), scope)))
        || !change.get().to().equals(List.of(move.to()))) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "another change of homes had the request id "
                  + move.requestId()
                  + "; use a new one"));
    }
    int version = Math.min(change.get().version(), committed);
    return Outcome.done(
        new HomeMove(move.table(), scope, change.get().from().get(0), move.to(), version));
  }

  private static Outcome<HomeListing> list(GlobalDirectoryState state, Optional<TableName> table) {
    if (table.isPresent() && !state.tables().containsKey(table.get())) {
      return Outcome.refused(
          Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table " + table.get()));
    }
    Predicate<TableName> isWanted = name -> table.map(name::equals).orElse(true);
    return Outcome.done(
        new HomeListing(
            state.tables().values().stream()
                .filter(each -> isWanted.test(each.name()))
                .flatMap(each -> new HomeScopes(state).moved(each).values().stream())
                .sorted(WIDER_FIRST)
                .toList(),
            state.homes().history().stream()
                .filter(
                    change -> change.rows().map(rows -> isWanted.test(rows.table())).orElse(true))
                .toList()));
  }
}
