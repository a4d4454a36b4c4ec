package dev.isochrone.zone.store.memory;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;

/**
 * A summary of deleted rows, with what a reader must know of them if it skips their tombstones.
 *
 * @param latest the time from which all of these rows are deleted
 * @param versions for each origin, the greatest stamp with the greatest home epoch. A session that
 *     has seen these has seen all the deletions
 */
public record Tombstones(HlcTimestamp latest, List<Version> versions) {
  public static final Tombstones NONE = new Tombstones(HlcTimestamp.MIN, List.of());

  public static Tombstones of(StoredRow tombstone) {
    return new Tombstones(tombstone.time(), List.of(tombstone.version()));
  }

  /**
   * Whether the row is a tombstone with a valid record. A damaged record must not be skipped: it
   * has to reach a reader, which reports it.
   */
  public static boolean isIntactTombstone(KeyedRow row) {
    StoredRow stored = row.row();
    try {
      return RecordCodec.isTombstone(stored.array(), stored.from())
          && SiblingCodec.verify(row.key(), stored.record()).tombstone();
    } catch (FormatException e) {
      return false;
    }
  }

  public Tombstones plus(Tombstones other) {
    List<Version> all = new ArrayList<>(versions);
    other.versions.forEach(version -> add(all, version));
    return new Tombstones(latest.max(other.latest), all);
  }

  private static void add(List<Version> all, Version version) {
    for (int i = 0; i < all.size(); i++) {
      Version known = all.get(i);
      if (known.stamp().origin().equals(version.stamp().origin())) {
        int homeEpoch = Math.max(known.homeEpoch(), version.homeEpoch());
        all.set(i, new Version(homeEpoch, Comparators.max(known.stamp(), version.stamp())));
        return;
      }
    }
    all.add(version);
  }
}
