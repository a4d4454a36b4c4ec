package dev.isochrone.chaos.run;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Reads the lines that are appended to a file, which need not exist yet. Not thread-safe. */
final class LogFollower {
  private static final int READ_BYTES_MAX = 1 << 20;

  private final Path file;
  private long position;

  /** Begins with the first line. */
  LogFollower(Path file) {
    this.file = file;
  }

  /** Skips what the file has so far. */
  void skipToEnd() {
    position = file.toFile().length();
  }

  /** Returns the next complete lines. An overlong line comes in parts. */
  List<String> newLines() throws IOException {
    long available = file.toFile().length() - position;
    if (available <= 0) {
      return List.of();
    }
    byte[] bytes = new byte[(int) Math.min(available, READ_BYTES_MAX)];
    try (RandomAccessFile input = new RandomAccessFile(file.toFile(), "r")) {
      input.seek(position);
      input.readFully(bytes);
    }
    // One character for each byte, so that the position stays right. The log lines that drills look
    // for are ASCII.
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    int end = text.lastIndexOf('\n') + 1;
    int length = end == 0 && bytes.length == READ_BYTES_MAX ? bytes.length : end;
    position += length;
    return text.substring(0, length).lines().toList();
  }
}
