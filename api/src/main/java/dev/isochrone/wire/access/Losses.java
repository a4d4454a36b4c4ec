package dev.isochrone.wire.access;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The requests that would be refused if access control were turned on: what callers of one node did
 * while it was off, and the grants don't permit.
 *
 * @param watched how long the node has watched its callers: since its start
 * @param isIncomplete the node saw more kinds of requests than it remembers
 */
public record Losses(SortedSet<Loss> losses, Duration watched, boolean isIncomplete) {
  public Losses {
    losses = Collections.unmodifiableSortedSet(new TreeSet<>(losses));
  }

  /**
   * One kind of request that would be refused.
   *
   * @param principal empty for callers without credentials
   * @param table empty if the action concerns the cluster
   * @param isPartial the grants would still permit the action for the rows of some homes
   */
  public record Loss(String principal, String action, String table, boolean isPartial)
      implements Comparable<Loss> {
    private static final Comparator<Loss> ORDER =
        Comparator.comparing(Loss::principal)
            .thenComparing(Loss::table)
            .thenComparing(Loss::action)
            .thenComparing(Loss::isPartial);

    @Override
    public int compareTo(Loss other) {
      return ORDER.compare(this, other);
    }
  }
}
