package dev.isochrone.zone.store;

import java.time.Duration;

/**
 * Memory limits and write intervals of a partition's store. New rows collect in memory, in a
 * <b>memtable</b>, until a <b>flush</b> writes them to sorted files. The store keeps its other
 * records, such as the outbox, in Xodus.
 *
 * <p>After a crash of the process, a replica replays the Raft log from its last flush. A power loss
 * can damage the files of Xodus. The replica then starts from its last <b>checkpoint</b>, an older,
 * verified copy of the store, and replays the log from there.
 *
 * @param memtableBytesMax at this size a memtable takes no more rows, and is flushed
 * @param memoryBytesMax new writes are refused while all memtables together have this size or more.
 *     Log replay, which can't be refused, may use twice as much
 * @param flushInterval the longest time for which rows wait for their flush, so that a restart
 *     replays little. Each replica picks a random time in the second half of this interval, so that
 *     the replicas don't all flush at once
 * @param cacheBytesMax size of the cache for blocks of the sorted files; 0 disables it
 * @param checkpointEveryBytes by how much the log grows between two checkpoints. The log on disk
 *     keeps about twice as much. A checkpoint reads all of Xodus, so the value is scaled up once
 *     Xodus holds more than 2 GiB: with 8 GiB, for example, it counts four times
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
   * writes are refused. That is seconds of writes at full speed, so a slow flush refuses none. In
   * return, a restart replays half a minute of log.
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
