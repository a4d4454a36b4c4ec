package dev.isochrone.region.access;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.Optional;

/**
 * Creates or erases a subject, a set of rows with an encryption key of their own. Controllers of
 * the first release can't read this command.
 */
public sealed interface SubjectCommand extends GlobalDirectoryCommand.Feature {
  @Override
  default CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return this instanceof CreateSubject create
        ? create(state, create.subject())
        : result(state, state.subjects().erase(((EraseSubject) this).name()));
  }

  /** Adds a subject with its wrapped data key. */
  record CreateSubject(Subject subject) implements SubjectCommand {}

  /** Removes a subject's data key. */
  record EraseSubject(String name) implements SubjectCommand {}

  private static CommandResult<GlobalDirectoryState> create(
      GlobalDirectoryState state, Subject subject) {
    Directory directory = state.directory();
    for (SubjectScope scope : subject.scopes()) {
      Optional<TableSpec> table = directory.tableByFirstId(scope.table());
      if (table.isEmpty()) {
        return state.refused(RefusalCode.NO_SUCH_TABLE, "a table of the subject does not exist");
      } else if (directory.tables().values().stream()
          .anyMatch(other -> isCopy(other, table.get()))) {
        return state.refused(
            RefusalCode.NOT_SUPPORTED,
            table.get().name()
                + " shares its subjects with a restored copy; drop one of the two first");
      } else if (table.get().placement().isMerging()) {
        return state.refused(
            RefusalCode.NOT_SUPPORTED,
            table.get().label()
                + " has the policy merge, and encrypted rows can't merge; use the policy lww or vector");
      } else if (table.get().load().open().isPresent()) { // The hidden table may have plain rows.
        return new CommandResult<>(state, table.get().checkChangeable());
      }
      Optional<Refusal> unfit = checkTable(state, table.get());
      if (unfit.isPresent()) {
        return new CommandResult<>(state, unfit);
      }
    }
    return result(state, state.subjects().add(subject));
  }

  /**
   * Refuses a subject in a table whose rows follow from other tables, such as an index. During an
   * upgrade from 0.3.0, it also refuses tables with indexes, foreign keys or views, as that release
   * does.
   */
  static Optional<Refusal> checkTable(GlobalDirectoryState state, TableSpec table) {
    return state
        .sqlTables()
        .checkRowsCanEnd(
            table, "a subject", FormatFeature.CASCADING_ERASURES.isOn(state.formatLevel()));
  }

  /**
   * Whether another table in use has the same first id, as a restored copy does. A load gives a
   * table a new id, and its <b>first id</b> is the one that it had before. Subjects name a table by
   * its first id, so they would cover both tables.
   */
  private static boolean isCopy(TableSpec other, TableSpec table) {
    return other.firstId() == table.firstId()
        && other.id() != table.id()
        && !other.isHidden()
        && other.dropped().isEmpty();
  }

  private static CommandResult<GlobalDirectoryState> result(
      GlobalDirectoryState state, Outcome<Subjects> outcome) {
    return outcome.fold(
        subjects ->
            CommandResult.done(
                subjects.equals(state.subjects())
                    ? state
                    : state.change(next -> next.subjects = subjects)),
        refusal -> new CommandResult<>(state, Optional.of(refusal)));
  }
}
