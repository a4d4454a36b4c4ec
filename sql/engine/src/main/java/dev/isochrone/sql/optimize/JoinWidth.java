package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.JoinConditions;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Helps the planner to choose a join order. It finds the beginnings of an order that multiply rows
 * without need, and gives them a penalty. It uses no estimates of the number of rows. The
 * <b>inputs</b> are the tables or subplans to join, and a slot is a column of an input.
 *
 * <p>An input <b>determines</b> another one if the conditions give each of its rows at most one
 * partner there. The <b>width</b> of some inputs is the least number of them that determine the
 * rest, so their join has at most n^width rows. For example, customers and suppliers of the same
 * country have width 2. With the orders that name both, they have width 1.
 *
 * <p>If no input determines all others by unique keys, a column also counts as a key if its values
 * rarely repeat in the table's sample.
 */
final class JoinWidth {
  static final int INPUTS_MAX = 16;

  /**
   * The limits, tried in turn, for how often a value may repeat in a column that counts as a key
   * ({@link Estimates#repeats}). The first limit that gives all inputs the width 1 is used.
   */
  private static final List<Integer> REPEATS_MAX = List.of(4, 16, 64);

  /** Gives no order a penalty. */
  static final JoinWidth UNKNOWN = new JoinWidth(List.of(), Set.of());

  /** The positions of two inputs that a condition relates. */
  private record Link(int from, int to) {}

  private final List<List<ValueSlot>> outputs;

  /** For each input, a bit for each one that it determines directly. */
  private final int[] determined;

  /** The width of all inputs together. */
  private final int whole;

  private JoinWidth(List<List<ValueSlot>> outputs, Set<Link> determining) {
    this.outputs = outputs;
    this.determined = new int[outputs.size()];
    determining.forEach(link -> determined[link.from()] |= 1 << link.to());
    this.whole = width((1 << determined.length) - 1);
  }

  static JoinWidth of(
      List<Node> inputs, List<Scalar> conditions, IndexChoice indexes, Estimates estimates) {
    int count = inputs.size();
    // Without a cycle of conditions, no order that follows the conditions is wider than the whole.
    // A cycle needs at least three inputs, and connecting all inputs with a cycle takes at least as
    // many conditions as inputs.
    if (count < 3 || count > INPUTS_MAX || conditions.size() < count) {
      return UNKNOWN; // Only a cycle of conditions leaves a choice.
    }
    List<List<ValueSlot>> outputs = inputs.stream().map(Node::outputs).toList();
    Map<Integer, List<Scalar>> byInputs =
        conditions.stream()
            .collect(Collectors.groupingBy(each -> bitsOf(outputs, Scalars.slots(each))));
    Map<Link, List<Scalar>> links = new HashMap<>();
    Set<Link> unique = new HashSet<>();
    // For each ordered pair of inputs with a condition between them, "links" gets the join keys on
    // the side "to". The pair is also in "unique" if "from" determines "to": the conditions between
    // the two, together with those on "to" alone, leave at most one row of "to".
    for (int from = 0; from < count; from++) {
      for (int to = 0; to < count; to++) {
        List<Scalar> between = byInputs.get((1 << from) | (1 << to));
        List<Scalar> local = byInputs.getOrDefault(1 << to, List.of());
        if (from != to && between != null) {
          links.put(new Link(from, to), JoinConditions.of(between, outputs.get(to)).keys());
          if (JoinLink.isOneRow(inputs.get(to), Cursors.concat(local, between), indexes)) {
            unique.add(new Link(from, to));
          }
        }
      }
    }
    JoinWidth byKeys = new JoinWidth(outputs, unique);
    // The samples are not needed if unique keys already give the width 1. Nor are they needed if
    // fewer pairs are related than there are inputs, which is too few to connect them all with a
    // cycle. "links" has each pair in both directions, hence the factor 2.
    if (byKeys.whole == 1 || links.size() < 2 * count) {
      return byKeys;
    }
    for (int repeatsMax : REPEATS_MAX) {
      links.forEach((link, keys) -> {
        Node node = inputs.get(link.to());
        if (keys.stream().anyMatch(key -> estimates.repeats(node, key) <= repeatsMax)) {
          unique.add(link);
        }
      });
      JoinWidth bySamples = new JoinWidth(outputs, unique);
      if (bySamples.whole == 1) {
        return bySamples;
      }
    }
    return byKeys;
  }

  /** 1 if the inputs with these slots are wider than all inputs together, and otherwise 0. */
  int penalty(Set<ValueSlot> joined) {
    return penalty(bitsOf(outputs, joined));
  }

  /** Like {@code penalty(Set)}, for a set with one bit for each input. */
  int penalty(int inputs) {
    return !outputs.isEmpty() && width(inputs) > whole ? 1 : 0;
  }

  private static int bitsOf(List<List<ValueSlot>> outputs, Set<ValueSlot> slots) {
    return IntStream.range(0, outputs.size())
        .filter(i -> !Collections.disjoint(slots, outputs.get(i)))
        .map(i -> 1 << i)
        .sum();
  }

  /** Drops each input that the remaining ones determine, and counts the rest. */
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
