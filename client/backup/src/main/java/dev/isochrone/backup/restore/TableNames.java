package dev.isochrone.backup.restore;

import com.google.common.collect.Range;
import com.google.common.collect.RangeMap;
import com.google.common.collect.TreeRangeMap;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.archive.Timeline;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the table that a name means at each moment of a backup. That is the table that had the name
 * then.
 *
 * <p>If no table had it, the name means the table whose last name it is, as {@code backup list}
 * shows it. So after {@code a} was renamed to {@code b}, the name {@code b} also finds that table
 * before the rename. If several such tables existed at a moment, the name means none of them.
 */
final class TableNames {
  private TableNames() {}

  static RangeMap<HlcTimestamp, SavedTable> meaningsOf(TableName name, Backup backup) {
    RangeMap<HlcTimestamp, SavedTable> meanings = byLastName(name, backup);
    RangeMap<HlcTimestamp, SavedTable> certain = TreeRangeMap.create();
    for (Timeline.Period period :
        backup.timeline().periods().filter(each -> each.table().name().equals(name)).toList()) {
      meanings.remove(period.moments());
      SavedTable table = backup.manifest().tables().get(period.table().id());
      if (table != null && BackupTables.isOfUsers(table.spec())) {
        backup
            .timeline()
            .lifeOf(table)
            .subRangeSet(period.moments())
            .asRanges()
            .forEach(moments -> meanings.put(moments, table));
        backup
            .moments(table)
            .subRangeSet(period.moments())
            .asRanges()
            .forEach(moments -> certain.put(moments, table));
      }
    }
    // Where two tables claim the name at one moment, the one that is restorable then wins. The
    // other may be in doubt: the backup lacks its definition of that moment.
    meanings.putAll(certain);
    return meanings;
  }

  private static RangeMap<HlcTimestamp, SavedTable> byLastName(TableName name, Backup backup) {
    RangeMap<HlcTimestamp, SavedTable> meanings = TreeRangeMap.create();
    List<Range<HlcTimestamp>> ambiguous = new ArrayList<>();
    for (SavedTable table : backup.manifest().tablesOfUsers()) {
      if (table.spec().name().equals(name)) {
        for (Range<HlcTimestamp> life : backup.timeline().lifeOf(table).asRanges()) {
          ambiguous.addAll(meanings.subRangeMap(life).asMapOfRanges().keySet());
          meanings.put(life, table);
        }
      }
    }
    ambiguous.forEach(meanings::remove);
    return meanings;
  }
}
