package dev.isochrone.sql.operator;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Returns the rows of a table with {@code PARTITION BY}. Each input reads one partition, and all
 * inputs fill the same value slots. Each time that the node opens, it evaluates the conditions on
 * the partitioning column, such as {@code day = $1}, and skips the partitions that can have no
 * matching row.
 *
 * @param partitions one for each input
 */
public record Append(
    PartitionChoice choice, List<Table> partitions, List<Node> inputs, List<ValueSlot> outputs)
    implements Node {
  @Override
  public Cursor open(Execution run) {
    Iterator<Node> rest = inputsOf(choice.choose(value -> value.evaluate(run))).iterator();
    return Cursors.flatten(() -> rest.hasNext() ? rest.next().open(run) : null);
  }

  /** The inputs that a run may open, as far as its parameters tell. It reads no row. */
  public List<Node> expectedInputs(Execution run) {
    return inputsOf(expectedPartitions(run));
  }

  /**
   * The partitions that a run may open. Only the conditions that need neither a row nor a user's
   * function count, because only they can be evaluated before the run.
   */
  Set<Table> expectedPartitions(Execution run) {
    try {
      return choice.ahead().choose(value -> value.evaluate(run));
    } catch (SqlException e) {
      run.environment().checkCancelled();
      return Set.copyOf(partitions); // The run reports it, if it evaluates that expression at all.
    }
  }

  private List<Node> inputsOf(Set<Table> chosen) {
    return IntStream.range(0, inputs.size())
        .filter(i -> chosen.contains(partitions.get(i)))
        .mapToObj(inputs::get)
        .toList();
  }

  @Override
  public List<Scalar> scalars() {
    return choice.tests().stream().map(PartitionChoice.Test::value).toList();
  }

  @Override
  public Set<ValueSlot> readSlots() {
    return Scalars.slots(scalars());
  }

  @Override
  public Node withInputs(List<Node> others) {
    return new Append(choice, partitions, others, outputs);
  }

  @Override
  public String describe(ScalarText text) {
    return "Partitions of " + choice.table().name();
  }
}
