package dev.isochrone.zone.comparison;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.wire.comparison.RowDifference.Kind;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.KeyedRow;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A summary of the versions that a region has of a multi-master row. Regions compare these
 * summaries to find copies that have diverged.
 *
 * @param hashes a hash of each version's record
 * @param replaced what the writers of these versions had seen, and so have replaced
 * @param isLastWriteWins whether a version also replaces all older ones
 */
public record SiblingSummary(
    SortedMap<Stamp, Long> hashes, CausalContext replaced, boolean isLastWriteWins) {
  /** For rows with a home, and for absent ones. */
  static final SiblingSummary NONE =
      new SiblingSummary(new TreeMap<>(), CausalContext.EMPTY, /* isLastWriteWins= */ false);

  public SiblingSummary {
    hashes = Collections.unmodifiableSortedMap(new TreeMap<>(hashes));
  }

  static SiblingSummary of(KeyedRow row, ConflictPolicy policy) {
    try {
      SiblingSet set = SiblingCodec.decode(row.key(), row.row().record());
      SortedMap<Stamp, Long> hashes = new TreeMap<>();
      set.versions()
          .forEach((stamp, version) ->
              hashes.put(stamp, RowSummary.hashOf(RecordCodec.encode(row.key(), version))));
      return new SiblingSummary(hashes, set.seenByWriters(), policy == ConflictPolicy.LWW);
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.ROWS, e);
    }
  }

  boolean isEmpty() {
    return hashes.isEmpty();
  }

  /** An upper bound of the size in a message. */
  int bytesMax() {
    return 32 * (hashes.size() + replaced.upTo().size());
  }

  /**
   * Tells what is wrong with another region's copy of this row, if anything. A version is lacking
   * if the copy's frontier covers it, but the copy neither has it nor has replaced it. Versions
   * that only the other region has are found by the comparison in the other direction.
   *
   * <p>The result is {@code ALTERED} if the copy has one of these versions with another content. If
   * a version is lacking, it is {@code MISSING} for a copy without the row, and otherwise {@code
   * OLDER}.
   *
   * @param frontiers for each origin, the time up to which the other region has all versions
   */
  Optional<Kind> difference(SiblingSummary copy, CausalContext frontiers) {
    if (copy.isEmpty() && !hashes.keySet().stream().allMatch(frontiers::covers)) {
      // The copy has no row, and some versions are still on their way to it. Those that had arrived
      // may have been deletions whose tombstones the copy has removed since.
      return Optional.empty();
    }
    boolean isLacking = false;
    for (Map.Entry<Stamp, Long> version : hashes.entrySet()) {
      Long copied = copy.hashes.get(version.getKey());
      if (copied == null) {
        isLacking |= frontiers.covers(version.getKey()) && !copy.hasReplaced(version.getKey());
      } else if (!copied.equals(version.getValue())) {
        return Optional.of(Kind.ALTERED);
      }
    }
    return isLacking ? Optional.of(copy.isEmpty() ? Kind.MISSING : Kind.OLDER) : Optional.empty();
  }

  /**
   * Whether this copy, which lacks a version, has replaced it. If the last write wins, any version
   * with a greater stamp replaces it. Otherwise the writer of one of this copy's versions must have
   * seen it.
   */
  private boolean hasReplaced(Stamp version) {
    return isLastWriteWins ? !hashes.tailMap(version).isEmpty() : replaced.covers(version);
  }
}
