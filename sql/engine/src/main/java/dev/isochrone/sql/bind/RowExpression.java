package dev.isochrone.sql.bind;

import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ScalarText;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Environment;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An expression over the columns of one row. Immutable. */
public final class RowExpression {
  private static final Object[] NO_PARAMETERS = {};

  private final Scalar scalar;
  private final List<ValueSlot> slots;
  private final int slotCount;
  private final String text;
  private final String prettyText;

  RowExpression(Scalar scalar, List<ValueSlot> slots, int slotCount, Environment environment) {
    this.scalar = scalar;
    this.slots = slots;
    this.slotCount = slotCount;
    this.text =
        new ScalarText(environment, /* isPretty= */ false, /* isQualified= */ false).of(scalar);
    this.prettyText =
        new ScalarText(environment, /* isPretty= */ true, /* isQualified= */ false).of(scalar);
  }

  public @Nullable Object evaluate(@Nullable Object[] row, Context context) {
    Execution run = new Execution(context, NO_PARAMETERS, slotCount);
    run.load(slots, row);
    return scalar.evaluate(run);
  }

  /** The text as {@code pg_get_expr} prints it. It binds to an equal expression. */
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
