package dev.isochrone.zone.store.checkpoint;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.kv.EngineOpener;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvEngine;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The checkpoints of a replica on disk: create, verify, publish, restore. Only the holder of the
 * replica's lock may use it, one thread at a time.
 *
 * <p>A <b>checkpoint</b> is a verified copy of the <b>live</b> store's files at one log position,
 * from which the store is rebuilt after a power loss. It has the runs, the files of the embedded
 * database Xodus with all other records, and a <b>manifest</b> that lists the position and the
 * files. Files that no longer change are hard links to those of the live store.
 *
 * <p>An unfinished checkpoint is named {@link #NEW} and is ignored. Renaming it publishes it.
 * Therefore published checkpoints are complete, durable, and were verified once.
 */
final class CheckpointFiles {
  private static final String XODUS_SUFFIX = ".xd";
  private static final String NEW = "new";
  private static final String PUBLISHED_NAME = "[0-9]{20}";

  /** How much of a checkpoint a verification reads. */
  enum Depth {
    /** Leaves out the runs, which were read back when they were written. */
    RECORDS,
    EVERYTHING;

    private Map<String, Long> select(Map<String, Long> files) {
      return Maps.filterKeys(files, name -> this == EVERYTHING || name.endsWith(XODUS_SUFFIX));
    }
  }

  private final Path directory;
  private final FileOperations disk;
  private final EngineOpener engines;

  CheckpointFiles(ReplicaFiles replica) {
    this.directory = replica.checkpoints();
    this.disk = replica.disk();
    this.engines = replica.engines();
  }

  /** The published checkpoints, newest first. */
  List<Path> newestFirst() throws IOException {
    return newestFirst(directory);
  }

  private static List<Path> newestFirst(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(checkpoint -> checkpoint.getFileName().toString().matches(PUBLISHED_NAME))
          .sorted(
              Comparator.comparing((Path checkpoint) -> checkpoint.getFileName().toString())
                  .reversed())
          .toList();
    }
  }

  /** The position of the newest checkpoint with a valid manifest; START if there is none. */
  LogPosition newestPosition() throws IOException {
    return newestPosition(directory);
  }

  /**
   * Like {@code newestPosition()}, for a directory of checkpoints, which may be absent. Needs no
   * lock.
   */
  static LogPosition newestPosition(Path directory) throws IOException {
    for (Path checkpoint : newestFirst(directory)) {
      try {
        return readManifest(checkpoint).position();
      } catch (StoreException e) {
        // Use an older checkpoint; the next rebuild of the store sets this one aside.
      }
    }
    return LogPosition.START;
  }

  /**
   * How many bytes the engine has written since the newest checkpoint: about as much as the log has
   * grown. The complete size if there is no checkpoint.
   */
  long bytesSinceNewest(Path live) throws IOException {
    SortedMap<String, Long> copied = filesOfNewest();
    long bytes = 0;
    for (Map.Entry<String, Long> file : fileLengths(live).entrySet()) {
      bytes += Math.max(0, file.getValue() - copied.getOrDefault(file.getKey(), 0L));
    }
    return bytes;
  }

  /** The size of the files that the engine has deleted, but the newest checkpoint still keeps. */
  long bytesOnlyInNewest(Path live) throws IOException {
    SortedMap<String, Long> kept = filesOfNewest();
    kept.keySet().removeAll(fileLengths(live).keySet());
    return kept.values().stream().mapToLong(Long::longValue).sum();
  }

  /** The lengths of the newest checkpoint's files, in a new map; empty without a checkpoint. */
  private SortedMap<String, Long> filesOfNewest() throws IOException {
    for (Path checkpoint : newestFirst()) {
      try {
        return new TreeMap<>(readManifest(checkpoint).files());
      } catch (StoreException e) {
        // As in newestPosition.
      }
    }
    return new TreeMap<>();
  }

  /** Whether any checkpoint shares a file with the live store. Needs no lock. */
  boolean links(Path file) throws IOException {
    if (isLinkedIn(directory.resolve(NEW), file)) {
      return true;
    }
    for (Path checkpoint : newestFirst()) {
      if (isLinkedIn(checkpoint, file)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isLinkedIn(Path checkpoint, Path file) throws IOException {
    try {
      return Files.isSameFile(checkpoint.resolve(file.getFileName()), file);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Deletes an unfinished checkpoint. */
  void deleteIncomplete() throws IOException {
    disk.delete(directory.resolve(NEW));
  }

  /**
   * Copies the engine's current files, whose content is at this position. The copy is not verified
   * yet.
   */
  void copy(FileEngine engine, LogPosition position) throws IOException {
    deleteIncomplete();
    Path target = directory.resolve(NEW);
    disk.makeDirectory(target);
    engine.withFrozenFiles((closed, growing) -> copyFiles(closed, growing, target));
    finish(target, position);
  }

  /** Like {@link #copy}, but the files are those of a new engine, to which the writer writes. */
  void build(LogPosition position, Consumer<KvEngine> writer) throws IOException {
    deleteIncomplete();
    Path target = directory.resolve(NEW);
    disk.makeDirectory(target);
    try (KvEngine engine = engines.open(target)) {
      writer.accept(engine);
    }
    finish(target, position);
  }

  private void finish(Path target, LogPosition position) throws IOException {
    disk.write(
        target.resolve(CheckpointManifest.NAME),
        new CheckpointManifest(position, fileLengths(target)).encode());
    sync(target);
  }

  /** Verifies the result of {@link #copy}; see {@link #verify}. */
  CheckpointManifest verifyCopy(Depth depth, BooleanSupplier shouldContinue) throws IOException {
    return verify(directory.resolve(NEW), depth, shouldContinue);
  }

  private Path name(long index) {
    return directory.resolve(String.format(Locale.ROOT, "%020d", index));
  }

  /**
   * Publishes the result of {@link #copy}, and deletes all other checkpoints, including one at the
   * same position.
   */
  void publish(CheckpointManifest verified) throws IOException {
    Path name = name(verified.position().index());
    if (Files.exists(name)) { // It stays valid under another name, until the new one is durable.
      // A checkpoint is named by its log index. Any other valid name will do, so take 0 or 1.
      Path other = name(verified.position().index() == 0 ? 1 : 0);
      disk.delete(other);
      disk.move(name, other);
      disk.sync(directory);
    }
    List<Path> older = newestFirst();
    disk.move(directory.resolve(NEW), name);
    disk.sync(directory);
    for (Path old : older) {
      disk.delete(old);
    }
  }

  /**
   * Reads a checkpoint and verifies it against its metadata and its manifest.
   *
   * @param shouldContinue called regularly; false cancels the verification
   * @throws StoreException if the content is not what was written
   */
  CheckpointManifest verify(Path checkpoint, Depth depth, BooleanSupplier shouldContinue)
      throws IOException {
    CheckpointManifest manifest = readManifest(checkpoint);
    if (!depth.select(manifest.files()).equals(depth.select(fileLengths(checkpoint)))) {
      throw new StoreException(
          Problem.DAMAGED, checkpoint + " does not have the files that its manifest lists");
    }
    KvEngine engine = engines.openReadOnly(checkpoint);
    try (KvSnapshot snapshot = engine.snapshot()) {
      if (depth == Depth.EVERYTHING) {
        engine.verifyRuns(() -> {});
      }
      PartitionMetadata metadata =
          depth == Depth.EVERYTHING
              ? StoreVerifier.verify(snapshot, shouldContinue)
              : StoreVerifier.verifyOutsideRuns(snapshot, shouldContinue);
      if (!metadata.applied().equals(manifest.position())) {
        throw new StoreException(
            Problem.DAMAGED,
            checkpoint
                + " is at "
                + metadata.applied()
                + ", but its manifest says "
                + manifest.position());
      }
      return manifest;
    } finally {
      engine.close();
    }
  }

  /** Copies a verified checkpoint durably to a directory that does not exist yet. */
  void restore(Path checkpoint, Path live) throws IOException {
    Set<String> names = readManifest(checkpoint).files().keySet();
    // Xodus continues to write its last file, so that one is copied instead of linked.
    String growing = Collections.max(Sets.filter(names, name -> name.endsWith(XODUS_SUFFIX)));
    disk.makeDirectory(live);
    copyFiles(
        names.stream().filter(name -> !name.equals(growing)).map(checkpoint::resolve).toList(),
        checkpoint.resolve(growing),
        live);
    sync(live);
  }

  private static CheckpointManifest readManifest(Path checkpoint) throws IOException {
    try {
      return CheckpointManifest.decode(
          Files.readAllBytes(checkpoint.resolve(CheckpointManifest.NAME)));
    } catch (NoSuchFileException | FormatException e) {
      throw new StoreException(Problem.DAMAGED, checkpoint + " has no valid manifest", e);
    }
  }

  private void copyFiles(List<Path> closed, Path growing, Path target) throws IOException {
    for (Path file : closed) {
      try {
        disk.link(file, target.resolve(file.getFileName()));
      } catch (NoSuchFileException e) {
        // The engine's cleaner deleted the file, so it has no live data. If that is wrong, the
        // verification fails.
      }
    }
    disk.copy(growing, target.resolve(growing.getFileName()));
  }

  /** Syncs the files of a directory, the directory, and its parent. */
  private void sync(Path target) throws IOException {
    for (String name : fileLengths(target).keySet()) {
      disk.sync(target.resolve(name));
    }
    Path manifest = target.resolve(CheckpointManifest.NAME);
    if (Files.exists(manifest)) {
      disk.sync(manifest);
    }
    disk.sync(target);
    disk.sync(target.resolveSibling("."));
  }

  /**
   * The lengths of the engine's files by name. The engine's lock file is not part of the content.
   */
  static SortedMap<String, Long> fileLengths(Path checkpoint) throws IOException {
    SortedMap<String, Long> lengths = new TreeMap<>();
    try (Stream<Path> files = Files.list(checkpoint)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.endsWith(XODUS_SUFFIX) || name.endsWith(FileEngine.RUN_SUFFIX)) {
          try {
            lengths.put(name, Files.size(file));
          } catch (NoSuchFileException e) {
            // The cleaner of an open engine has just deleted it.
          }
        }
      }
    }
    return lengths;
  }
}
