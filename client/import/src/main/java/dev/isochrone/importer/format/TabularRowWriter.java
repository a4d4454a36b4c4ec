package dev.isochrone.importer.format;

import dev.isochrone.importer.format.FieldFormat.Cell;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes rows as TSV or CSV lines with a header, the key columns first. */
public final class TabularRowWriter implements RowWriter {
  /** Without it, Excel does not read a file as UTF-8. */
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final FieldFormat format;
  private final TableSpec table;

  /**
   * Shows the stored fields under the names that their columns have in SQL now. Its {@code resolve}
   * turns the former name of a renamed column into the present one.
   */
  private final ColumnView view;

  /** Whether absent columns are nulls of SQL, which an import must not replace by defaults. */
  private final boolean isOfSql;

  /** The columns after the key, in the file's order, and spelled as the caller has given them. */
  private final Set<String> columns;

  /** The present names of {@code columns}, under which the documents have their values. */
  private final Set<String> listed;

  private final boolean ignoreUnlisted;
  private final Set<String> declared;

  /**
   * The types seen in each column that the table does not declare. The file does not preserve them,
   * so an import would read such values as text.
   */
  private final SortedMap<String, Set<ValueType>> undeclared = new TreeMap<>();

  private boolean isForSpreadsheet;
  private long formulaCells;

  private TabularRowWriter(
      FieldFormat format, TableSpec stored, List<String> columns, boolean ignoreUnlisted) {
    this.format = format;
    this.view = ColumnView.of(stored);
    this.table = view.table();
    this.isOfSql = stored.attributes().hasDefinition() && !stored.columns().isEmpty();
    this.declared = new LinkedHashSet<>(table.columns().stream().map(Column::name).toList());
    this.columns = columns.isEmpty() ? declared : new LinkedHashSet<>(columns);
    this.listed = Set.copyOf(this.columns.stream().map(view::resolve).toList());
    this.ignoreUnlisted = ignoreUnlisted;
  }

  /**
   * Writes TSV with escapes.
   *
   * @param columns document columns in this order; empty for those that the table declares
   * @param ignoreUnlisted whether fields without a column are skipped; otherwise such a row is
   *     refused
   */
  public static TabularRowWriter tsv(TableSpec table, List<String> columns, boolean ignoreUnlisted)
      throws ConversionException {
    return open(new TsvFormat(/* escaped= */ true), table, columns, ignoreUnlisted);
  }

  /** Writes CSV, with the same parameters as {@code tsv}. */
  public static TabularRowWriter csv(TableSpec table, List<String> columns, boolean ignoreUnlisted)
      throws ConversionException {
    return open(CsvFormat.COMMAS, table, columns, ignoreUnlisted);
  }

  private static TabularRowWriter open(
      FieldFormat format, TableSpec table, List<String> columns, boolean ignoreUnlisted)
      throws ConversionException {
    if (columns.isEmpty() && table.columns().isEmpty() && !ignoreUnlisted) {
      throw new ConversionException(
          table.label() + " declares no columns; choose them with --columns, or export JSON lines");
    }
    if (columns.size() != Set.copyOf(columns).size()
        || ColumnView.describe(table).key().stream()
            .anyMatch(column -> columns.contains(column.name()))) {
      throw new ConversionException(
          "--columns "
              + String.join(",", columns)
              + ": columns must be unique and can't include key columns, which are always exported"
              + " first");
    }
    return new TabularRowWriter(format, table, columns, ignoreUnlisted);
  }

  /** Writes a file whose cells a spreadsheet does not run as formulas. Call it before writing. */
  public TabularRowWriter forSpreadsheet() {
    isForSpreadsheet = true;
    return this;
  }

  @Override
  public Optional<String> header() {
    List<Cell> names = new ArrayList<>();
    table.key().forEach(column -> names.add(new Cell.Text(column.name())));
    columns.forEach(column -> names.add(text(column)));
    if (!isForSpreadsheet) {
      return Optional.of(format.line(names));
    }
    // A mark before the first column's name tells an import to remove the guards against formulas.
    names.set(0, new Cell.Text(FormulaGuard.mark(table.key().get(0).name())));
    return Optional.of(BYTE_ORDER_MARK + format.line(names));
  }

  @Override
  public String line(Key key, Document document) throws ConversionException {
    List<Cell> cells = new ArrayList<>();
    for (KeyPart part : key.parts()) {
      cells.add(cell(part.toValue()));
    }
    for (String column : columns) {
      String name = view.resolve(column);
      cells.add(cell(key, name, document.fields().get(name)));
    }
    if (!ignoreUnlisted && !listed.containsAll(document.fields().keySet())) {
      requireListed(key, document);
    }
    return format.line(cells);
  }

  private void requireListed(Key key, Document document) throws ConversionException {
    List<String> others = new ArrayList<>(document.fields().keySet());
    others.removeIf(name ->
        listed.contains(name) || (isOfSql && document.fields().get(name) == Value.Null.NULL));
    if (!others.isEmpty()) {
      throw new ConversionException(
          "row "
              + KeyText.format(key)
              + ": these fields have no column: "
              + others
              + "; add them to --columns, skip them with --ignore-unlisted-columns, or export JSON"
              + " lines");
    }
  }

  private Cell cell(Key key, String column, @Nullable Value value) throws ConversionException {
    if (value == null) {
      return isOfSql ? Cell.Null.NULL : Cell.Empty.EMPTY;
    } else if (value == Value.Null.NULL) {
      return Cell.Null.NULL;
    }
    requireKnown(key, column, value);
    if (!declared.contains(column)) {
      undeclared
          .computeIfAbsent(column, unused -> EnumSet.noneOf(ValueType.class))
          .add(ValueType.tagged(value.tag()).orElseThrow());
    }
    return cell(value);
  }

  /**
   * Formats a value. Numbers get no guard against formulas, because a negative number must stay a
   * number in a spreadsheet.
   */
  private Cell cell(Value value) {
    String text = ValueText.format(value).orElseThrow();
    boolean isNumber =
        value instanceof Value.Int64
            || value instanceof Value.Decimal
            || (value instanceof Value.Float64 number && Double.isFinite(number.value()));
    return isNumber ? new Cell.Text(text) : text(text);
  }

  private Cell text(String text) {
    if (isForSpreadsheet) {
      return new Cell.Text(FormulaGuard.add(text));
    } else if (FormulaGuard.isFormula(text)) {
      formulaCells++;
    }
    return new Cell.Text(text);
  }

  @Override
  public long formulaCells() {
    return formulaCells;
  }

  @Override
  public SortedMap<String, Set<ValueType>> undeclaredTypes() {
    SortedMap<String, Set<ValueType>> types = new TreeMap<>(undeclared);
    types.values().removeIf(Set.of(ValueType.STRING)::equals);
    return Collections.unmodifiableSortedMap(types);
  }

  /** Rejects values of types that only a newer release knows, at any depth. */
  static void requireKnown(Key key, String field, Value value) throws ConversionException {
    if (!isKnown(value)) {
      throw new ConversionException(
          "row "
              + KeyText.format(key)
              + ": field "
              + field
              + (Chunks.isReference(value)
                  ? " has a large value; export the table with SQL's COPY"
                  : " has a type of a newer release; export the table with that release"));
    }
  }

  private static boolean isKnown(Value value) {
    if (value instanceof Value.Listing list) {
      return list.values().stream().allMatch(TabularRowWriter::isKnown);
    } else if (value instanceof Value.Mapping map) {
      return map.fields().values().stream().allMatch(TabularRowWriter::isKnown);
    }
    return !(value instanceof Value.Unknown);
  }
}
