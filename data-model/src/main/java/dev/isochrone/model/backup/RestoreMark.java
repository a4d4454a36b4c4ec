package dev.isochrone.model.backup;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Map;

/**
 * How far the restore of a backup has come with the rows of one table in one residency domain. It
 * is stored as a row of {@link BackupTables#STATE}, and an interrupted restore continues from here.
 *
 * @param table the name under which the table is restored
 * @param domain empty for rows without a residency domain
 * @param source names the cluster and the table of the backup
 * @param moment the packed hybrid time as of which the rows are restored
 * @param tableId the id of the new table; 0 until it exists
 * @param homeVersion the home version when the writing began. A later failover may have lost
 *     restored rows
 * @param files how many files of the backup are written
 */
public record RestoreMark(
    String table,
    String domain,
    String source,
    long moment,
    long tableId,
    long homeVersion,
    long files,
    boolean isDone) {
  /** The prefix of these rows. */
  public static final Key ALL = Key.of("restore");

  public Key key() {
    return Key.of("restore", table + " " + domain);
  }

  /** The mark of a table that is to be written from its first file on. */
  public RestoreMark begun(int id, int atHomeVersion) {
    return new RestoreMark(table, domain, source, moment, id, atHomeVersion, 0, false);
  }

  public RestoreMark afterFile() {
    return new RestoreMark(table, domain, source, moment, tableId, homeVersion, files + 1, false);
  }

  public RestoreMark done() {
    return new RestoreMark(table, domain, source, moment, tableId, homeVersion, files, true);
  }

  /** Whether both restore the same table to the same moment, though maybe in other domains. */
  public boolean hasSameRowsAs(RestoreMark other) {
    return table.equals(other.table) && source.equals(other.source) && moment == other.moment;
  }

  /** Whether its table is among these. A mark outlives the drop of its table. */
  public boolean isCurrentIn(Map<TableName, TableSpec> tables) {
    return tables.values().stream().anyMatch(this::isOf);
  }

  /**
   * Whether the restore has created this table, or was about to. If the mark has no id yet, a table
   * of that name counts only without a definition of SQL, because a restore sets definitions last.
   */
  public boolean isOf(TableSpec present) {
    return present.name().toString().equals(table)
        && (tableId == 0 ? !present.attributes().hasDefinition() : tableId == present.id());
  }
}
