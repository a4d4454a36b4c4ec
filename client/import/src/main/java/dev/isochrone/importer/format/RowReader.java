package dev.isochrone.importer.format;

import java.io.IOException;
import java.util.Optional;

/** Reads rows from a file in order. Not thread-safe; callers must serialize access. */
public interface RowReader {
  /** Returns the next row or invalid line; empty at the end. */
  Optional<ParsedLine> next() throws IOException;

  /** Skips the rows before this line of the file. */
  void skipTo(long line) throws IOException;
}
