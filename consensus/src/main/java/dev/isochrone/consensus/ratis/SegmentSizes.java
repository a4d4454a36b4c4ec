package dev.isochrone.consensus.ratis;

import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Chooses the segment size of each log. Ratis caches whole segments, so their size decides how much
 * heap a log takes. Each log gets an equal share of a budget. An open log can't change its size, so
 * a log that is added later gets at most what the others have left. Thread-safe.
 */
final class SegmentSizes {
  /** Each new segment costs syncs. */
  static final long BYTES_MIN = 512 << 10;

  private final long bytesMax;
  private final Map<RaftGroupId, Long> sizes = new HashMap<>();
  private int logs = 1;
  private long totalBytesMax = Long.MAX_VALUE;

  SegmentSizes(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Sets how many logs are expected, and the budget for the sum of their segment sizes. */
  synchronized void limit(int logs, long totalBytesMax) {
    this.logs = logs;
    this.totalBytesMax = totalBytesMax;
  }

  /** Returns the size for a log that is about to be opened. */
  synchronized long assign(RaftGroupId log) {
    release(log);
    long left = totalBytesMax - sizes.values().stream().mapToLong(Long::longValue).sum();
    long size = Math.min(bytesMax, Math.max(BYTES_MIN, Math.min(left, totalBytesMax / logs)));
    sizes.put(log, size);
    return size;
  }

  synchronized void release(RaftGroupId log) {
    sizes.remove(log);
  }
}
