package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the beginnings of a join order that multiply rows without need. No estimate counts here.
 *
 * <p>An input <b>determines</b> another one if the conditions give each of its rows at most one
 * partner there. The <b>width</b> of some inputs is the least number of them that determine the
 * rest, so their join has at most n^width rows. For example, customers and suppliers of the same
 * country have width 2. With the orders that name both, they have width 1.
 */
final class JoinWidth {
  static final int INPUTS_MAX = 16;

  /** Finds nothing. */
  static final JoinWidth UNKNOWN = new JoinWidth(List.of(), new int[0]);

  private final List<List<ValueSlot>> outputs;

  /** For each input, a bit for each one that it determines directly. */
  private final int[] determined;

  private final int whole;

  private JoinWidth(List<List<ValueSlot>> outputs, int[] determined) {
    this.outputs = outputs;
    this.determined = determined;
    this.whole = width((1 << determined.length) - 1);
  }

  static JoinWidth of(List<Node> inputs, List<Scalar> conditions, IndexChoice indexes) {
    int count = inputs.size();
    if (count < 3 || count > INPUTS_MAX || conditions.size() < count) {
      return UNKNOWN; // Only a cycle of conditions leaves a choice.
    }
    List<List<ValueSlot>> outputs = inputs.stream().map(Node::outputs).toList();
    Map<Integer, List<Scalar>> byInputs =
        conditions.stream()
            .collect(Collectors.groupingBy(each -> bitsOf(outputs, Scalars.slots(each))));
    int[] determined = new int[count];
    for (int from = 0; from < count; from++) {
      for (int to = 0; to < count; to++) {
        List<Scalar> between = byInputs.get((1 << from) | (1 << to));
        List<Scalar> local = byInputs.getOrDefault(1 << to, List.of());
        if (from != to
            && between != null
            && JoinLink.isOneRow(inputs.get(to), Cursors.concat(local, between), indexes)) {
          determined[from] |= 1 << to;
        }
      }
    }
    return new JoinWidth(outputs, determined);
  }

  /** 1 if the inputs with these slots are wider than all inputs together, and otherwise 0. */
  int penalty(Set<ValueSlot> joined) {
    return penalty(bitsOf(outputs, joined));
  }

  /** The same for a bit for each input. */
  int penalty(int inputs) {
    return !outputs.isEmpty() && width(inputs) > whole ? 1 : 0;
  }

  private static int bitsOf(List<List<ValueSlot>> outputs, Set<ValueSlot> slots) {
    return IntStream.range(0, outputs.size())
        .filter(i -> !Collections.disjoint(slots, outputs.get(i)))
        .map(i -> 1 << i)
        .sum();
  }

  private int width(int inputs) {
    int needed = inputs;
    for (int i = 0; i < determined.length; i++) {
      int others = needed & ~(1 << i);
      if (reach(others, inputs) == inputs) {
        needed = others;
      }
    }
    return Integer.bitCount(needed);
  }

  /** Some inputs, and all that they determine within a larger set. */
  private int reach(int some, int within) {
    int reached = some;
    for (int i = 0; i < determined.length; i++) {
      if ((reached & (1 << i)) != 0) {
        reached |= determined[i] & within;
      }
    }
    return reached == some ? some : reach(reached, within);
  }
}
