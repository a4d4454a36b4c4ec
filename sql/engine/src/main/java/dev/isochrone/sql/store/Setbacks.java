package dev.isochrone.sql.store;

import dev.isochrone.model.FormatFeature;
import java.util.List;

/**
 * The <b>setbacks</b> of a cluster: events that may have lost acknowledged writes. These are
 * failovers, starts on older disks, restores of the directory, and the restore of a backup into
 * this cluster. A sequence skips values after each one, because its counter may have gone back.
 *
 * <p>A stored <b>mark</b> says which setbacks its writer knew. It has the cluster's number in the
 * high 32 bits, and the home version of the last known setback in the low ones. The mark 0 stands
 * for the beginning of any cluster.
 *
 * @param cluster differs between clusters
 * @param versions the home versions of the events within the cluster
 */
public record Setbacks(int cluster, List<Integer> versions) {
  /** The present mark, to store in a definition. It is 0 at format levels that can't store one. */
  public static long markOf(Store store) {
    return store.isOn(FormatFeature.LOCALITIES) ? store.setbacks().renew(0) : 0;
  }

  /**
   * Counts the setbacks that a mark does not know. A mark of another cluster knows none, and the
   * restore that brought it here counts as one more.
   */
  public long countSince(long mark) {
    return isForeign(mark)
        ? versions.size() + 1L
        : versions.stream().filter(version -> version > (int) mark).count();
  }

  /**
   * Returns a mark that knows these setbacks, too. It never goes back, because the old mark's
   * writer may have had a newer directory.
   */
  public long renew(long mark) {
    int last = versions.stream().reduce(isForeign(mark) ? 0 : (int) mark, Math::max);
    return ((long) cluster << Integer.SIZE) | last;
  }

  private boolean isForeign(long mark) {
    return mark != 0 && (mark >> Integer.SIZE) != cluster;
  }
}
