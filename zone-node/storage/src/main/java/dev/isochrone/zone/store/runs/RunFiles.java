package dev.isochrone.zone.store.runs;

import com.google.common.io.MoreFiles;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a store's runs. Any thread reads; one thread at a time creates and deletes.
 *
 * <p>A reader that finds a damaged file asks for a repair from another replica. If one is arranged,
 * the store stops at its next write. If not, the store goes on, and only reads of the damaged block
 * fail.
 */
final class RunFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RunFiles.class);

  private final Path directory;
  private final FileOperations disk;
  private final OpenFiles open;
  private final Keyring keys;
  private final BlockCache cache = new BlockCache();

  /**
   * The files that may be read. Only a reader whose snapshot or engine is closed asks for any other
   * file.
   */
  private final Set<Path> inUse = ConcurrentHashMap.newKeySet();

  /** Gets a damaged file, and returns whether a repair is arranged. */
  private volatile Predicate<Path> arrangeRepair = file -> true;

  private volatile Runnable onRepairArranged = () -> {};

  /** The damage for which a repair is arranged; null until then. */
  private volatile @Nullable StoreException damage;

  /** Describes the first damage for which no repair could be arranged. */
  private volatile Optional<String> unrepairedDamage = Optional.empty();

  private long lastNumber;

  RunFiles(Path directory, FileOperations disk, OpenFiles open, Keyring keys) {
    this.directory = directory;
    this.disk = disk;
    this.open = open;
    this.keys = keys;
  }

  Path path(long run) {
    return directory.resolve(String.format(Locale.ROOT, "%012d%s", run, FileEngine.RUN_SUFFIX));
  }

  BlockCache cache() {
    return cache;
  }

  /** Opens a run that exists. */
  Run open(Run.Description run) {
    Optional<DataKey> key = keys.find(run.keyId());
    if (key.isEmpty() && run.keyId() != Keyring.PLAIN) {
      // Not DAMAGED: a recovery would replace the store.
      throw new StoreException(
          Problem.SETTING,
          path(run.number()) + " is encrypted with key " + run.keyId() + ", which is missing");
    }
    lastNumber = Math.max(lastNumber, run.number());
    inUse.add(path(run.number()));
    return new Run(this, run, new BlockEnvelope(run.number(), key));
  }

  /**
   * Hard-links a run of another store into this one. It keeps its number, which its checksums
   * cover.
   */
  void link(RunFiles from, long run) throws IOException {
    disk.delete(path(run)); // A crash may have left it.
    disk.link(from.path(run), path(run));
  }

  /**
   * Begins a new run. It is encrypted with the keyring's primary encryption key, if there is one.
   */
  RunWriter create() throws IOException {
    Optional<DataKey> key = keys.primary();
    if (key.isEmpty()) {
      keys.noteUse(Keyring.PLAIN);
    }
    do {
      lastNumber++;
    } while (Files.exists(path(lastNumber)));
    return new RunWriter(disk.create(path(lastNumber)), new BlockEnvelope(lastNumber, key));
  }

  /** Ends a run, syncs it, and reads it back. Its name is durable after {@link #syncNames}. */
  Run finish(RunWriter writer, Runnable step) throws IOException {
    Run.Description written = writer.finish();
    disk.sync(path(written.number()));
    Run run = open(written);
    run.verify(step);
    return run;
  }

  void syncNames() throws IOException {
    disk.sync(directory);
  }

  /** Decodes the bytes of a block. */
  @FunctionalInterface
  interface Decoder<T> {
    T decode(ByteBuffer stored) throws FormatException;
  }

  /** The cause of each failed read. */
  private static final class ReadFailure extends IOException {
    private static final long serialVersionUID = 1L;

    ReadFailure(Exception cause) {
      super(cause);
    }
  }

  /**
   * Reads and decodes a block. Files are deleted and closed without regard to readers whose
   * snapshot is closed. So it checks after the read, and after a failure, that the file is still in
   * use. Otherwise such a reader could return another file's bytes, or report a deleted file as
   * damage.
   */
  <T> T read(Path file, BlockHandle block, byte[] into, Decoder<T> decoder) {
    try {
      ByteBuffer stored = open.read(file, block, into);
      requireInUse(file);
      return decoder.decode(stored);
    } catch (FormatException | IOException e) {
      requireInUse(file);
      // A file that can't be opened, as without descriptors, may be intact. A bad sector is damage.
      if (e instanceof FileSystemException && !(e instanceof NoSuchFileException)) {
        throw new StoreException(Problem.IO, "cannot open " + file, new ReadFailure(e));
      }
      throw damaged(
          file,
          new StoreException(
              Problem.DAMAGED, file + " at byte " + block.offset(), new ReadFailure(e)));
    }
  }

  private void requireInUse(Path file) {
    if (!inUse.contains(file)) {
      open.close(file); // A later store in this directory must not inherit the channel.
      throw new StoreException(Problem.CLOSED, "snapshot or engine");
    }
  }

  /**
   * Sets the listener that gets each damaged file, and returns whether it has arranged a repair;
   * see {@link FileEngine#onDamage}.
   */
  void onDamage(Predicate<Path> listener) {
    arrangeRepair = listener;
  }

  void onRepairArranged(Runnable listener) {
    onRepairArranged = listener;
  }

  boolean isIntact() {
    return damage == null;
  }

  /**
   * Reports a damaged file, and returns the exception. If a repair is arranged, the store stops at
   * its next write. Otherwise it goes on, and only the reads of the damaged block fail.
   */
  synchronized StoreException damaged(Path file, StoreException found) {
    if (damage != null || arrangeRepair.test(file)) {
      damage = found;
      onRepairArranged.run();
    } else if (unrepairedDamage.isEmpty()) {
      String message = file + " is damaged, and no other replica has its rows";
      unrepairedDamage = Optional.of(message);
      LOG.error("{}; 'isochrone node salvage' keeps the intact ones", message);
    }
    return found;
  }

  Optional<String> unrepairedDamage() {
    return unrepairedDamage;
  }

  /**
   * Whether the store can go on after this failure, because only a read of a run has failed, and no
   * repair is arranged for which the store would have to stop.
   */
  boolean isPassable(StoreException failure) {
    return damage == null && failure.getCause() instanceof ReadFailure;
  }

  /** Throws if any reader has met damage, so that the store stops and is repaired. */
  void requireIntact() {
    StoreException found = damage;
    if (found != null) {
      throw found;
    }
  }

  /** Keeps these runs, and deletes the files of all others. */
  void retain(Set<Long> runs) throws IOException {
    Set<Path> kept = runs.stream().map(this::path).collect(Collectors.toSet());
    inUse.retainAll(kept);
    for (Path file : MoreFiles.listFiles(directory)) {
      if (file.toString().endsWith(FileEngine.RUN_SUFFIX) && !kept.contains(file)) {
        open.close(file);
        disk.delete(file);
      }
    }
    cache.retain(runs);
  }

  void close() {
    inUse.clear();
    open.close(directory);
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
