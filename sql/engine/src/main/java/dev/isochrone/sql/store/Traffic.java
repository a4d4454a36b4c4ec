package dev.isochrone.sql.store;

import dev.isochrone.model.Region;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** What a statement has asked of each region, for {@code EXPLAIN ANALYZE}. Thread-safe. */
public final class Traffic {
  /**
   * The figures of some requests.
   *
   * @param rowsRead by the servers
   * @param waited the sum of their times, some of which overlap
   */
  public record Usage(
      long requests,
      long rowsRead,
      long rowsReturned,
      long bytesSent,
      long bytesReceived,
      Duration waited) {
    public static final Usage NONE = new Usage(0, 0, 0, 0, 0, Duration.ZERO);

    public Usage plus(Usage other) {
      return new Usage(
          requests + other.requests,
          rowsRead + other.rowsRead,
          rowsReturned + other.rowsReturned,
          bytesSent + other.bytesSent,
          bytesReceived + other.bytesReceived,
          waited.plus(other.waited));
    }
  }

  private final Map<Region, Usage> byRegion = new ConcurrentHashMap<>();

  private volatile boolean hasReadCopies;

  /**
   * Notes a read that any replica may serve, whatever the level of its transaction. The statement's
   * result may then be stale, even in a strong transaction.
   */
  public void onCopyRead() {
    hasReadCopies = true;
  }

  public boolean hasReadCopies() {
    return hasReadCopies;
  }

  public void add(Region region, Usage usage) {
    byRegion.merge(region, usage, Usage::plus);
  }

  public SortedMap<Region, Usage> byRegion() {
    return new TreeMap<>(byRegion);
  }
}
