package dev.isochrone.zone.disk;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * Notes which log each replica on this disk follows. The directory can't tell that: while a log is
 * divided, the directory is ahead of the nodes, and each node divides the log at its own time.
 * Thread-safe.
 */
public final class LogNotes {
  private static final String LOG = "log.";
  private static final String LEAVING = "leaving.";
  private static final String REACHED = "reached.";
  private static final String DELETING = "deleting.";

  private final Path file;
  private final Properties notes = new Properties();

  LogNotes(Path file) throws IOException {
    this.file = file;
    if (Files.exists(file)) {
      try (Reader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
        notes.load(in);
      } catch (IllegalArgumentException e) {
        throw new IOException(file + " is damaged: " + e.getMessage(), e);
      }
    }
  }

  /** The log of a replica; empty if there is no replica, or only one of an earlier release. */
  public synchronized Optional<Integer> log(int partition) {
    return Optional.ofNullable(notes.getProperty(LOG + partition)).map(Integer::valueOf);
  }

  /**
   * The position at which a replica left its log, and serves nothing until it has another one;
   * empty if it has not left.
   */
  public synchronized Optional<LogPosition> leaving(int partition) {
    return position(LEAVING + partition);
  }

  /** What a replica had before it was abandoned; empty if it was not. */
  public synchronized Optional<LogPosition> reached(int partition) {
    return position(REACHED + partition);
  }

  /** Whether the files of an abandoned replica must be deleted before it is opened. */
  public synchronized boolean isDeleting(int partition) {
    return notes.containsKey(DELETING + partition);
  }

  private Optional<LogPosition> position(String key) {
    return Optional.ofNullable(notes.getProperty(key))
        .map(text -> text.split(":", 2))
        .map(parts -> new LogPosition(Long.parseLong(parts[0]), Long.parseLong(parts[1])));
  }

  /** Notes durably that these replicas follow this log. */
  public synchronized void follow(Collection<Integer> partitions, int log) throws IOException {
    boolean isKnown = true;
    for (int partition : partitions) {
      Object former = notes.setProperty(LOG + partition, Integer.toString(log));
      isKnown &= Integer.toString(log).equals(former);
      isKnown &= notes.remove(LEAVING + partition) == null;
    }
    if (!isKnown) {
      write();
    }
  }

  /**
   * Notes durably that these replicas leave a log after this position. Ignores those that already
   * follow another one: the log is replayed after a restart.
   */
  public synchronized void leave(int log, Collection<Integer> partitions, LogPosition position)
      throws IOException {
    partitions.stream()
        .filter(partition -> log(partition).equals(Optional.of(log)))
        .forEach(partition -> notes.setProperty(LEAVING + partition, position.toString()));
    write();
  }

  /**
   * Notes durably that these replicas begin anew with another log, and that their files must be
   * deleted. The controllers still expect what they had.
   */
  public synchronized void abandon(Map<Integer, LogPosition> reached, int log) throws IOException {
    reached.forEach((partition, position) -> {
      notes.setProperty(LOG + partition, Integer.toString(log));
      notes.remove(LEAVING + partition);
      notes.setProperty(REACHED + partition, position.toString());
      notes.setProperty(DELETING + partition, "yes");
    });
    write();
  }

  /** Notes durably that the files of an abandoned replica are deleted. */
  public synchronized void onDeleted(int partition) throws IOException {
    notes.remove(DELETING + partition);
    write();
  }

  /** Forgets deleted replicas. */
  public synchronized void forget(Collection<Integer> partitions) throws IOException {
    for (int partition : partitions) {
      notes.remove(LOG + partition);
      notes.remove(LEAVING + partition);
      notes.remove(REACHED + partition);
      notes.remove(DELETING + partition);
    }
    write();
  }

  private void write() throws IOException {
    StringWriter text = new StringWriter();
    notes.store(text, "The log of each partition on this disk. Not to be edited.");
    DurableFile.replace(file, text.toString().getBytes(StandardCharsets.UTF_8));
  }
}
