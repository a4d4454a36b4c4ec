package dev.isochrone.sql.operator;

import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.read.HomeSearch;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import java.util.List;

/**
 * What the conditions of a scan say about the homes of its rows. The values are fixed in a run.
 *
 * @param isOfParents whether they are those of the {@link Table#parentPosition}, and not of the
 *     {@link Table#homeColumn}
 */
public record ScanHomes(IndexPath.Equality values, boolean isOfParents) {
  /** Without push-down, each value of the home column costs a scan of its home. */
  private static final int VALUES_MAX = 16;

  /** The homes in a table with a locality. The first call reads the parents. */
  List<String> names(Table table, Execution run) {
    HomeSearch search = TableScan.reader(run).homesOf(table);
    return run.once(
        this,
        () ->
            isOfParents
                ? search.ofChildren(values.values(run))
                : search.all().stream().filter(values.values(run)::contains).toList());
  }

  List<ScanRange> ranges(Table table, Execution run) {
    if (table.locality().isPresent()) {
      return TableReader.homeRanges(table, names(table, run));
    }
    List<Object> all = values.values(run);
    return all.size() <= VALUES_MAX ? TableReader.valueRanges(table, all) : List.of(ScanRange.ALL);
  }
}
