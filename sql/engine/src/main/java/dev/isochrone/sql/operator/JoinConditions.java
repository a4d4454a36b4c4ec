package dev.isochrone.sql.operator;

import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The conditions on the rows of an inner node, divided for a hash table.
 *
 * @param local those that read no outer slot
 * @param keys values of the node's rows, which must equal the {@code values} of the outer row
 */
public record JoinConditions(
    List<Scalar> local, List<Scalar> keys, List<Scalar> values, List<Scalar> rest) {
  public static JoinConditions of(List<Scalar> conditions, Collection<ValueSlot> outputs) {
    Set<ValueSlot> own = Set.copyOf(outputs);
    var divided =
        new JoinConditions(
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Scalar condition : conditions) {
      if (own.containsAll(Scalars.slots(condition))) {
        divided.local.add(condition);
      } else if (!divided.addKey(condition, own)) {
        divided.rest.add(condition);
      }
    }
    return divided;
  }

  private boolean addKey(Scalar condition, Set<ValueSlot> own) {
    if (!(condition instanceof Scalar.Call call)
        || !call.routine().name().equals("=")
        || condition.isVolatile()) {
      return false;
    }
    for (int side = 0; side < 2; side++) {
      Scalar key = condition.operands().get(side);
      Scalar value = condition.operands().get(1 - side);
      if (Scalars.readsAny(key, own)
          && own.containsAll(Scalars.slots(key))
          && !Scalars.readsAny(value, own)) {
        keys.add(key);
        values.add(value);
        return true;
      }
    }
    return false;
  }
}
