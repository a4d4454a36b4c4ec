package dev.isochrone.zone.sql.erasure;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.syntax.Names;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The tables and views that an erasure in one table, the root, can change. It follows the foreign
 * keys from parents to children. A child is either erased too, or <b>detached</b>: it stays, and no
 * longer refers to the parent. An <b>other owner</b> is a role other than the one that owns the
 * root. Pure.
 *
 * @param isInDomain whether this region may hold rows of a table, by its residency domain
 * @param erasesOthers whether the children in tables of other owners are erased, whatever their
 *     foreign keys say
 */
public record Reach(
    Schema schema, Table root, Predicate<TableSpec> isInDomain, boolean erasesOthers) {
  /** The classes of SQLSTATE with which a constraint, a default or their functions refuse a row. */
  private static final Pattern REFUSED_ROW = Pattern.compile("(22|23|25|2F|42|54|P0)...");

  public Reach(Schema schema, Table root, Predicate<TableSpec> isInDomain) {
    this(schema, root, isInDomain, /* erasesOthers= */ false);
  }

  /**
   * The reach with which to try again after an error; empty if there is none.
   *
   * <p>Suppose that the erasure sets a child's reference to null, and a check of the child's table
   * forbids that. If that table has another owner, this owner's constraint would keep the erased
   * key alive. So the next attempt erases the children of other owners instead.
   *
   * <p>The error does not tell which constraint has failed. So this widens the reach whenever a
   * foreign key of another owner leads to a table that can lose rows, and does not cascade yet, and
   * the error is of a class that refuses a row. A refusal of the cluster never counts.
   */
  public Optional<Reach> widenAfter(SqlException error) {
    boolean detachesOthers =
        erased().stream()
            .flatMap(parent -> schema.referencesTo(parent).stream())
            .anyMatch(each -> each.hasOtherOwnerThan(root) && actionOf(each) != Action.CASCADE);
    return detachesOthers
            && error.refusal().isEmpty()
            && REFUSED_ROW.matcher(error.state().code()).matches()
        ? Optional.of(new Reach(schema, root, isInDomain, /* erasesOthers= */ true))
        : Optional.empty();
  }

  /**
   * What the erasure does to the children of a foreign key. {@code CASCADE} erases them, and {@code
   * SET_NULL} and {@code SET_DEFAULT} detach them. {@code NO_ACTION} means that nothing was chosen.
   */
  Action actionOf(Reference reference) {
    return erasesOthers && reference.hasOtherOwnerThan(root)
        ? Action.CASCADE
        : reference.onErase(root);
  }

  List<Reference> followedFrom(Table parent) {
    return schema.referencesTo(parent).stream()
        .filter(each -> actionOf(each) == Action.CASCADE)
        .toList();
  }

  /**
   * Refuses nullable keys without an action, because their rows may belong to other people. A key
   * is mandatory if each child must have a parent.
   */
  void checkDecided() {
    List<String> keys =
        erased().stream()
            .flatMap(parent -> schema.referencesTo(parent).stream())
            .filter(each -> actionOf(each) == Action.NO_ACTION && !each.isMandatory())
            .map(each ->
                Names.quote(each.key().name())
                    + " ON "
                    + SqlObject.textOf(each.child().schema(), each.child().name()))
            .toList();
    if (!keys.isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "these foreign keys can be null, so their rows may belong to others: %s. Choose for each, as in COMMENT ON CONSTRAINT %s IS '@erase cascade', or '@erase set null'",
          String.join(", ", keys), keys.get(0));
    }
  }

  /** The tables that can lose rows. */
  Set<Table> erased() {
    return ImmutableSet.copyOf(
        Traverser.<Table>forGraph(parent -> Lists.transform(followedFrom(parent), Reference::child))
            .breadthFirst(root));
  }

  /** The tables whose rows can be erased or detached. */
  public Set<Table> changed() {
    Set<Table> all = new LinkedHashSet<>(erased());
    erased().forEach(parent -> schema.referencesTo(parent).forEach(each -> all.add(each.child())));
    return all;
  }

  /** The populated materialized views over these tables, each after the views that it reads. */
  public List<Table> views() {
    return allViews().stream().filter(Reach::isPopulated).toList();
  }

  /**
   * The materialized views over these tables that are not populated. An earlier run of the erasure
   * may have emptied them, and then failed.
   */
  List<Table> emptyViews() {
    return allViews().stream().filter(view -> !isPopulated(view)).toList();
  }

  private static boolean isPopulated(Table view) {
    return view.materialization().orElseThrow().definition().isPopulated();
  }

  /**
   * The materialized views that read the changed tables, also through other views. If the root's
   * rows lie in several residency domains, the views that this region may not hold are left out.
   */
  private List<Table> allViews() {
    Set<Table> stale = changed();
    List<Table> views = new ArrayList<>();
    // In post-order, a view comes after the views that it reads. So `stale` already has those of
    // them that the erasure changes.
    for (Table table : Traverser.forGraph(this::sourcesOf).depthFirstPostOrder(schema.tables())) {
      boolean isOfOtherDomain = Border.divides(root.spec()) && !isInDomain.test(table.spec());
      if (!isOfOtherDomain && !Collections.disjoint(sourcesOf(table), stale) && stale.add(table)) {
        views.add(table);
      }
    }
    return views;
  }

  /** The tables that a materialized view reads; empty for any other table. */
  public Set<Table> sourcesOf(Table table) {
    return table
        .materialization()
        .map(view -> schema.dependencies().sourcesOf(view.query()))
        .orElse(Set.of());
  }

  /** All stored tables, with indexes. */
  List<TableSpec> specs() {
    return changed().stream().flatMap(table -> table.specs().stream()).toList();
  }
}
