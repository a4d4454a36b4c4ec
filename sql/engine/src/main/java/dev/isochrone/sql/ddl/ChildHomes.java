package dev.isochrone.sql.ddl;

import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps the rule that <b>a table with {@code home_of} has every home of its parent</b>. A table
 * with a locality has a list of the homes that its rows may have. With {@code home_of}, each row
 * takes the home of the parent row that its foreign key names, as an order takes that of its
 * customer. Without the rule, the child table would refuse the children of some parents. A table
 * gains a home by a rewrite.
 *
 * <pre>
 *   when                                   the rule holds because
 *   a table gets its locality              {@link HomeNames} includes the homes of its parent
 *   a parent gains a home                  its descendants follow in the same transaction
 *   a region leaves, or is failed over     all tables keep its name
 *   related tables get a residency         all get the regions of its domains
 *   a key is dropped or not valid          it need not hold: rows can be away from their parents
 *   a key is validated, as after an undrop the child and its descendants follow first
 * </pre>
 *
 * <p>Tables of 0.4.0 can break the rule. They refuse rows of the missing homes until their
 * locality, or that of an ancestor, is set again.
 */
final class ChildHomes {
  private final Editor editor;

  /** The OIDs of the tables on the way to the present one, because keys can form a cycle. */
  private final Set<Integer> ancestors = new HashSet<>();

  private ChildHomes(Editor editor) {
    this.editor = editor;
  }

  /** Gives the descendants of a table the homes that they lack. */
  static void followParent(Editor editor, Table parent) {
    Table now = editor.view().current(parent);
    if (now.isByRow()) {
      new ChildHomes(editor).extendChildren(now, HomeNames.of(now));
    }
  }

  /**
   * If this part of a table is a foreign key that gives homes, gives the table and its descendants
   * the homes of that key's parent.
   */
  static void followKey(Editor editor, Table child, Part part) {
    Edit view = editor.view();
    for (Reference key : view.schema().referencesFrom(view.current(child))) {
      if (key.key().equals(part)
          && key.givesHome()
          && lacksHomes(key.child(), HomeNames.of(key.parent()))) {
        new ChildHomes(editor).extend(key.child(), HomeNames.of(key.parent()));
      }
    }
  }

  private static boolean lacksHomes(Table child, HomeNames parent) {
    return !HomeNames.of(child).homes().containsAll(parent.homes());
  }

  private void extendChildren(Table parent, HomeNames names) {
    if (ancestors.add(parent.oid())) {
      editor.view().schema().referencesTo(parent).stream()
          .filter(Reference::givesHome)
          .forEach(key -> extend(editor.view().current(key.child()), names));
      ancestors.remove(parent.oid());
    }
  }

  /**
   * Gives a table and its descendants all homes of a parent. Children are rewritten before their
   * parent, so the rule also holds if each rewrite commits by itself.
   */
  private void extend(Table table, HomeNames parent) {
    if (!lacksHomes(table, parent)) {
      extendChildren(table, HomeNames.of(table));
      return;
    }
    String column = table.columns().get(table.homePosition()).field();
    Placement placement = table.spec().placement().withRule(new HomeRule.ByRegionColumn(column));
    HomeNames names = HomeNames.byRow(editor.context().store(), table, placement, List.of(parent));
    extendChildren(table, names);
    editor.run(edit -> plan(edit, edit.current(table), names.homes(), names.applyTo(placement)));
    editor.whenClosed(closed -> SequenceHomes.followHomes(closed, table));
  }

  private static void plan(Edit edit, Table table, List<String> homes, Placement placement) {
    Rewrite.planKey(
        edit,
        table,
        table.definition().withLocality(table.locality().map(own -> own.withHomes(homes))),
        placement,
        0);
    edit.notice("\"%s\" gets the homes of its parent".formatted(table.name()));
  }
}
