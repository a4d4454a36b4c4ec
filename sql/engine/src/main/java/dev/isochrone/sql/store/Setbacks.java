package dev.isochrone.sql.store;

import dev.isochrone.model.FormatFeature;
import java.util.List;

/**
 * The events that may have lost acknowledged writes: failovers, older disks, restores of the
 * directory, and the restore of a backup into this cluster. A <b>mark</b> names the ones that its
 * writer knew. The mark 0 stands for the beginning of any cluster.
 *
 * @param cluster differs between clusters
 * @param versions the home versions of the events within the cluster
 */
public record Setbacks(int cluster, List<Integer> versions) {
  /** The mark for a definition. Earlier format levels can't store one. */
  public static long markOf(Store store) {
    return store.isOn(FormatFeature.LOCALITIES) ? store.setbacks().renew(0) : 0;
  }

  public long countSince(long mark) {
    return isForeign(mark)
        ? versions.size() + 1L
        : versions.stream().filter(version -> version > (int) mark).count();
  }

  /** Adds these events to a mark, whose writer may have had a newer directory. */
  public long renew(long mark) {
    int last = versions.stream().reduce(isForeign(mark) ? 0 : (int) mark, Math::max);
    return ((long) cluster << Integer.SIZE) | last;
  }

  private boolean isForeign(long mark) {
    return mark != 0 && (mark >> Integer.SIZE) != cluster;
  }
}
