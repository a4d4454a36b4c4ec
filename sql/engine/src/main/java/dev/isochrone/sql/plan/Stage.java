package dev.isochrone.sql.plan;

import java.util.List;
import java.util.Set;

/** A node with one input, whose slots it passes on unless it says otherwise. */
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
