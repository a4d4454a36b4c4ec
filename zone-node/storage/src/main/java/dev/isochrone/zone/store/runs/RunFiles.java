package dev.isochrone.zone.store.runs;

import com.google.common.io.MoreFiles;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.kv.StoreException.Problem;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The files of a store's runs. Any thread reads; one thread at a time creates and deletes. */
final class RunFiles {
  private final Path directory;
  private final FileOperations disk;
  private final OpenFiles open;
  private final Keyring keys;
  private final BlockCache cache = new BlockCache();
  private volatile @Nullable StoreException damage;
  private volatile boolean isClosed;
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
    return new Run(this, run, new BlockEnvelope(run.number(), key));
  }

  /** Begins a run under the primary key. */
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
    T decode(Bytes bytes) throws FormatException;
  }

  <T> T read(Path file, BlockHandle block, Decoder<T> decoder) {
    if (isClosed) {
      throw new StoreException(Problem.CLOSED, "engine");
    }
    try {
      return decoder.decode(open.read(file, block));
    } catch (FormatException | EOFException | NoSuchFileException e) {
      throw damaged(new StoreException(Problem.DAMAGED, file + " at byte " + block.offset(), e));
    } catch (IOException e) {
      throw new StoreException(Problem.IO, "cannot read " + file, e);
    }
  }

  /** Notes damage for {@link #requireIntact}, and returns it. */
  StoreException damaged(StoreException found) {
    damage = found;
    return found;
  }

  /** Throws if any reader has met damage, so that the store stops and is repaired. */
  void requireIntact() {
    StoreException found = damage;
    if (found != null) {
      throw found;
    }
  }

  /** Deletes the files of all other runs. */
  void retain(Set<Long> runs) throws IOException {
    Set<Path> kept = runs.stream().map(this::path).collect(Collectors.toSet());
    for (Path file : MoreFiles.listFiles(directory)) {
      if (file.toString().endsWith(FileEngine.RUN_SUFFIX) && !kept.contains(file)) {
        open.close(file);
        disk.delete(file);
      }
    }
    cache.retain(runs);
  }

  void close() {
    isClosed = true;
    open.close(directory);
  }
}
