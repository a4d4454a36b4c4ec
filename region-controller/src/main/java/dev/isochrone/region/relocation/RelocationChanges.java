package dev.isochrone.region.relocation;

import com.google.common.collect.Maps;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.home.Relocation.Stage;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Overlaps;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies the steps of a relocation. Pure functions.
 *
 * <pre>
 *   COPY -> SWITCH -> DRAIN -> FORGET -> ENDED
 *     '------- given up -------^
 * </pre>
 *
 * <p>In COPY, the old placement is in force, and the homes also send their rows to the next
 * holders. In SWITCH, the new placement is in force, and rows change their homes. In DRAIN, former
 * holders still get the writes that were concurrent with their last ones. In FORGET, regions remove
 * the rows that they no longer hold.
 *
 * <p>Each stage but the last raises the home version, and gives it to the rules of the tables as
 * their version. So a log shows which stage its partition obeys.
 *
 * <p>A relocation's {@code shared} part is what nodes get in their directory. It has the stage, and
 * the {@code others}: the holders in the placement that is not in force, by table and by set of
 * rows. The empty key stands for all rows of a table.
 */
record RelocationChanges(GlobalDirectoryState state) {
  CommandResult<GlobalDirectoryState> apply(RelocationCommand command) {
    try {
      if (command instanceof RelocationCommand.Begin begin) {
        return CommandResult.done(begin(begin.order()));
      } else if (command instanceof RelocationCommand.Cancel cancel) {
        return CommandResult.done(cancel(cancel.id()));
      }
      RelocationCommand.Advance advance = (RelocationCommand.Advance) command;
      // The command names the stage that it ends by that stage's home version, so a late or
      // repeated command has no effect. Nor has any command while a region is leaving the cluster.
      return CommandResult.done(
          state
              .openRelocation()
              .filter(open -> open.shared().homeVersion() == advance.homeVersion())
              .filter(open -> state.departures().pending().isEmpty())
              .map(open -> advance(open, advance.time()))
              .orElse(state));
    } catch (RefusedException e) {
      return new CommandResult<>(state, Optional.of(e.refusal()));
    }
  }

  /**
   * Begins COPY. A repetition of the running order changes nothing. The order is refused if it
   * overlaps with another operation of the cluster, another relocation, or an open failover.
   *
   * <p>The relocation's id is the home version at which it begins. Only the holders of this plan
   * are kept, so its time does not matter; {@code trySwitch} plans again.
   */
  private GlobalDirectoryState begin(RelocationOrder order) throws RefusedException {
    if (state
        .openRelocation()
        .filter(open -> !open.isGivenUp() && open.order().equals(order))
        .isPresent()) {
      return state;
    }
    Checks.require(
        Operation.RELOCATE
            .check(state)
            .or(() -> Operation.RELOCATE.checkRelocation(state))
            .or(() ->
                state.homes().versions().failovers().keySet().stream()
                    .findFirst()
                    .flatMap(
                        failed -> Operation.RELOCATE.check(Overlaps.Activity.FAILOVER, failed))));
    RelocationPlan plan = RelocationPlan.of(state, order, Instant.EPOCH);
    int id = nextVersion();
    return enter(
        RelocationPlan.withoutLeftovers(state, order),
        new RelocationRecord(
            id, order, /* isGivenUp= */ false, new Relocation(Stage.COPY, id, plan.nextHolders())));
  }

  /**
   * Gives up a relocation that still copies rows. It only marks the relocation; the next {@code
   * advance} leaves COPY. {@code interrupted} sets that mark only in COPY, so a relocation that is
   * past its switch is refused. One that is marked already stays as it is.
   */
  private GlobalDirectoryState cancel(int id) throws RefusedException {
    Optional<RelocationRecord> found =
        state
            .relocation()
            .filter(last -> last.id() == id)
            .map(RelocationRecord::interrupted)
            .filter(RelocationRecord::isGivenUp);
    if (found.isEmpty()) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "relocation "
                  + id
                  + " does not copy rows any more; wait for its end, and then change the placement back")
          .asException();
    }
    return found.equals(state.relocation()) ? state : state.change(next -> next.relocation = found);
  }

  private GlobalDirectoryState advance(RelocationRecord open, Instant time) {
    return switch (open.shared().stage()) {
      case COPY -> open.isGivenUp() ? giveUp(open) : trySwitch(open, time);
      case SWITCH -> enter(open, Stage.DRAIN);
      case DRAIN -> enter(open, Stage.FORGET);
      case FORGET, ENDED -> {
        Relocation ended =
            new Relocation(Stage.ENDED, open.shared().homeVersion(), new TreeMap<>());
        yield state.change(next ->
            next.relocation =
                Optional.of(
                    new RelocationRecord(open.id(), open.order(), open.isGivenUp(), ended)));
      }
    };
  }

  /**
   * Puts the new placement in force. The directory may have changed during COPY, so this plans the
   * order again. Each set of rows in the new plan must have exactly the holders to which COPY has
   * sent it. Otherwise, or if the order is impossible by now, for example because its table was
   * dropped, the relocation is given up.
   */
  private GlobalDirectoryState trySwitch(RelocationRecord open, Instant time) {
    return RelocationPlan.find(state, open.order(), time)
        .filter(
            plan -> open.shared().others().entrySet().containsAll(plan.nextHolders().entrySet()))
        .map(plan ->
            enter(
                plan.after(),
                new RelocationRecord(
                    open.id(),
                    open.order(),
                    /* isGivenUp= */ false,
                    new Relocation(Stage.SWITCH, nextVersion(), plan.formerHolders()))))
        .orElseGet(() -> giveUp(open));
  }

  /**
   * Goes to FORGET under the old placement. That stage lists the former holders of each table, and
   * here the lists are empty, because no region stops being a holder. Each table keeps its entry
   * all the same, because only the tables with an entry take part in a stage.
   */
  private GlobalDirectoryState giveUp(RelocationRecord open) {
    Relocation forget =
        new Relocation(
            Stage.FORGET,
            nextVersion(),
            Maps.transformValues(
                open.shared().others(),
                scopes -> new TreeMap<>(Map.of(Bytes.EMPTY, new TreeSet<>()))));
    return enter(
        state, new RelocationRecord(open.id(), open.order(), /* isGivenUp= */ true, forget));
  }

  private GlobalDirectoryState enter(RelocationRecord open, Stage stage) {
    return enter(
        state,
        new RelocationRecord(
            open.id(),
            open.order(),
            open.isGivenUp(),
            new Relocation(stage, nextVersion(), open.shared().others())));
  }

  /**
   * Enters a stage: raises the home version, and gives it to the rules of the tables that take
   * part.
   *
   * @param placed the state with the placement that is in force in this stage
   */
  private GlobalDirectoryState enter(GlobalDirectoryState placed, RelocationRecord entered) {
    Relocation shared = entered.shared();
    return placed.change(next -> {
      next.homes = next.homes.with(state.homes().versions().next());
      next.tables.replaceAll((name, table) ->
          shared.covers(table.id()) ? table.relocatedAt(shared.homeVersion()) : table);
      next.relocation = Optional.of(entered);
    });
  }

  private int nextVersion() {
    return state.homes().versions().next().current();
  }
}
