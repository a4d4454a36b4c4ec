package dev.isochrone.backup.restore;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What an operator asks a restore to do.
 *
 * @param moment the time as of which the rows are restored. Empty for the newest one, or for that
 *     of an unfinished restore
 * @param tables the tables to restore: their new names by their old ones. Empty for all tables
 * @param regions the regions that take the place of the backup's regions
 * @param erasedSubjects subjects whose encryption keys were destroyed after the backup had ended
 * @param withoutLatest regions whose rows may come from an earlier moment, because they were away
 */
public record RestoreOrder(
    Optional<HlcTimestamp> moment,
    Map<TableName, TableName> tables,
    RegionMap regions,
    Set<String> erasedSubjects,
    Set<Waiver> waivers,
    Set<Region> withoutLatest) {
  /** Protections that an operator can give up. */
  public enum Waiver {
    /** Restores rows that access control has protected into a cluster without it. */
    ACCESS_CONTROL,
    /** Restores rows that 'isochrone erase' has erased. */
    ERASURES,
    /** Restores erased rows that can't be found, because their table had another key then. */
    CHANGED_KEYS,
    /** Restores rows whose parents are erased, and marks their foreign keys as not valid. */
    FOREIGN_KEYS,
    /** Restores rows to homes outside the domain of their backup. */
    DOMAIN,
    /** Lets rows pass through a process outside their domain. */
    TRANSIT
  }

  boolean waives(Waiver waiver) {
    return waivers.contains(waiver);
  }

  boolean isWhole() {
    return tables.isEmpty();
  }
}
