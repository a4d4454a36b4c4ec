package dev.isochrone.sql.ddl;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SequenceDefinition.Homes;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.syntax.PlacementComment;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Optional;

/**
 * Places sequences. A sequence has one counter in one region, or is <b>regional</b> and has a
 * counter in each home. A change of that placement replaces the table of its counters, and
 * continues after all former values.
 *
 * <p>The sequence of a column follows its table, its <b>owner</b>. For example, it becomes regional
 * when the table gets homes by row, so that inserts need no other region.
 */
final class SequenceHomes {

  private SequenceHomes() {}

  /** {@code ALTER SEQUENCE ... SET (...)}. */
  static void set(Editor editor, QualifiedName name, List<Option> options) {
    Edit view = editor.view();
    Sequence sequence = (Sequence) view.relation(Definition.Kind.SEQUENCE, name);
    Optional<Region> home = TableOptions.homeOfSequence(options, editor.context());
    Localities.checkIsOn(view);
    if (Temporary.has(sequence.spec())) {
      throw SqlException.notSupported("a home or locality for a temporary sequence");
    }
    Placement placement =
        Layouts.heldLike(
            sequence.spec().placement(),
            home.map(Layouts::pinned).orElseGet(() -> regional(ownerOf(view, sequence))));
    // A named home means one counter. Otherwise the sequence is regional, with the homes of its
    // owner. If it has no owner with several homes, it takes all regions that the new placement
    // allows.
    Optional<Homes> homes =
        home.isPresent()
            ? Optional.empty()
            : ownerOf(view, sequence)
                .flatMap(table -> homesOf(view, table))
                .or(() ->
                    Optional.of(
                        possibleHomes(view, Layouts.ofCounters(sequence.spec(), placement))));
    move(editor, sequence, placement, homes);
  }

  /**
   * Applies the placement that a dump has added to a sequence's comment, and returns the comment
   * without it. Any other comment is returned unchanged.
   */
  static Definition.Comment takePlacement(Editor editor, Definition.Comment comment) {
    List<Option> options =
        comment
            .text()
            .filter(any -> comment.kind() == Definition.Kind.SEQUENCE)
            .map(PlacementComment::parse)
            .orElse(List.of());
    if (options.isEmpty()) {
      return comment;
    }
    set(editor, comment.name(), options);
    return new Definition.Comment(
        comment.kind(),
        comment.name(),
        comment.column(),
        comment.constraint(),
        comment.text().map(PlacementComment::remove).filter(rest -> !rest.isEmpty()));
  }

  /**
   * Returns the placement of a regional sequence. If a restore has mapped the owner's homes to
   * other regions, the counters get the same mapping.
   */
  private static Placement regional(Optional<Table> owner) {
    HomeRule ofRows =
        owner.filter(Table::isByRow).map(table -> table.spec().placement().rule()).orElse(null);
    HomeRule rule =
        ofRows instanceof HomeRule.ByValue mapped
            ? new HomeRule.ByValue("home", mapped.regions())
            : new HomeRule.ByRegionColumn("home");
    return new Placement(TableLocality.REGIONAL_BY_ROW, rule, Partitioning.HASH);
  }

  private static Homes possibleHomes(Edit view, TableSpec table) {
    List<String> names = view.store().possibleHomes(table).stream().map(Region::name).toList();
    return new Homes(names, names.get(0));
  }

  /**
   * Places a table's sequences after a statement: those that the statement has added, or all if it
   * has changed the table's placement.
   *
   * @param before the schema before the statement
   * @param isPlaced whether the statement has changed the table's placement
   */
  static void follow(Editor editor, Table table, Schema before, boolean isPlaced) {
    Edit view = editor.view();
    Table now = view.current(table);
    if (editor.transaction().isEmpty() || Temporary.has(now.spec())) {
      return;
    }
    Placement placement = now.spec().placement();
    for (Sequence sequence : view.schema().sequencesOf(now)) {
      // The sequence gets one counter in two cases. Either the table is now pinned to one home. Or
      // the table now has residency by home but no homes by row, and the sequence is still bound to
      // one residency domain. `anchor` picks the counter's region among the table's homes, and
      // prefers this region.
      if (isPlaced
          && (placement.rule() instanceof HomeRule.Pinned
              || (placement.isResidentByHome()
                  && !now.isByRow()
                  && sequence.spec().placement().residency().isPresent()))) {
        move(editor, sequence, Layouts.anchor(placement, view.store().region()), Optional.empty());
      } else if (isPlaced || before.relation(sequence.oid()).isEmpty()) {
        followLocality(editor, sequence);
      }
    }
  }

  /** Gives the regional sequences of a table its new homes. Other sequences stay where they are. */
  static void followHomes(Editor editor, Table table) {
    Edit view = editor.view();
    for (Sequence sequence : view.schema().sequencesOf(view.current(table))) {
      if (sequence.definition().homes().isPresent() && editor.transaction().isPresent()) {
        followLocality(editor, sequence);
      }
    }
  }

  /**
   * Makes a sequence regional if its table has homes by row or is multi-master. If the sequence's
   * settings don't allow that, it stays as it is, and the client gets a notice.
   *
   * <p>If the table is pinned to one home, a sequence with one counter moves there, but only in a
   * transaction, not in an edit that takes effect at once. A sequence that is regional stays so.
   */
  static void followLocality(Editor editor, Sequence sequence) {
    Optional<Table> owner = ownerOf(editor.view(), sequence);
    Optional<Homes> homes = owner.flatMap(table -> homesOf(editor.view(), table));
    if (!withHomes(sequence, homes).suitsHomes()) {
      editor.context().notice(unsuitable(sequence));
    } else if (homes.isPresent()) {
      move(
          editor,
          sequence,
          Layouts.heldLike(owner.orElseThrow().spec().placement(), regional(owner)),
          homes);
    } else if (sequence.definition().homes().isEmpty() && editor.transaction().isPresent()) {
      owner
          .map(table -> table.spec().placement())
          .filter(rows -> rows.rule() instanceof HomeRule.Pinned)
          .ifPresent(rows ->
              move(
                  editor,
                  sequence,
                  Layouts.anchor(rows, editor.context().store().region()),
                  homes));
    }
  }

  private static Optional<Table> ownerOf(Edit view, Sequence sequence) {
    return sequence.definition().owner().flatMap(owner -> view.schema().table(owner.table()));
  }

  private static Optional<Homes> homesOf(Edit view, Table table) {
    if (table.spec().isMultiMaster()) {
      return Optional.of(possibleHomes(view, table.spec()));
    }
    return table
        .locality()
        .filter(locality -> !locality.isGlobal())
        .map(locality -> new Homes(locality.homes(), locality.anchor()));
  }

  private static SequenceDefinition withHomes(Sequence sequence, Optional<Homes> homes) {
    return sequence.definition().with(sequence.definition().setbacks(), homes);
  }

  /**
   * Gives a sequence another placement, unless it has it. Its counters start again after all values
   * that it may have handed out.
   *
   * @param homes those of a regional sequence; empty for a single counter
   */
  private static void move(
      Editor editor, Sequence sequence, Placement placement, Optional<Homes> homes) {
    if (placement.equals(sequence.spec().placement())
        && homes.equals(sequence.definition().homes())) {
      return;
    }
    Edit done =
        editor.run(edit -> {
          Sequence old = SequenceSettings.get(edit.schema(), sequence.oid());
          SequenceDefinition next = withHomes(old, homes);
          if (!next.suitsHomes()) {
            throw unsuitable(old);
          }
          edit.put(Layouts.ofCounters(old.spec(), placement), old.object().definition().with(next));
        });
    // The draft's basis has the sequence as it was before the edit. `carryOver` closes that
    // sequence, and restarts the new one after its values. `clear` lets the commit replace the old
    // counters with an empty table.
    Sequence replaced = SequenceSettings.get(done.draft().basis(), sequence.oid());
    SequenceSettings.carryOver(editor, replaced);
    editor.context().workspace().clear(replaced);
  }

  static SqlException unsuitable(Sequence sequence) {
    return SqlState.INVALID_PARAMETER_VALUE
        .error("sequence \"%s\" can't be regional with these settings", sequence.name())
        .withHint(
            "Give it NO CYCLE, a million values for each region, and an increment of at most 1024.");
  }
}
