package dev.isochrone.sql.dml;

import static dev.isochrone.sql.dml.RegionNeeds.MANY;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.sql.dml.RegionNeeds.Need;
import dev.isochrone.sql.dml.RegionNeeds.Per;
import dev.isochrone.sql.fragment.Colocation;
import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.Append;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.OrderedRead;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.ReadAhead;
import dev.isochrone.sql.operator.Recursion;
import dev.isochrone.sql.operator.ScanHomes;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.Shortcut;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Predicts which regions the reads, locks and sequences of a statement ask, without reading any
 * row. The result becomes part of its {@link RegionNeeds}. It walks the plan, and adds a {@link
 * Need} for each request that a run would make, with its round trips and how often it arises. So it
 * imitates the real readers, and must change when they do.
 *
 * <p>A <b>chain</b> is the part of a plan that runs at the partitions as a fragment, and is given
 * by its top node. {@code MANY} stands for a number of rows or keys that only a run can tell. The
 * last argument of a need is the number of keys that it adds to the commit: locked keys, and keys
 * that a validated transaction has read.
 */
final class ReadNeeds {
  private final ExpectedHomes homes;
  private final Execution run;
  private final List<Need> needs;

  /** The common tables, subqueries and searches for homes that are counted already. */
  private final Set<Object> seen = Sets.newIdentityHashSet();

  /**
   * The lookups whose outer rows are read ahead, so that they ask once for each batch and not for
   * each row.
   */
  private final Set<Node> batched = Sets.newIdentityHashSet();

  /**
   * The regions whose survey is counted already. Before a read of several partitions, a transaction
   * asks them for their times, which takes a round trip.
   */
  private final Set<Region> surveyed = new HashSet<>();

  /**
   * Whether the statement announces its scans, so that each region is surveyed before its first
   * read. See {@link Scans#announce}.
   */
  private boolean isAnnounced;

  ReadNeeds(ExpectedHomes homes, List<Need> needs) {
    this.homes = homes;
    this.run = homes.run();
    this.needs = needs;
  }

  void addPlan(Node plan) {
    List<TableScan> scans = Scans.of(plan).all();
    isAnnounced |= scans.size() > 1 && scans.stream().anyMatch(TableScan::isWhole);
    add(plan, Per.STATEMENT, Optional.empty());
  }

  /**
   * Adds a node, which may be a part of a chain that runs at the partitions. The input of a {@code
   * Probe}, a hash table, is read once for each statement. A common table is counted at its first
   * use only, and for each row if it reads values of an outer row.
   *
   * @param per how often the node is opened
   * @param chain the top node of the chain; empty if the node runs at the gateway
   */
  private void add(Node node, Per per, Optional<Node> chain) {
    switch (node) {
      case Remote remote ->
          add(
              remote.input(),
              per,
              Optional.of(remote.input()).filter(any -> remote.canTravel(run)));
      case Shortcut shortcut when !shortcut.canTry(run) -> add(shortcut.fallback(), per, chain);
      case TableScan scan -> addScan(scan, per, /* isAtOnce= */ chain.isPresent());
      case OrderedRead read -> addOrdered(read, per);
      case KeyLookup lookup -> addLookup(lookup, chain);
      case Append append -> append.expectedInputs(run).forEach(input -> add(input, per, chain));
      case Lock lock -> addLock(lock, per);
      case Probe probe -> add(probe.input(), Per.STATEMENT, Optional.empty());
      case CommonTable.Use use when seen.add(use.table()) ->
          add(
              use.table().plan(),
              use.scalars().isEmpty() ? Per.STATEMENT : Per.ROW,
              Optional.empty());
      default -> {
        if (node instanceof ReadAhead ahead && per == Per.STATEMENT) {
          batched.add(ahead.prefetcher());
        }
        for (int i = 0; i < node.inputs().size(); i++) {
          // The second input of a join or recursion runs again and again.
          boolean isRepeated = (node instanceof Join || node instanceof Recursion) && i == 1;
          add(node.inputs().get(i), isRepeated ? Per.ROW : per, chain);
        }
      }
    }
    addScalars(node.scalars(), chain);
  }

  void addScalars(List<? extends Scalar> scalars, Optional<Node> chain) {
    for (Scalar part :
        scalars.stream()
            .distinct()
            .flatMap(each -> Scalars.parts(DefaultValue.resolve(each, run.context())))
            .toList()) {
      if (part instanceof Subquery subquery && seen.add(subquery)) {
        boolean isOnce = subquery.outerSlots().isEmpty();
        add(subquery.plan(), isOnce ? Per.STATEMENT : Per.ROW, chain.filter(any -> !isOnce));
      }
      Set<Region> regions = homes.ofSequence(part);
      if (!regions.isEmpty()) {
        String call =
            new ScalarText(run.context(), /* isPretty= */ true, /* isQualified= */ true).of(part);
        needs.add(new Need(call, regions, 2, Per.SEQUENCE_BLOCK, 0));
      }
    }
  }

  /**
   * Adds the lookup of a join. At the partitions, it needs nothing if its rows are in the partition
   * of the scanned row. Otherwise it becomes a broadcast hash table, unless building that table
   * asks further homes: its scan must stay within the lookup's known homes, and read just one
   * region, or only regions that the chain reads too. In the remaining cases the gateway looks the
   * rows up. It always does so in a transaction whose commit validates all reads.
   */
  private void addLookup(KeyLookup lookup, Optional<Node> chain) {
    Node top = chain.filter(any -> !run.context().transaction().isValidated()).orElse(null);
    if (top != null && Colocation.of(top).holdsFor(lookup, homes.store())) {
      return;
    }
    Set<Region> hashed = homes.of(lookup.scan().by(Optional.empty()));
    if (top != null
        && !lookup.hashLeavesHomes()
        && (hashed.size() < 2 || homes.of(Remote.source(top)).containsAll(hashed))) {
      add(lookup.byHash(), Per.ROW, chain);
    } else {
      addScan(lookup.scan(), batched.contains(lookup) ? Per.BATCH : Per.ROW, /* isAtOnce= */ false);
    }
  }

  /**
   * Adds the locks of a scan's rows. A <b>locking get</b> reads and locks one row by its key in a
   * single request. If that request is all that is needed ({@code isDirect}), no read is added for
   * the input. For that, the key must be the only condition, and the row's home must be known: by
   * the table, or for homes by row from a local copy.
   *
   * <p>A mode that conflicts with itself is exclusive, and locks a row of a global table in each
   * home in turn.
   */
  private void addLock(Lock lock, Per per) {
    TableScan scan = scanOf(lock.input(), lock.scan());
    Table table = scan.table();
    boolean isGet = lock.lockingGet().isPresent();
    boolean isDirect =
        isGet && lock.hasOnlyKey() && (!table.isByRow() || homes.store().hasCopy(table.spec()));
    if (!isDirect) {
      add(lock.input(), per, Optional.empty());
    }
    int rows = rowsOf(scan);
    boolean isEachAlone = rows > 1 && lock.batchRowsMax() == 1;
    Set<Region> found = homes.of(scan);
    for (Set<Region> regions :
        lock.mode().waitsFor(lock.mode()) ? homes.replicas(table, found) : List.of(found)) {
      // A get gives the lock back if its row fails the other conditions.
      int trips = (isGet && !isDirect) ? 2 : homes.farPartitions(regions, isEachAlone ? 1 : rows);
      needs.add(new Need(reasonOf(table), regions, trips, isEachAlone ? Per.ROW : per, rows));
    }
  }

  /**
   * Adds a scan, or the reads of its index paths.
   *
   * @param isAtOnce whether all partitions are asked together, as a fragment does, and not in turn
   */
  private void addScan(TableScan scan, Per per, boolean isAtOnce) {
    Set<Region> regions = homes.of(scan);
    List<IndexPath> paths = homes.firstWay(scan);
    addHomeSearch(scan, per);
    if (paths.isEmpty()) {
      addRead(
          reasonOf(scan.table()),
          regions,
          isAtOnce ? 1 : homes.farPartitions(regions, MANY),
          per,
          MANY);
    }
    for (IndexPath path : paths) {
      int keys = per == Per.BATCH ? MANY : prefixes(path);
      Index index = path.index();
      if (isUnique(path)) {
        addGet(index, regions, per, keys);
      } else if (path.isSpread() || run.context().transaction().table(index.spec()).canCompute()) {
        addRanges(path, regions, 1, per);
      } else {
        // The ranges are read one by one. A range of an index is spread over its buckets, unless an
        // equality fixes the value that chooses the bucket. That is the first value after the
        // prefixMin columns that choose the home. IS NULL does not fix it.
        int buckets =
            (index.isKey()
                    || path.equalities().stream().filter(each -> !each.isNullTest()).count()
                        > index.prefixMin())
                ? 1
                : EntryCodec.BUCKETS;
        addRanges(
            path,
            regions,
            buckets * regions.size() * (keys == MANY ? 1 : keys),
            keys == MANY ? Per.ROW : per);
      }
    }
  }

  /** Adds an ordered read, which reads its ranges in turn. */
  private void addOrdered(OrderedRead read, Per per) {
    int keys = prefixes(read.path());
    addHomeSearch(read.scan(), per);
    for (int i = (keys == MANY ? 1 : keys) * (read.movesNulls() ? 2 : 1); i > 0; i--) {
      addRanges(read.path(), homes.of(read.scan()), 1, keys == MANY ? Per.ROW : per);
    }
  }

  /**
   * Adds the reads of the rows that tell a scan its homes, such as a tenant. They are needed only
   * for a by-row table that is not read from the local copy. If the scan's known homes are those of
   * certain rows, the statement reads these rows once. If a scan without known homes still reads
   * only some homes, it looks up the parents that its index path names.
   *
   * <p>A lookup of a unique value with claims finds its rows by itself ({@code findsItself}). It
   * needs neither read, except that an announced statement still makes the first one.
   */
  private void addHomeSearch(TableScan scan, Per per) {
    Table table = scan.table();
    if (!table.isByRow() || run.context().transaction().readsCopy(table.spec())) {
      return;
    }
    boolean findsItself =
        scan.path().filter(path -> isUnique(path) && path.index().claims().isPresent()).isPresent();
    if (scan.knownHomes().orElse(null) instanceof ScanHomes.OfRows rows) {
      Index index = rows.path().index();
      if ((isAnnounced || !findsItself) && seen.add(rows)) {
        addGet(index, homes.searched(index.table()), Per.STATEMENT, prefixes(rows.path()));
      }
    } else if (scan.knownHomes().isEmpty() && scan.isConfined() && !findsItself) {
      Reference.ofHomes(run.context().schema(), table)
          .ifPresent(key -> addGet(key.parentIndex(), homes.searched(key.parent()), per, MANY));
    }
  }

  /**
   * Adds a read by unique values. With homes by row, a value that the local copy lacks takes two
   * more round trips: one for its claim, and one for its row.
   */
  private void addGet(Index index, Set<Region> regions, Per per, int keys) {
    addEntries(index, regions, 1, per, keys);
    int searches = index.table().isByRow() ? Math.min(2, keys) : 0;
    addRead(reasonOf(index.table()), regions, 1 + searches, per, keys);
  }

  private void addRanges(IndexPath path, Set<Region> regions, int trips, Per per) {
    addEntries(path.index(), regions, trips, per, MANY);
    if (!path.isCovered()) {
      addRead(reasonOf(path.index().table()), regions, path.index().isKey() ? trips : 1, per, MANY);
    }
  }

  private void addEntries(Index index, Set<Region> rows, int trips, Per per, int keys) {
    if (index.hasEntries() && !run.context().transaction().readsCopy(index.spec())) {
      addRead("index " + index.name(), homes.ofEntries(index, rows), trips, per, keys);
    }
  }

  /**
   * Adds a read. A survey of its regions comes first if the read has several keys in more than one
   * region or far partition, or if the statement is announced. Each region is surveyed only once.
   */
  private void addRead(String reason, Set<Region> regions, int trips, Per per, int keys) {
    boolean isWide = keys > 1 && (regions.size() > 1 || homes.farPartitions(regions, keys) > 1);
    if ((isWide || isAnnounced) && surveyed.addAll(regions)) {
      needs.add(new Need(reason, regions, 1, Per.STATEMENT, 0));
    }
    needs.add(
        new Need(
            reason, regions, trips, per, run.context().transaction().isValidated() ? keys : 0));
  }

  /** The most rows that a scan finds in a run. */
  int rowsOf(TableScan scan) {
    return scan.path()
        .filter(path -> isUnique(path) && path.isFixed())
        .map(this::prefixes)
        .orElse(MANY);
  }

  static boolean isUnique(IndexPath path) {
    return path.isWhole() && path.index().isUnique() && !path.index().isDeferrable();
  }

  /**
   * Returns how many key prefixes a path reads, such as 3 for {@code id IN (1, 2, 3)}; {@code MANY}
   * if only a run can tell.
   */
  private int prefixes(IndexPath path) {
    if (path.equalities().stream().noneMatch(IndexPath.Equality::isAny)) {
      return 1;
    }
    int count =
        path.scalars().stream().allMatch(ExpectedHomes::isKnown)
            ? path.evaluate(run).prefixes().size()
            : 0;
    return count == 0 ? MANY : Math.min(count, MANY);
  }

  /** The scan of a plan that fills the slots of a table. */
  static TableScan scanOf(Node plan, TableScan table) {
    return Scans.of(plan).all().stream()
        .filter(scan -> scan.outputs().equals(table.outputs()))
        .findFirst()
        .orElse(table);
  }

  static String reasonOf(Table table) {
    return (table.isGlobal() ? "global table " : "rows of ") + table.name();
  }
}
