package dev.isochrone.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.isochrone.model.Region;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Decides how a table of SQL is stored: the key, declared fields and placement of its {@link
 * TableSpec}. A <b>field</b> is the name under which a column of SQL is stored. Parameters called
 * {@code numbers} are the numbers of columns, PostgreSQL's {@code attnum}.
 *
 * <p>The <b>stored key</b> is the primary key where that is possible. With a locality, the home
 * precedes it. Otherwise rows are stored under a hidden random UUID, and an index enforces the
 * primary key, if there is one.
 */
final class Layouts {
  static final String HIDDEN_KEY = "sql_row_id";
  private static final List<KeyColumn> SINGLE_KEY = List.of(new KeyColumn("id", KeyType.INT64));

  private Layouts() {}

  static Placement pinned(Region region) {
    return new Placement(
        TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(region), Partitioning.HASH);
  }

  /** The table of a sequence, or of an object without rows. */
  static TableSpec ofSingleRow(
      int id, TableName name, Placement placement, TableAttributes attributes) {
    return new TableSpec(
        id, name, SINGLE_KEY, 1, List.of(), placement, TableSpec.Versions.FIRST, attributes);
  }

  /** The table of a sequence with another placement: one row, or one for each home. */
  static TableSpec ofCounters(TableSpec spec, Placement placement) {
    List<KeyColumn> home = placement.rule().columns();
    return copy(spec, home.isEmpty() ? SINGLE_KEY : home, 1, List.of(), placement);
  }

  /**
   * Returns a placement in one region of a table, for data that belongs to all its rows, such as a
   * sequence. That region is {@code here} if the table's rule allows it.
   */
  static Placement anchor(Placement table, Region here) {
    SortedSet<Region> homes = table.rule().homes();
    return heldLike(table, pinned(homes.isEmpty() || homes.contains(here) ? here : homes.first()));
  }

  /** Gives a placement the copies and the residency of a table. */
  static Placement heldLike(Placement table, Placement placement) {
    Placement copied = placement.with(table.copies());
    return table.residency().map(copied::withResidency).orElse(copied);
  }

  /**
   * Whether these columns of a table decide the home of its rows: they include all columns that its
   * rule reads. For a rule by hash, this is always false.
   */
  static boolean decidesHome(Table table, List<Integer> numbers) {
    HomeRule rule = table.spec().placement().rule();
    List<String> fields = fields(table, numbers);
    return !(rule instanceof HomeRule.ByHash)
        && rule.columns().stream().allMatch(column -> fields.contains(column.name()));
  }

  static List<String> fields(Table table, List<Integer> numbers) {
    return table.positions(numbers).stream().map(at -> table.columns().get(at).field()).toList();
  }

  /** Whether a primary key can be the stored key. Otherwise an index enforces it. */
  static boolean canBeKey(Table table, List<Integer> numbers) {
    return canBeKey(table.definition(), table.spec().placement(), numbers);
  }

  /**
   * Whether these columns can be the stored key. Each needs a type that keys can have. Without a
   * locality they must include the home columns. With one they must not, because the home is put
   * before them. That also leaves room for one column less.
   */
  static boolean canBeKey(TableDefinition table, Placement placement, List<Integer> numbers) {
    List<SqlColumn> columns =
        numbers.stream().map(number -> table.column(number).orElseThrow()).toList();
    boolean hasHome =
        placement.rule().columns().stream()
            .allMatch(home -> columns.stream().anyMatch(each -> each.field().equals(home.name())));
    return columns.stream().allMatch(column -> StoredValues.keyType(column.type()).isPresent())
        && (table.locality().isPresent()
            ? (!hasHome && numbers.size() < TableSpec.KEY_COLUMNS_MAX)
            : (hasHome && numbers.size() <= TableSpec.KEY_COLUMNS_MAX));
  }

  /**
   * Returns a stand-in for the table with this placement, for asking the store about its possible
   * homes. Its key is just the placement's column.
   */
  static TableSpec placed(TableSpec spec, Placement placement) {
    return copy(spec, placement.rule().columns(), 1, List.of(), placement);
  }

  static boolean isFieldUsed(Table table, String field) {
    return field.equals(HIDDEN_KEY)
        || table.spec().key().stream().anyMatch(column -> column.name().equals(field))
        || table.spec().columns().stream().anyMatch(column -> column.name().equals(field));
  }

  /** The same table with one more declared column. */
  static TableSpec withField(TableSpec spec, SqlColumn column) {
    var columns = new ArrayList<>(spec.columns());
    columns.add(declare(column));
    return copy(spec, spec.key(), spec.partitionKeyColumns(), columns, spec.placement());
  }

  /** The same table with another declaration of a column. */
  static TableSpec withColumn(TableSpec spec, Column column) {
    List<Column> columns =
        spec.columns().stream()
            .map(old -> old.name().equals(column.name()) ? column : old)
            .toList();
    return copy(spec, spec.key(), spec.partitionKeyColumns(), columns, spec.placement());
  }

  /**
   * Lays out a new table, or the replacement of a table whose rows are rewritten, and puts it into
   * the edit. The stored key has one of three forms:
   *
   * <ul>
   *   <li>The primary key, if the definition marks it as the stored key.
   *   <li>With a locality, the home and then the primary key, if that is marked so or can be a key.
   *   <li>Otherwise the columns of the home rule and a hidden UUID, which all form the partition
   *       key.
   * </ul>
   *
   * <p>All other columns with a field become declared fields.
   *
   * @param partitionKeyColumns for the first form, how many leading columns of the key are its
   *     partition key. 0 means the first column, or all up to the home column if that comes later
   */
  static void apply(
      Edit edit,
      Table table,
      TableDefinition definition,
      Placement placement,
      int partitionKeyColumns) {
    Map<Integer, SqlColumn> columns = new LinkedHashMap<>();
    // A column's missing value is shown for rows that were written before the column was added.
    // Each row of the new layout is written with all its fields, so no such value is needed. Only
    // the counters and sets of a multi-master table keep theirs.
    definition
        .columns()
        .forEach(column ->
            columns.put(
                column.number(),
                table.spec().mergeTypeOf(column.field()).isPresent()
                    ? column
                    : column.withMissing(Value.Null.NULL)));
    List<KeyColumn> key = new ArrayList<>();
    definition
        .primaryKey()
        .filter(part ->
            part.isKey()
                || (definition.locality().isPresent()
                    && canBeKey(definition, placement, part.columns())))
        .ifPresent(part ->
            part.columns()
                .forEach(number -> key.add(keyColumn(requireNonNull(columns.get(number))))));
    int partition = Math.max(1, partitionKeyColumns);
    if (key.isEmpty()) {
      key.addAll(placement.rule().columns());
      key.add(new KeyColumn(HIDDEN_KEY, KeyType.UUID));
      partition = key.size();
    } else if (definition.locality().isPresent()) {
      key.addAll(0, placement.rule().columns());
      // The partition key is the home and the first column of the primary key.
      partition = 2;
    } else if (partitionKeyColumns == 0) {
      partition =
          placement.rule().columns().stream()
              .mapToInt(home -> key.indexOf(home) + 1)
              .reduce(1, Math::max);
    }
    List<String> keyFields = key.stream().map(KeyColumn::name).toList();
    var declared =
        columns.values().stream()
            .filter(column -> !column.field().isEmpty() && !keyFields.contains(column.field()))
            .map(column -> redeclare(table, column))
            .toList();
    TableDefinition laidOut =
        new TableDefinition(
            List.copyOf(columns.values()),
            definition.lastNumber(),
            declared.size(),
            definition.parts(),
            definition.revision(),
            definition.locality());
    edit.put(
        copy(table.spec(), key, partition, declared, placement),
        table.object().definition().with(laidOut));
  }

  private static KeyColumn keyColumn(SqlColumn column) {
    return new KeyColumn(
        column.field(),
        StoredValues.keyType(column.type())
            .orElseThrow(() ->
                SqlException.notSupported(
                        "changing a column of the primary key to type " + column.type())
                    .withHint("Drop the primary key, change the type, and add the key again.")));
  }

  /**
   * Declares a column in the new layout. With an unchanged type it keeps its old declaration, so a
   * list or map that was declared outside SQL stays one.
   */
  private static Column redeclare(Table table, SqlColumn column) {
    boolean isSameType =
        table.column(column.name()).filter(old -> old.type().equals(column.type())).isPresent();
    return table.spec().columns().stream()
        .filter(old -> isSameType && old.name().equals(column.field()))
        .findFirst()
        .orElseGet(() -> declare(column));
  }

  private static Column declare(SqlColumn column) {
    return new Column(column.field(), column.type().storedAs().orElseThrow());
  }

  private static TableSpec copy(
      TableSpec spec,
      List<KeyColumn> key,
      int partitionKeyColumns,
      List<Column> columns,
      Placement placement) {
    try {
      return new TableSpec(
          spec.id(),
          spec.name(),
          key,
          partitionKeyColumns,
          columns,
          placement,
          spec.versions(),
          placement.locality().isHomed()
              ? spec.attributes()
              : spec.attributes().withoutTransactions(),
          spec.load(),
          spec.dropped());
    } catch (IllegalArgumentException e) {
      throw SqlState.INVALID_TABLE_DEFINITION.error("%s", e.getMessage());
    }
  }
}
