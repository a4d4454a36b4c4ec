package dev.isochrone.zone.store.history;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Creates histories of one row, which changes once a second. */
public final class Histories {
  public static final StoredKey KEY = Samples.key(0);

  private static final ActiveRule RULE =
      new ActiveRule(
          KEY.tableId(),
          1,
          1,
          TableLocality.REGIONAL_BY_ROW,
          Partitioning.HASH,
          1,
          Optional.empty());

  private Histories() {}

  public static HistoryLog withChanges(int count) {
    HistoryLog log =
        new HistoryLog(
            HistoryConfig.inMemory(new MemoryHistoryFiles(), table -> Duration.ofSeconds(40)),
            PartitionMetadata.EMPTY);
    for (int second = 1; second <= count; second++) {
      log.append(OldVersion.replaced(KEY, Optional.of(row(second - 1)), row(second)));
    }
    log.endEntry(metadata(count));
    log.sync();
    return log;
  }

  public static StoredRow row(int second) {
    return Samples.row(KEY, Samples.version(time(second).packed()), 100);
  }

  public static HlcTimestamp time(int second) {
    return HlcTimestamp.of(1_000L * second, 0);
  }

  public static PartitionMetadata metadata(int second) {
    return metadata(second, Optional.empty());
  }

  public static PartitionMetadata metadata(int second, Optional<PartitionIdentity> identity) {
    return metadata(second, identity, Departures.NONE);
  }

  static PartitionMetadata metadata(
      int second, Optional<PartitionIdentity> identity, Departures departures) {
    PartitionMetadata none = PartitionMetadata.EMPTY;
    PartitionMetadata.Parts parts = none.parts();
    return new PartitionMetadata(
        new LogPosition(1, second),
        identity,
        new PartitionMetadata.Time(time(second), time(second), none.time().announced()),
        none.outbox(),
        none.lineage(),
        none.digest(),
        0,
        new PartitionMetadata.Parts(
            parts.cursors(),
            parts.peers(),
            new TreeMap<>(Map.of(RULE.tableId(), RULE)),
            parts.rowCounts(),
            departures,
            parts.forgotten(),
            parts.freeze(),
            parts.split()));
  }
}
