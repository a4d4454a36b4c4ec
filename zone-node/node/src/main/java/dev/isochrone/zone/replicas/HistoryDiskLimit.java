package dev.isochrone.zone.replicas;

import dev.isochrone.zone.store.history.HistoryLog;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Bounds the history on a node's disk. History may take at most a quarter of the disk, and is
 * deleted early before the disk gets so full that writes are refused.
 *
 * @param diskBytes the size of the disk
 * @param usedFractionMax history shrinks while more of the disk is used
 */
record HistoryDiskLimit(long diskBytes, double usedFractionMax) {
  private static final int PARTS_OF_DISK = 4;

  /** The history of one table in one replica. */
  private record Series(HistoryLog log, int tableId, long bytes) {}

  /**
   * Deletes the oldest segment (a file of former versions) of the largest series, again and again,
   * until history fits. Blocks on the disk.
   *
   * @param logs the history of each replica
   * @param usedFraction how much of the disk is used now
   * @return the bytes that were deleted
   */
  long enforce(Collection<HistoryLog> logs, double usedFraction) {
    long overShare = HistoryLog.bytesOf(logs) - diskBytes / PARTS_OF_DISK;
    long excess = Math.max(overShare, (long) ((usedFraction - usedFractionMax) * diskBytes));
    long freed = 0;
    while (freed < excess) {
      Optional<Series> largest =
          logs.stream()
              .flatMap(HistoryDiskLimit::series)
              .max(Comparator.comparingLong(Series::bytes));
      if (largest.isEmpty()) {
        break;
      }
      long bytes = HistoryLog.bytesOf(logs);
      largest.get().log.evict(largest.get().tableId);
      freed +=
          Math.max(
              0, bytes - HistoryLog.bytesOf(logs)); // A shared file stays until its last link goes.
    }
    return freed;
  }

  private static Stream<Series> series(HistoryLog log) {
    return log.evictable().entrySet().stream()
        .map(table -> new Series(log, table.getKey(), table.getValue()));
  }
}
