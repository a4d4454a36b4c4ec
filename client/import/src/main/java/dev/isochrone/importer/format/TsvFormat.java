package dev.isochrone.importer.format;

import dev.isochrone.model.document.ScalarText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * TSV with the escapes of PostgreSQL's {@code COPY}: {@code \t}, {@code \n}, {@code \r}, {@code
 * \b}, {@code \f}, {@code \v} and {@code \\}; a field {@code \N} is null. In addition, a field
 * {@code \E} is an empty text, because an empty field may also mean an absent one. Other escapes
 * are rejected, because most often the backslash was meant literally. The line {@code \\.}, with
 * which {@code COPY} ends, is skipped.
 *
 * @param escaped false to read backslashes literally; then null can't be represented
 */
record TsvFormat(boolean escaped) implements FieldFormat {
  private static final String NO_CHARACTERS = "\\E";
  private static final String LETTERS = "tnrbfv\\";
  private static final String CHARACTERS = "\t\n\r\b\f\u000B\\";

  @Override
  public char separator() {
    return '\t';
  }

  @Override
  public Optional<Result> next(ByteLines lines) throws IOException {
    Optional<RawLine> raw = lines.next();
    while (raw.isPresent() && (raw.get().isBlank() || raw.get().isEndMarker())) {
      raw = lines.next();
    }
    return raw.map(this::read);
  }

  private Result read(RawLine raw) {
    try {
      return new Result.Fields(raw, cells(raw.text()));
    } catch (InvalidLineException e) {
      return new Result.Invalid(raw, raw.toBadLine(e));
    }
  }

  @Override
  public List<Cell> cells(String text) throws InvalidLineException {
    String line = text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    List<Cell> cells = new ArrayList<>();
    int from = 0;
    for (int tab = line.indexOf('\t'); tab >= 0; tab = line.indexOf('\t', from)) {
      cells.add(cell(line.substring(from, tab)));
      from = tab + 1;
    }
    cells.add(cell(line.substring(from)));
    return cells;
  }

  private Cell cell(String field) throws InvalidLineException {
    if (field.isEmpty()) {
      return Cell.Empty.EMPTY;
    } else if (!escaped || field.indexOf('\\') < 0) {
      return new Cell.Text(field);
    } else if (field.equals(NULL)) {
      return Cell.Null.NULL;
    } else if (field.equals(NO_CHARACTERS)) {
      return new Cell.Text("");
    }
    return new Cell.Text(unescaped(field));
  }

  private static String unescaped(String field) throws InvalidLineException {
    StringBuilder text = new StringBuilder(field.length());
    for (int i = 0; i < field.length(); i++) {
      char c = field.charAt(i);
      if (c == '\\') {
        i++;
        int letter = i < field.length() ? LETTERS.indexOf(field.charAt(i)) : -1;
        if (letter < 0) {
          String escape = field.substring(i - 1, Math.min(field.length(), i + 1));
          throw new InvalidLineException(
              ScalarText.quote(escape)
                  + " is not a valid escape; write a backslash as \\\\, or read backslashes literally"
                  + " with --no-escapes");
        }
        c = CHARACTERS.charAt(letter);
      }
      text.append(c);
    }
    return text.toString();
  }

  @Override
  public String line(List<Cell> cells) {
    return FieldFormat.join(cells, '\t', TsvFormat::escape);
  }

  private static void escape(StringBuilder line, String text) {
    if (text.isEmpty()) {
      line.append(NO_CHARACTERS);
    }
    for (int i = 0; i < text.length(); i++) {
      int letter = CHARACTERS.indexOf(text.charAt(i));
      if (letter < 0) {
        line.append(text.charAt(i));
      } else {
        line.append('\\').append(LETTERS.charAt(letter));
      }
    }
  }
}
