package dev.isochrone.region.load;

import static dev.isochrone.server.FutureOutcomes.refused;
import static dev.isochrone.server.FutureOutcomes.then;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.TableCommand.SetPlacement;
import dev.isochrone.wire.traffic.Candidates;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Executes operators' requests about <b>follow-users</b>, the setting of a table that moves the
 * home of rows to the region that writes them most. A <b>candidate</b> is a group of rows that is
 * mostly written from a region other than its home. Only the leader of the global directory
 * answers. Thread-safe; never blocks.
 *
 * @param latest the candidates of all tables, as the controller has last determined them
 */
public record FollowRequests(ControlPlane controlPlane, Supplier<Candidates> latest) {
  private static final int CANDIDATES_MAX = 1_000;

  /** Replaces a table's settings, and returns the table. */
  public CompletableFuture<Outcome<TableSpec>> configure(
      ClusterId cluster, int tableId, FollowUsers settings) {
    return controlPlane.withConfirmed(
        cluster,
        state ->
            then(
                completedFuture(find(state, tableId)),
                table -> configure(cluster, table, settings)));
  }

  private CompletableFuture<Outcome<TableSpec>> configure(
      ClusterId cluster, TableSpec table, FollowUsers settings) {
    if (!table.placement().locality().isHomed() && settings.isObserved()) {
      return refused(
          Refusal.of(
              RefusalCode.NO_SINGLE_HOME,
              "all regions write the rows of " + table.label() + ", so they have no home to move"));
    }
    TableSpec.Placement placement = table.placement().with(settings);
    return controlPlane
        .change(cluster, new SetPlacement(table.name(), table.id(), placement))
        .thenApply(outcome -> outcome.flatMap(state -> find(state, table.id())));
  }

  /**
   * The candidates of a table.
   *
   * @param tableId 0 for all tables
   */
  public CompletableFuture<Outcome<Candidates>> candidates(ClusterId cluster, int tableId) {
    return controlPlane.withConfirmed(
        cluster, state -> completedFuture(candidates(state, tableId)));
  }

  private Outcome<Candidates> candidates(GlobalDirectoryState state, int tableId) {
    if (tableId != 0 && find(state, tableId) instanceof Outcome.Refused<TableSpec> refused) {
      return refused.as();
    }
    List<TableName> tables =
        state.tables().values().stream()
            .filter(table -> tableId == 0 || table.id() == tableId)
            .filter(table -> table.placement().followUsers().isObserved())
            .map(TableSpec::name)
            .toList();
    Candidates all = latest.get();
    return Outcome.done(
        new Candidates(
            all.candidates().stream()
                .filter(candidate -> tables.contains(candidate.table()))
                .limit(CANDIDATES_MAX)
                .toList(),
            tables.isEmpty()
                ? Optional.of("follow-users is off; see 'isochrone table alter --help'")
                : all.paused()));
  }

  private static Outcome<TableSpec> find(GlobalDirectoryState state, int id) {
    return state.tables().values().stream()
        .filter(table -> table.id() == id)
        .findAny()
        .map(Outcome::done)
        .orElseGet(() ->
            Outcome.refused(
                Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table with id " + id)));
  }
}
