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
 * Notes on disk which Raft log each of this node's replicas follows. Several partitions can share a
 * log, and a <b>division</b> gives some of them a log of their own. The cluster's directory can't
 * tell which log a replica follows: during a division the directory is ahead of the nodes, and each
 * node divides the log at its own time.
 *
 * <p>In a division, a replica first <b>leaves</b> its log at a position, and later <b>follows</b>
 * the next log. If the node has missed the division, it <b>abandons</b> the replica instead: it
 * deletes the replica's files, and fetches the state from the members of the next log.
 *
 * <p>Thread-safe.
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
   * The position at which a replica left its log; empty if it has not left. After leaving, the
   * replica serves nothing until it follows another log.
   */
  public synchronized Optional<LogPosition> leaving(int partition) {
    return position(LEAVING + partition);
  }

  /**
   * The log position that a replica had applied before it was abandoned; empty if it was not
   * abandoned.
   */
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
   * Notes durably that these replicas leave a log after this position. Ignores replicas that
   * already follow another log, because a restart replays the entry that divided the log.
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
   * deleted.
   *
   * @param reached the position that each replica had applied, by partition. It is kept, because
   *     the controllers still expect this disk to have reached it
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
