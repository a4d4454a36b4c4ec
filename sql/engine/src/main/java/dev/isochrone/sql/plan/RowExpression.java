package dev.isochrone.sql.plan;

import com.google.common.collect.Maps;
import dev.isochrone.sql.schema.Formula;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A bound expression over the columns of one row, such as a default, a check, or a key of an index.
 * Immutable.
 *
 * <p>Expressions read their inputs from <b>slots</b>, numbered places in an array of values. {@code
 * slots} has the slot of each column of the row, and {@code slotCount} is the size of that array.
 */
public class RowExpression implements Formula {
  private static final Object[] NO_PARAMETERS = {};

  private final Scalar scalar;
  private final List<ValueSlot> slots;
  private final int slotCount;
  private final String text;
  private final String prettyText;

  public RowExpression(
      Scalar scalar, List<ValueSlot> slots, int slotCount, Environment environment) {
    this.scalar = scalar;
    this.slots = slots;
    this.slotCount = slotCount;
    this.text =
        new ScalarText(environment, /* isPretty= */ false, /* isQualified= */ false).of(scalar);
    this.prettyText =
        new ScalarText(environment, /* isPretty= */ true, /* isQualified= */ false).of(scalar);
  }

  /** A copy, for a subclass that evaluates it in another context. */
  protected RowExpression(RowExpression original) {
    this.scalar = original.scalar;
    this.slots = original.slots;
    this.slotCount = original.slotCount;
    this.text = original.text;
    this.prettyText = original.prettyText;
  }

  public @Nullable Object evaluate(@Nullable Object[] row, Context context) {
    Execution run = new Execution(context, NO_PARAMETERS, slotCount);
    run.load(slots, row);
    return scalar.evaluate(run);
  }

  @Override
  public @Nullable Object valueOf(@Nullable Object[] row, Runnable checkCancelled) {
    return evaluate(row, new FixedContext(checkCancelled));
  }

  @Override
  public Type type() {
    return scalar.type();
  }

  public Scalar scalar() {
    return scalar;
  }

  /** The same expression over other slots for the columns. */
  Scalar over(List<ValueSlot> others) {
    return Scalars.replace(
        scalar, Maps.toMap(Scalars.slots(scalar), slot -> others.get(slots.indexOf(slot))));
  }

  @Override
  public String text(boolean isPretty) {
    return isPretty ? prettyText : text;
  }

  /** The positions of the columns that it reads. */
  public SortedSet<Integer> columns() {
    return Scalars.slots(scalar).stream()
        .map(slots::indexOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public boolean isVolatile() {
    return scalar.isVolatile();
  }
}
