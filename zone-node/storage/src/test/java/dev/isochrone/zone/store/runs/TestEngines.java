package dev.isochrone.zone.store.runs;

import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.EngineOpener;
import dev.isochrone.zone.store.kv.FileEngine;
import dev.isochrone.zone.store.xodus.XodusConfig;
import dev.isochrone.zone.store.xodus.XodusEngines;
import java.nio.file.Path;

/** Opens the engine that nodes use. */
public final class TestEngines {
  public static final XodusEngines XODUS =
      new XodusEngines(XodusConfig.CACHE_BYTES_MIN, /* allowRamDisk= */ true);

  private TestEngines() {}

  public static EngineOpener on(FileOperations disk) {
    return new RunEngines(
        XODUS,
        disk,
        OpenFiles.OF_PROCESS,
        Keyring.of(),
        () -> true,
        table -> false,
        () -> true,
        MaintenanceBudget.offline());
  }

  public static FileEngine open(Path directory) {
    return on(FileOperations.ofThisMachine()).open(directory);
  }
}
