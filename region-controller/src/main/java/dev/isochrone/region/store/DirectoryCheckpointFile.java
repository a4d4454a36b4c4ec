package dev.isochrone.region.store;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a directory checkpoint, which is the directory's state as of one position of its Raft log.
 * It is stored in two equal files, each replaced atomically. A load takes the newer one. It renames
 * a damaged file and goes on with the other; if neither is left, it returns the empty state. Not
 * thread-safe.
 */
public final class DirectoryCheckpointFile<S> implements DirectoryCheckpointStore<S> {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryCheckpointFile.class);

  private final List<Path> copies;
  private final S empty;
  private final CheckpointCodec<S> codec;

  /** Creates the store; the directory must exist. */
  public DirectoryCheckpointFile(Path directory, String name, DirectoryType<?, S> type) {
    this.copies = copies(directory, name);
    this.empty = type.empty();
    this.codec = new CheckpointCodec<>(type);
  }

  /** Deletes the checkpoint durably, if there is one. */
  public static void delete(Path directory, String name) throws IOException {
    for (Path copy : copies(directory, name)) {
      Files.deleteIfExists(copy);
    }
    DurableFile.sync(directory);
  }

  private static List<Path> copies(Path directory, String name) {
    return List.of(directory.resolve(name), directory.resolve(name + ".copy"));
  }

  @Override
  public DirectoryCheckpoint<S> load() throws IOException {
    DirectoryCheckpoint<S> newest = new DirectoryCheckpoint<>(LogPosition.START, empty);
    for (Path copy : copies) {
      Optional<DirectoryCheckpoint<S>> loaded = load(copy);
      if (loaded.isPresent() && loaded.get().position().isAfter(newest.position())) {
        newest = loaded.get();
      }
    }
    return newest;
  }

  private Optional<DirectoryCheckpoint<S>> load(Path copy) throws IOException {
    if (!Files.exists(copy)) {
      return Optional.empty();
    }
    try {
      return Optional.of(codec.decode(Bytes.wrap(Files.readAllBytes(copy))));
    } catch (FormatException e) {
      if (e.problem() == FormatException.Problem.NEWER_FORMAT) {
        throw new IOException(
            copy + " is of a newer release; start that one (" + e.getMessage() + ")", e);
      }
      Path aside = setAside(copy);
      LOG.warn("{} is damaged ({}); moved to {}", copy, e.getMessage(), aside);
      return Optional.empty();
    }
  }

  private static Path setAside(Path copy) throws IOException {
    Path damaged = copy.toAbsolutePath();
    int number = 1;
    Path aside = damaged.resolveSibling(damaged.getFileName() + ".damaged-" + number);
    while (Files.exists(aside)) {
      number++;
      aside = damaged.resolveSibling(damaged.getFileName() + ".damaged-" + number);
    }
    Files.move(damaged, aside);
    DurableFile.sync(damaged.resolveSibling(""));
    return aside;
  }

  @Override
  public void save(DirectoryCheckpoint<S> checkpoint) throws IOException {
    byte[] content = codec.encode(checkpoint).shared();
    for (Path copy : copies) {
      DurableFile.replace(copy, content);
    }
  }
}
