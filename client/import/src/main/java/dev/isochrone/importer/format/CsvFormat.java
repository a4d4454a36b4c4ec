package dev.isochrone.importer.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import dev.isochrone.model.bytes.ByteWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * CSV as in RFC 4180: fields are separated by commas, and quoted if they contain commas, quotes or
 * line breaks. An empty field is absent, {@code ""} is an empty text, and {@code \N} is null. A
 * text of backslashes followed by an N is written with an additional backslash.
 *
 * <p>The end of a record is determined by counting quotes. If a record is invalid, only its first
 * line is skipped, and reading continues with the next line.
 */
final class CsvFormat implements FieldFormat {
  /** The standard format. */
  static final CsvFormat COMMAS = new CsvFormat(',');

  private static final Pattern SEPARATOR_LINE = Pattern.compile("sep=([^\"\r\n])\r?");
  private static final Pattern LIKE_NULL = Pattern.compile("\\\\+N");

  private static final CsvFactory FACTORY =
      CsvFactory.builder().enable(CsvParser.Feature.EMPTY_UNQUOTED_STRING_AS_NULL).build();

  private final char delimiter;
  private final CsvSchema schema;

  /**
   * Creates a variant with another separator.
   *
   * @param delimiter any character except a quote or a line break
   */
  CsvFormat(char delimiter) {
    this.delimiter = delimiter;
    this.schema = CsvSchema.emptySchema().withColumnSeparator(delimiter);
  }

  /** Consumes a first line such as {@code sep=;}, which Excel reads, and returns its separator. */
  static Optional<Character> readSeparatorLine(ByteLines lines) throws IOException {
    Optional<RawLine> first = lines.next();
    if (first.isPresent() && first.get().number() == 1) {
      Matcher line = SEPARATOR_LINE.matcher(new String(first.get().content().shared(), UTF_8));
      if (line.matches()) {
        return Optional.of(line.group(1).charAt(0));
      }
    }
    first.ifPresent(line -> lines.pushBack(List.of(line)));
    return Optional.empty();
  }

  @Override
  public char separator() {
    return delimiter;
  }

  @Override
  public Optional<Result> next(ByteLines lines) throws IOException {
    Optional<RawLine> first = lines.next();
    while (first.isPresent() && first.get().isBlank()) {
      first = lines.next();
    }
    return first.isEmpty() ? Optional.empty() : Optional.of(record(first.get(), lines));
  }

  private Result record(RawLine first, ByteLines lines) throws IOException {
    List<RawLine> following = new ArrayList<>();
    RawLine rawLine = withRest(first, lines, following);
    try {
      return new Result.Fields(rawLine, cells(rawLine.text()));
    } catch (InvalidLineException e) {
      lines.pushBack(following);
      return new Result.Invalid(first, first.toBadLine(e));
    }
  }

  /** Returns the line together with the following ones while a quote is open. */
  private static RawLine withRest(RawLine first, ByteLines lines, List<RawLine> following)
      throws IOException {
    boolean open = first.whole() && hasOpenQuote(first);
    if (!open) {
      return first;
    }
    ByteWriter all = new ByteWriter().raw(first.content());
    while (open && all.size() <= ByteLines.LINE_BYTES_MAX) {
      Optional<RawLine> next = lines.next();
      if (next.isEmpty()) {
        break; // The parser will report the missing quote.
      }
      following.add(next.get());
      all.u8('\n').raw(next.get().content());
      open ^= hasOpenQuote(next.get());
    }
    return new RawLine(first.number(), all.toBytes(), /* whole= */ true);
  }

  private static boolean hasOpenQuote(RawLine line) {
    byte[] content = line.content().shared();
    boolean open = false;
    for (byte b : content) {
      open ^= b == '"';
    }
    return open;
  }

  @Override
  public List<Cell> cells(String record) throws InvalidLineException {
    try (CsvParser parser = FACTORY.createParser(record)) {
      parser.setSchema(schema);
      List<Cell> cells = new ArrayList<>();
      JsonToken token = parser.nextToken(); // The start of the record.
      for (token = parser.nextToken();
          token != null && token != JsonToken.END_ARRAY;
          token = parser.nextToken()) {
        cells.add(token == JsonToken.VALUE_NULL ? Cell.Empty.EMPTY : cell(parser.getText()));
      }
      if (parser.nextToken() != null) {
        throw new InvalidLineException(
            "a field without double quotes contains a quote or a carriage return");
      }
      return cells;
    } catch (JsonProcessingException e) {
      throw new InvalidLineException(reason(e.getOriginalMessage()));
    } catch (IOException exception) {
      throw new AssertionError(exception); // Impossible: it reads from memory.
    }
  }

  private static String reason(String message) {
    return message.startsWith("Missing closing quote")
        ? "a double quote is not closed"
        : "unexpected text after a closing quote";
  }

  private static Cell cell(String text) {
    if (text.equals(NULL)) {
      return Cell.Null.NULL;
    }
    return new Cell.Text(LIKE_NULL.matcher(text).matches() ? text.substring(1) : text);
  }

  @Override
  public String line(List<Cell> cells) {
    return FieldFormat.join(cells, delimiter, this::quote);
  }

  private boolean isSpecial(int c) {
    return c == delimiter || c == '"' || c == '\n' || c == '\r';
  }

  /**
   * Appends a field, in quotes if necessary. The library's writer is not used, because it omits
   * null fields.
   */
  private void quote(StringBuilder line, String text) {
    String safe = LIKE_NULL.matcher(text).matches() ? "\\" + text : text;
    if (safe.isEmpty() || safe.chars().anyMatch(this::isSpecial)) {
      line.append('"').append(safe.replace("\"", "\"\"")).append('"');
    } else {
      line.append(safe);
    }
  }
}
