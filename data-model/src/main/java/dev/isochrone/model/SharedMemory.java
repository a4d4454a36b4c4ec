package dev.isochrone.model;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Divides a budget of memory among users, so that large users can't starve smaller ones. It only
 * counts bytes, and allocates nothing. Each user has a <i>share</i>. Thread-safe.
 *
 * <p>A share may grow while it leaves as much free as it has itself: the dynamic threshold of
 * Choudhury and Hahne (1998). So any number of large shares leave room for one of half their size.
 *
 * <p>The largest share is not counted and may always grow, so some user always makes progress. The
 * caller must limit the size of one share. All shares together then use at most the sum of that
 * limit, the capacity, and one block for each share.
 */
public final class SharedMemory {
  private final long capacity;
  private final int blockBytes;

  /** The number of shares of each size above zero. */
  private final NavigableMap<Long, Integer> sizes = new TreeMap<>();

  private long total;
  private volatile long free;

  /** Sizes are rounded down to blocks, so a share below one block takes no lock and always fits. */
  public SharedMemory(long capacityBytes, int blockBytes) {
    this.capacity = capacityBytes;
    this.blockBytes = blockBytes;
    this.free = capacityBytes;
  }

  /** What one user has. It begins empty. */
  public final class Share {
    private volatile long size;
    private volatile boolean isClosed;

    private Share() {}

    /** Returns false, and changes nothing, if the share may not grow to this size. */
    public boolean tryResize(long bytes) {
      long wanted = bytes - bytes % blockBytes;
      return wanted == size || trySet(this, wanted);
    }

    public long bytes() {
      return size;
    }

    /** Notes memory that is in use already. */
    public void resize(long bytes) {
      long wanted = bytes - bytes % blockBytes;
      if (wanted != size) {
        set(this, wanted);
      }
    }

    /** Empties the share for good, even if another thread still resizes it. */
    public void close() {
      isClosed = true;
      resize(0);
    }
  }

  public Share newShare() {
    return new Share();
  }

  public long freeBytes() {
    return free;
  }

  private synchronized boolean trySet(Share share, long wanted) {
    long before = share.size;
    // The largest share is not counted. If this share becomes the largest, the former largest one
    // counts instead, so the counted size is at most that one's.
    long counted = Math.min(wanted, largest());
    boolean fits = counted <= before || counted <= free - (counted - before);
    if (fits) {
      set(share, wanted);
    }
    return fits;
  }

  private synchronized void set(Share share, long size) {
    sizes.computeIfPresent(share.size, (same, count) -> count == 1 ? null : count - 1);
    if (size > 0) {
      sizes.merge(size, 1, Integer::sum);
    }
    total += size - share.size;
    share.size = size;
    free = capacity - (total - largest());
    if (share.isClosed
        && size > 0) { // Read after the write of the size, as close does the reverse.
      set(share, 0);
    }
  }

  private long largest() {
    return sizes.isEmpty() ? 0 : sizes.lastKey();
  }
}
