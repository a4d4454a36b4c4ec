package dev.isochrone.model.backup;

import dev.isochrone.model.Region;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The two tables of the namespace {@code backups}, in which the cluster keeps its records about
 * backups and restores.
 *
 * <p>A row of {@code backups.state} has the key {@code backup/NAME} for the progress of a backup,
 * or {@code restore/TABLE DOMAIN} for that of a restore (a {@code RestoreMark}).
 *
 * <p>A row of {@code backups.erasures} records that the rows with one key prefix were erased, so
 * that a restore from an older backup leaves them out. It has the fields of an {@code ErasureScope}
 * and a time. All regions and backups store this table, so its key hides the prefix. The key is a
 * SHA-256 of one of these headers, followed by the erased prefix as a tuple:
 *
 * <pre>
 * erasure    string erasedIn, u32 tableId, list(u64 spared)
 * cascading  the same, with the homes of the residency domain appended to erasedIn;
 *            the prefix lacks the home of a locality
 * of 0.3.0   string table; the row has isDuplicate if only 0.3.0 needs it
 * </pre>
 *
 * <p>{@code erasedIn} names the table by its cluster and its first id, which renames and loads
 * don't change. {@code spared} lists the other tables that restores had made from the same
 * original, and that keep their rows. A cascading erasure follows foreign keys. The last form is
 * the one that release 0.3.0 reads and writes.
 */
public final class BackupTables {
  /** How far backups and restores have come. It is multi-master, so it outlives any region. */
  public static final TableName STATE = new TableName("backups", "state");

  /** What restores must leave out. It has a home, so that backups can follow its feed. */
  public static final TableName ERASURES = new TableName("backups", "erasures");

  private BackupTables() {}

  public static TableSpec defineState() {
    return new TableSpec(
        1,
        STATE,
        List.of(new KeyColumn("kind", KeyType.STRING), new KeyColumn("name", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        TableSpec.Placement.multiMaster(ConflictPolicy.LWW),
        TableSpec.Versions.FIRST);
  }

  public static TableSpec defineErasures(Region home) {
    return new TableSpec(
        1,
        ERASURES,
        List.of(new KeyColumn("digest", KeyType.BYTES)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(home), Partitioning.HASH),
        TableSpec.Versions.FIRST,
        TableAttributes.DEFAULT);
  }

  /**
   * Whether the table has rows of users, as opposed to the database's own bookkeeping. The tables
   * of consumer groups don't count: the feed positions that they store would fit no restored table.
   */
  public static boolean isOfUsers(TableSpec table) {
    return !table.isHidden()
        && !GroupRows.isGroup(table)
        && !NotificationRows.isQueue(table)
        && !table.name().equals(STATE)
        && !table.name().equals(ERASURES);
  }

  /**
   * The residency domains whose backups have rows of the table; each backup covers one domain. An
   * empty {@code Optional} stands for the backup of the rows that are in no domain.
   */
  public static List<Optional<DomainName>> domainsOf(TableSpec table) {
    Set<DomainName> domains = table.placement().domains();
    return domains.isEmpty()
        ? List.of(Optional.empty())
        : domains.stream().map(Optional::of).toList();
  }
}
