package dev.isochrone.cli.transfer;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.importer.format.ColumnMapping;
import dev.isochrone.importer.format.FieldDialect;
import dev.isochrone.importer.format.FieldDialect.DateOrder;
import dev.isochrone.importer.format.TabularRowReader.Header;
import dev.isochrone.model.document.ValueType;
import java.nio.charset.Charset;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that map a file's columns to keys and documents. */
final class ColumnOptions {
  @Option(
      names = "--key",
      paramLabel = "COL",
      split = ",",
      description =
          "The file's columns that form the primary key, in the table's order (default: the"
              + " columns with the table's names).")
  private List<String> key = List.of();

  @Option(
      names = "--columns",
      paramLabel = "COL",
      split = ",",
      description = "TSV, CSV: the names of the columns, for a file without a header line.")
  private List<String> columns = List.of();

  @Option(
      names = "--header",
      description = "With --columns: the file has a header line, which is skipped.")
  private boolean header;

  @Option(
      names = "--types",
      paramLabel = "COL:TYPE",
      split = ",",
      description =
          "Types of columns that the table does not declare: string, int64, double, decimal,"
              + " bool, bytes (hexadecimal), uuid, timestamp, date, list or map (JSON). In TSV and CSV"
              + " files the default is string.")
  private List<String> types = List.of();

  @Option(names = "--ignore", paramLabel = "COL", split = ",", description = "Columns to skip.")
  private List<String> ignored = List.of();

  @Option(
      names = "--empty",
      paramLabel = "absent|null|text",
      defaultValue = "absent",
      description =
          "TSV, CSV: how to interpret empty fields: as an absent field, as null or as an empty"
              + " text (default: ${DEFAULT-VALUE}). Null is written as \\N; an empty text as \\E in"
              + " TSV and as \"\" in CSV.")
  private ColumnMapping.Empty empty = ColumnMapping.Empty.ABSENT;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description =
          "CSV: the field separator (default: detected among comma, semicolon, tab and |).")
  private @Nullable Character delimiter;

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description = "TSV, CSV: skip the lines above line N (default: a title is detected).")
  private long headerLine = 1;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Such as windows-1250 (default: UTF-8, UTF-16 or windows-1252 is detected).")
  private @Nullable Charset encoding;

  @Option(
      names = "--date-order",
      paramLabel = "dmy|mdy",
      description = "TSV, CSV: how to read 03/04/2020 (default: like the column's other dates).")
  private @Nullable DateOrder dateOrder;

  @Option(
      names = "--no-escapes",
      description =
          "TSV: read backslashes literally (default: escapes such as \\t, \\n and \\\\ as in"
              + " PostgreSQL's COPY).")
  private boolean noEscapes;

  @Option(
      names = "--null",
      paramLabel = "WORD",
      description = "TSV, CSV: the text of fields that are null, such as NULL or NA.")
  private @Nullable String nullWord;

  @Option(
      names = "--decimal-comma",
      description = "TSV, CSV: numbers look like 1.234,50 instead of 1234.50 (default: detected).")
  private boolean decimalComma;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description =
          "TSV, CSV: the time zone of times without an offset from UTC, such as UTC, +01:00 or"
              + " Europe/Paris.")
  private @Nullable ZoneId timeZone;

  ColumnMapping.Options toOptions() throws InputException {
    return new ColumnMapping.Options(
        key,
        types(),
        Set.copyOf(ignored),
        empty,
        new FieldDialect(
            Optional.ofNullable(nullWord),
            decimalComma,
            Optional.ofNullable(timeZone),
            Optional.ofNullable(dateOrder)));
  }

  Header header() throws InputException {
    if (header && columns.isEmpty()) {
      throw new InputException(
          "--header requires --columns; without it, the first line is always a header");
    }
    return new Header(columns, header || columns.isEmpty(), headerLine);
  }

  Optional<Charset> encoding() throws InputException {
    if (encoding != null
        && !encoding.name().startsWith("UTF-16")
        && !new String(new byte[] {'\n'}, encoding).equals("\n")) {
      throw new InputException("--encoding " + encoding + " is not supported; convert with iconv");
    }
    return Optional.ofNullable(encoding);
  }

  Optional<Character> delimiter() throws InputException {
    if (delimiter != null && "\"\n\r".indexOf(delimiter) >= 0) {
      throw new InputException("--delimiter can't be a quote or a line break");
    }
    return Optional.ofNullable(delimiter);
  }

  boolean hasEscapes() {
    return !noEscapes;
  }

  private Map<String, ValueType> types() throws InputException {
    Map<String, ValueType> named = new HashMap<>();
    for (String text : types) {
      int colon = text.lastIndexOf(':');
      if (colon < 1) {
        throw new InputException(
            "--types " + text + ": expected COLUMN:TYPE, such as population:int64");
      }
      named.put(text.substring(0, colon), type(text.substring(colon + 1)));
    }
    return named;
  }

  private static ValueType type(String word) throws InputException {
    return Arrays.stream(ValueType.values())
        .filter(type -> type != ValueType.NULL && name(type).equals(word))
        .findAny()
        .orElseThrow(() ->
            new InputException(
                "--types: unknown type "
                    + word
                    + "; use one of "
                    + Arrays.stream(ValueType.values())
                        .filter(type -> type != ValueType.NULL)
                        .map(ColumnOptions::name)
                        .toList()));
  }

  /** Returns the name of a type in options. */
  static String name(ValueType type) {
    return type.name().toLowerCase(Locale.ROOT);
  }
}
