package dev.isochrone.conflict;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.SiblingSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a partition remembers of all deleted rows that it has removed from tables with siblings.
 *
 * <p>A deletion is a version, and each region removes it at its own time. Suppose that eu-west has
 * removed the deletion of a row, and us-east still has it. A new write in eu-west finds no row, so
 * it would not replace the deletion, and would have it as a sibling in us-east only. To prevent
 * that, the partition keeps one causal context for all removed deletions, and adds it to each write
 * that finds no row. A causal context has a time for each origin, and <b>covers</b> (replaces) the
 * versions up to that time.
 *
 * @param context covers the removed deletions and what they had replaced. The partition has
 *     received all versions up to these times, so in a row that it lacks none of them is live
 */
public record ForgottenDeletions(CausalContext context) {
  public static final ForgottenDeletions NONE = new ForgottenDeletions(CausalContext.EMPTY);

  /**
   * Adds a removed row, with the versions that its deletions had replaced.
   *
   * @param regions the origins that the partition knows. Contexts come from clients, and an
   *     invented origin must not spread to other rows
   */
  public ForgottenDeletions with(SiblingSet removed, Set<Origin> regions) {
    SortedMap<Origin, HlcTimestamp> replaced = new TreeMap<>(removed.seenByWriters().upTo());
    replaced.keySet().retainAll(regions);
    CausalContext joined = context.join(new CausalContext(replaced));
    for (Stamp stamp : removed.versions().keySet()) {
      joined = joined.with(stamp);
    }
    return new ForgottenDeletions(joined);
  }

  /** What a partition remembers after another one has merged into it. */
  public ForgottenDeletions join(ForgottenDeletions other) {
    return new ForgottenDeletions(context.join(other.context));
  }

  /** The write, which also replaces the forgotten deletions if it finds no row. */
  public NewVersion addTo(NewVersion write, Optional<SiblingSet> stored) {
    if (stored.isPresent()) {
      return write; // The context could cover live versions that the writer has not read.
    }
    CausalContext seen = write.context().orElse(CausalContext.EMPTY).join(context);
    return write.with(write.document(), seen);
  }

  /**
   * Whether a row that another region has copied here would only bring forgotten deletions back.
   * Such a row must not be stored: a region that joins meanwhile might get the deletions from no
   * region, and then not replace them.
   */
  public boolean isRestoredBy(SiblingSet copied, Optional<SiblingSet> stored) {
    return stored.isEmpty()
        && copied.isTombstone()
        && copied.versions().keySet().stream().allMatch(context::covers);
  }
}
