package dev.isochrone.sql.operator;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Sample;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.LookupRanges;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TokenQuery;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides in one run of a plan whether a scan reads by an index, or scans the table. The planner
 * leaves that open if it depends on parameters, as in {@code WHERE price > $1}. A <b>path</b> is an
 * index with the values to look up there. An instance tests one of the scan's {@code
 * TableScan.trials}: a single path, or a union of paths for an {@code OR}.
 *
 * <p>Through an index, each row costs a get, which pays only for a small part of the table. So a
 * trial reads its first rows, and wins if there are no more. Only otherwise does it ask the table's
 * sample whether the trial is <b>narrow</b>, that is, matches few rows. The winner continues the
 * read that it has begun.
 */
final class Trial {
  private static final int FIRST_BYTES_MAX = 16 << 20;

  private final Table table;
  private final List<IndexPath> paths;
  private final Context context;
  private final TableReader reader;
  private final List<Lookup> lookups;

  /** Whether the first rows were all that the trial finds. */
  private final boolean hasEnded;

  /** The path of the scan, if it may be narrower than this search of an inverted index. */
  private final Optional<Lookup> rival;

  /** Whether an inverted index has found no token to search for, or too many. */
  private boolean needsScan;

  /** The read that the decision has begun. */
  private @Nullable Iterator<@Nullable Object[]> begun;

  private Trial(TableScan scan, List<IndexPath> paths, Execution run) {
    this.table = scan.table();
    this.paths = paths;
    this.context = run.context();
    this.reader = TableScan.reader(run);
    this.lookups = paths.stream().map(path -> scan.inHomes(path.evaluate(run), run)).toList();
    this.rival =
        scan.path()
            .filter(any -> paths.get(0).index().isInverted())
            .map(path -> path.evaluate(run));
    Iterator<@Nullable Object[]> rows = read();
    List<@Nullable Object[]> first = new ArrayList<>();
    for (long bytes = 0;
        !needsScan
            && first.size() < TableReader.FIRST_BATCH_ROWS
            && bytes < FIRST_BYTES_MAX
            && rows.hasNext(); ) {
      @Nullable Object[] row = rows.next();
      first.add(row);
      bytes += Memory.sizeOf(Arrays.asList(row));
    }
    this.hasEnded = !needsScan && first.size() < TableReader.FIRST_BATCH_ROWS && !rows.hasNext();
    this.begun = Iterators.concat(first.iterator(), rows);
  }

  /** The first trial that ends within its first rows, or else the first that seems narrow. */
  static Optional<Trial> findNarrow(TableScan scan, List<List<IndexPath>> unions, Execution run) {
    List<Trial> longer = new ArrayList<>();
    for (List<IndexPath> union : unions) {
      Trial trial = new Trial(scan, union, run);
      if (trial.hasEnded) {
        return Optional.of(trial);
      }
      longer.add(trial);
    }
    return longer.stream().filter(Trial::seemsNarrow).findFirst();
  }

  /**
   * The trial's rows. The first call continues the read that was begun, and later calls read anew.
   */
  Iterator<@Nullable Object[]> rows() {
    Iterator<@Nullable Object[]> rows = begun == null ? read() : begun;
    begun = null;
    return rows;
  }

  /**
   * Guesses whether a trial that has not ended is cheaper than a scan, usually by the table's
   * sample. It wins without the sample in these cases:
   *
   * <ul>
   *   <li>It has no rival, and {@code enable_seqscan} is off, or a scan would have to parse the
   *       text of each row.
   *   <li>It reads an index of a multi-master table ({@code isPerCopy}), whose replicas scan by
   *       themselves if that is cheaper.
   *   <li>It is a range of an index, and the commit validates the transaction's reads. A scan would
   *       widen what the commit validates to rows outside that range.
   *   <li>It is a range of an index, and there is no sample.
   * </ul>
   *
   * <p>A path counts as a range if at least one end has a value, and its rows are not spread over
   * all partitions.
   */
  private boolean seemsNarrow() {
    if (needsScan) {
      return false;
    } else if (rival.isEmpty()
        && (Costs.avoidsScans(context) || paths.stream().allMatch(Trial::savesParsing))) {
      return true;
    }
    boolean isIndexRange =
        paths.stream().allMatch(path -> !path.isSpread() && path.boundedSides() > 0);
    return (paths.size() == 1 && paths.get(0).index().isPerCopy())
        || (isIndexRange && context.transaction().isValidated())
        || context
            .sample(table)
            .filter(sample -> !sample.rows().isEmpty())
            .map(this::hasFewMatches)
            .orElse(isIndexRange);
  }

  /** Whether a scan would compute a {@code tsvector} for each row, which costs more than a get. */
  private static boolean savesParsing(IndexPath path) {
    return path.searches().stream()
        .anyMatch(
            each -> each.operator().equals("@@") && path.index().columns().get(each.key()) < 0);
  }

  /**
   * Whether the sample predicts that getting the trial's rows one by one is cheaper than a scan, or
   * that there are only a few hundred of them. False if the rival matches fewer rows.
   */
  private boolean hasFewMatches(Sample sample) {
    var matcher = lookups.stream().map(LookupRanges::matcher).reduce(Predicate::or).orElseThrow();
    long matches = sample.rows().stream().filter(matcher).count();
    if (rival.isPresent()
        && sample.rows().stream().filter(LookupRanges.matcher(rival.get())).count() < matches) {
      return false;
    }
    double rows = sample.rowCount() * matches / sample.rows().size();
    return rows <= Costs.FEW_KEYS || rows * Costs.KEY <= sample.rowCount() * Costs.ROW;
  }

  /**
   * Reads the lookups one after another. A row that several of them have is returned only by the
   * first.
   */
  private Iterator<@Nullable Object[]> read() {
    if (lookups.size() == 1) {
      return find(0);
    }
    var matchers = lookups.stream().map(LookupRanges::matcher).toList();
    return Iterators.concat(
        Iterators.transform(
            IntStream.range(0, lookups.size()).iterator(),
            i ->
                Iterators.filter(
                    find(i), row -> Iterables.indexOf(matchers, each -> each.test(row)) == i)));
  }

  /**
   * The rows of one lookup. If an inverted index can't narrow the search, this notes {@code
   * needsScan}, so that the trial loses. It still returns all rows then, in case the trial has won
   * already.
   */
  private Iterator<@Nullable Object[]> find(int position) {
    Lookup lookup = lookups.get(position);
    if (lookup.index().isInverted()) {
      var rows = reader.findByTokens(lookup);
      needsScan |= rows.isEmpty();
      return rows.orElseGet(
          () -> reader.find(table, lookup.with(List.of(List.of(TokenQuery.ALL))), Guard.NONE));
    }
    return paths.get(position).isSpread()
        ? reader
            .findInOrder(lookup, ScanDirection.ASCENDING, TableReader.FIRST_BATCH_ROWS)
            .orElseThrow()
        : reader.find(table, lookup, Guard.NONE);
  }
}
