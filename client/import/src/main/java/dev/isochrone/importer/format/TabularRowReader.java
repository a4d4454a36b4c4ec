package dev.isochrone.importer.format;

import dev.isochrone.importer.format.FieldFormat.Cell;
import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads rows from TSV or CSV lines, with a field for each column of the header. */
public final class TabularRowReader implements RowReader {
  private static final Pattern DELIMITED = Pattern.compile("[,;|\t]");

  private final ByteLines lines;
  private final FieldFormat format;
  private final ColumnMapping mapping;
  private final RowValidator validator;
  private final List<String> columns;
  private final List<ColumnMapping.Target> targets;
  private final boolean isGuarded; // see FormulaGuard

  /**
   * How the columns of a file are named.
   *
   * @param columns the names; empty to read them from the first line
   * @param hasHeaderLine whether the first line is a header; it is ignored if {@code columns} is
   *     given
   */
  public record Header(List<String> columns, boolean hasHeaderLine) {

    public Header {
      columns = List.copyOf(columns);
      if (columns.isEmpty() && !hasHeaderLine) {
        throw new IllegalArgumentException("nothing names the columns");
      }
    }
  }

  private TabularRowReader(
      ByteLines lines,
      FieldFormat format,
      ColumnMapping mapping,
      RowValidator validator,
      List<String> columns,
      boolean isGuarded)
      throws ConversionException {
    this.isGuarded = isGuarded;
    this.lines = lines;
    this.format = format;
    this.mapping = mapping;
    this.validator = validator;
    this.columns = columns;
    this.targets = targets(mapping, columns);
  }

  /** Reads rows of TSV. If {@code escaped} is false, backslashes are read literally. */
  public static RowReader tsv(
      ByteLines lines,
      boolean escaped,
      Header header,
      ColumnMapping mapping,
      RowValidator validator)
      throws ConversionException, IOException {
    return open(lines, new TsvFormat(escaped), header, mapping, validator);
  }

  /** Reads rows of CSV, possibly with another separator. */
  public static RowReader csv(
      ByteLines lines, char delimiter, Header header, ColumnMapping mapping, RowValidator validator)
      throws ConversionException, IOException {
    return open(lines, CsvFormat.open(lines, delimiter), header, mapping, validator);
  }

  private static RowReader open(
      ByteLines lines,
      FieldFormat format,
      Header header,
      ColumnMapping mapping,
      RowValidator validator)
      throws ConversionException, IOException {
    List<String> named = header.hasHeaderLine() ? named(format, format.next(lines)) : List.of();
    int marked = FormulaGuard.findMark(named, mapping.key());
    boolean isGuarded = marked >= 0;
    if (isGuarded) {
      named.replaceAll(FormulaGuard::remove);
      named.set(marked, named.get(marked).substring(1));
    }
    List<String> columns = header.columns().isEmpty() ? named : header.columns();
    return new TabularRowReader(lines, format, mapping, validator, columns, isGuarded);
  }

  private static List<String> named(FieldFormat format, Optional<FieldFormat.Result> header)
      throws ConversionException {
    if (header.isEmpty()) {
      throw new ConversionException("the file is empty; its first line must name the columns");
    } else if (header.get() instanceof FieldFormat.Result.Invalid invalid) {
      throw new ConversionException("invalid header: " + invalid.line().message());
    }
    List<String> names = new ArrayList<>();
    for (Cell cell : ((FieldFormat.Result.Fields) header.get()).cells()) {
      names.add(cell instanceof Cell.Text text ? text.text().strip() : "");
    }
    if (names.size() == 1 && DELIMITED.matcher(names.get(0)).find()) {
      throw new ConversionException(
          "the header contains no "
              + format.separatorName()
              + ": "
              + ScalarText.quote(names.get(0))
              + "; set the separator with --format or --delimiter");
    }
    return names;
  }

  private static List<ColumnMapping.Target> targets(ColumnMapping mapping, List<String> columns)
      throws ConversionException {
    List<ColumnMapping.Target> places = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String column : columns) {
      if (column.isEmpty() || !seen.add(column)) {
        throw new ConversionException(
            "column "
                + (places.size() + 1)
                + " of the file has "
                + (column.isEmpty()
                    ? "no name"
                    : "the name " + column + ", which another column also has")
                + "; name the columns with --columns");
      }
      try {
        places.add(mapping.target(column));
      } catch (InvalidLineException e) {
        throw new ConversionException("column " + column + ": " + e.reason());
      }
    }
    if (places.stream().filter(ColumnMapping.Target.OfKey.class::isInstance).distinct().count()
        < mapping.key().size()) {
      throw new ConversionException(
          "the key columns "
              + mapping.key()
              + " are not all in the file, whose columns are "
              + columns
              + "; use --key to select them, or --columns to name the file's columns");
    }
    return places;
  }

  @Override
  public Optional<ParsedLine> next() throws IOException {
    Optional<FieldFormat.Result> record = format.next(lines);
    while (record.isPresent() && isEmpty(record.get())) {
      record = format.next(lines);
    }
    return record.map(this::parsed);
  }

  /**
   * Spreadsheets write empty rows as a line of separators; PostgreSQL ends CSV with a line, too.
   */
  private boolean isEmpty(FieldFormat.Result record) {
    return record instanceof FieldFormat.Result.Fields line
        && (line.cells().stream().allMatch(Cell.Empty.EMPTY::equals)
            || (columns.size() > 1 && line.raw().isEndMarker()));
  }

  private ParsedLine parsed(FieldFormat.Result record) {
    if (record instanceof FieldFormat.Result.Invalid invalid) {
      return invalid.line();
    }
    FieldFormat.Result.Fields line = (FieldFormat.Result.Fields) record;
    try {
      return row(line);
    } catch (InvalidLineException e) {
      return line.raw().toBadLine(e);
    }
  }

  private ParsedLine.Row row(FieldFormat.Result.Fields line) throws InvalidLineException {
    if (line.cells().size() != columns.size()) {
      throw new InvalidLineException(
          (line.cells().size() < columns.size() ? "too few fields: " : "too many fields: ")
              + line.cells().size()
              + ", and "
              + columns.size()
              + " columns");
    }
    RowBuilder row = new RowBuilder(mapping);
    for (int i = 0; i < columns.size(); i++) {
      try {
        put(row, targets.get(i), unguarded(line.cells().get(i)));
      } catch (InvalidLineException e) {
        throw e.inColumn(columns.get(i));
      }
    }
    return row.build(line.raw(), validator);
  }

  private Cell unguarded(Cell cell) {
    return isGuarded && cell instanceof Cell.Text text
        ? new Cell.Text(FormulaGuard.remove(text.text()))
        : cell;
  }

  private void put(RowBuilder row, ColumnMapping.Target target, Cell cell)
      throws InvalidLineException {
    if (target instanceof ColumnMapping.Target.OfKey ofKey) {
      if (cell instanceof Cell.Text text) {
        row.key(ofKey, parse(ValueText.of(ofKey.column().type()), text.text()));
      }
    } else if (target instanceof ColumnMapping.Target.OfDocument field) {
      Optional<Value> value = value(field.type().orElse(ValueType.STRING), cell);
      value.ifPresent(present -> row.field(field.name(), present));
    } else if (target != ColumnMapping.Target.Ignored.IGNORED) {
      throw new AssertionError(target);
    }
  }

  private Value parse(ValueType type, String text) throws InvalidLineException {
    return ValueText.value(type, mapping.dialect().normalize(type, text));
  }

  private Optional<Value> value(ValueType type, Cell cell) throws InvalidLineException {
    if (cell == Cell.Null.NULL) {
      return Optional.of(Value.Null.NULL);
    } else if (cell instanceof Cell.Text text) {
      return Optional.of(
          mapping.dialect().isNull(text.text()) ? Value.Null.NULL : parse(type, text.text()));
    }
    return switch (mapping.empty()) {
      case ABSENT -> Optional.empty();
      case NULL -> Optional.of(Value.Null.NULL);
      case TEXT -> Optional.of(ValueText.value(type, ""));
    };
  }
}
