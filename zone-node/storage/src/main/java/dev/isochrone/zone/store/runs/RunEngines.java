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
 * Opens the storage engines of replicas. Such an engine keeps its rows in runs. It keeps all other
 * records, encrypted, in a second engine in the same directory.
 *
 * @param records opens that second engine, without encryption, which this class adds
 * @param mayConvert whether the format level allows runs, so that a store of an earlier release may
 *     move its rows into them. A store that has runs keeps them
 * @param isIndex whether the table with this id is an index, and the format level lets it go
 *     without <b>tuple entries</b>. Runs order rows by slot, so other tables have such an entry for
 *     each row, which orders the table by primary key
 * @param hasOutboxBlocks whether the format level allows {@link OutboxBlocks}, which store many
 *     entries of the outbox as one record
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
