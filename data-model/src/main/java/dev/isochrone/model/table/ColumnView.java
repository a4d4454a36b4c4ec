package dev.isochrone.model.table;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Translates between the stored documents of a table and the rows that SQL sees. They differ
 * because SQL renames, drops and adds columns without rewriting rows. A stored <b>field</b>
 * identifies a column for life. Callers use the column's <b>name</b>, which can change and be
 * reused.
 *
 * <p>For example, after {@code RENAME COLUMN price TO cost}, documents still have the field {@code
 * price}, and the view shows it as {@code cost}. Callers may still write {@code price} as an
 * <b>alias</b>, until another column takes that name.
 *
 * <p>Immutable. Creating a view parses the table's definition, so keep it for many rows.
 */
public final class ColumnView {
  private static final int TIME_OID = 1083;
  private static final int TIMESTAMP_OID = 1114;

  private final TableSpec stored;
  private final List<SqlColumns.Entry> columns;
  private final Map<String, String> namesByField = new HashMap<>();
  private final Map<String, String> fieldsByName = new HashMap<>();
  private final Set<String> droppedFields = new HashSet<>();

  /** By name, what a row shows if it lacks the field. */
  private final SortedMap<String, Value> implied = new TreeMap<>(Document.NAME_ORDER);

  private final TableSpec table;
  private final boolean showsStored;

  public static ColumnView of(TableSpec stored) {
    return new ColumnView(
        stored,
        SqlColumns.decode(stored.attributes().definition()).orElse(new SqlColumns(List.of(), 0)));
  }

  /** The {@link #table} of a table's view. */
  public static TableSpec describe(TableSpec stored) {
    return stored.attributes().hasDefinition() ? of(stored).table() : stored;
  }

  private ColumnView(TableSpec stored, SqlColumns sql) {
    this.stored = stored;
    this.columns = sql.columns().stream().filter(column -> !column.field().isEmpty()).toList();
    // A field that the definition accounts for, but that none of its columns uses, was dropped.
    stored.columns().stream()
        .limit(sql.knownFields())
        .forEach(column -> droppedFields.add(column.name()));
    columns.forEach(column -> droppedFields.remove(column.field()));
    assignNames();
    for (SqlColumns.Entry column : columns) {
      // An absent field shows the value that the column has in older rows. In a nullable column
      // with a default, it shows even a null: a put gives an absent column its default, so the null
      // must be shown to be written back.
      if (column.missing() != Value.Null.NULL || (column.hasDefault() && !column.isNotNull())) {
        implied.put(shownName(column.field()), column.missing());
      }
    }
    stored.key().forEach(column -> implied.remove(shownName(column.name())));
    this.table = shownTable();
    this.showsStored = implied.isEmpty() && table.columns().equals(stored.columns());
  }

  /**
   * Gives each field a unique shown name, in this order of precedence. Fields that the definition
   * does not know keep their own name. Columns get their SQL name, if it is valid for a field. The
   * remaining columns get their stored name, or that name with a number if it is taken.
   */
  private void assignNames() {
    Set<String> defined = new HashSet<>(droppedFields);
    columns.forEach(column -> defined.add(column.field()));
    Stream.concat(
            stored.key().stream().map(KeyColumn::name), stored.columns().stream().map(Column::name))
        .filter(field -> !defined.contains(field))
        .forEach(field -> assignIfFree(field, field));
    columns.stream()
        .filter(column -> ColumnName.isValid(column.name()))
        .forEach(column -> assignIfFree(column.field(), column.name()));
    columns.forEach(column -> assignIfFree(column.field(), column.field()));
    for (SqlColumns.Entry column : columns) {
      for (int n = 2; !namesByField.containsKey(column.field()); n++) {
        assignIfFree(column.field(), "%.57s_%s".formatted(column.field(), n));
      }
    }
  }

  private void assignIfFree(String field, String name) {
    if (!namesByField.containsKey(field) && fieldsByName.putIfAbsent(name, field) == null) {
      namesByField.put(field, name);
    }
  }

  private TableSpec shownTable() {
    Ttl ttl = stored.attributes().ttl();
    return new TableSpec(
        stored.id(),
        stored.name(),
        stored.key().stream().map(key -> new KeyColumn(shownName(key.name()), key.type())).toList(),
        stored.partitionKeyColumns(),
        stored.columns().stream()
            .filter(column -> !droppedFields.contains(column.name()))
            .map(column -> new Column(shownName(column.name()), column.type(), column.merge()))
            .toList(),
        stored.placement().withRule(shownRule(stored.placement().rule())),
        stored.versions(),
        stored
            .attributes()
            .withDefinition(Bytes.EMPTY)
            .with(
                ttl.column().filter(droppedFields::contains).isPresent()
                    ? Ttl.NONE
                    : new Ttl(ttl.length(), ttl.column().map(this::shownName))),
        stored.load(),
        stored.dropped());
  }

  private HomeRule shownRule(HomeRule rule) {
    if (rule instanceof HomeRule.ByRegionColumn by) {
      return new HomeRule.ByRegionColumn(shownName(by.column()));
    } else if (rule instanceof HomeRule.ByValue by) {
      return new HomeRule.ByValue(shownName(by.column()), by.regions());
    } else if (rule instanceof HomeRule.ByRange by) {
      return new HomeRule.ByRange(shownName(by.column()), by.spans());
    } else if (rule instanceof HomeRule.ByLocation by) {
      return new HomeRule.ByLocation(
          shownName(by.latitude()), shownName(by.longitude()), by.regions());
    }
    return rule;
  }

  private String shownName(String field) {
    return namesByField.getOrDefault(field, field);
  }

  /**
   * The table with the names of its columns, also in its key, home rule and ttl. It has no
   * definition, so its own view changes nothing.
   */
  public TableSpec table() {
    return table;
  }

  /** Whether {@link #show} returns every document as it is. */
  public boolean showsStored() {
    return showsStored;
  }

  /** The name of the column in this field; empty if it was dropped or never existed. */
  public Optional<String> nameOf(String field) {
    return Optional.ofNullable(namesByField.get(field));
  }

  /** The field of the column that a caller means; see {@link #resolve(String)}. */
  public Optional<String> fieldOf(String given) {
    return Optional.ofNullable(fieldsByName.get(resolve(given)));
  }

  /** The column's name in SQL, such as "unit price" for {@code unit_price}. */
  public String sqlNameOf(String name) {
    return entry(name).map(SqlColumns.Entry::name).orElse(name);
  }

  /** Whether the column is SQL's {@code timestamp without time zone}, which is stored as UTC. */
  public boolean isLocalTimestamp(String name) {
    return entry(name).filter(column -> column.typeOid() == TIMESTAMP_OID).isPresent();
  }

  /** Whether the column is SQL's {@code time}. */
  public boolean isTimeOfDay(String name) {
    return entry(name).filter(column -> column.typeOid() == TIME_OID).isPresent();
  }

  public boolean hasDefault(String name) {
    return entry(name).filter(SqlColumns.Entry::hasDefault).isPresent();
  }

  private Optional<SqlColumns.Entry> entry(String name) {
    String field = fieldOf(name).orElse("");
    return columns.stream().filter(column -> column.field().equals(field)).findAny();
  }

  /** Whether this is a name or a field of the table, even a dropped one. */
  public boolean isKnown(String given) {
    return fieldOf(given).isPresent() || droppedFields.contains(given);
  }

  /** The column's stored name, which callers may also use, unless a column has that name now. */
  public Optional<String> aliasOf(String name) {
    return Optional.ofNullable(fieldsByName.get(name))
        .filter(field -> !fieldsByName.containsKey(field));
  }

  /** The declared columns under their names, and under their aliases. */
  public List<Column> writable() {
    List<Column> columns = new ArrayList<>(table.columns());
    stored.columns().stream()
        .filter(column -> !resolve(column.name()).equals(column.name()))
        .forEach(columns::add);
    return columns;
  }

  /** The row that SQL sees. Fields of a newer definition than this one stay as they are. */
  public Document show(Document document) {
    if (showsStored) {
      return document;
    }
    SortedMap<String, Value> row = new TreeMap<>(implied);
    document
        .fields()
        .forEach((field, value) -> {
          // Leave out only the fields that were dropped, or whose name now belongs to another
          // column.
          if (namesByField.containsKey(field) || !isKnown(field)) {
            row.put(shownName(field), value);
          }
        });
    return new Document(row);
  }

  /** What {@link #show} adds to this document. */
  public Document impliedBy(Document document) {
    SortedMap<String, Value> added = new TreeMap<>(implied);
    added
        .keySet()
        .removeIf(name -> document.fields().containsKey(fieldsByName.getOrDefault(name, name)));
    return new Document(added);
  }

  /** The document for a row that has only the names of columns. */
  public Document toStored(Document row) {
    if (showsStored) {
      return row;
    }
    SortedMap<String, Value> fields = new TreeMap<>(Document.NAME_ORDER);
    row.fields().forEach((name, value) -> fields.put(fieldsByName.getOrDefault(name, name), value));
    return new Document(fields);
  }

  /** The name that an {@linkplain #aliasOf alias} stands for. Any other text stays as it is. */
  public String resolve(String given) {
    return fieldsByName.containsKey(given) ? given : shownName(given);
  }

  /**
   * Replaces the aliases in a row that a caller writes.
   *
   * @throws RefusedException the row has a column twice, or a value for a dropped column
   */
  public Document resolve(Document given) throws RefusedException {
    if (showsStored) {
      return given;
    }
    SortedMap<String, Value> row = new TreeMap<>(Document.NAME_ORDER);
    for (Map.Entry<String, Value> field : given.fields().entrySet()) {
      String name = resolve(field.getKey());
      if (fieldsByName.containsKey(name) || !droppedFields.contains(name)) {
        putOnce(row, name, field.getValue());
      } else if (field.getValue() != Value.Null.NULL) {
        throw invalid(name, "the column was dropped; remove the field");
      }
    }
    return new Document(row);
  }

  /**
   * Like {@link #resolve(Document)}, for a caller that reads stored documents, and so uses the
   * names of fields. That caller may write back what it has read. But it may not change a field
   * that was dropped, or a field whose name is now that of another column.
   *
   * @param present supplies the row's stored document, if that is needed
   */
  public Document resolveStored(Document given, Supplier<Document> present)
      throws RefusedException {
    if (showsStored) {
      return given;
    }
    SortedMap<String, Value> row = new TreeMap<>(Document.NAME_ORDER);
    for (Map.Entry<String, Value> each : given.fields().entrySet()) {
      String field = each.getKey();
      boolean isDropped = droppedFields.contains(field);
      boolean isAmbiguous = isAmbiguous(field, given);
      if ((isAmbiguous || (isDropped && each.getValue() != Value.Null.NULL))
          && !each.getValue().equals(present.get().fields().getOrDefault(field, Value.Null.NULL))) {
        throw invalid(
            field,
            isAmbiguous
                ? "another column has taken this name; use the client of this release, or set sql_columns"
                : "the column was dropped; remove the field");
      } else if (!isDropped) {
        putOnce(row, shownName(field), each.getValue());
      }
    }
    return new Document(row);
  }

  /**
   * Whether a field could also mean another column, which has the field's name now. It can't if the
   * document already sets that other column by its alias.
   */
  private boolean isAmbiguous(String field, Document given) {
    String other = fieldsByName.getOrDefault(field, field);
    return !other.equals(field)
        && (namesByField.containsKey(field) || droppedFields.contains(field))
        && (fieldsByName.containsKey(other) || !given.fields().containsKey(other));
  }

  private void putOnce(Map<String, Value> row, String name, Value value) throws RefusedException {
    if (row.put(name, value) != null) {
      throw invalid(
          name, "also given as " + fieldsByName.get(name) + "; use only the names of the columns");
    }
  }

  private RefusedException invalid(String field, String reason) {
    return Refusal.of(RefusalCode.INVALID_DOCUMENT, field + " of " + stored.label() + ": " + reason)
        .asException();
  }
}
