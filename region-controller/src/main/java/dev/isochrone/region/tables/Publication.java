package dev.isochrone.region.tables;

import static dev.isochrone.region.tables.DefinitionChanges.invalid;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.LoadState.Open;
import dev.isochrone.model.table.LoadState.Role;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.OpenCommit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The end of a staged commit, in one change of the directory. It opens the closed tables, shows the
 * hidden ones, and then changes the definitions like any DDL. Once the directory has decided that a
 * commit succeeds, it stores the commit's publication until it applies it. Pure functions.
 *
 * <p>A <b>part</b> ({@code Open}) is the share of one table in the commit. Its role says what its
 * hidden table is: a {@code NEW} table, a {@code REPLACEMENT} of the closed table, or a {@code
 * PATCH} to it. "The same version" means that a method does not raise the directory's version; its
 * caller does.
 *
 * @param change has the commit's id. It creates nothing: new and replaced tables are among the
 *     changed ones, with the ids of their hidden tables
 */
public record Publication(DefinitionCommand change) implements OpenCommit.Decision {

  /** A publication, and the same version of the directory with just the hidden tables for it. */
  record Plan(GlobalDirectoryState state, Publication publication) {}

  /**
   * Translates the change that a gateway wants into a publication, in which new and replaced tables
   * have the ids of their hidden tables. A new table without uploaded rows gets a hidden table
   * here. That reserves its room in the directory, and lets failovers and removals of regions give
   * it heirs.
   */
  static Plan plan(GlobalDirectoryState state, DefinitionCommand wanted) throws RefusedException {
    Checks.require(DefinitionChanges.checkBasis(state, wanted.basis()));
    // The gateway knows a new table by the id that SQL has reserved for it, its "first id", and a
    // replaced table by its present id. These are the keys of the two maps.
    Map<Integer, Open> uploaded = new HashMap<>();
    Map<Integer, Open> replaced = new HashMap<>();
    for (Open part : ClosedTables.parts(state.tables(), wanted.requestId())) {
      if (part.role() == Role.NEW) {
        uploaded.put(ClosedTables.get(state.tables(), part.hiddenName()).firstId(), part);
      } else if (part.role() == Role.REPLACEMENT) {
        replaced.put(ClosedTables.get(state.tables(), part.table()).id(), part);
      }
    }
    List<TableSpec> changed = new ArrayList<>();
    for (TableSpec table : wanted.changed()) {
      Open part = replaced.get(table.id());
      changed.add(
          table.as(part == null ? table.id() : part.hiddenId(), table.name(), LoadState.NONE));
    }
    List<TableSpec> empty = new ArrayList<>();
    for (TableSpec table : wanted.created()) {
      Open part = uploaded.remove(table.load().firstId());
      if (part == null) {
        part =
            new Open(
                wanted.requestId(), table.name(), state.numbers().table() + empty.size(), Role.NEW);
        empty.add(ClosedTables.hide(NewTables.first(part.hiddenId(), table), part));
      }
      changed.add(table.as(part.hiddenId(), table.name(), LoadState.NONE));
    }
    if (!uploaded.isEmpty() || wanted.dropped().stream().anyMatch(replaced::containsKey)) {
      throw invalid("the commit has rows for a table that it drops, or does not create");
    }
    return new Plan(
        new ClosedTables(state).add(empty),
        new Publication(
            new DefinitionCommand(
                wanted.requestId(), 0, List.of(), changed, wanted.dropped(), wanted.at())));
  }

  @Override
  public boolean changesDefinitions() {
    return !change.isEmpty();
  }

  @Override
  public boolean canBePublishedIn(GlobalDirectoryState state) {
    try {
      var _ = applyTo(state, change.at());
      return true;
    } catch (RefusedException e) {
      return false;
    }
  }

  /**
   * Returns the same version after the publication. It takes four steps:
   *
   * <ol>
   *   <li>{@code open} ends each part, and the directory forgets the open commit.
   *   <li>The replacements take the names of the tables that they replace.
   *   <li>The definitions change as in any DDL. That also gives new tables their real names. The
   *       command's basis, a digest of the tables on which the gateway has planned, is 0 here:
   *       {@code plan} has checked the real one, and {@code define} ignores it.
   *   <li>If a replacement has bound a table to residency domains, the dropped tables that still
   *       have its values outside these domains are purged.
   * </ol>
   *
   * @param at the time of the publication; no row of the commit is later
   */
  GlobalDirectoryState applyTo(GlobalDirectoryState state, HlcTimestamp at)
      throws RefusedException {
    List<Open> parts = ClosedTables.parts(state.tables(), change.requestId());
    GlobalDirectoryState opened =
        state.copy(next -> {
          parts.forEach(part -> open(next.tables, part, at));
          next.commits = next.commits.without(change.requestId());
        });
    GlobalDirectoryState shown =
        new ClosedTables(opened)
            .replace(parts.stream().filter(part -> part.role() == Role.REPLACEMENT).toList(), at);
    DefinitionCommand dated =
        new DefinitionCommand(
            change.requestId(), 0, List.of(), change.changed(), change.dropped(), at);
    GlobalDirectoryState defined =
        change.isEmpty() ? shown : new DefinitionChanges(shown, dated).define();
    Set<Integer> bound =
        parts.stream()
            .filter(part -> getsResidency(state.tables(), part))
            .map(Open::hiddenId)
            .collect(Collectors.toSet());
    return bound.isEmpty()
        ? defined
        : new DroppedTables(defined).withoutCopiesOf(defined.sqlTables().inUse(bound));
  }

  /**
   * Whether the part replaces a table without residency by one with residency domains. The past of
   * such a table is stored outside its domains, so the publication purges it.
   */
  private static boolean getsResidency(Map<TableName, TableSpec> tables, Open part) {
    return part.role() == Role.REPLACEMENT
        && ClosedTables.getsResidency(
            ClosedTables.get(tables, part.table()), ClosedTables.get(tables, part.hiddenName()));
  }

  /**
   * Ends a part. A new table becomes visible, still under its hidden name. A replacement is only
   * prepared here, and {@code applyTo} swaps it in. Any other table opens again and loses its
   * hidden table. A patched table also notes the span of time in which the patch was applied, so
   * that reads of the past can hide a half-applied patch.
   */
  private void open(Map<TableName, TableSpec> tables, Open part, HlcTimestamp at) {
    if (part.role() == Role.NEW) {
      ClosedTables.show(tables, part, part.hiddenName(), at, /* hasLostMoves= */ false);
      return;
    }
    TableSpec old = ClosedTables.get(tables, part.table());
    if (part.role() == Role.REPLACEMENT) {
      // The hidden table's links may already have the new names of other tables, which the change
      // would rename once more. So it takes the old table's links.
      TableSpec hidden = ClosedTables.get(tables, part.hiddenName());
      tables.put(hidden.name(), hidden.with(hidden.attributes().with(old.attributes().links())));
      return;
    } else if (part.role() == Role.PATCH) {
      // The table has none of the patch as of change.at(), and all of it as of "at". sealedAt is
      // when the commit stopped strong reads of the table, and staysOpen says whether other
      // transactions could write its other rows meanwhile.
      LoadState.Span span =
          new LoadState.Span(change.at(), part.sealedAt().orElse(at), at, part.staysOpen());
      tables.put(old.name(), old.with(old.load().withPatch(span, old.attributes().history())));
    }
    ClosedTables.release(tables, part);
  }
}
