package dev.isochrone.sql.advice;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.advice.Choice.Kind;
import dev.isochrone.sql.advice.TableFacts.ForeignKey;
import dev.isochrone.sql.advice.Workload.Calls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Searches the cheapest <b>layout</b>, which is a {@code Choice} for each table of where its rows
 * live, to advise the user. The cost is mainly the round trips between regions that the workload's
 * statements would take. It uses iterated local search, and starts from the <b>guess</b>: the
 * choices that the schema suggests.
 *
 * <p>A table has one home, is global, or has homes by row. With homes by row, each row has its own
 * home ({@code BY_ROW}), or the table <b>follows</b> a parent table ({@code HOME_OF}): each row
 * lives with the row to which it refers. Tables are named by their OIDs.
 *
 * <p>A <b>descent</b> changes one table at a time while that lowers the cost. It can't build or
 * dissolve a tree of tables that follow each other, because half a tree costs more than none. So
 * the search also <b>jumps</b>: it forces a choice on one table, alone or with the tables around
 * it, descends from there, and keeps the result if it is better.
 *
 * <p>The result depends only on the workload. It need not be the optimum.
 */
public final class LayoutSearch {
  /** The search ends after it has judged so many statements and tables: some seconds. */
  private static final long STEPS_MAX = 4_000_000;

  /**
   * The penalty for a global table whose unwritten parent is not global. It exceeds the penalty of
   * any {@link Kind}, so that tables of reference data become global together.
   */
  private static final long LOOSE_PARENT = 6;

  /** Of choices with equal round trips, the guess is best, and then an earlier one of these. */
  private static final List<Kind> PREFERRED =
      List.of(Kind.HOME_OF, Kind.GLOBAL, Kind.ONE_HOME, Kind.BY_ROW);

  private record Layout(Map<Integer, Choice> choices, long cost) {}

  private final Workload workload;
  private final Runnable checkCancelled;

  /**
   * The penalty for a choice that needs a new foreign key. Such a choice wins only if it saves more
   * than one round trip in each 200 calls, and more than one in all.
   */
  private final long newKeyCost;

  /** The tables whose best choices depend on each other directly. */
  private final SetMultimap<Integer, Integer> neighbours = LinkedHashMultimap.create();

  private long steps;

  LayoutSearch(Workload workload, Runnable checkCancelled) {
    this.workload = workload;
    this.checkCancelled = checkCancelled;
    newKeyCost = CostModel.TRIP * Math.max(200, workload.calls()) / 200;
    for (TableFacts table : workload.tables()) {
      table.keys().forEach(key -> link(table.oid(), key.parent()));
      table.options().stream()
          .filter(Choice::follows)
          .forEach(each -> link(table.oid(), each.parent()));
    }
    for (Calls calls : workload.statements()) {
      List<Footprint.Read> reads = calls.footprint().reads();
      reads.forEach(one -> reads.forEach(other -> link(one.table(), other.table())));
    }
  }

  private void link(int one, int other) {
    neighbours.put(one, other);
    neighbours.put(other, one);
  }

  /**
   * Returns the choices by OID. It ignores the statements that only write <b>seeded</b> tables,
   * whose few writes have merely filled them.
   */
  public static Map<Integer, Choice> run(Workload workload, Runnable checkCancelled) {
    return new LayoutSearch(workload.withoutSeeds(), checkCancelled).search();
  }

  Map<Integer, Choice> search() {
    Map<Integer, Choice> guess = new HashMap<>();
    workload.tables().forEach(table -> guess.put(table.oid(), table.guess()));
    if (workload.statements().isEmpty()) {
      return guess;
    }
    List<Integer> busiestFirst =
        workload.tables().stream()
            .map(TableFacts::oid)
            .sorted(Comparator.comparingLong(oid -> -workload.reads(oid) - workload.writes(oid)))
            .toList();
    Layout best = judge(guess);
    for (long before = Long.MAX_VALUE; best.cost() < before; ) {
      before = best.cost();
      best = descend(best, busiestFirst, 0);
      for (int table : busiestFirst) {
        for (Choice choice : workload.table(table).options()) {
          best = jump(best, table, choice, /* takesOthers= */ true);
          best = jump(best, table, choice, /* takesOthers= */ false);
        }
      }
    }
    return best.choices();
  }

  /**
   * Forces a choice on a table, and returns the resulting layout if it is cheaper, or else {@code
   * from}. It first descends among the changed tables and their neighbours while the forced choice
   * is held, because a descent would otherwise take it back at once. Only then may the table itself
   * change again.
   *
   * @param takesOthers whether the tables around it are changed with it; see {@code takeOthers()}
   */
  private Layout jump(Layout from, int table, Choice choice, boolean takesOthers) {
    Map<Integer, Choice> next = new HashMap<>(from.choices());
    if (steps > STEPS_MAX || !set(next, table, choice)) {
      return from;
    } else if (takesOthers) {
      takeOthers(next, table);
    }
    Set<Integer> around = new LinkedHashSet<>();
    for (int changed : Maps.difference(from.choices(), next).entriesDiffering().keySet()) {
      around.addAll(neighbours.get(changed));
      around.add(changed);
    }
    Layout found = descend(descend(judge(next), around, table), List.of(table), 0);
    return found.cost() < from.cost() ? found : from;
  }

  /**
   * Makes all descendants follow a table, and makes the other tables to which they refer global. A
   * descendant is a table that has the option to follow {@code top}, or another descendant. If the
   * table has no homes by row, its descendants get its choice instead. The tables that {@code top}
   * itself follows stay as they are.
   */
  private void takeOthers(Map<Integer, Choice> layout, int top) {
    Choice own = choiceOf(layout, top);
    List<Integer> tree = new ArrayList<>(List.of(top));
    for (int i = 0; i < tree.size(); i++) {
      for (int child : neighbours.get(tree.get(i))) {
        for (Choice option : workload.table(child).options()) {
          if (option.parent() == tree.get(i)
              && !tree.contains(child)
              && set(layout, child, own.hasHomesByRow() ? option : own)) {
            tree.add(child);
          }
        }
      }
    }
    for (int member : tree) {
      for (ForeignKey key : workload.table(member).keys()) {
        if (!tree.contains(key.parent()) && !follows(layout, top, key.parent())) {
          set(layout, key.parent(), Choice.GLOBAL);
        }
      }
    }
  }

  /**
   * Gives each table its best choice, and looks at the neighbours of each changed table again.
   *
   * @param held the OID of a table whose choice must stay as it is; 0 for none
   */
  private Layout descend(Layout from, Collection<Integer> tables, int held) {
    Layout best = from;
    Set<Integer> open = new LinkedHashSet<>(tables);
    while (!open.isEmpty() && steps <= STEPS_MAX) {
      int table = open.iterator().next();
      Layout before = best;
      for (Choice choice : table == held ? List.<Choice>of() : workload.table(table).options()) {
        Map<Integer, Choice> next = new HashMap<>(before.choices());
        // `set` can change other tables too, so check that it has left the held one alone.
        if (!choice.equals(next.get(table))
            && set(next, table, choice)
            && Objects.equals(next.get(held), before.choices().get(held))) {
          Layout tried = judge(next);
          best = tried.cost() < best.cost() ? tried : best;
        }
      }
      if (best.cost() < before.cost()) {
        open.addAll(neighbours.get(table));
      }
      open.remove(table);
    }
    return best;
  }

  /**
   * Changes a table's choice, and keeps the layout valid. A parent that it now follows gets homes
   * by row. If the table loses its homes by row, the children that followed it become {@code
   * by-row}.
   *
   * <p>Returns false, and changes nothing, if the choice is impossible: it is none of the table's
   * options, or its parent already follows this table, which would make a cycle, or its parent
   * can't get homes by row.
   */
  @CanIgnoreReturnValue
  private boolean set(Map<Integer, Choice> layout, int table, Choice choice) {
    if (!workload.table(table).options().contains(choice)
        || (choice.follows() && follows(layout, choice.parent(), table))
        || (choice.follows()
            && !choiceOf(layout, choice.parent()).hasHomesByRow()
            && !set(layout, choice.parent(), Choice.BY_ROW))) {
      return false;
    }
    layout.put(table, choice);
    if (!choice.hasHomesByRow()) {
      layout.replaceAll((oid, own) -> own.parent() == table ? Choice.BY_ROW : own);
    }
    return true;
  }

  /** Whether a table follows another one, directly or through its parents. */
  private static boolean follows(Map<Integer, Choice> layout, int table, int ancestor) {
    int parent = choiceOf(layout, table).parent();
    return parent == ancestor || (parent != 0 && follows(layout, parent, ancestor));
  }

  private static Choice choiceOf(Map<Integer, Choice> layout, int table) {
    return Objects.requireNonNull(layout.get(table));
  }

  private Layout judge(Map<Integer, Choice> layout) {
    checkCancelled.run();
    steps += workload.statements().size() + layout.size();
    return new Layout(layout, cost(layout));
  }

  /**
   * The cost of a layout: its round trips, plus small penalties that decide between layouts with
   * equal round trips, plus the penalty for new foreign keys.
   */
  long cost(Map<Integer, Choice> layout) {
    long cost = new CostModel(workload, layout).total();
    for (TableFacts table : workload.tables()) {
      Choice choice = choiceOf(layout, table.oid());
      if (!choice.equals(table.guess())) {
        cost += table.lacksKeyFor(choice) ? newKeyCost : 1 + PREFERRED.indexOf(choice.kind());
      }
      for (ForeignKey key : table.keys()) {
        if (choice.kind() == Kind.GLOBAL
            && choiceOf(layout, key.parent()).kind() != Kind.GLOBAL
            && workload.writes(key.parent()) == 0) {
          cost += LOOSE_PARENT;
        }
      }
    }
    return cost;
  }
}
