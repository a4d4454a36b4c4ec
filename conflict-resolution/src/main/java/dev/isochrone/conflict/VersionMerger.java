package dev.isochrone.conflict;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Merges versions of a multi-master row according to the table's conflict policy.
 *
 * <p>A version's <b>stamp</b> is the time of its write and its <b>origin</b>, the incarnation of
 * the region that wrote it. Each version also has a <b>causal context</b>: for each origin, the
 * time of the latest version of the row that the writer had seen. A version <b>covers</b> the
 * versions up to these times. In a <b>blind write</b>, the writer sends no context.
 *
 * <p>Under {@link ConflictPolicy#VECTOR} and {@link ConflictPolicy#MERGE} the row consists of all
 * versions that no other version covers. If there are several, they are <b>siblings</b>. Under
 * {@link ConflictPolicy#LWW} the row is the version with the greatest stamp. In both cases the row
 * depends only on the set of versions, so {@link #mergeRemote} is commutative, associative and
 * idempotent.
 *
 * <p>This relies on an invariant that {@link SiblingSet} enforces: a version's stamp is greater
 * than every stamp in its context. Therefore two versions never replace each other, and a version
 * never loses to a version that its writer had seen.
 */
public final class VersionMerger {
  private VersionMerger() {}

  /**
   * Merges versions that arrived from another region into the stored row.
   *
   * @param stored the stored row; empty if this region has no version of it
   * @param arriving the row as the other region stored it
   */
  public static RemoteMergeResult mergeRemote(
      ConflictPolicy policy, Optional<SiblingSet> stored, SiblingSet arriving) {
    SortedMap<Stamp, RowVersion> all = new TreeMap<>();
    if (stored.isPresent()) {
      all.putAll(stored.get().versions());
    }
    for (RowVersion version : arriving.versions().values()) {
      Stamp stamp = version.version().stamp();
      RowVersion duplicate = all.putIfAbsent(stamp, version);
      if (duplicate != null && !duplicate.equals(version)) {
        return new RemoteMergeResult.StampCollision(stamp);
      }
    }
    return merge(policy, all);
  }

  /**
   * Merges a new local version into the stored row. Its stamp must be greater than all stored
   * stamps.
   *
   * @param stored the stored row; empty if this region has no version of it
   */
  public static LocalWriteResult mergeLocal(
      ConflictPolicy policy,
      Optional<SiblingSet> stored,
      NewVersion newVersion,
      SiblingLimits limits) {
    if (newVersion.context().isEmpty() && stored.isPresent() && !stored.get().isSingle()) {
      // A blind write must not replace siblings that its writer never compared.
      return LocalWriteResult.ReadRequired.SIBLINGS;
    }
    RowVersion version = newVersion.toRowVersion(contextFor(newVersion, stored));
    if (!version.context().precedes(newVersion.stamp())) {
      return new LocalWriteResult.ContextTooNew(version.context().latest());
    }
    SortedMap<Stamp, RowVersion> all = new TreeMap<>();
    if (stored.isPresent()) {
      all.putAll(stored.get().versions());
    }
    all.put(newVersion.stamp(), version);
    MergedRow merged = merge(policy, all);
    return policy.keepsSiblings() ? checkLimits(merged, version, limits) : merged;
  }

  /**
   * Returns the context that the writer sent. A blind write gets a context that covers the stored
   * version and everything that version covers.
   */
  private static CausalContext contextFor(NewVersion newVersion, Optional<SiblingSet> stored) {
    return newVersion
        .context()
        .orElseGet(() -> stored.map(SiblingSet::context).orElse(CausalContext.EMPTY));
  }

  private static MergedRow merge(ConflictPolicy policy, SortedMap<Stamp, RowVersion> all) {
    if (policy.keepsSiblings()) {
      SortedMap<Stamp, RowVersion> uncovered = new TreeMap<>(all);
      uncovered.keySet().removeIf(stamp -> isCovered(stamp, all));
      return new MergedRow(new SiblingSet(uncovered), List.of());
    }
    SiblingSet row = SiblingSet.of(List.copyOf(all.tailMap(all.lastKey()).values()));
    CausalContext causalContext = row.newest().context();
    // Last writer wins. A losing version is displaced if the winner's writer had not seen it.
    List<RowVersion> displaced = new ArrayList<>();
    all.headMap(all.lastKey())
        .forEach((stamp, version) -> {
          if (!causalContext.covers(stamp)) {
            displaced.add(version);
          }
        });
    return new MergedRow(row, displaced);
  }

  private static boolean isCovered(Stamp stamp, SortedMap<Stamp, RowVersion> all) {
    // A version that covers this one has a greater stamp.
    return all.tailMap(stamp).values().stream()
        .anyMatch(version -> version.context().covers(stamp));
  }

  /**
   * Refuses a local write that makes the row too large. All siblings of a row are stored in one
   * record, and {@code limits} is each region's share of that record, in versions and in bytes.
   *
   * <p>The result is {@code TOO_MANY} if the siblings that this region has written exceed its
   * share, or if all siblings together don't fit the record. The writer must then read the row, and
   * replace its siblings. That can't help if the new version is this region's only one and exceeds
   * the share by itself, so that case is {@code TooLarge}.
   */
  private static LocalWriteResult checkLimits(
      MergedRow merged, RowVersion newVersion, SiblingLimits limits) {
    List<RowVersion> versions = merged.row().versionsFrom(newVersion.version().stamp().origin());
    long bytes = versions.stream().mapToLong(RecordCodec::encodedBytes).sum();
    if (versions.size() == 1 && bytes > limits.bytesMax()) {
      return new LocalWriteResult.TooLarge(limits.bytesMax());
    }
    return versions.size() > limits.versionsMax()
            || bytes > limits.bytesMax()
            || !SiblingLimits.fitsInRecord(merged.row())
        ? LocalWriteResult.ReadRequired.TOO_MANY
        : merged;
  }
}
