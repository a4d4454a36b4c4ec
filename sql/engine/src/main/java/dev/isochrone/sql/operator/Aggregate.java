package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.Environment;
import java.util.List;
import java.util.Set;

/**
 * Groups rows. Without keys, it returns one row even for no input.
 *
 * <p>It can work in phases: a first phase aggregates a part of the rows, such as a partition's, and
 * a last phase merges those parts. Between phases, the slot of each call holds its state, such as a
 * sum and a count for {@code avg}, instead of its result.
 *
 * @param dependents values that the keys determine; those of a group's first row stand for all
 * @param outputs for the keys, the dependents and the calls
 * @param readsStates whether its input is the output of an earlier phase
 * @param givesStates whether a later phase follows
 */
public record Aggregate(
    Node input,
    List<Scalar> keys,
    List<ValueSlot> dependents,
    List<AggregateCall> calls,
    List<ValueSlot> outputs,
    boolean readsStates,
    boolean givesStates)
    implements Stage {
  public Aggregate(
      Node input,
      List<Scalar> keys,
      List<ValueSlot> dependents,
      List<AggregateCall> calls,
      List<ValueSlot> outputs) {
    this(
        input,
        keys,
        dependents,
        calls,
        outputs,
        /* readsStates= */ false,
        /* givesStates= */ false);
  }

  public boolean isMergeable(Environment environment) {
    return calls.stream().allMatch(call -> call.isMergeable(environment));
  }

  /** The phase for a part of the rows. */
  public Aggregate firstPhase() {
    return new Aggregate(
        input, keys, dependents, calls, outputs, readsStates, /* givesStates= */ true);
  }

  /** The phase that merges the outputs of first phases, and gives what this node gives. */
  public Aggregate lastPhase(Node states) {
    return new Aggregate(
        states,
        List.copyOf(outputs.subList(0, keys.size())),
        dependents,
        calls,
        outputs,
        /* readsStates= */ true,
        givesStates);
  }

  /** The outputs for the calls. */
  public List<ValueSlot> results() {
    return outputs.subList(outputs.size() - calls.size(), outputs.size());
  }

  @Override
  public Cursor open(Execution run) {
    Memory.Account memory = run.memory().open(this);
    return Cursors.over(new Groups(this, run, memory).of(input.open(run)), outputs, run, memory);
  }

  @Override
  public List<Scalar> scalars() {
    return Cursors.concat(
        keys,
        readsStates ? results() : calls.stream().flatMap(call -> call.scalars().stream()).toList());
  }

  @Override
  public Set<ValueSlot> readSlots() {
    return Scalars.slots(Cursors.concat(scalars(), dependents));
  }

  @Override
  public Node withInput(Node other) {
    return new Aggregate(other, keys, dependents, calls, outputs, readsStates, givesStates);
  }

  @Override
  public String describe(ScalarText text) {
    return keys.isEmpty() ? "Aggregate" : "Group by " + text.of(keys, ", ");
  }
}
