package dev.isochrone.zone.budget;

import java.util.Arrays;

/**
 * Divides a node's heap among everything that grows with partitions or load. The storage engine's
 * cache comes first, and all other parts are fractions of the rest. The fractions add up to less
 * than the rest, which leaves room for what the parts cause, such as the copies that a flush makes.
 * Write sessions, messages in transit and unwritten history are not in the budget.
 *
 * <p>In the default heap, a single partition gets what its own default limits allow.
 *
 * @param engineCacheBytes the configured cache; lowered to half of the heap if it is larger
 */
public record MemoryBudget(long heapBytes, long engineCacheBytes) {
  /** That of a node with default settings. */
  public static final MemoryBudget DEFAULT = new MemoryBudget(1L << 30, 128L << 20);

  /** Ratis keeps a record of each entry until it is purged. */
  private static final int LOG_ENTRY_BYTES = 280;

  /** A log takes this much however small its share is: one smallest segment of idle entries. */
  private static final long LOG_BYTES_MIN = 5L << 20;

  private static final long LOG_ENTRIES_MIN = 2_048;

  private static final long XODUS_CACHE_BYTES_MIN = 8L << 20;

  public MemoryBudget {
    engineCacheBytes = Math.min(engineCacheBytes, heapBytes / 2);
  }

  private long rest() {
    return heapBytes - engineCacheBytes;
  }

  /**
   * The part that memtables and scans share. A memtable holds a store's recent writes until a flush
   * writes them to a file. An open scan keeps its memtables in memory even after that flush.
   */
  private long memtablesAndScans() {
    return rest() * 7 / 32;
  }

  /**
   * The bytes for all memtables together. They shrink, down to a quarter, by what scans keep and by
   * what the logs need beyond their own part.
   *
   * @param logs the number of the node's Raft logs
   * @param scanBytes what scans keep of flushed memtables
   */
  public long memtableBytes(int logs, long scanBytes) {
    long excessOfLogs = Math.max(0, logs * LOG_BYTES_MIN - logBytes());
    return Math.max(memtablesAndScans() / 4, memtablesAndScans() - scanBytes - excessOfLogs);
  }

  /** What scans may keep of flushed memtables. */
  public long scanBytes() {
    return memtablesAndScans() / 2;
  }

  /**
   * The page cache of the storage engine Xodus, which has no rows once its store is converted to
   * runs.
   */
  public long xodusCacheBytes() {
    return Math.min(engineCacheBytes, Math.max(XODUS_CACHE_BYTES_MIN, engineCacheBytes / 4));
  }

  /** All row caches: the blocks, indexes and filters of runs. */
  public long rowCacheBytes() {
    return engineCacheBytes - xodusCacheBytes() + rest() / 12;
  }

  /** The indexes of history, which only reads of the past build. */
  public long historyIndexBytes() {
    return rest() / 32;
  }

  /**
   * The bytes for each of three kinds of unanswered writes: those queued for a log, those
   * forwarded, and those waiting for other regions.
   */
  public long writeBytes() {
    return rest() / 32;
  }

  /**
   * The bytes for all open transactions except the largest. Their commits may take as much again.
   */
  public long transactionBytes() {
    return rest() / 8;
  }

  /** The row locks at this node's leaders, besides those of the largest owner. */
  public long lockBytes() {
    return rest() / 16;
  }

  /** Changes of other regions that were received and are not applied yet. */
  public long linkBytes() {
    return rest() / 32;
  }

  /** The bytes that are shared among the logs for one segment of each. */
  public long segmentBytes() {
    return rest() / 64;
  }

  /** How many entries each of this many logs may have. */
  public long logEntries(int logs) {
    return Math.max(LOG_ENTRIES_MIN, logIndexBytes() / LOG_ENTRY_BYTES / logs);
  }

  /**
   * The most logs that fit. Each log takes {@code LOG_BYTES_MIN}. What the logs' own part can't
   * cover comes out of the memtables, which give up at most three quarters of their part. With more
   * logs, the memtables have nothing left to give, and the budget does not hold.
   */
  public long logsMax() {
    return (logBytes() + memtablesAndScans() * 3 / 4) / LOG_BYTES_MIN;
  }

  private long logIndexBytes() {
    return rest() / 11;
  }

  /** Ratis caches up to three segments of a log. */
  private long logBytes() {
    return logIndexBytes() + 3 * segmentBytes();
  }

  /**
   * Divides a part among its users: half of it equally, and half in proportion to what they use. So
   * one busy partition among many idle ones gets more than half, and none can starve another. While
   * all together use at most half, no share is below its use.
   */
  public static long[] divide(long bytes, long[] used) {
    double sum = Arrays.stream(used).sum();
    double equal = 1.0 / used.length;
    return Arrays.stream(used)
        .map(own -> (long) (bytes * (equal + (sum == 0 ? equal : own / sum)) / 2))
        .toArray();
  }
}
