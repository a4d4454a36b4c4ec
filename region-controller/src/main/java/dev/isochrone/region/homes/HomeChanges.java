package dev.isochrone.region.homes;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.region.homes.HomeCommand.AdvanceCut;
import dev.isochrone.region.homes.HomeCommand.ChooseStandbys;
import dev.isochrone.region.homes.HomeCommand.EndFailover;
import dev.isochrone.region.homes.HomeCommand.FailBack;
import dev.isochrone.region.homes.HomeCommand.FailOver;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.region.tables.CommitChanges;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Applies the commands that change homes: moves, failovers and failbacks, and the later steps of a
 * failover. Pure functions.
 *
 * <p>Rows move by <b>scope</b>: a key, a value of the home column, or all rows that the table's
 * rule gives to one region. Each move raises the home version, which the moved rows take as their
 * epoch. The partitions do the rest: a new home serves the rows once it has the freezes of their
 * former homes.
 *
 * <p>A failover moves all scopes of a region, and notes that region in their {@code takenFrom}. A
 * failback returns the scopes with that note. For example, after eu-west has failed over to
 * us-east, and us-east to ap-south, the list is [eu-west, us-east]. A failback of us-east leaves
 * [eu-west].
 *
 * <p>A failover has these later steps. Its cut is <b>open</b> until {@code AdvanceCut} has recorded
 * first the cut's time and then its end; in between, the heirs revert the later writes. When the
 * region is back, {@code CountRegion} makes it <b>count</b> again, which means that write concerns
 * and DDL wait for it. {@code EndFailover} then removes its mark.
 */
final class HomeChanges {
  private final GlobalDirectoryState state;
  private final MovedHomes homes;
  private final HomeScopes scopes;
  private final HomeChecks checks;

  /** The home versions with the number that a change would get. */
  private final HomeVersions next;

  HomeChanges(GlobalDirectoryState state) {
    this.state = state;
    this.homes = state.homes();
    this.scopes = new HomeScopes(state);
    this.checks = new HomeChecks(state, state.directory());
    this.next = homes.versions().next();
  }

  CommandResult<GlobalDirectoryState> apply(HomeCommand command) {
    return switch (command) {
      case MoveHome move -> once(move.request(), () -> move(move));
      case FailOver failOver -> once(failOver.request(), () -> failOver(failOver));
      case FailBack failBack -> once(failBack.request(), () -> failBack(failBack));
      case AdvanceCut advance -> advance(advance);
      case ChooseStandbys choose -> choose(choose);
      case HomeCommand.RecordLoss loss -> recordLoss(loss);
      case HomeCommand.CountRegion count -> count(count);
      default -> end((EndFailover) command);
    };
  }

  /** Makes a change, unless the history shows that this request has made it before. */
  private CommandResult<GlobalDirectoryState> once(
      HomeRequest request, Supplier<CommandResult<GlobalDirectoryState>> change) {
    return homes.changeBy(request.id()).isPresent()
        ? CommandResult.done(state)
        : unless(checks.checkFormatLevel(), change);
  }

  /**
   * Moves one scope of a table to another region. {@code present} is the narrowest scope that gives
   * the rows their home now. It can be wider than the scope that moves: a key that has never moved
   * has the home of its home value, or else that of the table's rule.
   *
   * <p>A request names the home version on which it is based. {@code checkUnmoved} refuses it if
   * the rows have moved since that version, so that a late repetition never undoes a newer move.
   */
  private CommandResult<GlobalDirectoryState> move(MoveHome move) {
    TableSpec table = state.tables().get(move.table());
    if (table == null || table.id() != move.id()) {
      return state.refused(
          RefusalCode.NO_SUCH_TABLE, "there is no table " + move.table() + " with id " + move.id());
    } else if (!table.placement().locality().isHomed()) {
      return state.refused(
          RefusalCode.NO_SINGLE_HOME,
          "all regions write the rows of " + table.label() + ", so they have no home to move");
    }
    ScopeId scope = move.path().scope();
    Optional<MovedScope> found = scopes.find(table, move.path());
    if (found.isEmpty()) {
      return state.refused(
          RefusalCode.NO_HOME,
          "the rule of %s gives these rows no home; it gives rows to %s"
              .formatted(table.label(), scopes.ruleHomes(table)));
    }
    MovedScope present = found.get();
    if (present.home().equals(move.to())) {
      return CommandResult.done(state);
    }
    return unless(
        HomeChecks.checkUnmoved(move.request(), List.of(present))
            .or(table::checkChangeable)
            .or(() -> Operation.MOVE.check(state))
            .or(() -> checks.checkMove(Operation.MOVE, table, present, move.to()))
            .or(() -> checks.checkLimit(table, scope)),
        () ->
            commit(
                next,
                withOwned(table, scopes.locate(present, move.path()), move),
                new HomeChange(
                    next.current(),
                    move.request().id(),
                    move.request().time(),
                    move.reason(),
                    Optional.of(new HomeChange.Rows(table.name(), scope)),
                    List.of(present.home()),
                    List.of(move.to()))));
  }

  /**
   * The moved rows, and the same scope of each index and sequence that can follow them. Such an
   * owned table can follow if it has the same home rule, may be changed now, and passes the checks
   * of a move itself. Otherwise its rows stay where they are, and the move is not refused for that.
   */
  private List<MovedScope> withOwned(TableSpec table, MovedScope present, MoveHome move) {
    Map<ScopeId, MovedScope> all = new LinkedHashMap<>(Map.of(move.path().scope(), present));
    for (TableSpec owned : scopes.ownedBy(table)) {
      Optional<ScopePath> path = scopes.translate(move.path().scope(), table, owned);
      path.flatMap(same -> scopes.find(owned, same))
          .filter(rows -> !rows.home().equals(move.to()) && owned.checkChangeable().isEmpty())
          .filter(rows -> checks.checkMove(Operation.MOVE, owned, rows, move.to()).isEmpty())
          .ifPresent(rows -> all.put(path.orElseThrow().scope(), rows));
    }
    return all.entrySet().stream()
        .map(each ->
            moved(
                each.getValue(),
                each.getKey(),
                move.to(),
                move.reason(),
                move.request(),
                List.of()))
        .toList();
  }

  /**
   * Gives each scope of the region to its table's heir, and marks the region as failed over. The
   * rows of a table without an heir stay. With {@code keepsAll}, the heirs revert none of the
   * region's writes; if the region's cut is open already, such a command only changes that cut.
   *
   * <p>Two checks follow the choice of heirs. First, no scope in {@code before} may have moved
   * since the home version on which the request is based. That list has the scopes that move now,
   * and those that an earlier failover has taken from this region. Second, no heir may be
   * <b>barred</b>: DDL went on while that region was away, so it may lack what the DDL wrote. With
   * {@code keepsAll}, the operator accepts that loss.
   */
  private CommandResult<GlobalDirectoryState> failOver(FailOver command) {
    Region region = command.region();
    HomeRequest request = command.request();
    Optional<Cut> open = homes.versions().openCut(region);
    if (command.keepsAll() && open.isPresent()) {
      return keepAll(open.get());
    }
    Optional<Refusal> refusal = checks.checkFailover(region, command.heir());
    if (refusal.isPresent()) {
      return new CommandResult<>(state, refusal);
    }
    List<MovedScope> before = new ArrayList<>(homes.takenFrom(region));
    List<MovedScope> after = new ArrayList<>();
    for (TableSpec table : state.tables().values()) {
      List<MovedScope> homed = scopes.homedIn(table, region);
      Optional<Region> heir =
          homed.isEmpty() ? Optional.empty() : checks.findHeir(table, region, command.heir());
      if (heir.isPresent()) {
        before.addAll(homed);
        for (MovedScope each : homed) {
          List<Region> takenFrom = new ArrayList<>(each.takenFrom());
          takenFrom.add(region);
          // If an earlier failover took these rows from the heir itself, the heir now has them
          // back. So the list ends before the heir, whose failback has nothing to undo.
          after.add(
              moved(
                  each,
                  each.scope(),
                  heir.get(),
                  MoveReason.FAILOVER,
                  request,
                  before(takenFrom, heir.get())));
        }
      }
    }
    if (after.isEmpty() && homes.isFailedOver(region)) {
      return CommandResult.done(state);
    }

    return unless(
        HomeChecks.checkUnmoved(request, before)
            .or(() -> command.keepsAll() ? Optional.empty() : checks.checkNotBarred(region, after)),
        () ->
            commit(
                mark(command, after),
                after,
                change(request, MoveReason.FAILOVER, List.of(region), homesOf(after))));
  }

  /**
   * Marks the region as failed over, and begins a cut if it loses rows of transactional tables and
   * has no open cut yet. With {@code keepsAll}, the cut gets the maximum time at once, so that no
   * write is later than the cut.
   */
  private HomeVersions mark(FailOver command, List<MovedScope> taken) {
    SortedMap<Region, Integer> open = new TreeMap<>(next.failovers());
    open.put(command.region(), next.current());
    HomeVersions marked = next.withFailovers(open);
    if (marked.openCut(command.region()).isPresent()
        || taken.stream().noneMatch(scopes::isTransactional)) {
      return marked;
    }
    Cut cut = Cut.begin(command.region(), next.current());
    return marked.with(command.keepsAll() ? cut.withTime(HlcTimestamp.MAX) : cut);
  }

  /**
   * The choices of standbys, in which all other regions <b>avoid</b> this one: it inherits their
   * rows only if no other region can. A commit over several regions leaves a copy of each region's
   * writes, an intent, with that region's standby. A failed region has missed these intents, so the
   * end of its failover must not make it a standby.
   */
  private SortedMap<Region, StandbyChoice> avoiding(Region failed) {
    SortedMap<Region, StandbyChoice> choices = new TreeMap<>(next.standbys());
    if (StandbyPolicy.hasChoices(state)) {
      for (Region other : checks.directory().regions().keySet()) {
        if (!other.equals(failed)) {
          choices.put(other, next.standbysOf(other).alsoAvoiding(failed));
        }
      }
    }
    return choices;
  }

  /**
   * Replaces the choices of standbys. The command has the version of the directory from which these
   * choices were computed, and changes nothing if the directory has changed since.
   */
  private CommandResult<GlobalDirectoryState> choose(ChooseStandbys command) {
    // The `since` of a changing choice is the home version from which on commits need both the old
    // and the new standbys. A change that begins now names the next home version there, so this
    // command must also raise the home version.
    boolean begins =
        command.choices().values().stream().anyMatch(choice -> choice.since() == next.current());
    return command.version() == state.version()
        ? commit((begins ? next : homes.versions()).withStandbys(command.choices()))
        : CommandResult.done(state);
  }

  /**
   * Records that a region has lost writes, for example by starting from older disks. All sequences
   * then jump, because the region may have forgotten values that it handed out. The record is a cut
   * that reverts nothing, and has already ended.
   */
  private CommandResult<GlobalDirectoryState> recordLoss(HomeCommand.RecordLoss loss) {
    Cut cut = Cut.begin(loss.region(), next.current()).withTime(HlcTimestamp.MAX);
    return isDue(loss)
        ? commit(next.with(cut.withEnd(loss.now().max(loss.before()))))
        : CommandResult.done(state);
  }

  /**
   * Whether the loss needs a record now. A loss that is already known needs none.
   *
   * <p>In a failed-over region, the loss means that the heirs get only a part of its late writes.
   * {@code hasGap} tells whether a record since the failover says so. While the failover's cut is
   * open, a new record would replace that cut, because both are cuts of the same region. So the
   * record waits, and the region repeats its report until the cut has ended.
   *
   * <p>Otherwise {@code hasLoss} decides. The loss is known if a cut of the region has ended at or
   * after {@code loss.before()}, the time that all lost writes precede. It also counts as known if
   * the region is failed over, which gets here only without {@code EXACT_LOSSES}. In both cases the
   * sequences have jumped already.
   */
  private boolean isDue(HomeCommand.RecordLoss loss) {
    HomeVersions versions = homes.versions();
    if (homes.isFailedOver(loss.region()) && FormatFeature.EXACT_LOSSES.isOn(state.formatLevel())) {
      return !versions.hasGap(loss.region()) && versions.openCut(loss.region()).isEmpty();
    }
    return !versions.hasLoss(loss.region(), loss.before());
  }

  /** Sets the time of an open cut to the maximum, so that the heirs revert nothing. */
  private CommandResult<GlobalDirectoryState> keepAll(Cut open) {
    Cut none = open.withTime(HlcTimestamp.MAX);
    return none.equals(open) ? CommandResult.done(state) : commit(homes.versions().with(none));
  }

  /**
   * Records the time of an open cut, or its end if it has a time already. Changes nothing if the
   * cut or the homes have changed since the heirs gave that time.
   */
  private CommandResult<GlobalDirectoryState> advance(AdvanceCut advance) {
    Cut cut = advance.cut();
    HomeVersions versions = homes.versions();
    if (versions.current() != advance.homeVersion() || !versions.openCuts().contains(cut)) {
      return CommandResult.done(state);
    }
    return commit(
        versions.with(
            cut.at().isEmpty() ? cut.withTime(advance.time()) : cut.withEnd(advance.time())));
  }

  /**
   * Notes that a failed-over region is returning, so that writes wait for it again, or takes that
   * back if {@code counts()} is false. Only a region that begins to count raises the home version.
   *
   * <p>The command names its failover by that failover's home version. It changes nothing if the
   * region's open failover is another one, or if the region is in the wanted state already.
   */
  private CommandResult<GlobalDirectoryState> count(HomeCommand.CountRegion count) {
    SortedSet<Region> returning = new TreeSet<>(next.returning());
    if (!Integer.valueOf(count.version()).equals(next.failovers().get(count.region()))
        || next.counts(count.region()) == count.counts()) {
      return CommandResult.done(state);
    } else if (!count.counts()) {
      returning.remove(count.region());
      return commit(homes.versions().withReturning(returning));
    }
    returning.add(count.region());
    return unless(Operation.END_FAILOVER.check(state), () -> commit(next.withReturning(returning)));
  }

  /**
   * Ends a failover. The command changes nothing if it names another failover than the region's
   * open one, if the cut is open, or if the region does not count again yet. The region must count
   * first so that, by the time it can inherit rows, it has every write that did not wait for it.
   *
   * <p>The end is refused during a departure: failed-over regions are no heirs, so the end could
   * change the heirs of the departing region.
   *
   * <p>If the directory lists any cut, the end raises the home version. Other regions then wait for
   * the heirs' freezes before they serve snapshots, and so also for the writes by which the heirs
   * have reverted rows.
   */
  private CommandResult<GlobalDirectoryState> end(EndFailover end) {
    if (!Integer.valueOf(end.version()).equals(homes.versions().failovers().get(end.region()))
        || homes.versions().openCut(end.region()).isPresent()
        || (FormatFeature.RETURNING_REGIONS.isOn(state.formatLevel())
            && !homes.versions().counts(end.region()))) {
      return CommandResult.done(state);
    }
    HomeVersions ended =
        homes
            .withoutFailovers(List.of(end.region()))
            .versions()
            .withStandbys(avoiding(end.region()));
    return unless(
        Operation.END_FAILOVER.check(state),
        () -> commit(ended.cuts().isEmpty() ? ended : ended.next()));
  }

  private CommandResult<GlobalDirectoryState> failBack(FailBack command) {
    Region region = command.region();
    HomeRequest request = command.request();
    List<MovedScope> taken = homes.takenFrom(region);
    Optional<Refusal> refusal = checks.checkTarget(Operation.FAIL_BACK, region);
    if (refusal.isPresent() || taken.isEmpty()) {
      return new CommandResult<>(state, refusal);
    }
    refusal = HomeChecks.checkUnmoved(request, taken).or(() -> Operation.FAIL_BACK.check(state));
    List<MovedScope> after = new ArrayList<>();
    for (MovedScope each : taken) {
      TableSpec table = checks.directory().table(each.table()).orElseThrow();
      refusal = refusal.or(() -> checks.checkMove(Operation.FAIL_BACK, table, each, region));
      List<Region> takenFrom = before(each.takenFrom(), region);
      after.add(moved(each, each.scope(), region, MoveReason.FAILBACK, request, takenFrom));
    }
    return unless(
        refusal,
        () ->
            commit(
                next,
                after,
                change(request, MoveReason.FAILBACK, homesOf(taken), List.of(region))));
  }

  private MovedScope moved(
      MovedScope present,
      ScopeId scope,
      Region to,
      MoveReason reason,
      HomeRequest request,
      List<Region> takenFrom) {
    return present.movedTo(scope, to, next.current(), reason, request.time(), takenFrom);
  }

  private HomeChange change(
      HomeRequest request, MoveReason reason, List<Region> from, List<Region> to) {
    return new HomeChange(
        next.current(), request.id(), request.time(), reason, Optional.empty(), from, to);
  }

  private CommandResult<GlobalDirectoryState> commit(
      HomeVersions versions, List<MovedScope> moved, HomeChange change) {
    return state.validated(
        state.change(draft -> {
          draft.homes = homes.with(versions, moved, change);
          if (change.reason() == MoveReason.FAILOVER) {
            draft.relocation = draft.relocation.map(RelocationRecord::interrupted);
            CommitChanges.interruptAll(draft);
          }
        }));
  }

  private CommandResult<GlobalDirectoryState> commit(HomeVersions versions) {
    return CommandResult.done(state.change(draft -> draft.homes = homes.with(versions)));
  }

  private CommandResult<GlobalDirectoryState> unless(
      Optional<Refusal> refusal, Supplier<CommandResult<GlobalDirectoryState>> change) {
    return refusal.isPresent() ? new CommandResult<>(state, refusal) : change.get();
  }

  /** The regions of a list that precede one region; all if the list lacks it. */
  private static List<Region> before(List<Region> regions, Region end) {
    return regions.stream().takeWhile(region -> !region.equals(end)).toList();
  }

  private static List<Region> homesOf(List<MovedScope> moved) {
    return moved.stream().map(MovedScope::home).distinct().sorted().toList();
  }
}
