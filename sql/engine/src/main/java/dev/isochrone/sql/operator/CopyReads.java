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
 * Announces the tables, indexes and homes that a weak read may need. Entries and rows replicate
 * apart, so the store must choose one moment for all of them before the first read.
 */
record CopyReads(List<TableScan> scans, List<IndexPath> ordered, Execution run) {
  /** Only a read at the moment shows where a tenant is. So leaving homes out is an attempt. */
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

  /** A subquery can name a tenant, so its scans come first. The run must not keep its result. */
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

  /** Each search asks the near home, however old its copy is. */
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

  /** A partition key names its home under any rule. */
  private List<ScanRange> rangesOf(TableScan scan) {
    boolean isByKey =
        scans.size() == 1
            && scan.table().locality().isEmpty()
            && scan.knownHomes().isEmpty()
            && scan.outerSlots().isEmpty()
            && scan.allPaths().allMatch(path -> path.index().isKey() && !path.isSpread());
    return isByKey ? scan.ranges(run) : scan.homeRanges(run);
  }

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
