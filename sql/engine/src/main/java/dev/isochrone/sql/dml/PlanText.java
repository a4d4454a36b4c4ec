package dev.isochrone.sql.dml;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Recursion;
import dev.isochrone.sql.operator.Scan;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Slot;
import dev.isochrone.sql.plan.Subquery;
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
  private final Set<Object> shown = new HashSet<>();
  private int roundTrips;
  private int roundTripsPerRow;

  PlanText(Execution run) {
    this.run = run;
    this.store = run.context().store();
    this.scalars = new ScalarText(run.context(), /* isPretty= */ true, /* isQualified= */ true);
  }

  List<String> of(Node query) {
    add(query, 0, /* isPerRow= */ false);
    return finish("");
  }

  List<String> of(PlannedWrite write) {
    Table table = write.target().table();
    Node source = write.change().source();
    SortedSet<Region> homes =
        source
            .allNodes()
            .flatMap(
                node ->
                    node instanceof Scan scan && scan.outputs().equals(write.target().outputs())
                        ? Stream.of(homes(scan))
                        : Stream.empty())
            .findAny()
            .orElseGet(() -> store.homes(table.spec(), Optional.empty()));
    lines.add(
        write.change().verb().split(" ", -1)[0]
            + " "
            + table.name()
            + (homes.size() > 1 ? "  at each row's home, of " : "  at ")
            + names(homes));
    add(source, 1, /* isPerRow= */ false);
    regions.addAll(homes);
    roundTrips += !homes.contains(store.region()) && write.change() instanceof Insert ? 1 : 0;
    if (homes.size() > 1) {
      return finish(
          "; the commit takes none for rows at home here, 1 for one other home, and 3 for several homes");
    }
    return finish(homes.contains(store.region()) ? "" : ", and 1 for the commit");
  }

  private List<String> finish(String commit) {
    lines.add("Regions: " + (regions.isEmpty() ? "none" : names(regions)));
    lines.add(
        "Round trips between regions: "
            + roundTrips
            + (roundTripsPerRow == 0 ? "" : ", and " + roundTripsPerRow + " for each row")
            + commit);
    return lines;
  }

  /** Adds a node with all that it runs, which may be once for each row of another node. */
  private void add(Node node, int depth, boolean isPerRow) {
    String line = node.describe(scalars);
    if (node instanceof Scan scan) {
      line += "  at " + names(homes(scan));
      count(scan, isPerRow);
    } else if (node instanceof Lock lock
        && node.allNodes()
            .anyMatch(
                each ->
                    each instanceof Scan scan
                        && scan.outputs().equals(lock.scan().outputs())
                        && remoteCount(scan) > 0)) {
      roundTrips++;
    }
    if (!line.isEmpty()) {
      lines.add("  ".repeat(depth) + line);
    }
    int inner = line.isEmpty() ? depth : depth + 1;
    for (Node input : node.inputs()) {
      boolean isRepeated =
          isPerRow
              || (node instanceof Join join && input.equals(join.right()))
              || node instanceof Recursion;
      add(input, inner, isRepeated && !(node instanceof Probe));
    }
    if (node instanceof CommonTable.Use use && shown.add(use.table())) {
      add(use.table().plan(), inner, !use.scalars().isEmpty());
    }
    for (Subquery subquery :
        Iterables.filter(
            node.scalars().stream().flatMap(Scalars::parts).toList(), Subquery.class)) {
      if (shown.add(subquery)) {
        lines.add(
            "  ".repeat(inner)
                + (subquery.outerSlots().isEmpty() ? "Subquery, once" : "Subquery, for each row"));
        add(subquery.plan(), inner + 1, !subquery.outerSlots().isEmpty());
      }
    }
  }

  /**
   * A lookup by an index reads its entries, and then their rows. A scan asks one home after
   * another.
   */
  private void count(Scan scan, boolean isPerRow) {
    regions.addAll(homes(scan));
    int remote = scan.isGet() ? Math.min(1, remoteCount(scan)) : remoteCount(scan);
    int trips =
        remote > 0 && scan.path().filter(path -> !path.index().isKey()).isPresent()
            ? remote + 1
            : remote;
    if (isPerRow) {
      roundTripsPerRow += trips;
    } else {
      roundTrips += trips;
    }
  }

  private int remoteCount(Scan scan) {
    return Sets.difference(homes(scan), Set.of(store.region())).size();
  }

  /** Values that are known without reading a row can narrow the homes. */
  private SortedSet<Region> homes(Scan scan) {
    boolean isKnown =
        scan.scalars().stream()
            .allMatch(
                value ->
                    !value.isVolatile()
                        && Scalars.parts(value)
                            .noneMatch(part -> part instanceof Subquery || part instanceof Slot));
    return scan.path()
        .filter(any -> isKnown)
        .map(path -> TableReader.homes(store, path.evaluate(run)))
        .filter(homes -> !homes.isEmpty())
        .orElseGet(() -> store.homes(scan.table().spec(), Optional.empty()));
  }

  private String names(SortedSet<Region> all) {
    return all.stream()
        .map(region -> region + (region.equals(store.region()) ? " (here)" : ""))
        .collect(Collectors.joining(", "));
  }
}
