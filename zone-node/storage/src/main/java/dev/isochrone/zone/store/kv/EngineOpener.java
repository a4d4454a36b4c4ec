package dev.isochrone.zone.store.kv;

import java.nio.file.Path;

/**
 * Opens the key-value engines that keep a replica's data on disk, each in its own directory of the
 * file system.
 */
public interface EngineOpener {
  /** Opens an engine for writing; creates an empty one if there is none. */
  FileEngine open(Path directory);

  /** Opens an engine read-only, without changing its files. */
  KvEngine openReadOnly(Path directory);
}
