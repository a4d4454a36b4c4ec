package dev.isochrone.zone.store.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** A storage engine whose content is files that can be copied, for example into a checkpoint. */
public interface FileEngine extends KvEngine {
  /** The suffix of the files of runs, which have the rows. These files never change. */
  String RUN_SUFFIX = ".run";

  /** Copies an engine's files while they don't change. */
  interface FilesCopy {
    /**
     * Copies the files.
     *
     * @param closed files that are never written again, only deleted, so hard links are enough. A
     *     file that is already deleted is not part of the content
     * @param growing the file that the engine continues to write; must be copied
     */
    void copy(List<Path> closed, Path growing) throws IOException;
  }

  /**
   * Runs the copier while the files don't change. They durably contain every batch whose write has
   * returned. Writers wait; readers don't.
   *
   * @throws StoreException if the files could not be synced; the engine then accepts no further
   *     batch
   */
  void withFrozenFiles(FilesCopy copier) throws IOException;

  /** Checks the root block of each run, and so finds missing and truncated files. */
  default void verifyRoots() {}

  /**
   * Sets what happens when any thread meets a damaged run, before that thread gets its exception.
   *
   * @param arrangeRepair gets the file. If it returns true, the engine accepts no further write.
   *     Otherwise only the reads of the damaged block fail
   */
  default void onDamage(Predicate<Path> arrangeRepair) {}
}
