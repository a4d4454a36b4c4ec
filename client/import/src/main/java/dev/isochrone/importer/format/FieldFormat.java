package dev.isochrone.importer.format;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** How fields are written in a line: TSV or CSV. */
sealed interface FieldFormat permits TsvFormat, CsvFormat {
  String NULL = "\\N";

  /** Returns the next record, skipping blank lines; empty at the end. */
  Optional<Result> next(ByteLines lines) throws IOException;

  /** Splits the text of a record. */
  List<Cell> cells(String record) throws InvalidLineException;

  char separator();

  /** Formats a line of these fields, including its line feed. */
  String line(List<Cell> cells);

  /** Joins cells to a line; {@code write} appends a text in the format's spelling. */
  static String join(List<Cell> cells, char separator, BiConsumer<StringBuilder, String> write) {
    StringBuilder line = new StringBuilder();
    for (Cell cell : cells) {
      if (cell == Cell.Null.NULL) {
        line.append(NULL);
      } else if (cell instanceof Cell.Text text) {
        write.accept(line, text.text());
      }
      line.append(separator);
    }
    line.setCharAt(line.length() - 1, '\n');
    return line.toString();
  }

  /** The content of a field. */
  sealed interface Cell {
    /** An empty field; the reader decides what it means. */
    enum Empty implements Cell {
      EMPTY
    }

    /** A null value. */
    enum Null implements Cell {
      NULL
    }

    /** Text, which may be empty. An empty text is written differently from an empty field. */
    record Text(String text) implements Cell {}
  }

  /** A record, or a line that could not be parsed. */
  sealed interface Result {
    RawLine raw();

    /**
     * The fields of a record.
     *
     * @param raw the line from which they were read
     */
    record Fields(RawLine raw, List<Cell> cells) implements Result {
      public Fields {
        cells = List.copyOf(cells);
      }
    }

    /** A line that could not be split into fields. */
    record Invalid(RawLine raw, ParsedLine.BadLine line) implements Result {}
  }
}
