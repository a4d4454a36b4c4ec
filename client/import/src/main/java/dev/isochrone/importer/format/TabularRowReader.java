package dev.isochrone.importer.format;

import dev.isochrone.importer.format.FieldFormat.Cell;
import dev.isochrone.model.document.ScalarText;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Reads rows from TSV or CSV lines, with a field for each column of the header.
 *
 * <p>{@link FileLayout} finds the separator and the header. Some fields, such as the date
 * 03/04/2020 or the number 1,234, can be read only by comparing them with other rows. So each
 * record is first <b>observed</b> by {@link DateColumn} and {@link DecimalMarks}. At the first
 * ambiguous field, the reader looks ahead and observes the whole rest of the file, once.
 */
public final class TabularRowReader implements RowReader {
  private static final String SEPARATORS = ",;\t|";

  private final ByteLines lines;
  private final FieldFormat format;
  private final ColumnMapping mapping;
  private final RowValidator validator;
  private final List<String> columns;
  private final List<ColumnMapping.Target> targets;
  private final FileLayout layout;
  private final List<FieldDialect> dialects;
  private final Map<Integer, DateColumn> dates = new HashMap<>();
  private final DecimalMarks marks;

  /** Whether the reader has looked ahead to the end of the file. */
  private boolean hasSeenAll;

  private boolean mayBeTsv;

  /**
   * How the columns of a file are named.
   *
   * @param columns the names; empty to read them from the first line
   * @param hasHeaderLine whether the first line is a header; it is ignored if {@code columns} is
   *     given
   * @param line the lines before this one are skipped
   */
  public record Header(List<String> columns, boolean hasHeaderLine, long line) {

    public Header {
      columns = List.copyOf(columns);
      if (columns.isEmpty() && !hasHeaderLine) {
        throw new IllegalArgumentException("nothing names the columns");
      }
    }
  }

  private TabularRowReader(
      ByteLines lines,
      FileLayout layout,
      DecimalMarks marks,
      ColumnMapping mapping,
      RowValidator validator)
      throws ConversionException {
    this.lines = lines;
    this.layout = layout;
    this.marks = marks;
    this.format = layout.format();
    this.mapping = mapping;
    this.validator = validator;
    this.columns = mapping.respell(layout.names());
    this.targets = targets(mapping, columns);
    this.dialects = columns.stream().map(mapping::dialect).toList();
    for (int i = 0; i < columns.size(); i++) {
      if (type(i) == ValueType.DATE || type(i) == ValueType.TIMESTAMP) {
        dates.put(
            i, new DateColumn(columns.get(i), dialects.get(i).dateOrder(), lines.detections()));
      }
      if (!columns.get(i).equals(layout.names().get(i))) {
        lines.detections().add("columns", layout.names().get(i), columns.get(i));
      }
    }
  }

  /** Reads rows of TSV. If {@code escaped} is false, backslashes are read literally. */
  public static RowReader tsv(
      ByteLines lines,
      boolean escaped,
      Header header,
      ColumnMapping mapping,
      RowValidator validator)
      throws ConversionException, IOException {
    // TSV allows carriage returns within fields, as `paste` leaves them. So they may end lines only
    // if the file would otherwise be a single line, which does not have the given number of
    // columns.
    if (lines.start().split("\t", -1).length != header.columns().size() && !lines.hasSecondLine()) {
      lines.detectLineEnd();
    }
    List<FieldFormat> formats = new ArrayList<>(List.of(new TsvFormat(escaped)));
    formats.addAll(csvFormats(SEPARATORS));
    return open(lines, formats, header, mapping, validator);
  }

  /** Reads rows of CSV. Without a delimiter, it is detected. */
  public static TabularRowReader csv(
      ByteLines lines,
      Optional<Character> delimiter,
      Header header,
      ColumnMapping mapping,
      RowValidator validator)
      throws ConversionException, IOException {
    lines.detectLineEnd();
    Optional<Character> given = CsvFormat.readSeparatorLine(lines).or(() -> delimiter);
    return open(
        lines,
        csvFormats(given.map(String::valueOf).orElse(SEPARATORS)),
        header,
        mapping,
        validator);
  }

  /** For a file of unknown format with tabs: refuses the lines that TSV would read differently. */
  public RowReader orTsv() {
    mayBeTsv = format.separator() == '\t';
    return this;
  }

  private static List<FieldFormat> csvFormats(String separators) {
    return separators.chars().<FieldFormat>mapToObj(c -> new CsvFormat((char) c)).toList();
  }

  private static TabularRowReader open(
      ByteLines lines,
      List<FieldFormat> formats,
      Header header,
      ColumnMapping mapping,
      RowValidator validator)
      throws ConversionException, IOException {
    lines.skipTo(header.line(), skipped -> {});
    FileLayout layout =
        header.columns().isEmpty()
            ? FileLayout.find(lines, formats, mapping)
            : FileLayout.named(lines, formats, header, mapping);
    boolean isDetected = !layout.format().equals(formats.get(0));
    if (isDetected) {
      lines.detections().add("format", Format.CSV.label());
      lines
          .detections()
          .add("separator", String.valueOf(layout.format().separator()).replace("\t", "tab"));
    }
    if (layout.width() > layout.names().size()) {
      lines.detections().add("trailing_separator", "ignored");
    }
    // A detected semicolon suggests decimal commas, so 1.234 is not presumed to be a fraction then.
    // In all other files it is, because a file that release 0.3.0 could read must keep its numbers.
    DecimalMarks marks =
        new DecimalMarks(!isDetected || layout.format().separator() != ';', lines.detections());
    TabularRowReader reader = new TabularRowReader(lines, layout, marks, mapping, validator);
    for (RawLine line : layout.above()) {
      reader.skipTitle(line);
    }
    return reader;
  }

  /** Reports a line above the header, or refuses the file if the line could be a row. */
  private void skipTitle(RawLine line) throws ConversionException {
    List<String> texts = FileLayout.texts(format, line);
    long filled = texts.stream().filter(text -> !text.isEmpty()).count();
    // A spreadsheet pads its title with separators, so a text alone is not taken for a key.
    boolean isAlone =
        filled == 1 && columns.size() > 1 && !texts.get(0).isEmpty() && type(0) == ValueType.STRING;
    if (texts.size() >= columns.size()
        && !isAlone
        && IntStream.range(0, columns.size()).allMatch(i -> fitsKey(i, texts.get(i)))) {
      long next = layout.above().get(layout.above().size() - 1).nextLine();
      throw new ConversionException(
          "line "
              + line.number()
              + " is above the header, but could be a row: "
              + ScalarText.quote(line.shown())
              + "; move it, or skip it with --header-line "
              + next);
    } else if (filled > 0 || texts.isEmpty()) {
      lines.detections().add("skipped_title", "line " + line.number(), line.shown());
    }
  }

  /** Whether a text could stand in this column of a row. Only key columns are checked. */
  private boolean fitsKey(int column, String text) {
    try {
      return !(targets.get(column) instanceof ColumnMapping.Target.OfKey)
          || (dates.containsKey(column)
              ? DateColumn.isLikeDate(text)
              : !parse(column, text).equals(new Value.Text("")));
    } catch (InvalidLineException e) {
      return false;
    }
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
    if (!mapping.hasKey(columns)) {
      throw new ConversionException(
          "the key columns "
              + mapping.key()
              + " are not all in the file, whose columns are "
              + columns
              + "; use --key to select them, or --columns to name the file's columns"
              + (mapping.hasGeneratedKey()
                  ? ". To let the database generate the keys, use SQL's COPY: docs/developing/import-export.md#generated-ids"
                  : ""));
    }
    return places;
  }

  @Override
  public Optional<ParsedLine> next() throws IOException {
    Optional<FieldFormat.Result> record = format.next(lines);
    while (record.isPresent() && isEmpty(record.get())) {
      record = format.next(lines);
    }
    if (!hasSeenAll && record.isPresent() && observe(record.get())) {
      lines.lookAhead(this::observeAll);
      hasSeenAll = true;
    }
    return record.map(this::parsed);
  }

  @Override
  public void skipTo(long line) throws IOException {
    lines.skipTo(line, this::observeAll);
  }

  private void observeAll(ByteLines others) throws IOException {
    for (var record = format.next(others); record.isPresent(); record = format.next(others)) {
      observe(record.get());
    }
  }

  /** Returns whether a date or number of the record depends on other rows. */
  private boolean observe(FieldFormat.Result record) {
    boolean depends = false;
    if (record instanceof FieldFormat.Result.Fields line && line.cells().size() == layout.width()) {
      for (int i = 0; i < columns.size(); i++) {
        if (unguarded(line.cells().get(i)) instanceof Cell.Text text
            && !dialects.get(i).isNull(text.text())) {
          DateColumn date = dates.get(i);
          depends |=
              date != null
                  ? date.observe(text.text())
                  : (detectsMark(i) && marks.observe(text.text()));
        }
      }
    }
    return depends;
  }

  /**
   * Whether a record is to be skipped. Spreadsheets write an empty row as a line of separators, and
   * PostgreSQL ends CSV with a marker line.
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
    if (line.cells().size() != layout.width()) {
      throw new InvalidLineException(
          (line.cells().size() < layout.width() ? "too few fields: " : "too many fields: ")
              + line.cells().size()
              + ", and "
              + layout.width()
              + " columns");
    } else if (mayBeTsv && !isSameAsTsv(line)) {
      throw new InvalidLineException(
          "TSV and CSV read its quotes or backslashes differently; use --format tsv or --format csv");
    }
    for (int i = columns.size(); i < layout.width(); i++) {
      if (line.cells().get(i) instanceof Cell.Text text && !text.text().isBlank()) {
        throw new InvalidLineException(
            "field " + (i + 1) + " has a value, but no name; name the columns with --columns");
      }
    }
    RowBuilder row = new RowBuilder(mapping);
    for (int i = 0; i < columns.size(); i++) {
      try {
        put(row, i, unguarded(line.cells().get(i)));
      } catch (InvalidLineException e) {
        throw e.inColumn(columns.get(i));
      }
    }
    return row.build(line.raw(), validator);
  }

  private static boolean isSameAsTsv(FieldFormat.Result.Fields line) {
    try {
      return new TsvFormat(/* escaped= */ true).cells(line.raw().text()).equals(line.cells());
    } catch (InvalidLineException e) {
      return false;
    }
  }

  /**
   * Removes the apostrophe with which an export keeps spreadsheets from running a cell as a
   * formula, if the file was exported that way.
   */
  private Cell unguarded(Cell cell) {
    return layout.isGuarded() && cell instanceof Cell.Text text
        ? new Cell.Text(FormulaGuard.remove(text.text()))
        : cell;
  }

  private void put(RowBuilder row, int column, Cell cell) throws InvalidLineException {
    ColumnMapping.Target target = targets.get(column);
    if (target instanceof ColumnMapping.Target.OfKey ofKey) {
      if (cell instanceof Cell.Text text) {
        row.key(ofKey, parse(column, text.text()));
      }
    } else if (target instanceof ColumnMapping.Target.OfDocument field) {
      Optional<Value> value = value(column, cell);
      value.ifPresent(present -> row.field(field.name(), present));
    } else if (target != ColumnMapping.Target.Ignored.IGNORED) {
      throw new AssertionError(target);
    }
  }

  private ValueType type(int column) {
    if (targets.get(column) instanceof ColumnMapping.Target.OfKey ofKey) {
      return ValueText.of(ofKey.column().type());
    }
    return targets.get(column) instanceof ColumnMapping.Target.OfDocument field
        ? field.type().orElse(ValueType.STRING)
        : ValueType.STRING;
  }

  /** Whether the column has numbers whose decimal mark, a point or a comma, must be detected. */
  private boolean detectsMark(int column) {
    return FieldDialect.isNumber(type(column)) && !dialects.get(column).hasDecimalComma();
  }

  private Value parse(int column, String text) throws InvalidLineException {
    ValueType type = type(column);
    DateColumn date = dates.get(column);
    String plain =
        date == null ? mapping.toStored(columns.get(column), text) : date.normalize(type, text);
    plain = detectsMark(column) ? marks.normalize(type, plain) : plain;
    return ValueText.value(type, dialects.get(column).normalize(type, plain));
  }

  private Optional<Value> value(int column, Cell cell) throws InvalidLineException {
    if (cell == Cell.Null.NULL) {
      return Optional.of(Value.Null.NULL);
    } else if (cell instanceof Cell.Text text) {
      return Optional.of(
          dialects.get(column).isNull(text.text()) ? Value.Null.NULL : parse(column, text.text()));
    }
    return switch (mapping.empty()) {
      case ABSENT -> Optional.empty();
      case NULL -> Optional.of(Value.Null.NULL);
      case TEXT -> Optional.of(ValueText.value(type(column), ""));
    };
  }
}
