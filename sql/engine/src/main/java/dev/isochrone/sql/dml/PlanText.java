package dev.isochrone.sql.dml;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.fragment.Colocation;
import dev.isochrone.sql.fragment.Remote;
import dev.isochrone.sql.operator.Append;
import dev.isochrone.sql.operator.CommonTable;
import dev.isochrone.sql.operator.Fallback;
import dev.isochrone.sql.operator.KeyLookup;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.OrderedRead;
import dev.isochrone.sql.operator.Probe;
import dev.isochrone.sql.operator.Shortcut;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Store;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The lines of {@code EXPLAIN} for one plan: a tree of its nodes, followed by the regions and round
 * trips that the statement needs ({@link RegionNeeds}).
 *
 * <p>Those can depend on the homes of rows, which are known only when the statement runs. So it
 * predicts them twice: for rows that are all in this region, and for rows in any home.
 */
final class PlanText {
  private final Execution run;
  private final Store store;
  private final ScalarText scalars;
  private final List<String> lines = new ArrayList<>();

  /** Predicts regions if the rows that the statement names are in this region. */
  private final ExpectedHomes near;

  /** Predicts regions if those rows can be in any home. */
  private final ExpectedHomes anywhere;

  /** The scans that read and lock their one row in a single request. They print as "Lock". */
  private final Set<TableScan> lockingGets = Sets.newIdentityHashSet();

  /** The subqueries and common tables that are printed already. */
  private final Set<Object> shown = new HashSet<>();

  PlanText(Execution run) {
    this.run = run;
    this.near = new ExpectedHomes(run, /* areRowsHere= */ true);
    this.anywhere = new ExpectedHomes(run, /* areRowsHere= */ false);
    this.store = run.context().store();
    this.scalars = new ScalarText(run.context(), /* isPretty= */ true, /* isQualified= */ true);
  }

  List<String> of(Command command) {
    for (Command part : command instanceof WritesInWith with ? with.parts() : List.of(command)) {
      if (part instanceof PlannedWrite write) {
        addWrite(write);
      } else {
        add(((PlannedQuery) part).node(), Place.TOP);
      }
    }
    addNeeds(command);
    return lines;
  }

  private void addWrite(PlannedWrite write) {
    Table table = write.target().table();
    boolean hasSeveral = !table.isGlobal() && WriteNeeds.regionsOf(write, near).size() > 1;
    lines.add(
        write.change().verb().split(" ", -1)[0]
            + " "
            + table.name()
            + (hasSeveral ? "  at each row's home, of " : "  at ")
            + where(homes -> WriteNeeds.regionsOf(write, homes)));
    add(write.change().source(), Place.TOP.below());
  }

  private void addNeeds(Command command) {
    RegionNeeds needs = RegionNeeds.of(command, run, /* areRowsHere= */ true);
    needs
        .reasons()
        .asMap()
        .forEach((reason, regions) -> lines.add("Needs " + names(regions) + " for " + reason));
    lines.add("Regions: " + names(needs.regions()));
    lines.add("Round trips between regions: " + roundTrips(needs, command));
    RegionNeeds otherwise = RegionNeeds.of(command, run, /* areRowsHere= */ false);
    if (!otherwise.equals(needs) && !otherwise.reasons().isEmpty()) {
      lines.add(
          (needs.reasons().isEmpty() ? "The statement is local" : "That holds")
              + " if the rows that it names are here");
      lines.add(
          "Otherwise, round trips among "
              + names(otherwise.regions())
              + ": "
              + roundTrips(otherwise, command));
    }
  }

  private static String roundTrips(RegionNeeds needs, Command command) {
    return needs.roundTrips(RegionNeeds.Per.STATEMENT)
        + further(needs.roundTrips(RegionNeeds.Per.BATCH), "each batch of rows")
        + further(needs.roundTrips(RegionNeeds.Per.ROW), "each row")
        + further(needs.roundTrips(RegionNeeds.Per.SEQUENCE_BLOCK), "each block of a sequence")
        + further(command.isWrite() ? needs.commitRoundTrips() : 0, "the commit");
  }

  private static String further(int roundTrips, String purpose) {
    return roundTrips == 0 ? "" : ", and " + roundTrips + " for " + purpose;
  }

  /**
   * Where a node of the plan is printed, and where it runs.
   *
   * @param depth its indentation
   * @param chain the top of the fragment in which it runs at the partitions; empty at the gateway
   */
  private record Place(int depth, Optional<Node> chain) {
    static final Place TOP = new Place(0, Optional.empty());

    Place below() {
      return new Place(depth + 1, chain);
    }

    Place in(Optional<Node> other) {
      return new Place(depth, other);
    }
  }

  /**
   * Adds a node with all that it runs. The special cases are:
   *
   * <ul>
   *   <li>A {@code Remote} sends its input to the partitions; if it can't now, the input prints as
   *       work of the gateway. ", for many rows" marks one whose scan first tries an index, in case
   *       only few rows match.
   *   <li>A {@code Fallback} has a fast plan, and a slow one that runs only after the fast one has
   *       failed. Only the fast plan is printed.
   *   <li>A {@code Lock} whose scan reads and locks its row in one request gets no line. The scan's
   *       line says "Lock" instead.
   *   <li>A {@code Probe} is the hash table of a join. Its input runs at the gateway. If the join
   *       is inside a fragment, these rows are sent to the partitions, which prints as ",
   *       broadcast".
   * </ul>
   */
  private void add(Node node, Place place) {
    switch (node) {
      case Remote remote when !remote.canTravel(run) -> add(remote.input(), place);
      case Remote remote -> {
        print(
            remote.describe(scalars) + (Remote.source(remote).canTry(run) ? ", for many rows" : ""),
            place);
        add(remote.input(), place.below().in(Optional.of(remote.input())));
      }
      case Shortcut shortcut -> shortcut(shortcut, place);
      case Fallback fallback -> add(fallback.search(), place);
      case KeyLookup lookup -> lookup(lookup, place);
      case Lock lock when lock.lockingGet().isPresent() -> {
        lockingGets.add(lock.lockingGet().orElseThrow());
        add(lock.input(), place);
      }
      case Probe probe -> {
        print(probe.describe(scalars) + (place.chain().isPresent() ? ", broadcast" : ""), place);
        add(probe.input(), place.below().in(Optional.empty()));
        addSubqueries(node, place.below());
      }
      default -> addOther(node, place);
    }
  }

  /**
   * Adds a node that tries to read only the first rows of an index, as for {@code ORDER BY ...
   * LIMIT}, and otherwise runs the ordinary plan, its fallback. If the transaction can't read the
   * index in order, only the fallback is printed.
   */
  private void shortcut(Shortcut shortcut, Place place) {
    if (!shortcut.canTry(run)) {
      add(shortcut.fallback(), place);
      return;
    }
    Place below = place.below();
    print(shortcut.describe(scalars), place);
    shortcut.ordered().forEach(plan -> add(plan, below));
    print("Or, if that reads too many rows", below);
    add(shortcut.fallback(), below.below());
  }

  /**
   * Adds the side of a join that looks up rows by a key. Inside a fragment, a lookup is possible
   * only if its rows are in the same partition as the scanned row. Otherwise the join uses a hash
   * table of the same rows, so that plan is printed.
   */
  private void lookup(KeyLookup lookup, Place place) {
    boolean isColocated =
        place.chain().filter(chain -> Colocation.of(chain).holdsFor(lookup, store)).isPresent();
    if (place.chain().isPresent() && !isColocated) {
      add(lookup.byHash(), place);
      return;
    }
    print("Filter " + scalars.ofAll(lookup.conditions()), place);
    Place below = place.below();
    print(
        lookup.describe(scalars)
            + (isColocated
                ? "  in the same partition"
                : "  at " + where(homes -> homes.of(lookup.scan()))),
        below);
    addSubqueries(lookup, below);
  }

  /**
   * Adds a node of any other kind. A scan's line also names its regions. A node with an empty
   * description gets no line, and its inputs take its indentation. The plan of a common table is
   * printed only below its first use.
   */
  private void addOther(Node node, Place place) {
    String line = node.describe(scalars);
    Node source = node instanceof OrderedRead ordered ? ordered.scan() : node;
    if (source instanceof TableScan scan) {
      line = scan.canTry(run) ? scan.describeTrials(scalars, run) : line;
      line =
          (lockingGets.contains(scan) ? scan.describe("Lock ", scalars) : line)
              + " at "
              + where(homes -> homes.of(scan));
    }
    Place inner = line.isEmpty() ? place : place.below();
    if (!line.isEmpty()) {
      print(line, place);
    }
    (node instanceof Append append ? append.expectedInputs(run) : node.inputs())
        .forEach(input -> add(input, inner));
    if (node instanceof CommonTable.Use use && shown.add(use.table())) {
      add(use.table().plan(), place.below());
    }
    addSubqueries(node, inner);
  }

  /**
   * Adds the subqueries of a node that are not printed yet. A subquery that reads no value of the
   * outer row runs once, at the gateway. Any other runs where its node runs.
   */
  private void addSubqueries(Node node, Place place) {
    for (Subquery subquery : Scalars.subqueries(node.scalars()).filter(shown::add).toList()) {
      boolean isOnce = subquery.outerSlots().isEmpty();
      print(isOnce ? "Subquery, once" : "Subquery, for each row", place);
      add(subquery.plan(), place.below().in(place.chain().filter(any -> !isOnce)));
    }
  }

  private void print(String line, Place place) {
    lines.add("  ".repeat(place.depth()) + line);
  }

  /**
   * Names the regions if both predictions agree, and otherwise says that they depend on the rows.
   */
  private String where(Function<ExpectedHomes, Set<Region>> regions) {
    Set<Region> expected = regions.apply(near);
    return expected.equals(regions.apply(anywhere)) ? names(expected) : "the homes of its rows";
  }

  private String names(Collection<Region> all) {
    return all.isEmpty()
        ? "none"
        : all.stream()
            .sorted()
            .map(region -> region + (region.equals(store.region()) ? " (here)" : ""))
            .collect(Collectors.joining(", "));
  }
}
