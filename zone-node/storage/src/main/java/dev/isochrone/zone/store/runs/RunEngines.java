package dev.isochrone.zone.store.runs;

import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.EncryptedEngine;
import dev.isochrone.zone.store.kv.EngineOpener;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.kv.KvEngine;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Opens the engines of replicas: runs, and encrypted records in the same directory.
 *
 * @param records opens the engines for all other records, without encryption
 * @param mayConvert whether the format level allows runs. A store that has runs keeps them
 */
public record RunEngines(
    EngineOpener records,
    FileOperations disk,
    OpenFiles openFiles,
    Keyring keys,
    BooleanSupplier mayConvert,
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
              MergePolicy.DEFAULT, mayConvert, budget, ContentDigest.OF_PARTITION));
    } catch (RuntimeException e) {
      files.close();
      plain.close();
      throw e;
    }
  }
}
