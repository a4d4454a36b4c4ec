package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.table.TableSpec;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Exports the lag of the feeds' consumer groups and of the running backups as metrics. Both store
 * their progress in rows of tables, and a node reports those whose rows it leads. A group has
 * several positions, and the slowest one counts. Thread-safe.
 */
public final class LagMeters {
  private final LeaderRows rows;
  private final HybridClock clock;
  private final GroupStalls stalls;
  private @Nullable MultiGauge groups;
  private @Nullable MultiGauge backups;

  public LagMeters(LeaderRows rows, HybridClock clock, GroupStalls stalls) {
    this.stalls = stalls;
    this.rows = rows;
    this.clock = clock;
  }

  public synchronized void bind(MeterRegistry registry) {
    groups =
        MultiGauge.builder("isochrone_feed_group_lag_seconds")
            .description(
                "The age of the time up to which a consumer group has committed all changes")
            .register(registry);
    backups =
        MultiGauge.builder("isochrone_backup_age_seconds")
            .description(
                "The age of the newest moment to which a backup can restore all its tables")
            .register(registry);
  }

  /**
   * Reads the progress, and updates the metrics. It also passes each group's slowest position to
   * {@link GroupStalls}, which finds the groups that have stopped. Call it after {@link #bind}.
   * Blocks on the disk.
   */
  public synchronized void refresh() {
    Map<TableSpec, GroupRows.Position> slowest = new HashMap<>();
    List<MultiGauge.Row<?>> groupLags = new ArrayList<>();
    List<MultiGauge.Row<?>> backupAges = new ArrayList<>();
    for (TableSpec table : rows.gateway().directory().tables().values()) {
      if (GroupRows.isGroup(table)) {
        rows.read(table, GroupRows.POSITIONS, GroupRows.Position::of).stream()
            .min(Comparator.comparing(GroupRows.Position::upTo))
            .ifPresent(position -> slowest.put(table, position));
      } else if (table.name().equals(BackupTables.STATE)) {
        rows.read(table, Coverage.ALL, Coverage::of)
            .forEach(backup -> backupAges.add(age("backup", backup.name(), backup.upTo())));
      }
    }
    slowest.forEach((group, at) -> groupLags.add(age("group", group.name().table(), at.upTo())));
    stalls.update(rows.gateway().directory(), slowest, clock.now());
    Objects.requireNonNull(groups).register(groupLags, /* overwrite= */ true);
    Objects.requireNonNull(backups).register(backupAges, /* overwrite= */ true);
  }

  private MultiGauge.Row<?> age(String label, String name, HlcTimestamp time) {
    return MultiGauge.Row.of(
        Tags.of(label, name), Math.max(0, clock.now().millis() - time.millis()) / 1e3);
  }
}
