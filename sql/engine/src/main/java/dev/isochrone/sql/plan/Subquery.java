package dev.isochrone.sql.plan;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A query as a value. It runs once, unless it is correlated: it reads columns of the query around
 * it, and so runs for each of that query's rows.
 *
 * @param value the only column of the plan. Its slot is unique in the statement, so it also
 *     identifies the subquery
 * @param outerSlots the columns of the surrounding queries that the plan reads
 */
public record Subquery(
    Kind kind, Node plan, ValueSlot value, Set<ValueSlot> outerSlots, boolean isVolatile)
    implements Scalar {
  public static Subquery of(Kind kind, Node plan, ValueSlot value) {
    Set<ValueSlot> outerSlots = plan.outerSlots();
    return new Subquery(kind, plan, value, outerSlots, !outerSlots.isEmpty() && plan.isVolatile());
  }

  public enum Kind {
    SCALAR,
    EXISTS,
    ARRAY
  }

  @Override
  public Type type() {
    return switch (kind) {
      case SCALAR -> value.type();
      case EXISTS -> Types.BOOL;
      case ARRAY -> value.type().array();
    };
  }

  @Override
  public @Nullable Object evaluate(Execution run) {
    return outerSlots.isEmpty()
        ? run.once(this, () -> Optional.ofNullable(compute(run))).orElse(null)
        : compute(run);
  }

  private @Nullable Object compute(Execution run) {
    Node.Cursor rows = plan.open(run);
    if (kind == Kind.EXISTS) {
      return rows.next();
    }
    if (kind == Kind.SCALAR) {
      Object only = rows.next() ? value.evaluate(run) : null;
      if (rows.next()) {
        throw SqlState.CARDINALITY_VIOLATION.error(
            "more than one row returned by a subquery used as an expression");
      }
      return only;
    }
    Memory.Account memory = run.memory().open(this);
    List<@Nullable Object> elements = new ArrayList<>();
    while (rows.next()) {
      Object element = value.evaluate(run);
      memory.add(Long.BYTES + Memory.sizeOf(element));
      elements.add(element);
    }
    return new SqlArray(elements, 1);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Subquery that && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }
}
