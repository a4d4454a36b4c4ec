package dev.isochrone.importer.format;

import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableSpec;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maps the columns of an imported file to the key and document fields of a table.
 *
 * <p>A column of the table can have three names: its <b>name</b>, such as {@code unit_price}; its
 * name in SQL, such as "unit price"; and after a rename an <b>alias</b>, which is the former name
 * under which it is still stored. The {@code ColumnView} translates between them.
 */
public final class ColumnMapping {
  private final ColumnView view;
  private final TableSpec table;
  private final List<String> key;
  private final SortedMap<String, ValueType> types;
  private final Set<String> ignored;
  private final Empty empty;
  private final FieldDialect dialect;

  /**
   * The column options given by the user.
   *
   * @param key the file's columns that form the primary key, in the table's order; empty if they
   *     have the table's names
   * @param types types of columns that the table does not declare
   * @param ignored columns to skip
   * @param empty what an empty field means
   * @param dialect how ambiguous fields are read
   */
  public record Options(
      List<String> key,
      Map<String, ValueType> types,
      Set<String> ignored,
      Empty empty,
      FieldDialect dialect) {

    public Options {
      key = List.copyOf(key);
      types = Map.copyOf(types);
      ignored = Set.copyOf(ignored);
    }
  }

  /** How to interpret an empty field of TSV or CSV. */
  public enum Empty {
    /** The row has no such field. */
    ABSENT,
    /** The field is null. */
    NULL,
    /** The field is an empty text, which is invalid for columns of other types. */
    TEXT
  }

  /** Where a column goes: key, document, or nowhere. */
  sealed interface Target {
    /** To this component of the key. */
    record OfKey(int index, KeyColumn column) implements Target {}

    /** To the document. Without a type, the value is text or has its JSON type. */
    record OfDocument(String name, Optional<ValueType> type) implements Target {}

    /** Nowhere. */
    enum Ignored implements Target {
      IGNORED
    }
  }

  private ColumnMapping(
      ColumnView view, List<String> key, SortedMap<String, ValueType> types, Options options) {
    this.view = view;
    this.table = view.table();
    this.key = key;
    this.types = types;
    this.ignored = options.ignored();
    this.empty = options.empty();
    this.dialect = options.dialect();
  }

  /** Creates a mapping and checks the options against the table. */
  public static ColumnMapping of(TableSpec stored, Options options) throws ConversionException {
    ColumnView view = ColumnView.of(stored);
    TableSpec table = view.table();
    List<String> key = options.key().isEmpty() ? names(table) : options.key();
    if (key.size() != table.key().size() || new HashSet<>(key).size() != key.size()) {
      throw new ConversionException(
          "--key "
              + String.join(",", key)
              + ": "
              + table.label()
              + " has the key "
              + describeKey(table));
    }
    SortedMap<String, ValueType> types = new TreeMap<>();
    view.writable().forEach(column -> types.put(column.name(), column.type()));
    for (Map.Entry<String, ValueType> option : options.types().entrySet()) {
      ValueType declared = types.putIfAbsent(option.getKey(), option.getValue());
      if (declared != null && declared != option.getValue()) {
        throw new ConversionException(
            "--types: "
                + table.label()
                + " declares "
                + option.getKey()
                + " as "
                + ValueText.name(declared));
      }
    }
    for (String column : key) {
      if (options.types().containsKey(column) || options.ignored().contains(column)) {
        throw new ConversionException(
            column + ": a key column has the type that the table declares and can't be skipped");
      }
    }
    return new ColumnMapping(view, key, Collections.unmodifiableSortedMap(types), options);
  }

  Empty empty() {
    return empty;
  }

  /** Returns the key columns by their names in the file, in the table's order. */
  List<String> key() {
    return key;
  }

  /**
   * Returns the dialect of one column. A column of SQL's {@code timestamp without time zone} is
   * read as UTC, so it needs no {@code --time-zone}.
   */
  FieldDialect dialect(String column) {
    return dialect.zone().isEmpty() && view.isLocalTimestamp(column)
        ? new FieldDialect(
            dialect.nullWord(),
            dialect.hasDecimalComma(),
            Optional.of(ZoneOffset.UTC),
            dialect.dateOrder())
        : dialect;
  }

  /**
   * Converts a time of day for SQL's {@code time}, which stores microseconds. Other texts stay as
   * they are.
   */
  String toStored(String column, String text) throws InvalidLineException {
    return (text.contains(":") && view.isTimeOfDay(column))
        ? Long.toString(DateColumn.microsOfDay(text))
        : text;
  }

  boolean hasGeneratedKey() {
    return names(table).stream().anyMatch(view::hasDefault);
  }

  /** Whether a key column is an integer with a default, as a serial is. */
  public boolean hasSerialKey() {
    return table.key().stream()
        .anyMatch(column -> column.type() == KeyType.INT64 && view.hasDefault(column.name()));
  }

  boolean isKnown(String column) {
    return key.contains(column) || ignored.contains(column) || view.isKnown(column);
  }

  boolean hasKey(List<String> header) {
    return key.stream().allMatch(name -> isIn(header, name));
  }

  private boolean isIn(List<String> header, String name) {
    return header.contains(name) || view.aliasOf(name).filter(header::contains).isPresent();
  }

  /**
   * Corrects the spelling of a header, so that {@code Postal Code} becomes {@code postal_code}. An
   * unknown name is replaced if exactly one column differs from it only in case or word breaks, and
   * the header does not have that column too.
   */
  List<String> respell(List<String> header) {
    List<String> known = Stream.concat(key.stream(), declared().stream()).distinct().toList();
    Map<String, List<String>> byFolded =
        known.stream().collect(Collectors.groupingBy(name -> fold(view.sqlNameOf(name))));
    List<String> names = new ArrayList<>();
    for (String name : header) {
      List<String> alike = byFolded.getOrDefault(fold(name), List.of());
      names.add(
          !isKnown(name) && alike.size() == 1 && !isIn(header, alike.get(0)) ? alike.get(0) : name);
    }
    return names;
  }

  private static String fold(String name) {
    return name.toLowerCase(Locale.ROOT).replace(' ', '_').replace('-', '_');
  }

  /** Returns the target of a column of the file. */
  Target target(String column) throws InvalidLineException {
    int index =
        key.indexOf(
            key.contains(column) || ignored.contains(column) ? column : view.resolve(column));
    if (index >= 0) {
      return new Target.OfKey(index, table.key().get(index));
    } else if (ignored.contains(column)) {
      return Target.Ignored.IGNORED;
    } else if (names(table).contains(column)) {
      throw new InvalidLineException(
              "this is the name of a key column, but --key assigns another column to it")
          .inColumn(column);
    } else if (!table.columns().isEmpty() && !view.isKnown(column)) {
      throw new InvalidLineException(
              "not declared by table "
                  + table.label()
                  + ", which declares "
                  + declared()
                  + "; use --ignore to skip it")
          .inColumn(column);
    }
    return new Target.OfDocument(column, Optional.ofNullable(types.get(column)));
  }

  private List<String> declared() {
    return table.columns().stream().map(Column::name).toList();
  }

  private static List<String> names(TableSpec table) {
    return table.key().stream().map(KeyColumn::name).toList();
  }

  private static List<String> describeKey(TableSpec table) {
    return table.key().stream()
        .map(column -> column.name() + " (" + ValueText.name(column.type()) + ")")
        .toList();
  }
}
