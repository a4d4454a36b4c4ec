package dev.isochrone.sql.plan;

import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An operator of a plan, such as a scan, a filter or a join; not a server of the cluster. It is
 * immutable, and in one run it has at most one open cursor.
 *
 * <p>Nodes don't pass rows to each other. A cursor puts the values of each row into the {@link
 * ValueSlot}s of the {@link Execution}, where the nodes above it read them.
 */
public interface Node {
  /**
   * Puts one row after another into the node's output slots. After the last, it stays at its end.
   */
  @FunctionalInterface
  interface Cursor {
    boolean next();
  }

  Cursor open(Execution run);

  /** The slots that hold its row. */
  List<ValueSlot> outputs();

  /**
   * Its outputs, and the slots that it fills for its inputs, as a recursive query does with its
   * work table.
   */
  default List<ValueSlot> filledSlots() {
    return outputs();
  }

  /** All expressions that it evaluates. */
  List<? extends Scalar> scalars();

  default List<Node> inputs() {
    return List.of();
  }

  /** A copy with these inputs. */
  default Node withInputs(List<Node> inputs) {
    return this;
  }

  /** Its line in {@code EXPLAIN}; empty if it needs none. */
  String describe(ScalarText text);

  /**
   * The slots that it reads and something else fills: those of an outer query, or of the other side
   * of a join.
   */
  default Set<ValueSlot> outerSlots() {
    Set<ValueSlot> read = new HashSet<>();
    List<ValueSlot> filled = new ArrayList<>();
    allNodes()
        .forEach(node -> {
          read.addAll(Scalars.slots(node.scalars()));
          filled.addAll(node.filledSlots());
        });
    filled.forEach(read::remove);
    return read;
  }

  default boolean isVolatile() {
    return scalars().stream().anyMatch(Scalar::isVolatile)
        || inputs().stream().anyMatch(Node::isVolatile);
  }

  /** This node and all below it, without those of subqueries. */
  default Stream<Node> allNodes() {
    return Streams.stream(Traverser.forTree(Node::inputs).depthFirstPreOrder(this));
  }

  /** A copy with another first input. */
  default Node withFirstInput(Node first) {
    List<Node> others = new ArrayList<>(inputs());
    others.set(0, first);
    return withInputs(others);
  }

  /**
   * The slots of its inputs' rows that this node itself needs, besides those that it only passes
   * on. The planner uses them to leave out values that no node reads. By default these are all
   * outputs of its inputs, and the slots of its expressions.
   */
  default Set<ValueSlot> readSlots() {
    Set<ValueSlot> read = Scalars.slots(scalars());
    inputs().forEach(input -> read.addAll(input.outputs()));
    return read;
  }
}
