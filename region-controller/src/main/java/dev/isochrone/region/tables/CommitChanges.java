package dev.isochrone.region.tables;

import static dev.isochrone.region.tables.DefinitionChanges.invalid;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState.Open;
import dev.isochrone.model.table.LoadState.Role;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.GlobalDraft;
import dev.isochrone.region.directory.OpenCommit;
import dev.isochrone.region.directory.Overlaps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps of a {@linkplain dev.isochrone.region.tables staged commit} to the global
 * directory. The gateway sends each step as a command, which may come late or twice. Pure
 * functions.
 *
 * <p>The gateway closes tables, and uploads its rows into hidden tables ({@code Stage}). A commit
 * with patches is then <b>decided</b>, after which it can't fail, and the gateway writes the
 * patches into their tables. The <b>seal</b> says that all rows are written, and stops strong
 * reads. The <b>publication</b> shows all changes at once. Most steps begin a fence, which must end
 * before the next step.
 *
 * <pre>
 *   phase      closed tables              hidden tables  next               after a failover
 *   OPEN       no writes                  take writes    Stage Decide Seal  rolled back
 *   SEALED     replaced: no strong reads  no writes      Publish            rolled back
 *   PATCHING   take only their patches    no writes      Seal               patch again
 *   PATCHED    changed: no strong reads   no writes      Publish            PATCHING
 * </pre>
 *
 * <p>A <b>part</b> ({@code Open}) is the share of one table in the commit: the closed table, its
 * hidden table, or both. Its role says what the hidden table is: a {@code NEW} table, a {@code
 * REPLACEMENT} that takes the closed table's place, or a {@code PATCH} with changes to it. A {@code
 * CLOSED} part has no hidden table. A part with a lock holder <b>stays open</b>: other transactions
 * may still write its table.
 *
 * <p>The gateway numbers its changes to the set of tables. {@code OpenCommit.step} is the last one
 * applied, and a command's {@code after} names the step on which it builds.
 */
public record CommitChanges(GlobalDirectoryState state, String id) {
  private static final Refusal ENDED =
      Refusal.of(
          RefusalCode.TRANSACTION_CONFLICT,
          "the transaction was rolled back, because the controllers lost touch with its node, or a region was failed over or removed");

  /** How far a commit is. */
  public enum Phase {
    /** It has not begun, or has ended long ago. */
    UNKNOWN,
    OPEN,
    SEALED,
    PATCHING,
    PATCHED,
    PUBLISHED,
    ROLLED_BACK
  }

  /**
   * The commit's phase. An ended commit has left the directory, and its outcome is known only while
   * it is among the recent requests, where {@code end} has put it.
   */
  public Phase phase() {
    OpenCommit commit = state.commits().byId().get(id);
    if (commit == null) {
      return Stream.of(Phase.ROLLED_BACK, Phase.PUBLISHED)
          .filter(end -> state.numbers().tableCreatedBy(request(end, id)).isPresent())
          .findFirst()
          .orElse(Phase.UNKNOWN);
    } else if (commit.isDecided()) {
      return commit.isSealed() ? Phase.PATCHED : Phase.PATCHING;
    }
    return commit.isSealed() ? Phase.SEALED : Phase.OPEN;
  }

  /** Whether a node must apply patches before the commit can end. */
  boolean needsNode() {
    return phase() == Phase.PATCHING && hasPatches();
  }

  private List<Open> parts() {
    return ClosedTables.parts(state.tables(), id);
  }

  private boolean hasPatches() {
    return parts().stream().anyMatch(part -> part.role() == Role.PATCH);
  }

  CommandResult<GlobalDirectoryState> apply(CommitCommand command) {
    try {
      return CommandResult.done(phase() == Phase.PUBLISHED ? state : next(command));
    } catch (RefusedException e) {
      return new CommandResult<>(state, Optional.of(e.refusal()));
    } catch (IllegalArgumentException e) {
      return state.refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  private GlobalDirectoryState next(CommitCommand command) throws RefusedException {
    OpenCommit commit = state.commits().byId().get(id);
    if (command instanceof CommitCommand.RollBack) {
      return (commit == null || commit.isDecided())
          ? state
          : state.change(next -> rollBack(next, id));
    } else if (command instanceof CommitCommand.Stage stage) {
      return stage(stage);
    } else if (commit == null) {
      throw ENDED.asException();
    } else if (command instanceof CommitCommand.Inherit inherit) {
      return phase() == Phase.OPEN ? inherit(inherit) : state;
      // A patch with stored locks may stay open until the seal. A replacement that was uploaded
      // ahead
      // would lose the writes that its open table still takes.
    } else if (parts().stream().anyMatch(part -> part.staysOpen() && part.role() != Role.PATCH)) {
      throw invalid("a table must be closed before its replacement can commit");
    } else if (command instanceof CommitCommand.Decide decide) {
      return commit.isDecided() ? state : decide(commit, decide);
    } else if (command instanceof CommitCommand.Seal seal) {
      // A seal is ignored if it is a repetition, or if the step has changed since its sender began
      // to write, as when a failover requires the patches to be applied again.
      return (commit.isSealed() || commit.step() != seal.after()) ? state : seal(commit, seal.at());
    }
    return publish(commit, (CommitCommand.Publish) command);
  }

  /**
   * Closes tables, reopens others, and creates hidden tables. A repetition of the last step changes
   * nothing. A step is refused if it does not build on the last one, or if the commit was rolled
   * back or is decided. Only a step that just closes tables begins a fence.
   */
  private GlobalDirectoryState stage(CommitCommand.Stage stage) throws RefusedException {
    Optional<OpenCommit> commit = state.commits().find(id);
    int last = commit.map(OpenCommit::step).orElse(0);
    if (last == stage.step()) {
      return state;
    } else if (last != stage.after()
        || phase() == Phase.ROLLED_BACK
        || commit.filter(OpenCommit::isDecided).isPresent()) {
      throw ENDED.asException();
    }
    Map<Integer, TableSpec> inUse = state.sqlTables().inUseById();
    List<TableSpec> closed = new ArrayList<>();
    for (int table : stage.closed()) {
      closed.add(requireClosable(inUse.get(table)));
    }
    return new ClosedTables(state)
        .add(hide(stage.hidden(), inUse))
        .change(next -> {
          closed.stream()
              .distinct()
              .filter(TableSpec::staysOpen)
              .forEach(table -> endOpenness(next, table));
          closed.forEach(table -> close(next, table.name()));
          stage.reopened().stream()
              .distinct()
              .map(inUse::get)
              .filter(table -> table != null && ClosedTables.belongsTo(id, table))
              .forEach(table -> release(next, table));
          int fence = (stage.reopened().isEmpty() && stage.hidden().isEmpty()) ? fence(next) : 0;
          next.commits =
              next.commits.with(
                  id, new OpenCommit(stage.step(), fence, /* isSealed= */ false, Optional.empty()));
        });
  }

  private TableSpec requireClosable(@Nullable TableSpec table) throws RefusedException {
    if (table == null) {
      throw DefinitionChanges.OUTDATED.asException();
    } else if (!ClosedTables.belongsTo(id, table)) {
      Checks.require(new ClosedTables(state).checkClosable(table));
    }
    return table;
  }

  /**
   * Closes a table that had stayed open to other writers. If its hidden table is a patch with
   * stored row locks, that is dropped. A replacement is kept.
   */
  private static void endOpenness(GlobalDraft next, TableSpec table) {
    if (table.hasStoredLocks()) {
      release(next, table);
    } else {
      ClosedTables.mark(next.tables, table.load().open().orElseThrow().withLockHolder(Bytes.EMPTY));
    }
  }

  /** Closes a table without a hidden table, unless it is already in a part. */
  private void close(GlobalDraft next, TableName table) {
    if (ClosedTables.get(next.tables, table).role().isEmpty()) {
      ClosedTables.mark(next.tables, new Open(id, table, 0, Role.CLOSED));
    }
  }

  /**
   * The hidden tables that a step asks for, with the next table ids. A table may get only one: it
   * must not occur twice in the step, and must be either in no part yet or merely closed.
   */
  private List<TableSpec> hide(List<CommitCommand.Hidden> all, Map<Integer, TableSpec> inUse)
      throws RefusedException {
    List<TableSpec> hidden = new ArrayList<>();
    Set<Integer> seen = new HashSet<>();
    for (CommitCommand.Hidden wanted : all) {
      int hiddenId = state.numbers().table() + hidden.size();
      boolean isNew = wanted.role() == Role.NEW;
      TableSpec table =
          isNew
              ? NewTables.first(hiddenId, wanted.table())
              : derive(requireClosable(inUse.get(wanted.table().id())), wanted);
      if (!seen.add(isNew ? table.firstId() : table.id())
          || table.role().orElse(Role.CLOSED) != Role.CLOSED) {
        throw invalid(table.label() + " can't have two hidden tables");
      }
      hidden.add(
          ClosedTables.hide(
              table,
              new Open(id, table.name(), hiddenId, wanted.role())
                  .withLockHolder(wanted.lockHolder())));
    }
    return hidden;
  }

  /** The definition of the hidden table that patches or replaces a table. */
  private TableSpec derive(TableSpec old, CommitCommand.Hidden wanted) throws RefusedException {
    TableSpec next = wanted.table();
    if (wanted.role() == Role.PATCH) {
      next = old.redefined(old.name(), next.columns(), next.attributes());
    } else if (ClosedTables.getsResidency(old, next)) {
      // The old table won't be kept, so it could not record the late writes of a failed region.
      Checks.require(
          new ClosedTables(state)
              .failedHolders(old)
              .findFirst()
              .flatMap(
                  failed -> Overlaps.Operation.LOAD.check(Overlaps.Activity.FAILOVER, failed)));
    }
    Checks.require(
        new ClosedTables(state)
            .checkSuccessor(old, next, new InheritedMoves(state, old, next)::includes));
    return ClosedTables.successor(old, next);
  }

  /**
   * Gives a replacement further moved homes. It raises the home version, so that no leader takes a
   * row before it knows the row's home.
   */
  private GlobalDirectoryState inherit(CommitCommand.Inherit inherit) throws RefusedException {
    Open part =
        parts().stream()
            .filter(
                each -> each.role() == Role.REPLACEMENT && each.hiddenId() == inherit.hiddenId())
            .findAny()
            .orElseThrow(ENDED::asException);
    List<MovedScope> moves =
        new InheritedMoves(
                state,
                ClosedTables.get(state.tables(), part.table()),
                ClosedTables.get(state.tables(), part.hiddenName()))
            .byTokens(inherit.tokens());
    return moves.isEmpty()
        ? state
        : state.change(next -> next.homes = next.homes.with(moves).withNextVersion());
  }

  /**
   * Decides the commit, and begins a fence. It tries the publication out first, because a decided
   * commit must not fail. It also closes the tables that the commit changes or drops, so that they
   * stay as they are until then.
   */
  private GlobalDirectoryState decide(OpenCommit commit, CommitCommand.Decide decide)
      throws RefusedException {
    DefinitionCommand change = decide.change();
    if (!isFenced(commit, decide.fence())) {
      throw ENDED.asException();
    }
    Publication.Plan plan = Publication.plan(state, change);
    var _ = plan.publication().applyTo(plan.state(), change.at());
    Set<Integer> ids = new HashSet<>(change.dropped());
    change.changed().forEach(table -> ids.add(table.id()));
    List<TableSpec> affected = state.sqlTables().inUse(ids);
    // An id that is not in use belongs to a dropped table, which the commit would undrop.
    if (affected.size() < ids.size()) { // A kept table can be purged at any time.
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              "an undrop can't commit together with writes; run it alone")
          .asException();
    }
    return plan.state()
        .change(next -> {
          affected.forEach(table -> close(next, table.name()));
          mark(next, id, part -> part.withDecision(change.at()));
          next.commits =
              next.commits.with(
                  id,
                  new OpenCommit(
                      commit.step(),
                      fence(next),
                      /* isSealed= */ false,
                      Optional.of(plan.publication())));
        });
  }

  /**
   * Seals the commit's hidden and changed tables, and begins a fence. An undecided commit is
   * refused while another one has decided on definitions: its publication would have to wait, and
   * so would the readers of its sealed tables.
   */
  private GlobalDirectoryState seal(OpenCommit commit, HlcTimestamp at) throws RefusedException {
    if (!commit.isDecided()) {
      Checks.require(state.commits().checkDefinable()); // Readers would have to wait for that, too.
    }
    return state.change(next -> {
      // A part without a hidden table needs no seal. The seal's time is never before the
      // decision's.
      mark(
          next,
          id,
          part ->
              part.role() == Role.CLOSED
                  ? part
                  : part.withSeal(Optional.of(at.max(part.decidedAt().orElse(at)))));
      next.commits =
          next.commits.with(
              id,
              new OpenCommit(commit.step(), fence(next), /* isSealed= */ true, commit.decision()));
    });
  }

  /**
   * Publishes a commit whose last fence has ended, and that is sealed or has no hidden tables. If
   * it is not ready, as after a failover, a decided commit stays as it is, and an undecided one is
   * refused. An undecided commit with patches is refused too, because patches are applied only
   * after a decision.
   *
   * <p>A decided commit publishes the change that its decision has stored. Any other brings its
   * change in the command.
   */
  private GlobalDirectoryState publish(OpenCommit commit, CommitCommand.Publish publish)
      throws RefusedException {
    boolean isReady =
        isFenced(commit, publish.fence())
            && (commit.isSealed() || parts().stream().allMatch(part -> part.role() == Role.CLOSED));
    if (commit.isDecided() && !isReady) {
      return state;
    } else if (!commit.isDecided() && (!isReady || hasPatches())) {
      throw ENDED.asException();
    }
    Publication.Plan plan =
        commit.decision().orElse(null) instanceof Publication decided
            ? new Publication.Plan(state, decided)
            : Publication.plan(state, publish.change());
    return plan.publication()
        .applyTo(plan.state(), publish.change().at())
        .change(next -> end(next, id, Phase.PUBLISHED));
  }

  /**
   * Interrupts all commits at the failover or removal of a region, with which acknowledged rows may
   * be lost. Decided commits must apply their patches again, and the others are rolled back.
   */
  public static void interruptAll(GlobalDraft next) {
    next.commits
        .byId()
        .forEach((id, commit) -> {
          if (commit.isDecided()) {
            unseal(next, id, commit);
          } else {
            rollBack(next, id);
          }
        });
  }

  /**
   * Takes a decided commit back to {@code PATCHING}. It raises the step, so that a late seal of the
   * earlier patching is ignored.
   */
  private static void unseal(GlobalDraft next, String id, OpenCommit decided) {
    mark(next, id, part -> part.withSeal(Optional.empty()));
    int fence = next.homes.versions().current();
    next.commits =
        next.commits.with(
            id,
            new OpenCommit(decided.step() + 1, fence, /* isSealed= */ false, decided.decision()));
  }

  /** Drops a patch whose rows have no heir, so that its commit can end. Refuses other tables. */
  static CommandResult<GlobalDirectoryState> drop(GlobalDirectoryState state, TableSpec table) {
    return new ClosedTables(state).isLostPatch(table)
        ? CommandResult.done(state.change(next -> release(next, table)))
        : new CommandResult<>(state, table.checkChangeable());
  }

  /** The same version, in which no commit has this table any more, because its rows are lost. */
  public static GlobalDirectoryState without(GlobalDirectoryState state, TableSpec table) {
    TableSpec present = state.tables().get(table.name());
    return (present != null && ClosedTables.isStaged(present))
        ? state.copy(next -> release(next, present))
        : state;
  }

  private static void release(GlobalDraft next, TableSpec table) {
    ClosedTables.release(next.tables, table.load().open().orElseThrow());
    next.forgetDroppedTables();
  }

  private static void rollBack(GlobalDraft next, String id) {
    ClosedTables.parts(next.tables, id).forEach(part -> ClosedTables.release(next.tables, part));
    next.forgetDroppedTables();
    end(next, id, Phase.ROLLED_BACK);
  }

  /** Removes the commit, and remembers its outcome among the recent requests for {@code phase}. */
  private static void end(GlobalDraft next, String id, Phase end) {
    next.commits = next.commits.without(id);
    next.numbers = next.numbers.remembering(request(end, id), 0);
  }

  private static String request(Phase end, String id) {
    return (end == Phase.PUBLISHED ? "published " : "rolled back ") + id;
  }

  private static void mark(GlobalDraft next, String id, UnaryOperator<Open> change) {
    ClosedTables.parts(next.tables, id)
        .forEach(part -> ClosedTables.mark(next.tables, change.apply(part)));
  }

  /**
   * Whether the fence that a command names as ended is the commit's present one. 0 means no fence.
   */
  private static boolean isFenced(OpenCommit commit, int fence) {
    return fence > 0 && fence == commit.fence();
  }

  /** Begins a fence, and returns its home version. */
  private static int fence(GlobalDraft next) {
    next.homes = next.homes.withNextVersion();
    return next.homes.versions().current();
  }
}
