package dev.isochrone.sql.operator;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Node.Cursor;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The right side of a join that finds the matching rows, or <b>partners</b>, of each row of the
 * left side, the <b>outer row</b>, by a primary key or an index. The join opens this node once for
 * each outer row.
 *
 * <p>A {@link ReadAhead} shows it batches of outer rows, so that it can fetch their partners in one
 * request. It also adds up the cost of its lookups, in estimated microseconds. Once they have cost
 * as much as reading the whole table would, it switches to a hash table for the rest of the run.
 *
 * @param scan reads the table by a path: an index with conditions on its columns
 * @param conditions all that the rows must meet
 * @param byHash gives the same rows from a hash table
 * @param prefersHash whether the planner expects the lookups to cost more than the hash table. It
 *     takes effect once the outer rows fill a whole batch
 */
public record KeyLookup(TableScan scan, List<Scalar> conditions, Node byHash, boolean prefersHash)
    implements Node, Prefetcher {
  private static final int FIRST_BATCH_ROWS = 125;

  /**
   * Prefetching stops if the keys of one batch have more rows than this, because the query may need
   * only the first rows.
   */
  private static final int FETCHED_ROWS_MAX = 20_000;

  /** Until the lookups have cost this much, it takes no sample to estimate the cost of a scan. */
  private static final double COST_MIN = 5_000;

  /** What the lookups of one run have done. */
  private static final class Progress {
    /** The regions that the lookups have asked. */
    final Set<Region> homes = new HashSet<>();

    /** The homes of the rows that were found, in a table with homes by row. */
    final Set<String> rowHomes = new HashSet<>();

    /** The partners of the current batch of outer rows, by their keys. */
    Map<List<@Nullable Object>, List<@Nullable Object[]>> fetched = Map.of();

    double cost;

    /** The estimated cost of filling the hash table; empty until it was needed. */
    OptionalDouble scanCost = OptionalDouble.empty();

    boolean hasFullBatch;

    /** Whether {@code byHash} has taken over. */
    boolean isHashed;
  }

  public KeyLookup(TableScan scan, List<Scalar> conditions, Node byHash) {
    this(scan, conditions, byHash, /* prefersHash= */ false);
  }

  /**
   * Whether a scan depends on outer rows, and only by plain equalities. Its bounds and {@code IN}
   * lists must be the same for all outer rows.
   */
  public static boolean canRun(TableScan scan) {
    return !scan.outerSlots().isEmpty()
        && scan.path().stream()
            .flatMap(path ->
                Streams.concat(
                    path.boundValues(),
                    path.equalities().stream()
                        .filter(IndexPath.Equality::isAny)
                        .map(IndexPath.Equality::value)))
            .allMatch(Scalars::isFixed);
  }

  /** The cost of each row that a path finds. An entry of an index may lead to a further key. */
  public static double rowCost(IndexPath path) {
    return path.index().isKey() || path.isCovered() ? Costs.ROW : Costs.KEY;
  }

  /**
   * Returns the partners of the present outer row. They come from the prefetched batch if that has
   * the row's key, and otherwise from a lookup of their own, unless that lookup's cost lets {@code
   * byHash} take over.
   */
  @Override
  public Cursor open(Execution run) {
    Progress progress = run.once(this, Progress::new);
    if (!progress.isHashed) {
      // Rescans applies the conditions. If the lookups keep reading the same rows only to reject
      // them, it answers from smaller hash tables of its own, which are unrelated to `byHash`.
      Rescans rescans = run.once(progress, () -> new Rescans(scan, conditions, run));
      Optional<Cursor> hashed = rescans.findHashed();
      if (hashed.isPresent()) {
        return hashed.get();
      }
      Lookup lookup = path().evaluate(run);
      List<@Nullable Object[]> fetched =
          lookup.prefixes().size() == 1
              ? progress.fetched.get(hashKey(lookup.prefixes().get(0)))
              : null;
      if (fetched != null || !turnsToHash(lookup, progress, run)) {
        Cursor rows =
            fetched == null
                ? find(lookup, progress, run)
                : Cursors.over(fetched.iterator(), outputs(), run);
        return rescans.filter(rows);
      }
    }
    return byHash.open(run);
  }

  /** How many outer rows the first batch should have; 0 if prefetching is of no use. */
  @Override
  public int firstBatchRows(Execution run) {
    boolean isOneKey = path().equalities().stream().noneMatch(IndexPath.Equality::isAny);
    int rows = prefersHash ? BATCH_ROWS_MAX : FIRST_BATCH_ROWS;
    return isOneKey && !run.once(this, Progress::new).isHashed ? rows : 0;
  }

  /**
   * Fetches the partners of a batch of outer rows. Returns whether further batches are worth
   * showing.
   */
  @Override
  public boolean prefetch(Cursor outer, boolean isLast, Execution run) {
    Map<List<@Nullable Object>, List<Object>> prefixes = new LinkedHashMap<>();
    Lookup last = Lookup.of(path().index(), List.of());
    int rows = 0;
    while (outer.next()) {
      rows++;
      try {
        last = path().evaluate(run);
        last.prefixes().forEach(prefix -> prefixes.put(hashKey(prefix), prefix));
      } catch (SqlException e) {
        Fallback.rethrowUnlessValueError(
            e); // The row's own lookup fails, if the query comes to that.
      }
    }
    Lookup all = last.with(List.copyOf(prefixes.values()));
    Progress progress = run.once(this, Progress::new);
    progress.hasFullBatch |= !isLast;
    // A last batch with one row or without keys needs no fetch. Any other batch is fetched, unless
    // its cost makes the join switch to the hash table.
    return !progress.isHashed
        && ((isLast && (rows < 2 || prefixes.isEmpty()))
            || (!turnsToHash(all, progress, run) && fetch(all, progress, run)));
  }

  /**
   * Runs a lookup. In a table with homes by row, it notes the homes of the rows that it finds,
   * because only they show which regions the search has asked.
   */
  private Cursor find(Lookup lookup, Progress progress, Execution run) {
    Cursor rows = scan.open(lookup, run);
    Table table = scan.table();
    if (!table.isByRow()) {
      return rows;
    }
    ValueSlot column = outputs().get(table.homePosition());
    return Cursors.where(
        rows,
        () -> {
          if (column.evaluate(run) instanceof String home && progress.rowHomes.add(home)) {
            progress.homes.addAll(
                run.context().store().homes(table.spec(), Optional.of(Key.of(home))));
          }
          return true;
        });
  }

  /**
   * Fetches the partners of a batch into {@code progress.fetched}. Returns false, and keeps none,
   * if they are too many.
   */
  private boolean fetch(Lookup lookup, Progress progress, Execution run) {
    Memory.Account memory = run.memory().open(this);
    Map<List<@Nullable Object>, List<@Nullable Object[]>> fetched = new HashMap<>();
    lookup.prefixes().forEach(prefix -> fetched.put(hashKey(prefix), new ArrayList<>(1)));
    progress.fetched = Map.of();
    Cursor rows = find(lookup, progress, run);
    List<Scalar> columns = keyColumns();
    for (int count = 0; rows.next(); count++) {
      if (count == FETCHED_ROWS_MAX || memory.isFull()) {
        memory.clear();
        return false;
      }
      fetched
          .getOrDefault(Scalars.hashKey(columns, run.evaluate(columns)), new ArrayList<>())
          .add(memory.hold(run.evaluate(outputs())));
      progress.cost += rowCost(path());
    }
    progress.fetched = fetched;
    return true;
  }

  /**
   * Adds the cost of a lookup, and decides whether the hash table takes over.
   *
   * <p>It always does if the transaction can't use the index. Otherwise all of this must hold:
   *
   * <ul>
   *   <li>The lookups have cost more than the scan for the hash table would, or the planner prefers
   *       that scan and the outer rows have filled a batch.
   *   <li>The commit does not validate reads. It would have to validate the whole table instead of
   *       a few keys.
   *   <li>{@code enable_seqscan} allows a scan.
   *   <li>The scan asks no further regions. If the statement names the rows' homes, the scan must
   *       stay within them. Otherwise its regions must be among those that the lookups have asked,
   *       or that other scans of the statement ask anyway.
   * </ul>
   */
  private boolean turnsToHash(Lookup lookup, Progress progress, Execution run) {
    Context context = run.context();
    Set<Region> homes =
        scan.hasKnownRowHomes() ? Set.of() : TableReader.homes(context.store(), lookup);
    progress.homes.addAll(homes);
    // A lookup pays a round trip only if it is strong and asks another region. With homes by row,
    // only the rows that were found tell which regions it asks, so the regions so far count.
    double trip =
        (scan.table().isByRow() ? progress.homes : homes)
                    .stream().allMatch(context.store().region()::equals)
                || !context.transaction().isStrong()
            ? 0
            : Costs.ROUND_TRIP;
    progress.cost += Costs.REQUEST + trip + Costs.KEY * lookup.prefixes().size();
    if (progress.cost > COST_MIN + trip && progress.scanCost.isEmpty()) {
      progress.scanCost =
          OptionalDouble.of(
              context
                  .sample(scan.table())
                  .map(sample -> 2 * trip + Costs.HASHED_ROW * sample.rowCount())
                  .orElse(Double.MAX_VALUE));
    }
    progress.isHashed =
        !TableReader.canUse(lookup.index(), context.transaction())
            || (((prefersHash && progress.hasFullBatch)
                    || progress.cost > progress.scanCost.orElse(Double.MAX_VALUE))
                && !context.transaction().isValidated()
                && !Costs.avoidsScans(context)
                && !hashLeavesHomes()
                && (scan.hasKnownRowHomes()
                    || Sets.union(progress.homes, Scans.askedAnyway(run))
                        .containsAll(scan.homes(run))));
    return progress.isHashed;
  }

  /**
   * Whether the scan for the hash table could read outside the known homes, because it may follow
   * an index without the home column.
   */
  public boolean hashLeavesHomes() {
    return scan.knownHomes().isPresent()
        && Scans.first(byHash)
            .filter(hashed -> !hashed.allPaths().allMatch(hashed::namesHomes))
            .isPresent();
  }

  public IndexPath path() {
    return scan.path().orElseThrow();
  }

  public List<Scalar> keyColumns() {
    return path().keys().subList(0, path().equalities().size());
  }

  private List<@Nullable Object> hashKey(List<Object> prefix) {
    return Scalars.hashKey(keyColumns(), Lookup.values(prefix));
  }

  @Override
  public List<ValueSlot> outputs() {
    return scan.outputs();
  }

  @Override
  public List<Scalar> scalars() {
    return conditions;
  }

  @Override
  public Set<ValueSlot> readSlots() {
    return Scalars.slots(scalars());
  }

  @Override
  public List<Node> inputs() {
    return List.of(byHash);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new KeyLookup(scan, conditions, inputs.get(0), prefersHash);
  }

  @Override
  public String describe(ScalarText text) {
    return scan.describe(text);
  }
}
