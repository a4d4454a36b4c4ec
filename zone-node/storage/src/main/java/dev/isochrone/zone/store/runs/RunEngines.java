package dev.isochrone.zone.store.runs;

import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.EncryptedEngine;
import dev.isochrone.zone.store.kv.EngineOpener;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvEngine;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * Opens the engines of replicas: runs, and encrypted records in the same directory.
 *
 * @param records opens the engines for all other records, without encryption
 * @param mayConvert whether the format level allows runs. A store that has runs keeps them
 * @param isIndex whether a table is an index, and the format level lets it go without tuple entries
 * @param hasOutboxBlocks whether the format level allows {@link OutboxBlocks}
 */
public record RunEngines(
    EngineOpener records,
    FileOperations disk,
    OpenFiles openFiles,
    Keyring keys,
    BooleanSupplier mayConvert,
    IntPredicate isIndex,
    BooleanSupplier hasOutboxBlocks,
    MaintenanceBudget budget)
    implements EngineOpener {
  @Override
  public FileEngine open(Path directory) {
    return withRuns(records.open(directory), directory);
  }

  @Override
  public KvEngine openReadOnly(Path directory) {
    return withRuns(records.openReadOnly(directory), directory);
  }

  private FileEngine withRuns(KvEngine plain, Path directory) {
    RunFiles files = new RunFiles(directory, disk, openFiles, keys);
    try {
      return new RunEngine(
          new EncryptedEngine(plain, keys),
          files,
          new RunEngine.Config(
              MergePolicy.DEFAULT,
              mayConvert,
              isIndex,
              hasOutboxBlocks,
              budget,
              ContentDigest.OF_PARTITION));
    } catch (RuntimeException e) {
      files.close();
      plain.close();
      throw e;
    }
  }
}
