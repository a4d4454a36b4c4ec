package dev.isochrone.sql.dml;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.fragment.Colocation;
import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.IndexPath;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.OrderedRead;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.ReadAhead;
import dev.isochrone.sql.operator.Recursion;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.Shortcut;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lines of {@code EXPLAIN} for one plan: its nodes, the regions that they ask, and the least
 * number of round trips between regions.
 */
final class PlanText {
  private final Execution run;
  private final Store store;
  private final ScalarText scalars;
  private final List<String> lines = new ArrayList<>();
  private final SortedSet<Region> regions = new TreeSet<>();
  private final Set<TableScan> lockingGets = Sets.newIdentityHashSet();
  private final Set<Object> shown = new HashSet<>();
  private int roundTrips;
  private int roundTripsPerRow;
  private int roundTripsPerBatch;

  /** Whether other regions must name their times before the first fragment can run. */
  private boolean needsSurvey;

  /** The nodes whose outer rows are read ahead. */
  private final Set<Node> batched = Sets.newIdentityHashSet();

  PlanText(Execution run) {
    this.run = run;
    this.store = run.context().store();
    this.scalars = new ScalarText(run.context(), /* isPretty= */ true, /* isQualified= */ true);
  }

  List<String> of(Command command) {
    Set<Region> written = new TreeSet<>();
    for (Command part : command instanceof WritesInWith with ? with.parts() : List.of(command)) {
      if (part instanceof PlannedWrite write) {
        written.addAll(addWrite(write));
      } else {
        add(((PlannedQuery) part).node(), Place.TOP);
      }
    }
    if (written.size() > 1) {
      return finish(
          "; the commit takes none for rows at home here, 1 for one other home, and 3 for several homes");
    }
    return finish(
        written.isEmpty() || written.contains(store.region()) ? "" : ", and 1 for the commit");
  }

  /** Returns the homes of the rows that it may write. */
  private Set<Region> addWrite(PlannedWrite write) {
    Table table = write.target().table();
    Node source = write.change().source();
    SortedSet<Region> homes =
        scansOf(source, write.target())
            .map(this::homes)
            .findAny()
            .orElseGet(() -> store.homes(table.spec(), Optional.empty()));
    lines.add(
        write.change().verb().split(" ", -1)[0]
            + " "
            + table.name()
            + (homes.size() > 1 ? "  at each row's home, of " : "  at ")
            + names(homes));
    add(source, Place.TOP.below(/* isRepeated= */ false));
    regions.addAll(homes);
    roundTrips += !homes.contains(store.region()) && write.change() instanceof Insert ? 1 : 0;
    return homes;
  }

  private List<String> finish(String commit) {
    lines.add("Regions: " + (regions.isEmpty() ? "none" : names(regions)));
    lines.add(
        "Round trips between regions: "
            + (roundTrips + (needsSurvey ? 1 : 0))
            + (roundTripsPerBatch == 0
                ? ""
                : ", and " + roundTripsPerBatch + " for each batch of rows")
            + (roundTripsPerRow == 0 ? "" : ", and " + roundTripsPerRow + " for each row")
            + commit);
    return lines;
  }

  /**
   * Where and how often a node runs.
   *
   * @param isPerRow whether it runs for each row of another node
   * @param chain the fragment that it is a part of, if any
   */
  private record Place(int depth, boolean isPerRow, Optional<Node> chain) {
    static final Place TOP = new Place(0, /* isPerRow= */ false, Optional.empty());

    Place below(boolean isRepeated) {
      return new Place(depth + 1, isRepeated, chain);
    }

    Place in(Optional<Node> other) {
      return new Place(depth, isPerRow, other);
    }
  }

  /** Adds a node with all that it runs. */
  private void add(Node node, Place place) {
    if (node instanceof ReadAhead ahead) {
      batched.add(ahead.prefetcher());
      add(ahead.input(), place);
    } else if (node instanceof Remote remote && !remote.canTravel(run)) {
      add(remote.input(), place);
    } else if (node instanceof Remote remote) {
      print(
          remote.describe(scalars) + (Remote.source(remote).canTry(run) ? ", for many rows" : ""),
          place);
      add(remote.input(), place.below(place.isPerRow()).in(Optional.of(remote.input())));
    } else if (node instanceof Shortcut shortcut) {
      shortcut(shortcut, place);
    } else if (node instanceof KeyLookup lookup) {
      lookup(lookup, place);
    } else if (node instanceof Lock lock && lock.lockingGet().isPresent()) {
      lockingGets.add(lock.lockingGet().orElseThrow());
      add(lock.input(), place);
    } else if (node instanceof Probe probe) {
      print(probe.describe(scalars) + (place.chain().isPresent() ? ", broadcast" : ""), place);
      add(probe.input(), place.below(/* isRepeated= */ false).in(Optional.empty()));
      addSubqueries(node, place.below(place.isPerRow()));
    } else {
      addOther(node, place);
    }
  }

  /** The round trips are those of the ordered plans. */
  private void shortcut(Shortcut shortcut, Place place) {
    if (!shortcut.canTry(run)) {
      add(shortcut.fallback(), place);
      return;
    }
    Place below = place.below(place.isPerRow());
    print(shortcut.describe(scalars), place);
    shortcut.ordered().forEach(plan -> add(plan, below));
    print("Or, if that reads too many rows", below);
    PlanText other = new PlanText(run);
    other.shown.addAll(shown);
    other.add(shortcut.fallback(), below.below(place.isPerRow()));
    shown.addAll(other.shown);
    lines.addAll(other.lines);
    regions.addAll(other.regions);
  }

  private void lookup(KeyLookup lookup, Place place) {
    boolean isColocated =
        place.chain().filter(chain -> Colocation.of(chain).holdsFor(lookup, store)).isPresent();
    if (place.chain().isPresent() && !isColocated) {
      add(lookup.byHash(), place);
      return;
    }
    print("Filter " + scalars.of(lookup.conditions(), " AND "), place);
    Place below = place.below(place.isPerRow());
    print(
        lookup.describe(scalars)
            + (isColocated ? "  in the same partition" : "  at " + names(homes(lookup.scan()))),
        below);
    if (!isColocated) {
      int trips = count(lookup.scan(), /* isAtOnce= */ batched.contains(lookup));
      roundTripsPerBatch += batched.contains(lookup) ? trips : 0;
      roundTripsPerRow += batched.contains(lookup) ? 0 : trips;
    }
    addSubqueries(lookup, below);
  }

  private void addOther(Node node, Place place) {
    String line = node.describe(scalars);
    Node source = node instanceof OrderedRead ordered ? ordered.scan() : node;
    if (source instanceof TableScan scan) {
      line = scan.canTry(run) ? scan.describeTrials(scalars, run) : line;
      line =
          (lockingGets.contains(scan) ? scan.describe("Lock ", scalars) : line)
              + " at "
              + names(homes(scan));
      int trips = count(scan, /* isAtOnce= */ place.chain().isPresent());
      needsSurvey |= trips > 0 && scan.isWhole() && !scan.canTry(run) && place.chain().isPresent();
      roundTripsPerRow += place.isPerRow() ? trips : 0;
      roundTrips += place.isPerRow() ? 0 : trips;
    } else if (node instanceof Lock lock
        && scansOf(node, lock.scan()).anyMatch(scan -> remoteCount(scan) > 0)) {
      roundTrips++;
    }
    Place inner = line.isEmpty() ? place : place.below(place.isPerRow());
    if (!line.isEmpty()) {
      print(line, place);
    }
    for (int i = 0; i < node.inputs().size(); i++) {
      boolean isRepeated = (node instanceof Join && i == 1) || node instanceof Recursion;
      add(node.inputs().get(i), isRepeated ? place.below(/* isRepeated= */ true) : inner);
    }
    if (node instanceof CommonTable.Use use && shown.add(use.table())) {
      add(use.table().plan(), place.below(!use.scalars().isEmpty()));
    }
    addSubqueries(node, inner);
  }

  private void addSubqueries(Node node, Place place) {
    for (Subquery subquery : Scalars.subqueries(node.scalars()).filter(shown::add).toList()) {
      boolean isOnce = subquery.outerSlots().isEmpty();
      print(isOnce ? "Subquery, once" : "Subquery, for each row", place);
      add(subquery.plan(), place.below(!isOnce).in(place.chain().filter(any -> !isOnce)));
    }
  }

  private void print(String line, Place place) {
    lines.add("  ".repeat(place.depth()) + line);
  }

  /** The scans of a plan that fill the slots of a table. */
  private static Stream<TableScan> scansOf(Node plan, TableScan table) {
    return Scans.of(plan).all().stream().filter(scan -> scan.outputs().equals(table.outputs()));
  }

  /**
   * The round trips of a scan. A lookup by an index reads its entries, and then their rows.
   *
   * @param isAtOnce whether it asks its homes together
   */
  private int count(TableScan scan, boolean isAtOnce) {
    regions.addAll(homes(scan));
    int remote = scan.isGet() || isAtOnce ? Math.min(1, remoteCount(scan)) : remoteCount(scan);
    List<IndexPath> paths = scan.ways(run).stream().findFirst().orElse(List.of());
    int fetches =
        (int) paths.stream().filter(path -> !path.index().isKey() && !path.isCovered()).count();
    return remote == 0 ? 0 : remote * Math.max(1, paths.size()) + fetches;
  }

  private int remoteCount(TableScan scan) {
    return Sets.difference(homes(scan), Set.of(store.region())).size();
  }

  /** Values that are known without reading a row can narrow the homes. */
  private SortedSet<Region> homes(TableScan scan) {
    if (run.context().transaction().readsCopy(scan.table().spec(), store)) {
      return new TreeSet<>(Set.of(store.region()));
    }
    boolean isKnown =
        scan.scalars().stream()
            .allMatch(
                value ->
                    !value.isVolatile()
                        && Scalars.parts(value)
                            .noneMatch(
                                part -> part instanceof Subquery || part instanceof ValueSlot));
    return scan.path()
        .filter(path -> isKnown && !path.isSpread())
        .map(path -> TableReader.homes(store, path.evaluate(run)))
        .filter(homes -> !homes.isEmpty())
        .orElseGet(() -> scan.homes(run));
  }

  private String names(SortedSet<Region> all) {
    return all.stream()
        .map(region -> region + (region.equals(store.region()) ? " (here)" : ""))
        .collect(Collectors.joining(", "));
  }
}
