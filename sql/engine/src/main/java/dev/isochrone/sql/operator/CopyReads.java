package dev.isochrone.sql.operator;

import com.google.common.collect.Lists;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells the transaction in advance (<b>announces</b>) which tables, indexes and homes a weak read
 * may need. A weak read is any read that is not strong, and uses the region's local copies. Index
 * entries and rows replicate separately, so the store must choose one moment that all these copies
 * have reached, before the first read.
 *
 * <p>A home whose copy lags makes that moment old. So a query of one tenant, such as {@code WHERE
 * tenant_id = 7}, first tries a moment of only the <b>recent</b> homes: those that don't lag.
 *
 * @param scans the table scans of the statement
 * @param ordered the paths by which some of the scans may read in the order of an index
 */
record CopyReads(List<TableScan> scans, List<IndexPath> ordered, Execution run) {
  /**
   * Announces the recent homes if they have all tenants of the query, and otherwise all homes. Only
   * a read at the chosen moment shows where a tenant is, so the first announcement is an attempt
   * that may be given up.
   */
  void announce() {
    boolean isWorthTrying =
        tenants(scans)
            .map(CopyReads::tableOf)
            .anyMatch(table -> !recentHomes(table).equals(table.homes()));
    if (!(isWorthTrying
        && transaction().statement().announce(reads(this::recentHomes), this::areTenantsRecent))) {
      transaction().statement().announce(reads(Table::homes));
    }
  }

  /**
   * Whether all tenants of the query are in recent homes. A subquery can supply a tenant's id, so
   * the scans are checked in reverse, those of subqueries first. The check has its own {@code
   * Execution}, because the real run must not keep a subquery's result from a moment that is given
   * up.
   */
  private boolean areTenantsRecent() {
    Execution trial = run.fresh();
    try {
      return tenants(Lists.reverse(scans))
          .allMatch(rows -> rows.isIn(recentHomes(tableOf(rows)), trial));
    } catch (SqlException maybeNeverReached) {
      run.context().checkCancelled();
      return false;
    }
  }

  /**
   * The homes of a table whose copies don't lag. The home of this region counts however old its
   * copy is, because each search for a row asks it.
   */
  private List<String> recentHomes(Table table) {
    String near = TableScan.reader(run).homesOf(table).near();
    return table.homes().stream()
        .filter(home ->
            home.equals(near)
                || !transaction()
                    .snapshot()
                    .isLagging(table.spec(), HomeKeys.under(home, ScanRange.ALL)))
        .toList();
  }

  /**
   * The ranges to announce, if the tenants of each table are in the given homes. The hidden tables
   * of indexes are announced without ranges.
   */
  private Map<TableSpec, List<ScanRange>> reads(Function<Table, List<String>> homes) {
    Map<TableSpec, List<ScanRange>> reads = new HashMap<>();
    List<IndexPath> paths = new ArrayList<>(ordered);
    for (TableScan scan : scans) {
      Optional<ScanHomes.OfRows> tenant = tenants(List.of(scan)).findAny();
      List<ScanRange> ranges =
          tenant
              .map(rows -> TableReader.homeRanges(tableOf(rows), homes.apply(tableOf(rows))))
              .orElseGet(() -> rangesOf(scan));
      Stream.concat(Stream.of(scan.table()), tenant.map(CopyReads::tableOf).stream())
          .forEach(table ->
              reads.computeIfAbsent(table.spec(), any -> new ArrayList<>()).addAll(ranges));
      scan.allPaths().forEach(paths::add);
      tenant.ifPresent(rows -> paths.add(rows.path()));
    }
    paths.stream()
        .map(IndexPath::index)
        .filter(Index::hasEntries)
        .forEach(index -> reads.put(index.entries().spec(), List.of()));
    return reads;
  }

  /**
   * The ranges to announce for a scan without a tenant. If it is the only scan, and reads by fixed
   * partition keys, these keys are announced: a partition key names its home under any rule for
   * homes. Otherwise the ranges of whole homes are announced.
   */
  private List<ScanRange> rangesOf(TableScan scan) {
    boolean isByKey =
        scans.size() == 1
            && scan.table().locality().isEmpty()
            && scan.knownHomes().isEmpty()
            && scan.outerSlots().isEmpty()
            && scan.allPaths().allMatch(path -> path.index().isKey() && !path.isSpread());
    return isByKey ? scan.ranges(run) : scan.homeRanges(run);
  }

  /** For each scan that takes its homes from certain rows, such as a tenant: those rows. */
  private static Stream<ScanHomes.OfRows> tenants(List<TableScan> some) {
    return some.stream()
        .flatMap(scan -> scan.knownHomes().stream())
        .filter(ScanHomes.OfRows.class::isInstance)
        .map(ScanHomes.OfRows.class::cast);
  }

  private static Table tableOf(ScanHomes.OfRows rows) {
    return rows.path().index().table();
  }

  private SqlTransaction transaction() {
    return run.context().transaction();
  }
}
