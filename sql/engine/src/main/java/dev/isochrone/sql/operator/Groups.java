package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import com.google.common.collect.ObjectArrays;
import com.google.common.collect.PeekingIterator;
import dev.isochrone.sql.batch.Batches;
import dev.isochrone.sql.batch.Kernel;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes the groups for one execution of an {@link Aggregate}. A <b>call</b> is one aggregate
 * function, such as {@code sum(x)}. A <b>state</b> is the partial result of one call for one group,
 * such as the sum so far. An aggregate can be one of several phases: it may read the states of an
 * earlier phase instead of rows ({@code readsStates}), and give states to a later phase instead of
 * results ({@code givesStates}).
 *
 * <p>If the states of all calls are small and can be merged, the groups are kept in a hash table.
 * Each time that the table is full, its groups go to a sort, and the states with equal keys are
 * merged at the end. For other calls the input rows are sorted by their keys, so that only one
 * group is in memory.
 */
final class Groups {
  private static final int GROUP_BYTES = 2 * SeenRows.ENTRY_BYTES;

  /**
   * One group.
   *
   * @param values its keys, and then its dependents: the values that the keys determine
   * @param states one for each call
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Group(@Nullable Object[] values, List<AggregateCall.State> states) {}

  private final Aggregate node;
  private final Execution run;
  private final Memory.Account memory;
  private final List<ValueSlot> results;
  private final Comparator<@Nullable Object[]> order;

  Groups(Aggregate node, Execution run, Memory.Account memory) {
    this.node = node;
    this.run = run;
    this.memory = memory;
    this.results = node.results();
    this.order = SortKey.order(SortKey.ascending(node.keys()), 0, run);
  }

  /** The output for these rows. */
  Iterator<@Nullable Object[]> of(Node.Cursor rows) {
    if (rows instanceof Batches batches && Kernel.canRun(node.scalars())) {
      return Iterators.transform(
          new BatchGroups(node, run, this::start).of(batches),
          group -> finish(group, node.givesStates()));
    } else if (!node.keys().isEmpty()) {
      return node.isMergeable(run.environment()) ? byHash(rows) : bySort(rows);
    }
    Group only = start(new Object[0]);
    while (rows.next()) {
      add(only, node.readsStates());
    }
    return Iterators.singletonIterator(finish(only, node.givesStates()));
  }

  private Iterator<@Nullable Object[]> byHash(Node.Cursor rows) {
    Map<List<@Nullable Object>, Group> groups = new LinkedHashMap<>();
    Sorter spilled = new Sorter(order, run.memory().open(memory));
    boolean hasSpilled = false;
    while (rows.next()) {
      @Nullable Object[] keys = run.evaluate(node.keys());
      add(
          groups.computeIfAbsent(Scalars.hashKey(node.keys(), keys), any -> start(keys)),
          node.readsStates());
      if (memory.isFull()) {
        spill(groups, spilled);
        hasSpilled = true;
      }
    }
    if (!hasSpilled) {
      return Iterators.transform(
          groups.values().iterator(), group -> finish(group, node.givesStates()));
    }
    spill(groups, spilled);
    return ofSorted(spilled, Cursors.concat(node.dependents(), results), /* areStates= */ true);
  }

  private void spill(Map<List<@Nullable Object>, Group> groups, Sorter sorter) {
    memory.clear();
    Iterators.consumingIterator(groups.values().iterator())
        .forEachRemaining(group -> sorter.add(finish(group, /* givesStates= */ true)));
  }

  private Iterator<@Nullable Object[]> bySort(Node.Cursor rows) {
    List<ValueSlot> read =
        List.copyOf(
            Scalars.slots(
                Cursors.concat(
                    node.dependents(),
                    node.calls().stream().flatMap(call -> call.scalars().stream()).toList())));
    List<Scalar> columns = Cursors.concat(node.keys(), read);
    Sorter sorter = new Sorter(order, run.memory().open(memory));
    while (rows.next()) {
      sorter.add(run.evaluate(columns));
    }
    return ofSorted(sorter, read, /* areStates= */ false);
  }

  /** Aggregates rows that have their keys, and then the values of these slots. */
  private Iterator<@Nullable Object[]> ofSorted(
      Sorter sorter, List<ValueSlot> slots, boolean areStates) {
    PeekingIterator<@Nullable Object[]> rows = Iterators.peekingIterator(sorter.sorted());
    int width = node.keys().size();
    return Iterators.transform(
        rows,
        first -> {
          memory.clear();
          run.load(slots, Arrays.copyOfRange(first, width, first.length));
          Group group = start(Arrays.copyOf(first, width));
          add(group, areStates);
          while (rows.hasNext() && order.compare(first, rows.peek()) == 0) {
            run.load(slots, Arrays.copyOfRange(rows.next(), width, first.length));
            add(group, areStates);
          }
          return finish(group, node.givesStates());
        });
  }

  /** Begins a group, whose dependents are in their slots. */
  private Group start(@Nullable Object[] keys) {
    memory.add(GROUP_BYTES);
    List<AggregateCall.State> states = new ArrayList<>(results.size());
    node.calls().forEach(call -> states.add(call.start(run, memory)));
    return new Group(
        memory.hold(ObjectArrays.concat(keys, run.evaluate(node.dependents()), Object.class)),
        states);
  }

  /** Adds the current row to a group. The row has the calls' arguments, or else states to merge. */
  private void add(Group group, boolean areStates) {
    for (int i = 0; i < results.size(); i++) {
      if (areStates) {
        group.states().get(i).merge(results.get(i).evaluate(run));
      } else {
        group.states().get(i).add();
      }
    }
  }

  private @Nullable Object[] finish(Group group, boolean givesStates) {
    @Nullable Object[] row = Arrays.copyOf(group.values(), node.outputs().size());
    int position = group.values().length;
    for (AggregateCall.State state : group.states()) {
      row[position++] = givesStates ? state.state() : state.result();
    }
    return row;
  }
}
