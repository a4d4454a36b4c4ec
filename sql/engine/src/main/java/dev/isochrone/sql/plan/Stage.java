package dev.isochrone.sql.plan;

import java.util.List;
import java.util.Set;

/**
 * An operator of a query plan that has one input, such as a filter. Operators hand over the values
 * of a row in {@link ValueSlot}s, which are unrelated to the slots of partitions. By default, a
 * stage's output slots are those of its input, and it reads only the slots that its own expressions
 * name.
 */
public interface Stage extends Node {
  Node input();

  Node withInput(Node input);

  @Override
  default List<Node> inputs() {
    return List.of(input());
  }

  @Override
  default Node withInputs(List<Node> inputs) {
    return withInput(inputs.get(0));
  }

  @Override
  default Set<ValueSlot> readSlots() {
    return Scalars.slots(scalars());
  }

  @Override
  default List<ValueSlot> outputs() {
    return input().outputs();
  }
}
