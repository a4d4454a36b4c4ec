package dev.isochrone.sql.optimize;

import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Filter;
import dev.isochrone.sql.operator.Join;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The inputs of inner joins and the conditions among them, as {@link JoinSearch} needs them. It
 * estimates each input, and finds the branches: groups of tables that are worth joining first, and
 * hashing as a whole. A set of inputs is an {@code int} with one bit for each input.
 */
final class JoinGraph {
  /** A branch takes a table only if that leaves at most this share of its rows. */
  private static final double SHARE_MAX = 0.5;

  /**
   * What one step of the search joins: an input, or a <b>branch</b>. A branch is a table, joined
   * along unique keys to the tables that filter it, such as the suppliers of one country. It is
   * hashed as a whole.
   *
   * @param root the bit of its first input
   * @param inputs the bits of all its inputs
   * @param met the positions of the conditions that it has tested, or made redundant
   * @param rows how many rows it returns
   * @param share the part of its first input's rows that remains
   * @param read how many rows it reads
   * @param cost of reading it once
   */
  record Part(
      Node node,
      int root,
      int inputs,
      BitSet met,
      double rows,
      double share,
      double read,
      double cost) {
    boolean isBranch() {
      return inputs != root;
    }
  }

  private final IndexChoice indexes;
  private final Estimates estimates;
  private final List<Scalar> conditions;

  /** For each output of an input, the bit of that input. */
  private final Map<ValueSlot, Integer> bits = new HashMap<>();

  private final List<Part> inputs = new ArrayList<>();

  /** The inputs that each condition reads. */
  private final int[] needs;

  JoinGraph(IndexChoice indexes, Estimates estimates, List<Node> nodes, List<Scalar> conditions) {
    this.indexes = indexes;
    this.estimates = estimates;
    this.conditions = conditions;
    for (int i = 0; i < nodes.size(); i++) {
      for (ValueSlot slot : nodes.get(i).outputs()) {
        bits.put(slot, 1 << i);
      }
    }
    this.needs = conditions.stream().mapToInt(this::inputsOf).toArray();
    nodes.forEach(node -> inputs.add(single(node, 1 << inputs.size())));
  }

  List<Part> inputs() {
    return inputs;
  }

  /**
   * The inputs that a scalar reads. A slot of an outer query sets all bits, so that no set of
   * inputs can test its condition.
   */
  private int inputsOf(Scalar scalar) {
    return Scalars.slots(scalar).stream()
        .mapToInt(slot -> bits.getOrDefault(slot, -1))
        .reduce(0, (some, more) -> some | more);
  }

  /** The positions of the conditions that read only these inputs. */
  BitSet within(int some) {
    BitSet found = new BitSet();
    for (int i = 0; i < needs.length; i++) {
      found.set(i, needs[i] != 0 && (needs[i] & ~some) == 0);
    }
    return found;
  }

  List<Scalar> conditions(BitSet positions) {
    return positions.stream().mapToObj(conditions::get).toList();
  }

  /** Estimates one input, filtered by the conditions that read only this input. */
  private Part single(Node node, int bit) {
    List<Scalar> local = conditions(within(bit));
    double all = estimates.rows(node);
    double share = estimates.selectivity(local);
    if (!(node instanceof TableScan scan)) {
      return new Part(node, bit, bit, within(bit), all * share, share, all, all * Costs.HASHED_ROW);
    }
    boolean hasIndex = indexes.choose(scan, local).isPresent();
    double read = hasIndex ? all * share : all;
    double cost = estimates.requestCost(scan) + Math.min(all * Costs.BATCH_ROW, read * Costs.KEY);
    return new Part(node, bit, bit, within(bit), all * share, share, read, cost);
  }

  /** The largest branch that begins at each table. Branches have only tables that pass the test. */
  List<Part> branches(Predicate<TableScan> test) {
    List<Part> tables =
        inputs.stream()
            .filter(each -> each.node() instanceof TableScan scan && test.test(scan))
            .toList();
    return tables.stream()
        .map(root -> grow(root, new ArrayList<>(tables)))
        .filter(Part::isBranch)
        .toList();
  }

  /**
   * Builds the branch of a table. It adds each table in which a row of the root has at most one
   * partner, together with that table's own branch, if these filter out enough rows. It removes the
   * tables that it visits from the list.
   */
  private Part grow(Part root, List<Part> unvisited) {
    unvisited.remove(root);
    Part branch = root;
    for (Part table : List.copyOf(unvisited)) {
      Map<Integer, Scalar> implied = implied(root, table);
      List<Scalar> added = List.copyOf(implied.values());
      List<Scalar> usable =
          Cursors.concat(conditions(within(root.inputs() | table.inputs())), added);
      // The table qualifies if the recursion for an earlier table has not visited it meanwhile, an
      // equality joins it to the root, and the conditions fix a whole unique key of it.
      if (unvisited.contains(table)
          && usable.stream().anyMatch(each -> JoinLink.isKey(each, table.node().outputs()))
          && JoinLink.isOneRow(table.node(), usable, indexes)) {
        Part twig = grow(table, unvisited);
        branch = twig.share() > SHARE_MAX ? branch : join(branch, twig, implied);
      }
    }
    return branch;
  }

  /**
   * Adds a <b>twig</b> to a branch: a table that filters the root, with that table's own branch.
   * The {@code implied} equalities stand in for the conditions at their positions.
   */
  private Part join(Part branch, Part twig, Map<Integer, Scalar> implied) {
    int both = branch.inputs() | twig.inputs();
    BitSet met = within(both);
    met.or(branch.met());
    met.or(twig.met());
    implied.keySet().forEach(met::set);
    return new Part(
        new Join(
            branch.node(),
            Filter.of(twig.node(), List.copyOf(implied.values())),
            /* isOuter= */ false),
        branch.root(),
        both,
        met,
        branch.rows() * twig.share(),
        branch.share() * twig.share(),
        branch.read() + twig.read(),
        branch.cost() + twig.cost() + twig.rows() * Costs.HASHED_ROW);
  }

  /**
   * The equalities {@code from.a = to.c} that follow from {@code from.a = b AND b = to.c}, by the
   * position of the latter condition. Here {@code b} is a column of a third input. With such an
   * equality, a branch can join the two tables without that input.
   */
  private Map<Integer, Scalar> implied(Part from, Part to) {
    Map<Scalar, Scalar> equal = new HashMap<>();
    for (int i : equalities(from, to)) {
      List<Scalar> sides = conditions.get(i).operands();
      int own = inputsOf(sides.get(0)) == from.inputs() ? 0 : 1;
      equal.put(sides.get(1 - own), sides.get(own));
    }
    Map<Integer, Scalar> implied = new TreeMap<>();
    for (int i : equalities(to, from)) {
      if (conditions.get(i).operands().stream().anyMatch(equal::containsKey)) {
        implied.put(i, Scalars.replace(conditions.get(i), equal));
      }
    }
    return implied;
  }

  /**
   * The positions of the equalities between a column of {@code of} and a column of the same type in
   * a third input, which is not {@code without}.
   */
  private int[] equalities(Part of, Part without) {
    return IntStream.range(0, needs.length)
        .filter(i ->
            Integer.bitCount(needs[i]) == 2
                && (needs[i] & (of.inputs() | without.inputs())) == of.inputs())
        .filter(i ->
            Estimates.isEquality(conditions.get(i))
                && conditions.get(i).operands().get(0) instanceof ValueSlot left
                && conditions.get(i).operands().get(1) instanceof ValueSlot right
                && left.type().equals(right.type()))
        .toArray();
  }
}
