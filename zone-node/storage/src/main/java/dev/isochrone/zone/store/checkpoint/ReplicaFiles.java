package dev.isochrone.zone.store.checkpoint;

import dev.isochrone.zone.store.kv.EngineOpener;
import java.nio.file.Path;

/**
 * Paths of one partition replica's files. The <b>engine</b> is the key-value library that stores
 * the rows. If a start can't trust the engine's files, it rebuilds them from a <b>checkpoint</b>, a
 * saved copy of the store.
 *
 * @param root the replica's directory
 * @param disk the file operations used in it
 * @param engines opens the engines in it
 */
public record ReplicaFiles(Path root, FileOperations disk, EngineOpener engines) {
  static final String REBUILD_REQUEST = "rebuild";

  /** The engine's directory. */
  Path liveStore() {
    return root.resolve("store");
  }

  /** Files of an engine that are not trusted, kept until their replacement has a checkpoint. */
  Path untrustedStore() {
    return root.resolve("store.aside");
  }

  /** The last checkpoint that failed its verification, kept until there is a new one. */
  Path damagedCheckpoint() {
    return root.resolve("checkpoint.aside");
  }

  /** Exists if the next start shall not trust the engine's files. */
  Path rebuildRequest() {
    return root.resolve(REBUILD_REQUEST);
  }

  /**
   * Records whether the store was closed cleanly, and under which boot of the kernel. Without a
   * valid marker, the next start does not trust the engine's files.
   */
  Path shutdownMarker() {
    return root.resolve("mark");
  }

  Path lock() {
    return root.resolve("lock");
  }

  Path checkpoints() {
    return root.resolve("checkpoints");
  }
}
