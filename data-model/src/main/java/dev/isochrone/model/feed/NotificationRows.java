package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.Summary;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The tables that carry the notifications of SQL's {@code NOTIFY}. Such a table is a <i>queue</i>,
 * and each residency domain has its own. A transaction writes its notifications as rows, so that
 * they commit with it, and nodes with listeners read the queue's feed. The rows expire after a
 * short time.
 *
 * <p>A row's key is its home, the sending node, the time of sending, the number of the part, and
 * the count of parts. Many notifications of one transaction take several rows, which are these
 * parts.
 *
 * <p>The field {@code notifications} of a row has {@code list(u32 OID of the database, u32 pid,
 * string channel, string payload)}.
 */
public final class NotificationRows {
  private static final String NAMESPACE = "pg_notify";
  private static final String PREFIX = "since_";
  private static final Pattern NAME = Pattern.compile(PREFIX + "\\d{1,13}");
  private static final Duration KEPT = TableAttributes.TRANSACTIONAL_HISTORY_MIN;
  private static final List<KeyColumn> KEY =
      List.of(
          new KeyColumn(HomeRule.REGION_COLUMN, KeyType.STRING),
          new KeyColumn("node", KeyType.STRING),
          new KeyColumn("sent", KeyType.INT64),
          new KeyColumn("part", KeyType.INT64),
          new KeyColumn("parts", KeyType.INT64));
  private static final Summary<TableSpec, SharedMap<Integer, TableSpec>> QUEUES =
      SqlTables.select(table -> isQueue(table) && !table.isHidden() && table.dropped().isEmpty());

  private NotificationRows() {}

  /**
   * A new queue. Its name has the time of its creation, because a listener must not start the feed
   * long before that, and the directory keeps no times of creation.
   */
  public static TableSpec define(Optional<DomainName> domain, HlcTimestamp now) {
    var byRow =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByRegionColumn(HomeRule.REGION_COLUMN),
            Partitioning.HASH);
    return new TableSpec(
        1,
        new TableName(NAMESPACE, PREFIX + now.millis()),
        KEY,
        /* partitionKeyColumns= */ 2,
        List.of(),
        domain.map(byRow::withResidency).orElse(byRow),
        TableSpec.Versions.FIRST,
        TableAttributes.NONE.withHistory(KEPT).transactional().with(Ttl.after(KEPT)));
  }

  public static boolean isQueue(TableSpec table) {
    return table.name().namespace().equals(NAMESPACE)
        && table.key().equals(KEY)
        && NAME.matcher(table.name().table()).matches();
  }

  public static List<TableSpec> queuesIn(SqlTables tables) {
    return QUEUES.of(tables.all()).values();
  }

  public static long createdMillis(TableSpec queue) {
    return Long.parseLong(queue.name().table().substring(PREFIX.length()));
  }
}
