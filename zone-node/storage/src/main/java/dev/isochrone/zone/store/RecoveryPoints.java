package dev.isochrone.zone.store;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;

/**
 * Keeps the checkpoints and the shutdown marker that a restart recovers from. The store reports to
 * it what happens to the files of its storage engine.
 *
 * <p>After a power loss these files can't be trusted, so the store is rebuilt from its last
 * <b>checkpoint</b>, a verified copy of them, and from the log after that. The log can therefore
 * only be cut up to the last checkpoint. The <b>shutdown marker</b> is the file that tells a start
 * whether it may trust the engine's files.
 */
public interface RecoveryPoints {
  /** For engines without files. */
  RecoveryPoints NONE =
      new RecoveryPoints() {
        @Override
        public void onFlushed(PartitionMetadata metadata, long logBytes) {}

        @Override
        public void onInstalled(PartitionMetadata metadata) {}

        @Override
        public LogPosition checkpointed() {
          return LogPosition.START;
        }

        @Override
        public void invalidate() {}

        @Override
        public void onClosed(boolean cleanly) {}
      };

  /**
   * The store has flushed its changes from memory. The engine durably holds this metadata, and
   * nothing writes to it until this method returns, so a checkpoint can be made. Called by the
   * flusher; an exception stops the store.
   *
   * @param logBytes the size of all entries applied since the store was opened
   */
  void onFlushed(PartitionMetadata metadata, long logBytes);

  /**
   * Like {@link #onFlushed}, but after background work such as a merge of runs. The content is the
   * same as before, and only the engine's files may have changed.
   */
  default void onMaintained(PartitionMetadata metadata) {}

  /**
   * The engine's content was replaced, and the log before it may be gone. On return there is a
   * checkpoint of the new content and none of the old. Called by the apply thread.
   */
  void onInstalled(PartitionMetadata metadata) throws IOException;

  /**
   * Like {@link #onInstalled}, for the child of a split, which has got its parent's runs. These
   * were verified when the parent wrote them, and need not be read again.
   */
  default void onInherited(PartitionMetadata metadata) throws IOException {
    onInstalled(metadata);
  }

  /** The position of the last verified checkpoint; START if there is none. Thread-safe. */
  LogPosition checkpointed();

  /**
   * Sets when the next checkpoint is due at the latest. Thread-safe.
   *
   * @param entriesMax it is due after this many log entries
   * @param isDiskFull if true, it is due as soon as it would free a little of the log or of the
   *     store's old files
   */
  default void limitLog(long entriesMax, boolean isDiskFull) {}

  /** Whether the last attempt to make a checkpoint failed. Thread-safe. */
  default boolean isFailing() {
    return false;
  }

  /**
   * After how many log entries a store without changes must flush, because checkpoints only follow
   * flushes. Thread-safe.
   */
  default long idleEntriesMax() {
    return Long.MAX_VALUE;
  }

  /**
   * The engine's files may differ from what was written, so the next start must not use them.
   * Thread-safe.
   */
  void invalidate();

  /**
   * The engine is closed. Called once, as the last method.
   *
   * @param cleanly whether the store was closed normally and without errors; if false, the next
   *     start treats it as a crash
   */
  void onClosed(boolean cleanly);
}
