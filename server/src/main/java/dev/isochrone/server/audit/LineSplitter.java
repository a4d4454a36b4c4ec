package dev.isochrone.server.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Splits bytes into lines at line feeds. Each byte becomes one character, and lines that are too
 * long for a record are cut. Not thread-safe.
 */
public final class LineSplitter {
  private final StringBuilder line = new StringBuilder();

  /** Returns the lines that end in these bytes. */
  public List<String> split(byte[] bytes) {
    List<String> lines = new ArrayList<>();
    for (byte b : bytes) {
      if (b == '\n') {
        lines.add(line.toString());
        line.setLength(0);
      } else if (line.length() <= AuditRecord.LINE_MAX) {
        line.append((char) Byte.toUnsignedInt(b));
      }
    }
    return lines;
  }

  /** The last line, if it has no end. */
  public Optional<String> rest() {
    return Optional.of(line.toString()).filter(text -> !text.isEmpty());
  }
}
