package dev.isochrone.sql.schema;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Mention;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The columns, indexes and constraints of a table. Immutable.
 *
 * @param columns without the dropped ones
 * @param lastNumber the greatest number that a column ever had
 * @param knownFields how many of the columns that were declared outside SQL for the stored table
 *     this definition accounts for. Any that were declared later are appended as further columns
 *     when the table is read
 * @param parts the indexes, constraints, triggers, policies and clauses of {@code PARTITION BY}
 * @param revision a counter whose only purpose is to make the definition differ. DDL raises it to
 *     stop running writers of this table that don't know of a change elsewhere, such as a new
 *     foreign key to it
 */
public record TableDefinition(
    List<SqlColumn> columns,
    int lastNumber,
    int knownFields,
    List<Part> parts,
    int revision,
    Optional<Locality> locality)
    implements ObjectDefinition.Body {
  public static final TableDefinition EMPTY = new TableDefinition(List.of(), 0, 0, List.of(), 0);

  public TableDefinition {
    columns = List.copyOf(columns);
    parts = List.copyOf(parts);
  }

  public TableDefinition(
      List<SqlColumn> columns, int lastNumber, int knownFields, List<Part> parts, int revision) {
    this(columns, lastNumber, knownFields, parts, revision, Optional.empty());
  }

  /** A copy with a new last column, or with this one in place of that with its number. */
  public TableDefinition with(SqlColumn column) {
    List<SqlColumn> changed = new ArrayList<>(columns);
    changed.replaceAll(old -> old.number() == column.number() ? column : old);
    if (column.number() > lastNumber) {
      changed.add(column);
    }
    return new TableDefinition(
        changed, Math.max(lastNumber, column.number()), knownFields, parts, revision, locality);
  }

  public TableDefinition without(SqlColumn column) {
    List<SqlColumn> rest = columns.stream().filter(old -> old.number() != column.number()).toList();
    return new TableDefinition(rest, lastNumber, knownFields, parts, revision, locality);
  }

  /** A copy with a new part, or with this one in place of that with its number. */
  public TableDefinition with(Part part) {
    List<Part> changed = new ArrayList<>(parts);
    changed.replaceAll(old -> old.number() == part.number() ? part : old);
    if (!changed.contains(part)) {
      changed.add(part);
    }
    return new TableDefinition(columns, lastNumber, knownFields, changed, revision, locality);
  }

  public TableDefinition without(Part part) {
    List<Part> rest = parts.stream().filter(old -> old.number() != part.number()).toList();
    return new TableDefinition(columns, lastNumber, knownFields, rest, revision, locality);
  }

  /** A copy with other spellings of names in the defaults, checks and indexes. */
  public TableDefinition respelled(Function<Mention, Optional<String>> spelling) {
    return withTexts(text -> Mention.replace(text, spelling));
  }

  public TableDefinition withTexts(UnaryOperator<String> change) {
    return new TableDefinition(
        columns.stream()
            .map(column -> column.withDefault(column.defaultText().map(change)))
            .toList(),
        lastNumber,
        knownFields,
        parts.stream().map(part -> part.withTexts(change)).toList(),
        revision,
        locality);
  }

  public Optional<SqlColumn> column(int number) {
    return columns.stream().filter(column -> column.number() == number).findAny();
  }

  public Optional<Part> part(int number) {
    return parts.stream().filter(part -> part.number() == number).findAny();
  }

  public TableDefinition withKnownFields(int count) {
    return new TableDefinition(columns, lastNumber, count, parts, revision, locality);
  }

  public TableDefinition withLocality(Optional<Locality> other) {
    return new TableDefinition(columns, lastNumber, knownFields, parts, revision, other);
  }

  public Optional<Part.Indexed> primaryKey() {
    return Streams.stream(Iterables.filter(parts, Part.Indexed.class))
        .filter(part -> part.kind() == Index.Kind.PRIMARY)
        .findFirst();
  }

  /** Whether it is partitioned, or a partition. */
  boolean isInPartitioning() {
    return parts.stream()
        .anyMatch(part -> part instanceof Part.PartitionBy || part instanceof Part.PartitionOf);
  }

  public TableDefinition revised() {
    return new TableDefinition(columns, lastNumber, knownFields, parts, revision + 1, locality);
  }

  /** The lowest number that no part has. */
  public int freePartNumber() {
    return IntStream.range(1, SqlObject.OIDS)
        .filter(number -> parts.stream().noneMatch(part -> part.number() == number))
        .findFirst()
        .orElseThrow(() ->
            SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                "tables can have at most %s indexes and constraints", SqlObject.OIDS - 1));
  }
}
