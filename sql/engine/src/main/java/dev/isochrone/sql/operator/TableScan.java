package dev.isochrone.sql.operator;

import com.google.common.base.Preconditions;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.model.Region;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.LookupRanges;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table: all of it, or by an index. It may return more rows than its conditions allow, so a
 * filter follows.
 *
 * <p>A <b>path</b> is an index with the values to look up there. Whether a path beats a scan often
 * depends on parameters, as in {@code WHERE price > $1}. The planner lists such paths as
 * <b>trials</b>. Each run, which is one execution of the plan, tests them, and uses {@code path}
 * only if no trial has few rows.
 *
 * <p>If the table has homes by row, the scan asks as few of them as it can. Its <b>known homes</b>
 * are those that the statement names, as in {@code WHERE region = $1}, or those of a tenant that it
 * names. The latter ({@code OfRows}) take a search for the tenant's row first.
 *
 * @param outputs one for each column, and one for the row's key
 * @param path the path that needs no trial; empty to scan
 * @param trials other ways to its rows, best first. Each is a union of paths, one for each branch
 *     of an {@code OR}. It takes one if a {@link Trial} finds few rows there
 * @param homeValues what its own conditions say about the home column
 * @param implied the homes that follow from the rest of the statement
 */
public record TableScan(
    Table table,
    List<ValueSlot> outputs,
    Optional<IndexPath> path,
    List<List<IndexPath>> trials,
    Optional<ScanHomes> homeValues,
    ScanHomes.Implied implied)
    implements Node {

  public TableScan(Table table, List<ValueSlot> outputs) {
    this(table, outputs, Optional.empty(), List.of(), Optional.empty(), new ScanHomes.Implied());
  }

  /** The same scan by one path, or by none. */
  public TableScan by(Optional<IndexPath> other) {
    return new TableScan(table, outputs, other, List.of(), homeValues, implied);
  }

  /** Its homes, if they follow from values that the statement names. */
  public Optional<ScanHomes> knownHomes() {
    return homeValues.or(implied::get);
  }

  /** Whether its table has homes by row, of which it reads only its {@link #knownHomes}. */
  public boolean hasKnownRowHomes() {
    return table.isByRow() && knownHomes().isPresent();
  }

  /** Whether its table has homes by row, and nothing tells it which of them to ask. */
  public boolean readsAllRowHomes() {
    return table.isByRow() && !isConfined();
  }

  @Override
  public Cursor open(Execution run) {
    Preconditions.checkState(!table.isPartitioned(), "the planner replaces this scan");
    if (isNarrow(run)) {
      return Cursors.over(trial(run).orElseThrow().rows(), outputs, run);
    }
    return path.isPresent()
        ? open(path.get().evaluate(run), run)
        : Cursors.over(reader(run).scan(table, homeRanges(run), Guard.NONE), outputs, run);
  }

  Cursor open(Lookup lookup, Execution run) {
    return lookup.prefixes().isEmpty()
        ? () -> false
        : Cursors.over(find(lookup, run), outputs, run);
  }

  /**
   * Runs a lookup in the known homes. It reuses entries that {@code offerEntries} has left.
   *
   * <p>If the homes would take a search for a tenant, a lookup of one unique value first tries the
   * home of this region, because a hit there saves that search. It does not if the transaction
   * can't use the index, or if the search for the tenant goes by the same index, and so would do
   * the same.
   */
  private Iterator<@Nullable Object[]> find(Lookup lookup, Execution run) {
    TableReader reader = reader(run);
    Entries known = knownEntries(run).getAndSet(null);
    if (known != null && known.lookup().equals(inHomes(lookup, run))) {
      return reader.fetchByEntries(table, lookup, known.rows(), Guard.NONE);
    } else if (lookup.isUnique()
        && lookup.prefixes().size() == 1
        && TableReader.canUse(lookup.index(), run.context().transaction())
        && knownHomes().orElse(null) instanceof ScanHomes.OfRows rows
        && !rows.path().index().equals(lookup.index())) {
      var near = reader.find(table, lookup.in(List.of(reader.homesOf(table).near())), Guard.NONE);
      if (near.hasNext()) {
        return near;
      }
    }
    return reader.find(table, inHomes(lookup, run), Guard.NONE);
  }

  private record Entries(Lookup lookup, List<StoreTransaction.Row> rows) {}

  /**
   * Keeps the entries that the caller has read for a lookup. If the run's next lookup is the same
   * one, it need not read them again.
   */
  static void offerEntries(Lookup lookup, List<StoreTransaction.Row> entries, Execution run) {
    knownEntries(run).set(new Entries(lookup, entries));
  }

  private static AtomicReference<@Nullable Entries> knownEntries(Execution run) {
    return run.once(Entries.class, AtomicReference::new);
  }

  /**
   * Confines a lookup by one of this scan's paths to the known homes. A unique lookup stays
   * unconfined if it is the search for the tenant itself, or the tenant is in another region: it
   * then finds its row sooner by its own search.
   */
  Lookup inHomes(Lookup lookup, Execution run) {
    ScanHomes homes = knownHomes().orElse(null);
    if (homes == null || table.locality().isEmpty()) {
      return lookup;
    }
    boolean searchesItself =
        lookup.isUnique()
            && homes instanceof ScanHomes.OfRows rows
            && (rows.path().index().equals(lookup.index()) || !rows.isNear(run));
    return searchesItself ? lookup : lookup.in(homes.names(table, run));
  }

  /** Whether it reads by its trials in this run. The first call reads some rows. */
  public boolean isNarrow(Execution run) {
    return !trials.isEmpty() && trial(run).isPresent();
  }

  /** Whether it has a trial that the transaction can follow. */
  public boolean canTry(Execution run) {
    return !usableTrials(run).isEmpty();
  }

  /** The trials that the transaction can follow, or else its path. Empty if it can only scan. */
  public List<List<IndexPath>> ways(Execution run) {
    List<List<IndexPath>> usable = usableTrials(run);
    return usable.isEmpty() ? path.stream().map(List::of).toList() : usable;
  }

  private List<List<IndexPath>> usableTrials(Execution run) {
    return trials.stream()
        .filter(union -> union.stream().allMatch(each -> canFollow(each, run)))
        .toList();
  }

  /**
   * Whether this run can use a path. A <b>spread</b> path lacks a part of the partition key, so its
   * rows are in all partitions, and only a read in the order of the index can find them.
   */
  private boolean canFollow(IndexPath other, Execution run) {
    return mayFollow(other, run)
        && (other.isSpread()
            ? TableReader.canFindInOrder(other.index(), run.context().transaction())
            : TableReader.canUse(other.index(), run.context().transaction()));
  }

  /**
   * Whether the caller's rights allow a path. A caller that may read all rows of the table may
   * follow any path. A caller with rights in only some homes needs a path that reads just the homes
   * that the conditions name. The index's entries, if it has any, must also be in the homes of
   * their rows. Otherwise they could tell of rows in any home.
   */
  boolean mayFollow(IndexPath other, Execution run) {
    Store store = run.context().store();
    Index index = other.index();
    return (namesHomes(other)
            && (!index.hasEntries() || store.sharesHomes(index.entries().spec(), table.spec())))
        || store.canRead(table.spec());
  }

  /**
   * Whether a path reads only the homes that the conditions allow.
   *
   * <p>With a locality, that is so if the homes are known, if the table is global and so needs one
   * home, or if the path {@code findsHomes}: it names unique values or a parent, for which a search
   * asks only some homes.
   *
   * <p>Without a locality, a lookup in the index must need leading columns ({@code prefixMin}),
   * which include those that choose the home. The path must then have values for all of them, or
   * the conditions must limit the home column.
   */
  public boolean namesHomes(IndexPath other) {
    if (table.locality().isPresent()) {
      return knownHomes().isPresent() || table.isGlobal() || other.findsHomes();
    }
    return other.index().prefixMin() > 0 && (homeValues.isPresent() || !other.isSpread());
  }

  /** Whether its rows have homes by their values, and it reads only some of these homes. */
  public boolean isConfined() {
    return knownHomes().isPresent()
        || (!table.spec().placement().rule().columns().isEmpty()
            && path.filter(this::namesHomes).isPresent());
  }

  /**
   * Refuses the scan of a table whose rows are divided among residency domains, so that a session
   * doesn't take the rows of one domain for the whole table.
   *
   * <p>If the session has made a choice, the scan is allowed only if it has chosen this node's
   * domain, by its name or as the local one. Without a choice, the scan is allowed only if its
   * result is complete: it names its homes, or unique values or a parent, or the table has a single
   * home, which this node can reach.
   */
  void checkDomain(Context context) {
    if (!Border.divides(table.spec()) || Temporary.has(table.spec())) {
      return;
    }
    String chosen = context.setting(Border.SETTING).orElse("");
    boolean isComplete =
        isConfined()
            || path.filter(IndexPath::findsHomes).isPresent()
            || (table.spec().placement().rule() instanceof HomeRule.Pinned
                && !context.store().homes(table.spec(), Optional.empty()).isEmpty());
    DomainName here =
        table.border().domainOf(table.spec()).orElse(null); // Without one, the store refuses.
    if (here != null
        && !(chosen.isEmpty() ? isComplete : List.of(Border.LOCAL, here.name()).contains(chosen))) {
      throw SqlState.INSUFFICIENT_PRIVILEGE
          .error(
              "this connection reaches only the rows of \"%s\" in the residency domain %s",
              table.name(), here)
          .withHint("To work on those alone, SET %s = '%s'.".formatted(Border.SETTING, here));
    }
  }

  private Optional<Trial> trial(Execution run) {
    return run.once(this, () -> Trial.findNarrow(this, usableTrials(run), run));
  }

  static TableReader reader(Execution run) {
    return new TableReader(run.context().transaction(), run.context());
  }

  /** Whether it may read all rows of some homes. */
  public boolean isWhole() {
    return path.isEmpty();
  }

  /** Ranges that contain its rows. Its path, if it has one, must be that of the table's key. */
  public List<ScanRange> ranges(Execution run) {
    return path.map(index ->
            LookupRanges.of(
                reader(run).homesOf(table).confine(inHomes(index.evaluate(run), run), Guard.NONE)))
        .orElseGet(() -> homeRanges(run));
  }

  /** Ranges that name the homes of its rows, whatever its path. */
  public List<ScanRange> homeRanges(Execution run) {
    return knownHomes()
        .map(homes -> homes.ranges(table, run))
        .orElseGet(() -> TableReader.homeRanges(table, reader(run).homesOf(table).all()));
  }

  public SortedSet<Region> homes(Execution run) {
    SortedSet<Region> homes = new TreeSet<>();
    homeRanges(run)
        .forEach(range -> homes.addAll(run.context().store().homes(table.spec(), range.prefix())));
    return homes;
  }

  /** Whether it gets rows by their whole keys. */
  public boolean isGet() {
    return path.filter(index -> index.isWhole() && index.index().equals(table.primary()))
        .isPresent();
  }

  /** Whether it gets one row by its key. */
  public boolean isOneRow() {
    // An equality with ANY has a list of values, and so can get several rows.
    return isGet() && !Iterables.any(path.orElseThrow().equalities(), IndexPath.Equality::isAny);
  }

  /**
   * The scan for a query that reads only these slots, which lets an index cover it. The paths of a
   * union are never covered, because a union needs whole rows.
   */
  public TableScan reading(Set<ValueSlot> read) {
    if (isGet()) {
      return this;
    }
    List<Integer> positions =
        IntStream.range(0, outputs.size())
            .filter(i -> read.contains(outputs.get(i)))
            .boxed()
            .toList();
    return new TableScan(
        table,
        outputs,
        path.map(each -> each.reading(positions)),
        trials.stream()
            .map(union -> union.size() == 1 ? List.of(union.get(0).reading(positions)) : union)
            .toList(),
        homeValues,
        implied);
  }

  /** The scan without its range, if that depends on outer rows. */
  Optional<TableScan> withoutOuterRange() {
    return path.filter(own -> !own.boundValues().allMatch(Scalars::isFixed))
        .map(own -> by(own.withoutRange()));
  }

  /** Its path, and those of its trials. */
  public Stream<IndexPath> allPaths() {
    return Stream.concat(path.stream(), trials.stream().flatMap(List::stream));
  }

  @Override
  public List<Scalar> scalars() {
    return allPaths().flatMap(each -> each.scalars().stream()).toList();
  }

  @Override
  public String describe(ScalarText text) {
    return describe(isGet() ? "Get " : path.isPresent() ? "Look up " : "Scan ", text);
  }

  public String describe(String verb, ScalarText text) {
    return verb + table.name() + path.map(index -> " by " + index.describe(text)).orElse("");
  }

  /** Its line in {@code EXPLAIN} if it {@linkplain #canTry can try}. */
  public String describeTrials(ScalarText text, Execution run) {
    return "Look up "
        + table.name()
        + " by "
        + usableTrials(run).stream()
            .map(union -> String.join(" and ", Lists.transform(union, each -> each.describe(text))))
            .collect(Collectors.joining(", or by "))
        + path.map(each -> ", or by " + each.describe(text)).orElse(", or scan")
        + " for many rows";
  }
}
