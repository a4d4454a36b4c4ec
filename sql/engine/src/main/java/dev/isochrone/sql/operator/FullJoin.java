package dev.isochrone.sql.operator;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Implements {@code FULL JOIN}, which also keeps the rows of both sides that have no partner. It
 * hashes the right side, runs a left join, and then returns the right rows that no left row has
 * matched.
 *
 * <p>A cursor returns no row objects. Each step writes the current row's values into <b>slots</b>
 * of the {@code Execution}, where expressions read them.
 *
 * @param right its {@code keys} are the hashed expressions over a right row, and its {@code values}
 *     those over a left row that must equal them
 * @param scalars the conditions that a pair with equal keys must also meet
 * @param position a slot for the number of each right row, by which the matched rows are noted
 */
public record FullJoin(Node left, Probe right, List<Scalar> scalars, ValueSlot position)
    implements Node {
  @Override
  public Cursor open(Execution run) {
    HashTable table = build(run);
    BitSet matched = new BitSet();
    Cursor lefts =
        new OuterRows(left.open(run), left, right.values(), () -> Optional.of(table), run);
    Cursor joined =
        Cursors.flatten(() ->
            lefts.next() ? Join.orNulls(partners(table, matched, run), table.slots(), run) : null);
    List<ValueSlot> leftSlots = left.outputs();
    return Cursors.chain(
        joined,
        () ->
            Cursors.where(
                table.all(run),
                () -> {
                  run.clear(leftSlots);
                  return !matched.get(position(run));
                }));
  }

  private HashTable build(Execution run) {
    Memory.Account memory = run.memory().open(this);
    PrimitiveIterator.OfLong positions = LongStream.range(0, Long.MAX_VALUE).iterator();
    Cursor numbered =
        Cursors.where(
            right.input().open(run),
            () -> {
              run.set(position, positions.next());
              return true;
            });
    return HashTable.build(
        numbered, Cursors.concat(right.outputs(), List.of(position)), right.keys(), run, memory);
  }

  private Cursor partners(HashTable table, BitSet matched, Execution run) {
    return Cursors.where(
        table.find(right.values(), run),
        () -> {
          boolean isPartner = run.holds(scalars);
          if (isPartner) {
            matched.set(position(run));
          }
          return isPartner;
        });
  }

  private int position(Execution run) {
    return Math.toIntExact((Long) requireNonNull(position.evaluate(run)));
  }

  @Override
  public List<ValueSlot> outputs() {
    return Cursors.concat(left.outputs(), right.outputs());
  }

  @Override
  public Set<ValueSlot> readSlots() {
    return Scalars.slots(scalars());
  }

  @Override
  public List<Node> inputs() {
    return List.of(left, right);
  }

  @Override
  public Node withInputs(List<Node> inputs) {
    return new FullJoin(inputs.get(0), (Probe) inputs.get(1), scalars, position);
  }

  @Override
  public String describe(ScalarText text) {
    return "Full join on " + text.ofAll(scalars);
  }
}
