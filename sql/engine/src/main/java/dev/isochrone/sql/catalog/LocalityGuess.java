package dev.isochrone.sql.catalog;

import dev.isochrone.sql.advice.Choice;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Guesses localities from foreign keys and names. The guess is where the search for the best
 * localities starts.
 *
 * <p>A table with a name such as {@code customers} has the tenants, and gets homes by row. Its
 * children, such as {@code orders}, follow it. The tables to which they only refer, such as {@code
 * products}, become global.
 */
final class LocalityGuess {
  /**
   * Patterns for the usual names of a tenants' table. An earlier match wins, because such a table
   * tends to own those with later names.
   */
  private static final List<String> TENANTS =
      List.of("tenants?", "organi[sz]ations?", "compan(y|ies)", "workspaces?", "customers?");

  private final Map<Integer, Choice> choices = new HashMap<>();
  private final Predicate<Table> isWritten;
  private final int tenants;

  /**
   * Lets each table belong to the parent of its strongest foreign key, its <b>owner</b>. A table is
   * <b>shared</b> if it is reference data for other tables, such as products for orders.
   */
  private final TableTrees trees;

  /**
   * Guesses for tables that have a locality or may get one.
   *
   * @param keys the foreign keys among these tables
   * @param isWritten whether the application writes a table, beyond filling it once
   * @param named the OID of the tenants' table if the user has named it, and else 0
   */
  LocalityGuess(List<Table> tables, List<Reference> keys, Predicate<Table> isWritten, int named) {
    this.isWritten = isWritten;
    tenants = named != 0 ? named : findTenants(keys);
    trees = new TableTrees(keys, isWritten, tenants);
    tables.stream()
        .filter(table -> trees.ownerOf(table).isEmpty())
        .forEach(root -> addTree(root, Optional.empty()));
  }

  /**
   * Returns the OID of a table that has a usual name, is referred to, and belongs to no other
   * table. Returns 0 if there is none.
   */
  private static int findTenants(List<Reference> keys) {
    Set<Integer> owned =
        keys.stream()
            .filter(key -> TableTrees.cascades(key) || key.givesHome())
            .map(key -> key.child().oid())
            .collect(Collectors.toSet());
    return TENANTS.stream()
        .flatMap(name ->
            keys.stream()
                .map(Reference::parent)
                .filter(table -> table.name().matches("(?i)(.*_)?" + name)))
        .filter(table -> !table.isGlobal() && !owned.contains(table.oid()))
        .findFirst()
        .map(Table::oid)
        .orElse(0);
  }

  /** Returns the guess for a table. A table that has a locality keeps it, whatever the guess is. */
  Choice of(Table table) {
    return choices.getOrDefault(table.oid(), Choice.ONE_HOME);
  }

  /**
   * Chooses for a table and for all that belong to it.
   *
   * @param home the foreign key to the parent from which the table takes its homes, if any
   */
  private void addTree(Table table, Optional<Reference> home) {
    Choice choice = home.map(LocalityGuess::follow).orElseGet(() -> place(table));
    choices.put(table.oid(), choice);
    boolean isByRow = table.locality().isPresent() ? table.isByRow() : choice.hasHomesByRow();
    for (Reference key : trees.ownedBy(table)) {
      addTree(key.child(), isByRow ? Optional.of(key) : Optional.empty());
    }
  }

  static Choice follow(Reference key) {
    return Choice.homeOf(TableTrees.columnOf(key).number(), key.parent().oid());
  }

  /** Places a table that has no parent to follow. */
  private Choice place(Table table) {
    if (table.oid() == tenants || isWritten.test(table)) {
      return Choice.BY_ROW;
    } else if (trees.isShared(table)) {
      return Choice.GLOBAL;
    } else if (!trees.ownedBy(table).isEmpty()) {
      return Choice.BY_ROW;
    }
    return trees.ownerOf(table).isPresent() ? Choice.GLOBAL : Choice.ONE_HOME;
  }
}
