package dev.isochrone.zone.store.transfer;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.server.disk.DurableFile;
import dev.isochrone.server.encryption.Keyring;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * States that a replica fetched from another one and keeps on disk until they are installed. A
 * <b>state</b> is the whole content of a store at one log position, like a snapshot in Raft. An
 * install replaces the store's content in several steps. If a crash interrupts it, it starts again
 * from the file here, because no log still has the entries that the old content was made of.
 *
 * <p>Not thread-safe.
 */
public final class FetchedStates {
  private static final Pattern NAME = Pattern.compile("state-(\\d{1,19})-(\\d{1,19})");

  /** The name of a state's file until it is complete and verified. */
  private static final String PART = "state.part";

  private final Path directory;
  private final StateFileCipher cipher;

  /**
   * Opens the fetched states in a replica's directory.
   *
   * @param directory must exist
   */
  public FetchedStates(Path directory, Keyring keys) {
    this.directory = directory;
    this.cipher = new StateFileCipher(keys);
  }

  /**
   * Saves a complete state on disk and verifies it.
   *
   * @param content a stream as {@link StateExport} writes it; the caller closes it
   * @throws IOException if the stream is incomplete or damaged, or the disk is full; nothing is
   *     kept then
   */
  public StateSource save(LogPosition position, InputStream content) throws IOException {
    Path part = directory.resolve(PART);
    try {
      cipher.write(part, content);
      verify(part);
      DurableFile.sync(part);
      Path complete = directory.resolve("state-" + position.term() + "-" + position.index());
      Files.move(part, complete, StandardCopyOption.ATOMIC_MOVE);
      deleteOthers(complete);
      DurableFile.sync(directory);
      return new SavedState(position, complete, cipher);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /** Deletes states that were fetched before and never installed. */
  private void deleteOthers(Path newest) throws IOException {
    for (Path file : files()) {
      if (NAME.matcher(file.getFileName().toString()).matches() && !file.equals(newest)) {
        Files.delete(file);
      }
    }
  }

  /**
   * Returns the state that was being installed when the process ended. Deletes states that the last
   * checkpoint already contains.
   *
   * <p>The checkpoint must decide, not the store's own position. An install first replaces the
   * store's content, and then makes a checkpoint of it. After a crash between the two, the store
   * contains an installed state that its log does not know of yet, and the install must run again.
   *
   * @param checkpointed position of the store's last checkpoint
   */
  public Optional<StateSource> findPending(LogPosition checkpointed) throws IOException {
    Files.deleteIfExists(directory.resolve(PART));
    Optional<StateSource> pending = Optional.empty();
    for (Path file : files()) {
      Matcher name = NAME.matcher(file.getFileName().toString());
      if (name.matches()) {
        LogPosition position =
            new LogPosition(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
        boolean newest = pending.isEmpty() || position.isAfter(pending.get().position());
        if (position.isAfter(checkpointed) && newest) {
          pending = Optional.of(new SavedState(position, file, cipher));
        } else {
          Files.delete(file);
        }
      }
    }
    return pending;
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  private void verify(Path file) throws IOException {
    try (InputStream in = cipher.open(file)) {
      StateReader reader = new StateReader(in);
      while (reader.next().isPresent()) {
        // The reader verifies each entry and, at the end, the whole stream.
      }
    }
  }

  private record SavedState(LogPosition position, Path file, StateFileCipher cipher)
      implements StateSource {
    @Override
    public InputStream open() throws IOException {
      return cipher.open(file);
    }

    @Override
    public void onInstalled() throws IOException {
      Files.delete(file);
    }

    @Override
    public void discard() throws IOException {
      Files.delete(file);
    }

    /** Keeps the file, because a state that is not installed yet is needed again. */
    @Override
    public void close() {}
  }
}
