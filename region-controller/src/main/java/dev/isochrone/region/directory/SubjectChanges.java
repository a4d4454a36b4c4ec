package dev.isochrone.region.directory;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Creates and erases subjects in the global directory. Pure functions. */
record SubjectChanges(GlobalDirectoryState state) {
  CommandResult<GlobalDirectoryState> apply(GlobalDirectoryCommand.SubjectCommand command) {
    if (command instanceof GlobalDirectoryCommand.CreateSubject create) {
      return create(create.subject());
    }
    return result(state.subjects().erase(((GlobalDirectoryCommand.EraseSubject) command).name()));
  }

  private CommandResult<GlobalDirectoryState> create(Subject subject) {
    Set<Integer> tables =
        state.tables().values().stream().map(TableSpec::id).collect(Collectors.toSet());
    return subject.scopes().stream().allMatch(scope -> tables.contains(scope.table()))
        ? result(state.subjects().add(subject))
        : CommandResult.refused(
            state, RefusalCode.NO_SUCH_TABLE, "a table of the subject does not exist");
  }

  private CommandResult<GlobalDirectoryState> result(Outcome<Subjects> outcome) {
    return outcome.fold(
        subjects ->
            CommandResult.done(
                subjects.equals(state.subjects())
                    ? state
                    : state.nextVersion().subjects(subjects).build()),
        refusal -> new CommandResult<>(state, Optional.of(refusal)));
  }
}
