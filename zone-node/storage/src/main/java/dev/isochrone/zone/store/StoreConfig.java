package dev.isochrone.zone.store;

import java.time.Duration;

/**
 * Memory limits and write intervals of a partition's store. New rows collect in memory, in a
 * <b>memtable</b>, until a <b>flush</b> writes them to the disk.
 *
 * @param memtableBytesMax at this size a memtable takes no more rows, and is flushed; also the size
 *     of a flush's transaction
 * @param memoryBytesMax new writes are refused while all memtables together have this size or more.
 *     Log replay, which can't be refused, may use twice as much
 * @param flushInterval a memtable that is not empty is flushed after half of this interval to the
 *     whole interval, however small, so that a restart replays little
 * @param cacheBytesMax size of the row cache, which has blocks of runs; 0 disables it
 * @param checkpointEveryBytes a checkpoint is made each time the log has grown by this much. The
 *     distance is larger for a store with much data outside of runs: this much for each 2 GiB of
 *     such data. A start after a power loss replays about this much, and a purged log keeps about
 *     twice as much
 */
public record StoreConfig(
    long memtableBytesMax,
    long memoryBytesMax,
    Duration flushInterval,
    long cacheBytesMax,
    long checkpointEveryBytes) {
  /**
   * Large memtables and a long interval, because rows that are overwritten before the flush cost
   * the disk nothing. A working set of 100,000 rows of 100 bytes takes about 30 MB of memory and
   * stays in one memtable for half a minute. Three more memtables can wait for the disk before
   * writes are refused. That is seconds of writes at full speed, longer than the engine's longest
   * stall. In return, a restart replays half a minute of log.
   */
  public static final StoreConfig DEFAULT =
      new StoreConfig(40L << 20, 192L << 20, Duration.ofSeconds(30), 1L << 30, 256L << 20);

  public StoreConfig {
    if (memtableBytesMax < 1 || memoryBytesMax < 2 * memtableBytesMax) {
      throw new IllegalArgumentException(
          "memory of "
              + memoryBytesMax
              + " bytes has no room for two memtables of "
              + memtableBytesMax
              + " bytes");
    }
    if (flushInterval.isNegative() || cacheBytesMax < 0 || checkpointEveryBytes < 1) {
      throw new IllegalArgumentException(
          "invalid flushInterval %s, cacheBytesMax %s or checkpointEveryBytes %s"
              .formatted(flushInterval, cacheBytesMax, checkpointEveryBytes));
    }
  }
}
