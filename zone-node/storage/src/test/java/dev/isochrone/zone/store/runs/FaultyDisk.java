package dev.isochrone.zone.store.runs;

import com.google.common.collect.Lists;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.StoreException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Lets one file operation meet a fault. A write that meets it is torn: half of it arrives. */
final class FaultyDisk implements FileOperations {
  enum Fault {
    /** No further operation happens. */
    KILL,
    /** The same, and {@link FaultyDisk#losePower} takes back what was not synced. */
    POWER_LOSS,
    /** Only this operation fails. */
    WRITE_ERROR,
    /** From now on, only deletions and syncs succeed. */
    FULL
  }

  /** Ends each operation of a dead process. */
  static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** A name that its directory has not synced, and the name that the file had before. */
  private record NewName(Path name, Optional<Path> before) {}

  private final FileOperations disk = FileOperations.ofThisMachine();
  private final List<Path> unsyncedFiles = new ArrayList<>();
  private final List<NewName> unsyncedNames = new ArrayList<>();
  private Fault fault = Fault.KILL;
  private long stepsLeft = Long.MAX_VALUE;

  Runnable onSync = () -> {};

  void arm(Fault next, long afterSteps) {
    fault = next;
    stepsLeft = afterSteps;
  }

  boolean hasStruck() {
    return stepsLeft < 0;
  }

  synchronized void step(boolean needsSpace) throws IOException {
    if (--stepsLeft >= 0) {
      return;
    }
    if (fault == Fault.KILL || fault == Fault.POWER_LOSS) {
      throw new Killed();
    } else if (fault == Fault.FULL ? needsSpace : stepsLeft == -1) {
      throw needsSpace ? new IOException(fault.name()) : new SyncFailedException(fault.name());
    }
  }

  void losePower() throws IOException {
    for (Path file : unsyncedFiles) {
      if (Files.exists(file)) {
        Files.write(file, new byte[(int) Files.size(file) / 2]);
      }
    }
    for (NewName lost : Lists.reverse(unsyncedNames)) {
      if (lost.before().isPresent() && Files.exists(lost.name())) {
        disk.move(lost.name(), lost.before().get());
      }
      disk.delete(lost.name());
    }
  }

  private synchronized void addName(Path name, Optional<Path> before) throws IOException {
    step(/* needsSpace= */ true);
    if (!Files.exists(name)) {
      unsyncedNames.add(new NewName(name, before));
    }
  }

  @Override
  public void makeDirectory(Path directory) throws IOException {
    addName(directory, Optional.empty());
    disk.makeDirectory(directory);
  }

  @Override
  public void link(Path file, Path name) throws IOException {
    addName(name, Optional.empty());
    disk.link(file, name);
  }

  @Override
  public void copy(Path file, Path to) throws IOException {
    write(to, Files.readAllBytes(file));
  }

  @Override
  public void write(Path file, byte[] content) throws IOException {
    try (OutputStream out = create(file)) {
      out.write(content);
    }
  }

  @Override
  public synchronized OutputStream create(Path file) throws IOException {
    addName(file, Optional.empty());
    unsyncedFiles.add(file);
    return new FilterOutputStream(Files.newOutputStream(file)) {
      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        out.write(bytes, from, length / 2);
        step(/* needsSpace= */ true);
        out.write(bytes, from + length / 2, length - length / 2);
      }
    };
  }

  @Override
  public synchronized void move(Path from, Path to) throws IOException {
    addName(to, Optional.of(from));
    disk.move(from, to);
    UnaryOperator<Path> moved =
        path -> path.startsWith(from) ? to.resolve(from.relativize(path)) : path;
    unsyncedFiles.replaceAll(moved);
    unsyncedNames.replaceAll(each -> new NewName(moved.apply(each.name()), each.before()));
  }

  @Override
  public synchronized void delete(Path tree) throws IOException {
    if (Files.exists(tree)) {
      step(/* needsSpace= */ false);
      disk.delete(tree);
      unsyncedFiles.removeIf(file -> file.startsWith(tree));
      unsyncedNames.removeIf(each -> each.name().startsWith(tree));
    }
  }

  @Override
  public synchronized void sync(Path fileOrDirectory) throws IOException {
    step(/* needsSpace= */ false);
    onSync.run();
    Path path = fileOrDirectory.normalize();
    unsyncedFiles.removeIf(path::equals);
    unsyncedNames.removeIf(each -> path.equals(each.name().getParent()));
  }

  /** Lets each commit of an engine meet the fault, before or after it takes effect. */
  FileEngine around(FileEngine engine) {
    return new FileEngine() {
      @Override
      public void write(KvBatch batch) {
        try {
          step(/* needsSpace= */ true);
          engine.write(batch);
          step(/* needsSpace= */ false);
        } catch (IOException e) {
          throw new StoreException(StoreException.Problem.IO, "commit", e);
        }
      }

      @Override
      public KvSnapshot snapshot() {
        return engine.snapshot();
      }

      @Override
      public void withFrozenFiles(FilesCopy copier) throws IOException {
        engine.withFrozenFiles(copier);
      }

      @Override
      public long storedBytes() {
        return engine.storedBytes();
      }

      @Override
      public void close() {
        engine.close();
      }
    };
  }
}
