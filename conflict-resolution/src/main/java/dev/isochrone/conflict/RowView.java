package dev.isochrone.conflict;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.row.CausalContext;
import java.util.HashSet;
import java.util.Set;

/**
 * What a client that reads a row with siblings learns from one region: the versions, and what the
 * region has seen of the row. Merging the views of several regions gives the siblings of all of
 * them.
 *
 * <p>{@link VersionMerger} can't do this, because it needs the causal context of each version,
 * which a client does not get. The result is still the same. Each region receives the versions of
 * another region in their order, so if it has seen a version and lacks it, it has a version that
 * replaces it.
 *
 * @param seen the causal context of the whole row ({@code SiblingSet.context}): for each origin,
 *     the time up to which the region has seen that origin's versions of the row
 */
public record RowView(Set<Stamp> versions, CausalContext seen) {
  public RowView {
    versions = Set.copyOf(versions);
  }

  /** The row as a region would have it that received everything both regions have. */
  public RowView merge(RowView other) {
    Set<Stamp> merged = new HashSet<>(versions);
    merged.removeIf(other::hasReplaced);
    other.versions.stream().filter(stamp -> !hasReplaced(stamp)).forEach(merged::add);
    return new RowView(merged, seen.join(other.seen));
  }

  private boolean hasReplaced(Stamp stamp) {
    return seen.covers(stamp) && !versions.contains(stamp);
  }
}
