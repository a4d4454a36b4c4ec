package dev.isochrone.sql.write;

import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlException.Field;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The errors of constraints, with PostgreSQL's messages and fields. */
public final class Violations {
  private static final int VALUE_BYTES_MAX = 64;

  private Violations() {}

  static SqlException notNull(
      Table table, SqlColumn column, @Nullable Object[] row, Environment environment) {
    return in(
            table,
            SqlState.NOT_NULL_VIOLATION.error(
                "null value in column \"%s\" of relation \"%s\" violates not-null constraint",
                column.name(), table.name()))
        .with(Field.COLUMN, column.name())
        .withDetail(failingRow(table, row, environment));
  }

  public static SqlException existingNull(Table table, SqlColumn column) {
    return in(
            table,
            SqlState.NOT_NULL_VIOLATION.error(
                "column \"%s\" of relation \"%s\" contains null values",
                column.name(), table.name()))
        .with(Field.COLUMN, column.name());
  }

  static SqlException check(
      Table table, Part.Check check, @Nullable Object[] row, Environment environment) {
    return in(
            table,
            check,
            SqlState.CHECK_VIOLATION.error(
                "new row for relation \"%s\" violates check constraint \"%s\"",
                table.name(), check.name()))
        .withDetail(failingRow(table, row, environment));
  }

  static SqlException bound(Table partition, @Nullable Object[] row, Environment environment) {
    return in(
            partition,
            SqlState.CHECK_VIOLATION.error(
                "new row for relation \"%s\" violates partition constraint", partition.name()))
        .withDetail(failingRow(partition, row, environment));
  }

  static SqlException noPartition(Table table, @Nullable Object[] row, Environment environment) {
    SqlException error =
        in(
            table,
            SqlState.CHECK_VIOLATION.error(
                "no partition of relation \"%s\" found for row", table.name()));
    int at = table.partitionMap().position();
    return !isReadable(table, environment)
        ? error
        : error.withDetail(
            "Partition key of the failing row contains (%s) = (%s)."
                .formatted(
                    Names.quote(table.columns().get(at).name()),
                    text(table, at, row, environment)));
  }

  public static SqlException existingRow(Table table, Part.Check check) {
    return in(
        table,
        check,
        SqlState.CHECK_VIOLATION.error(
            "check constraint \"%s\" of relation \"%s\" is violated by some row",
            check.name(), table.name()));
  }

  /**
   * Returns the error for a duplicate value, or throws a conflict. The conflict is for a
   * transaction that has lost the lock of a row while another one gave that row a new key. It would
   * otherwise report the row as a duplicate of itself.
   */
  static SqlException duplicate(Index index, @Nullable Object[] row, Context context) {
    context.transaction().stored().validateRemovals();
    return in(
            index.table(),
            index.definition(),
            index.kind() == Index.Kind.EXCLUSION
                ? SqlState.EXCLUSION_VIOLATION.error(
                    "conflicting key value violates exclusion constraint \"%s\"", index.name())
                : SqlState.UNIQUE_VIOLATION.error(
                    "duplicate key value violates unique constraint \"%s\"", index.name()))
        .withDetail(key(index, row, context) + " already exists.");
  }

  public static SqlException existingDuplicate(
      Index index, @Nullable Object[] row, Environment environment) {
    return in(
            index.table(),
            index.definition(),
            index.kind() == Index.Kind.EXCLUSION
                ? SqlState.EXCLUSION_VIOLATION.error(
                    "could not create exclusion constraint \"%s\"", index.name())
                : SqlState.UNIQUE_VIOLATION.error(
                    "could not create unique index \"%s\"", index.name()))
        .withDetail(key(index, row, environment) + " is duplicated.");
  }

  static SqlException entryTooLarge(Index index) {
    return in(
        index.table(),
        index.definition(),
        SqlState.PROGRAM_LIMIT_EXCEEDED.error(
            "index row size exceeds maximum %s for index \"%s\"",
            KeyTuple.BYTES_MAX, index.name()));
  }

  public static SqlException noParent(
      Reference reference, @Nullable Object[] child, Environment environment) {
    return ofChild(reference)
        .withDetail(
            key(reference.child(), reference.childColumns(), child, environment)
                + " is not present in table \""
                + reference.parent().name()
                + "\".");
  }

  static SqlException mixedNulls(Reference reference) {
    return ofChild(reference)
        .withDetail("MATCH FULL does not allow mixing of null and nonnull key values.");
  }

  private static SqlException ofChild(Reference reference) {
    return in(
        reference.child(),
        reference.key(),
        SqlState.FOREIGN_KEY_VIOLATION.error(
            "insert or update on table \"%s\" violates foreign key constraint \"%s\"",
            reference.child().name(), reference.key().name()));
  }

  static SqlException stillReferenced(
      Reference reference, @Nullable Object[] parent, Environment environment) {
    return in(
            reference.child(),
            reference.key(),
            SqlState.FOREIGN_KEY_VIOLATION.error(
                "update or delete on table \"%s\" violates foreign key constraint \"%s\" on table \"%s\"",
                reference.parent().name(), reference.key().name(), reference.child().name()))
        .withDetail(
            key(reference.parent(), reference.parentColumns(), parent, environment)
                + " is still referenced from table \""
                + reference.child().name()
                + "\".");
  }

  private static SqlException in(Table table, Part part, SqlException error) {
    return in(table, error).with(Field.CONSTRAINT, part.name());
  }

  private static SqlException in(Table table, SqlException error) {
    return error.with(Field.SCHEMA, table.schema()).with(Field.TABLE, table.name());
  }

  private static String key(Index index, @Nullable Object[] row, Environment environment) {
    if (!isReadable(index.table(), environment)) {
      return "Key";
    }
    List<String> values = new ArrayList<>();
    for (Object value : index.values(row, environment::checkCancelled)) {
      values.add(
          value == null
              ? "null"
              : index.keys().get(values.size()).type().format(value, environment));
    }
    return key(index.keyTexts(/* isPretty= */ true), values);
  }

  private static String key(
      Table table, List<Integer> positions, @Nullable Object[] row, Environment environment) {
    if (!isReadable(table, environment)) {
      return "Key";
    }
    List<String> names =
        positions.stream().map(at -> Names.quote(table.columns().get(at).name())).toList();
    List<String> values = positions.stream().map(at -> text(table, at, row, environment)).toList();
    return key(names, values);
  }

  private static String key(List<String> names, List<String> values) {
    return "Key (" + String.join(", ", names) + ")=(" + String.join(", ", values) + ")";
  }

  /** Whether an error may show values of a table's rows. */
  private static boolean isReadable(Table table, Environment environment) {
    return !(environment instanceof Context context)
        || !context.hasAuthority()
        || context.authority().current().seesAllRows(table);
  }

  private static String failingRow(Table table, @Nullable Object[] row, Environment environment) {
    if (!isReadable(table, environment)) {
      return "The failing row is not shown.";
    }
    StringJoiner values = new StringJoiner(", ", "Failing row contains (", ").");
    for (SqlColumn column : table.visibleColumns()) {
      String text = text(table, table.position(column.number()), row, environment);
      String start = Names.truncate(text, VALUE_BYTES_MAX);
      values.add(start.equals(text) ? text : start + "...");
    }
    return values.toString();
  }

  private static String text(
      Table table, int position, @Nullable Object[] row, Environment environment) {
    Object value = row[position];
    return value == null ? "null" : table.columns().get(position).type().format(value, environment);
  }
}
