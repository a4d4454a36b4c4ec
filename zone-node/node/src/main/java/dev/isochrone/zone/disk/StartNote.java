package dev.isochrone.zone.disk;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Notes where a node's logs ended when it started without an answer from the controllers.
 *
 * <p>At a start, the controllers normally compare the ends of the logs with their records, to
 * recognise a disk that was restored from an older copy. If the node starts without that check, the
 * other members soon send it the entries that its disk lacks. This note is then the only trace of
 * the older copy, until a controller has compared it. Further unconfirmed starts keep the first
 * note.
 *
 * <p>Not thread-safe.
 */
public final class StartNote {
  private final Path file;

  /**
   * The note in a data directory.
   *
   * @param root the data directory
   */
  public StartNote(Path root) {
    this.file = root.resolve("unconfirmed-start.properties");
  }

  /** The positions by partition; empty if the last start was confirmed. */
  public Optional<SortedMap<Integer, LogPosition>> read() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Properties note = new Properties();
    try (Reader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      note.load(in);
      SortedMap<Integer, LogPosition> logs = new TreeMap<>();
      for (String partition : note.stringPropertyNames()) {
        logs.put(Integer.valueOf(partition), parse(note.getProperty(partition)));
      }
      return Optional.of(logs);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  private static LogPosition parse(String text) {
    String[] parts = text.split(":", 2);
    return new LogPosition(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
  }

  /** Writes the note durably, unless there is one. */
  public void write(SortedMap<Integer, LogPosition> logs) throws IOException {
    if (Files.exists(file)) {
      return;
    }
    Properties note = new Properties();
    logs.forEach((partition, end) -> note.setProperty(partition.toString(), end.toString()));
    StringWriter text = new StringWriter();
    note.store(text, "Where the logs ended at a start that no controller has confirmed.");
    DurableFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Deletes the note durably. */
  public void delete() throws IOException {
    if (Files.deleteIfExists(file)) {
      DurableFile.sync(file.resolveSibling("."));
    }
  }
}
