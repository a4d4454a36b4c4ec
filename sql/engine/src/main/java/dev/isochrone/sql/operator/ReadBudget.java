package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Sample;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.store.StoreTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Limits an {@link OrderedRead}, which reads a table in the order of an index in the hope of
 * finding the query's first rows early. That can fail: for {@code WHERE status = 'rare' ORDER BY id
 * LIMIT 10}, a read in the order of ids may pass most of the table. The budget is <b>spent</b> when
 * the <b>fallback</b> has become cheaper, which is the ordinary plan that needs no order. The
 * {@link Shortcut} that has both plans then runs the fallback.
 *
 * <p>If the fallback may begin with lookups in other indexes, such as one on {@code status}, the
 * budget races them. After a <b>head start</b>, it reads one entry of each lookup for each row of
 * the ordered read, and is spent when the shortest lookup ends. If the fallback may scan, the
 * budget is half the cost of that scan.
 */
final class ReadBudget {
  /** A lookup that has only so many rows more than the query wants is not worth a shortcut. */
  private static final int HEAD_START_ROWS = 16;

  private static final double UNKNOWN_TABLE_ROWS = 100_000;
  private static final int EXPECTED_ROWS_MAX = 1_000;

  /** The scan with which the fallback begins. */
  private final TableScan rival;

  private final long wanted;
  private final Execution run;

  /**
   * The remaining entries of each lookup in the race. A lookup for an {@code OR} is a union of
   * several index paths.
   */
  private final List<Iterator<?>> lookups = new ArrayList<>();

  /** The number of rows that cost as much as half a scan; computed when it is first needed. */
  private OptionalDouble rowsMax = OptionalDouble.empty();

  private long rows;
  private int headStart;
  private boolean isSpent;

  /** Whether the ordered read may run to its end, whatever it costs. */
  private boolean isLifted;

  /** Whether a lookup could not be read in order, so that it only seems to have no entries. */
  private boolean hasGaps;

  /** Creates the budget for a query that wants so many rows. */
  ReadBudget(Node fallback, long wanted, Execution run) {
    this.rival = Scans.first(fallback).orElseThrow();
    this.wanted = wanted;
    this.run = run;
  }

  /** A few more than the query wants, for ties and for the rows at a bound. */
  int rowsExpected() {
    return (int) Math.min(1.25 * wanted + 2, EXPECTED_ROWS_MAX);
  }

  /**
   * Starts the race, and returns whether the ordered read should begin.
   *
   * <p>The rival's <b>ways</b> are the lookups with which the fallback may begin, the best first. A
   * way takes part if its entries can be read little by little: each of its indexes can be read in
   * order, or is <b>per copy</b>, as the indexes of a multi-master table are. A way that uses only
   * the index of the ordered read does not join the race.
   *
   * @param path that of the ordered read
   * @param extraRows the cost of merging several ranges, in rows
   */
  boolean begin(IndexPath path, int extraRows) {
    isSpent = exceedsScan(LongMath.saturatedAdd(wanted, extraRows));
    headStart = rowsExpected() + HEAD_START_ROWS + extraRows;
    List<List<IndexPath>> ways = rival.ways(run);
    for (int i = 0; i < ways.size() && !isSpent; i++) {
      List<IndexPath> union = ways.get(i);
      if (union.stream()
          .allMatch(each ->
              each.index().isPerCopy()
                  || TableReader.canFindInOrder(each.index(), run.context().transaction()))) {
        boolean isSame = union.stream().allMatch(each -> each.index().equals(path.index()));
        Iterator<?> entries = entries(union);
        // Only the best lookup is worth a request before the ordered read has been tried. If it
        // uses the same index, it can win only if the ordered read must merge several ranges.
        isSpent = i == 0 && (!isSame || extraRows > 0) && endsEarly(union, entries);
        if (!isSame) {
          lookups.add(entries);
        }
      }
    }
    return !isSpent;
  }

  /**
   * Reads a lookup's entries up to the head start, and returns whether it has ended before that. If
   * so, it passes the entries to the fallback where possible, which then need not read them again.
   * That is possible if they are really all entries (no {@code hasGaps}) of a single path, and come
   * from the hidden table of an index that is not inverted.
   */
  private boolean endsEarly(List<IndexPath> union, Iterator<?> entries) {
    List<?> first = Lists.newArrayList(Iterators.limit(entries, headStart));
    Index index = union.get(0).index();
    if (first.size() < headStart
        && !hasGaps
        && union.size() == 1
        && index.hasEntries()
        && !index.isInverted()) {
      TableScan.offerEntries(
          rival.inHomes(union.get(0).evaluate(run), run),
          Lists.transform(first, row -> (StoreTransaction.Row) row),
          run);
    }
    return first.size() < headStart;
  }

  private Iterator<?> entries(List<IndexPath> union) {
    return Iterators.concat(Iterators.transform(union.iterator(), this::entriesOf));
  }

  private Iterator<?> entriesOf(IndexPath path) {
    TableReader reader = TableScan.reader(run);
    Lookup lookup = rival.inHomes(path.evaluate(run), run);
    if (path.index().isInverted()) {
      // A lookup that needs a scan is never the shortest, so an endless iterator stands for it.
      return reader
          .keysByTokens(lookup)
          .<Iterator<?>>map(keys -> keys)
          .orElseGet(() -> Iterators.cycle(lookup));
    }
    if (path.index().isPerCopy()) {
      return reader.find(rival.table(), lookup, StoreTransaction.Guard.NONE);
    }
    var entries = reader.keysInOrder(lookup, ScanDirection.ASCENDING, headStart);
    hasGaps |= entries.isEmpty();
    return entries.orElse(Collections.emptyIterator());
  }

  /**
   * Counts a row, and returns whether the ordered read may go on. The budget is spent if the rows
   * so far cost more than half a scan, or if a lookup has no entry left. After the head start, each
   * call takes one entry from each lookup.
   */
  boolean take() {
    if (!isSpent && !isLifted) {
      isSpent =
          exceedsScan(++rows)
              || (rows > headStart
                  && lookups.stream().anyMatch(entries -> Iterators.advance(entries, 1) == 0));
    }
    return !isSpent;
  }

  /**
   * Whether so many rows, read through an index, cost more than half a scan of the table. That is
   * never so for few rows, or if the fallback is sure to use a secondary index.
   */
  private boolean exceedsScan(long count) {
    if (count <= Costs.FEW_KEYS || rival.path().filter(path -> !path.index().isKey()).isPresent()) {
      return false;
    } else if (rowsMax.isEmpty()) {
      double tableRows =
          run.context().sample(rival.table()).map(Sample::rowCount).orElse(UNKNOWN_TABLE_ROWS);
      rowsMax = OptionalDouble.of(tableRows * Costs.ROW / 2 / Costs.KEY);
    }
    return count > rowsMax.getAsDouble();
  }

  void giveUp() {
    isSpent = true;
  }

  /**
   * Lets the ordered read run to its end, unless it has given up already. Returns whether it will.
   * The caller uses this when it has no memory left to note the rows that it has returned, which a
   * fallback would have to leave out.
   */
  boolean lift() {
    isLifted = true;
    return !isSpent;
  }

  /** Whether the ordered read has given up before its last row. */
  boolean isSpent() {
    return isSpent;
  }
}
