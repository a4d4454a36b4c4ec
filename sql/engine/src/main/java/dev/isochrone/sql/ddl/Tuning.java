package dev.isochrone.sql.ddl;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Hints;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Option;
import java.util.List;
import java.util.Optional;

/**
 * Stores the {@link Hints} of tables, columns and indexes: PostgreSQL's options for speed, such as
 * {@code fillfactor}. They only appear in the catalog, and a notice says that they have no effect.
 */
final class Tuning {
  private Tuning() {}

  /** Stores those options of a table that affect only speed. */
  static void ofTable(Edit edit, Table table, List<Option> options) {
    set(edit, table, 0, forSpeed(options));
  }

  static void ofIndex(Edit edit, Table table, Part.Indexed index, List<Option> options) {
    set(edit, table, -index.number(), forSpeed(options));
  }

  static void alterIndex(Edit edit, Index index, Alteration.Tune tune) {
    set(edit, index.table(), -index.definition().number(), tune.options());
  }

  static void alterTable(Edit edit, Table table, Alteration.Tune tune) {
    set(
        edit,
        table,
        tune.column().map(name -> Columns.get(table, name).number()).orElse(0),
        tune.options());
  }

  /**
   * Marks the index with this name as the one to cluster the table on, and removes the mark from
   * all others.
   */
  static void cluster(Edit edit, Table table, Optional<String> name) {
    if (name.isPresent()
        && table.allIndexes().stream().noneMatch(index -> index.name().equals(name.get()))) {
      throw SqlState.UNDEFINED_OBJECT.error(
          "index \"%s\" for table \"%s\" does not exist", name.get(), table.name());
    }
    for (Index index : table.allIndexes()) {
      String value = name.equals(Optional.of(index.name())) ? "on" : "";
      set(
          edit,
          table,
          -index.definition().number(),
          List.of(new Option(0, Hints.CLUSTERED, value)));
    }
  }

  private static List<Option> forSpeed(List<Option> options) {
    return options.stream()
        .filter(option -> option.isForSpeed() && !option.name().equals("oids"))
        .toList();
  }

  /**
   * Stores hints. An option with an empty value is removed.
   *
   * @param subject 0 for the table, a column's number, or the negated number of an index
   */
  private static void set(Edit edit, Table table, int subject, List<Option> options) {
    SqlObject object = edit.current(table).object();
    ObjectDefinition changed = Hints.set(object.definition(), subject, options);
    // A definition keeps its hints in the same map as its comments.
    if (!changed.comments().equals(object.definition().comments())) {
      edit.put(object.spec(), changed);
    }
    options.stream()
        .filter(option -> !option.value().isEmpty())
        .forEach(option ->
            edit.notice("the option %s is stored, but has no effect".formatted(option.name())));
  }
}
