package dev.isochrone.importer.format;

import dev.isochrone.importer.format.FieldFormat.Cell;
import dev.isochrone.model.document.ScalarText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The separator and the columns of a TSV or CSV file. They are found by comparing the file with the
 * table: the header is the first record that, split at one of the candidate separators, names all
 * key columns.
 *
 * @param names the columns as the file or the user spells them
 * @param width fields in a line; those after the named columns must be empty
 * @param isGuarded whether cells have apostrophes against formulas; see {@link FormulaGuard}
 * @param above the records above the header, such as the title of a spreadsheet
 */
record FileLayout(
    FieldFormat format, List<String> names, int width, boolean isGuarded, List<RawLine> above) {
  private static final int RECORDS_MAX = 20;
  private static final int SEARCHED_BYTES_MAX = 1 << 20;

  /**
   * Consumes the lines up to the header. If no record names the key, returns the one with the most
   * known names, so that the error is about the right line.
   *
   * @param formats the candidates, the preferred one first
   */
  static FileLayout find(ByteLines lines, List<FieldFormat> formats, ColumnMapping mapping)
      throws ConversionException, IOException {
    List<RawLine> above = new ArrayList<>();
    FieldFormat.Result first = firstRecord(lines, formats.get(0));
    FileLayout best = of(formats.get(0), first.raw(), mapping, above);
    long mostKnown = 0;
    for (Optional<FieldFormat.Result> record = Optional.of(first);
        record.isPresent() && hasRoom(above);
        record = formats.get(0).next(lines)) {
      for (FieldFormat format : formats) {
        FileLayout layout = of(format, record.get().raw(), mapping, above);
        List<String> columns = mapping.respell(layout.names);
        long known = columns.stream().filter(mapping::isKnown).count();
        if (mapping.hasKey(columns) && known >= mostKnown) {
          return layout;
        } else if (known > mostKnown) {
          best = layout;
          mostKnown = known;
        }
      }
      above.add(record.get().raw());
    }
    if (mostKnown > 0) {
      return best;
    } else if (first instanceof FieldFormat.Result.Invalid invalid) {
      throw new ConversionException("invalid header: " + invalid.line().message());
    }
    throw new ConversionException(
        "found no header with the key columns "
            + mapping.key()
            + "; the file begins with "
            + ScalarText.quote(first.raw().shown())
            + "; use --key, --columns, --delimiter or --header-line");
  }

  /**
   * Finds the layout if the user has named the columns. It takes the first format that splits the
   * first rows into as many fields, or into one more that is empty.
   */
  static FileLayout named(
      ByteLines lines,
      List<FieldFormat> formats,
      TabularRowReader.Header header,
      ColumnMapping mapping)
      throws ConversionException, IOException {
    boolean isGuarded = false;
    if (header.hasHeaderLine()) {
      RawLine line = firstRecord(lines, formats.get(0)).raw();
      isGuarded =
          formats.stream().anyMatch(format -> of(format, line, mapping, List.of()).isGuarded);
    }
    int count = header.columns().size();
    List<RawLine> sample = sample(lines, formats.get(0), count);
    for (FieldFormat format : formats) {
      List<List<String>> rows = sample.stream().map(line -> texts(format, line)).toList();
      boolean fits = rows.isEmpty() || rows.stream().anyMatch(row -> row.size() == count);
      if (fits
          || rows.stream().allMatch(row -> row.size() == count + 1 && row.get(count).isEmpty())) {
        return new FileLayout(
            format, header.columns(), fits ? count : count + 1, isGuarded, List.of());
      }
    }
    return new FileLayout(formats.get(0), header.columns(), count, isGuarded, List.of());
  }

  /** Returns the next records up to the first with this many fields, without consuming them. */
  private static List<RawLine> sample(ByteLines lines, FieldFormat format, int fields)
      throws IOException {
    List<RawLine> sample = new ArrayList<>();
    for (boolean isDone = false; !isDone && hasRoom(sample); ) {
      Optional<RawLine> record = format.next(lines).map(FieldFormat.Result::raw);
      record.ifPresent(sample::add);
      isDone = record.isEmpty() || texts(format, record.get()).size() == fields;
    }
    lines.pushBack(sample);
    return sample;
  }

  private static boolean hasRoom(List<RawLine> kept) {
    return kept.size() < RECORDS_MAX
        && kept.stream().mapToInt(line -> line.content().length()).sum() < SEARCHED_BYTES_MAX;
  }

  private static FieldFormat.Result firstRecord(ByteLines lines, FieldFormat format)
      throws ConversionException, IOException {
    String empty = "the file is empty; its first line must name the columns";
    return format.next(lines).orElseThrow(() -> new ConversionException(empty));
  }

  private static FileLayout of(
      FieldFormat format, RawLine header, ColumnMapping mapping, List<RawLine> above) {
    List<String> names = new ArrayList<>(texts(format, header));
    int width = names.size();
    while (!names.isEmpty() && names.get(names.size() - 1).isEmpty()) {
      names.remove(names.size() - 1);
    }
    // An export puts an apostrophe before cells that a spreadsheet would run as formulas. It marks
    // such a file by an apostrophe before the name of a key column.
    int marked = FormulaGuard.findMark(names, mapping.key());
    if (marked >= 0) {
      names.replaceAll(FormulaGuard::remove);
      names.set(marked, names.get(marked).substring(1));
    }
    return new FileLayout(format, names, width, marked >= 0, List.copyOf(above));
  }

  /** Returns the fields without blanks around them; none if the format can't split the line. */
  static List<String> texts(FieldFormat format, RawLine line) {
    try {
      return format.cells(line.text()).stream()
          .map(cell -> cell instanceof Cell.Text text ? text.text().strip() : "")
          .toList();
    } catch (InvalidLineException e) {
      return List.of();
    }
  }
}
