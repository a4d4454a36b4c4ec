package dev.isochrone.sql.operator;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All table scans of a plan, also those of its subqueries and {@code WITH} queries. From them a
 * statement learns, before it reads a row, which tables and homes it may need.
 *
 * @param ordered the index paths by which some of the scans may be read in order instead
 * @param appends the nodes that read tables with {@code PARTITION BY}. They may skip the scans of
 *     some partitions
 */
public record Scans(List<TableScan> all, List<IndexPath> ordered, List<Append> appends) {
  public Scans(List<TableScan> all) {
    this(all, List.of(), List.of());
  }

  public static Scans of(Node plan) {
    List<TableScan> all = new ArrayList<>();
    Set<Node> seen = Sets.newIdentityHashSet();
    add(plan, seen, all);
    return new Scans(
        all,
        seen.stream()
            .filter(OrderedRead.class::isInstance)
            .map(node -> ((OrderedRead) node).path())
            .toList(),
        ImmutableList.copyOf(Iterables.filter(seen, Append.class)));
  }

  /**
   * These scans, without those of the partitions of {@code PARTITION BY} that the run's parameters
   * rule out.
   */
  public Scans expected(Execution run) {
    if (appends.isEmpty()) {
      return this;
    }
    Set<Node> idle = Sets.newIdentityHashSet();
    for (Append append : appends) {
      Set<Table> expected = append.expectedPartitions(run);
      append
          .allNodes()
          .map(node -> node instanceof KeyLookup lookup ? lookup.scan() : node)
          .filter(node -> node instanceof TableScan scan && !expected.contains(scan.table()))
          .forEach(idle::add);
    }
    return new Scans(
        all.stream().filter(scan -> !idle.contains(scan)).toList(), ordered, List.of());
  }

  /** The scan with which a plan begins, unless its first rows are not those of a table. */
  public static Optional<TableScan> first(Node plan) {
    return plan.allNodes()
        .map(node -> node instanceof KeyLookup lookup ? lookup.scan() : node)
        .filter(node -> node.inputs().isEmpty() && !node.outputs().isEmpty())
        .findFirst()
        .filter(TableScan.class::isInstance)
        .map(TableScan.class::cast);
  }

  private static void add(Node node, Set<Node> seen, List<TableScan> all) {
    if (!seen.add(node)) {
      return;
    } else if (node instanceof TableScan scan) {
      all.add(scan);
    } else if (node instanceof KeyLookup lookup) {
      all.add(lookup.scan());
    } else if (node instanceof CommonTable.Use use) {
      add(use.table().plan(), seen, all);
    } else {
      node.inputs().forEach(input -> add(input, seen, all));
    }
    Scalars.subqueries(node.scalars()).forEach(subquery -> add(subquery.plan(), seen, all));
  }

  /**
   * The regions that the statement asks in any case, because one of its scans reads all homes of a
   * table with homes by row. Empty before {@code announce}.
   */
  static Set<Region> askedAnyway(Execution run) {
    List<TableScan> announced = run.once(Scans.class, () -> new Scans(List.of())).all();
    return new Scans(announced.stream().filter(TableScan::readsAllRowHomes).toList()).homes(run);
  }

  /** The homes of all transactional rows that they may read. */
  public Set<Region> homes(Execution run) {
    return expected(run).all().stream()
        .filter(scan -> scan.table().spec().attributes().isTransactional())
        .flatMap(scan -> scan.homes(run).stream())
        .collect(Collectors.toSet());
  }

  /**
   * Tells the transaction what the statement will read, so that it can choose a snapshot that suits
   * all of it. It also checks the residency domain of each scan.
   *
   * <p>A weak read, which uses the region's local copies, gets a moment that the copies of all its
   * homes have reached.
   *
   * <p>A strong read normally needs no announcement: when it meets a newer version, its snapshot
   * moves forward, and its earlier reads are checked again. But a scan of whole homes is too large
   * for that check. So a strong read announces if it has several scans, of which one reads whole
   * homes, so that the snapshot need not move after that scan. Lookups that may ask several homes
   * are left out, because they name their homes only later.
   */
  public void announce(Execution run) {
    if (!appends.isEmpty()) {
      expected(run).announce(run);
      return;
    }
    // Keeps these scans in the run, for askedAnyway.
    Scans _ = run.once(Scans.class, () -> this);
    for (TableScan scan : all) {
      scan.checkDomain(run.context());
      run.context().workspace().channels().onUse(scan.table());
    }
    if (all.isEmpty() || (all.size() == 1 && isPlainGet(all.get(0)))) {
      return;
    }
    SqlTransaction transaction = run.context().transaction();
    if (!transaction.isStrong()) {
      new CopyReads(all, ordered, run).announce();
      return;
    } else if (all.size() < 2 || all.stream().noneMatch(TableScan::isWhole)) {
      return;
    }
    Map<TableSpec, List<ScanRange>> reads = new HashMap<>();
    for (TableScan scan : all) {
      // A scan counts if it reads whole homes, or if it is a lookup in exactly one home.
      if (scan.isWhole() || scan.homes(run).size() == 1) {
        reads
            .computeIfAbsent(scan.table().spec(), any -> new ArrayList<>())
            .addAll(scan.homeRanges(run));
      }
    }
    transaction.statement().announce(reads);
  }

  /**
   * Whether the scan gets rows by their whole keys, in a table without a locality: one row, or
   * several if no condition is about the column that decides the home.
   */
  private static boolean isPlainGet(TableScan scan) {
    return scan.table().locality().isEmpty()
        && (scan.isOneRow() || (scan.isGet() && scan.homeValues().isEmpty()));
  }

  /**
   * The read level that the tables choose for this query: the strictest of their default levels, if
   * all of them allow reads of local copies. A table allows that if its default level is eventual
   * or bounds the staleness, it is transactional and not temporary, and this region stores all its
   * rows.
   *
   * <p>The result is also empty if a scan has a secondary index, because such a lookup is expected
   * to find a row just written.
   */
  public Optional<ReadLevel> tableLevel(Store store) {
    for (TableScan scan : all) {
      TableSpec table = scan.table().spec();
      ReadLevel level = table.placement().reads();
      if (!(level.equals(ReadLevel.EVENTUAL) || level.stalenessMax().isPresent())
          || !table.attributes().isTransactional()
          || Temporary.has(table)
          || !store.hasCopy(table)
          || !scan.allPaths().allMatch(path -> path.index().isKey())) {
        return Optional.empty();
      }
    }
    return all.stream()
        .map(scan -> scan.table().spec().placement().reads())
        .min(
            Comparator.comparing(
                level -> level.stalenessMax().orElse(ChronoUnit.FOREVER.getDuration())));
  }
}
