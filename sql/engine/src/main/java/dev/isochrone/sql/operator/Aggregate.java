package dev.isochrone.sql.operator;

import com.google.common.collect.Iterators;
import com.google.common.collect.ObjectArrays;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Memory;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Slot;
import dev.isochrone.sql.plan.Stage;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Groups rows in a hash table. Without keys, it returns one row even for no input.
 *
 * @param dependents values that the keys determine; those of a group's first row stand for all
 * @param outputs for the keys, the dependents and the calls
 */
public record Aggregate(
    Node input,
    List<Scalar> keys,
    List<Slot> dependents,
    List<AggregateCall> calls,
    List<Slot> outputs)
    implements Stage {
  private record Group(List<@Nullable Object> values, List<AggregateCall.State> states) {
    @Nullable Object[] finish() {
      return Stream.concat(values.stream(), states.stream().map(AggregateCall.State::result))
          .toArray();
    }
  }

  @Override
  public Cursor open(Execution run) {
    Memory.Account memory = run.memory().open(this);
    Map<List<@Nullable Object>, Group> groups = new LinkedHashMap<>();
    if (keys.isEmpty()) {
      groups.put(List.of(), start(new Object[0], run, memory));
    }
    for (Cursor rows = input.open(run); rows.next(); ) {
      Object[] values = run.evaluate(keys);
      groups
          .computeIfAbsent(Scalars.hashKey(keys, values), any -> start(values, run, memory))
          .states()
          .forEach(AggregateCall.State::add);
    }
    return Cursors.over(
        Iterators.transform(groups.values().iterator(), Group::finish), outputs, run);
  }

  private Group start(@Nullable Object[] values, Execution run, Memory.Account memory) {
    Object[] row = ObjectArrays.concat(values, run.evaluate(dependents), Object.class);
    memory.add(2 * SeenRows.ENTRY_BYTES);
    return new Group(
        Arrays.asList(memory.hold(row)),
        calls.stream().map(call -> call.start(run, memory)).toList());
  }

  @Override
  public List<Scalar> scalars() {
    return Cursors.concat(keys, calls.stream().flatMap(call -> call.scalars().stream()).toList());
  }

  @Override
  public Node withInput(Node other) {
    return new Aggregate(other, keys, dependents, calls, outputs);
  }

  @Override
  public String describe(ScalarText text) {
    return keys.isEmpty() ? "Aggregate" : "Group by " + text.of(keys, ", ");
  }
}
