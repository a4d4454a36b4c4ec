package dev.isochrone.sql.plan;

import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.type.Type;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and rewrites scalars, the expressions of a plan. A scalar reads its input from {@code
 * ValueSlot}s, variables that hold for example the columns of the present row. Its <b>parts</b> are
 * the scalar itself and its operands at any depth. A <b>run</b> is one execution of the plan.
 */
public final class Scalars {
  private Scalars() {}

  /** The slots that scalars read, also in their subqueries. */
  public static Set<ValueSlot> slots(Collection<? extends Scalar> scalars) {
    Set<ValueSlot> slots = new LinkedHashSet<>();
    scalars.forEach(scalar -> addSlots(scalar, slots));
    return slots;
  }

  public static Set<ValueSlot> slots(Scalar scalar) {
    return slots(List.of(scalar));
  }

  private static void addSlots(Scalar scalar, Set<ValueSlot> slots) {
    scalar.operands().forEach(operand -> addSlots(operand, slots));
    if (scalar instanceof ValueSlot slot) {
      slots.add(slot);
    } else if (scalar instanceof Subquery subquery) {
      slots.addAll(subquery.outerSlots());
    } else if (scalar instanceof Scalar.Let let) {
      slots.remove(let.slot());
    }
  }

  public static boolean readsAny(Scalar scalar, Collection<ValueSlot> slots) {
    return slots(scalar).stream().anyMatch(slots::contains);
  }

  /** Whether a scalar has one value throughout a run. */
  public static boolean isFixed(Scalar scalar) {
    return slots(scalar).isEmpty() && !scalar.isVolatile();
  }

  /** A scalar and all its parts, outside subqueries. */
  public static Stream<Scalar> parts(Scalar scalar) {
    return Streams.stream(Traverser.forTree(Scalar::operands).depthFirstPreOrder(scalar));
  }

  public static boolean hasSubquery(Scalar scalar) {
    return parts(scalar).anyMatch(Subquery.class::isInstance);
  }

  /** Whether it has at most so many parts. It does not look at the others. */
  public static boolean isWithin(Scalar scalar, long partsMax) {
    return parts(scalar).limit(partsMax + 1).count() <= partsMax;
  }

  /** Replaces the largest parts that are keys of the map, outside subqueries. */
  public static Scalar replace(
      Scalar scalar, Map<? extends Scalar, ? extends Scalar> replacements) {
    Scalar replacement = replacements.get(scalar);
    if (replacement != null) {
      return replacement;
    }
    return scalar.operands().isEmpty()
        ? scalar
        : scalar.withOperands(
            scalar.operands().stream().map(operand -> replace(operand, replacements)).toList());
  }

  /** The conditions that {@code AND} joins. */
  public static List<Scalar> conjuncts(Scalar condition) {
    return condition instanceof Scalar.Special special && special.form() == Form.AND
        ? special.operands().stream().flatMap(operand -> conjuncts(operand).stream()).toList()
        : List.of(condition);
  }

  /** Compares values of a type, with nulls last. */
  public static int compare(Type type, @Nullable Object left, @Nullable Object right) {
    return (left == null || right == null)
        ? Boolean.compare(left == null, right == null)
        : type.compare(left, right);
  }

  /** A key for a hash table that is equal for rows that are not distinct. */
  public static List<@Nullable Object> hashKey(
      List<? extends Scalar> columns, @Nullable Object[] row) {
    Object[] key = new Object[columns.size()];
    for (int i = 0; i < key.length; i++) {
      Object value = row[i];
      key[i] = value == null ? null : columns.get(i).type().hashKey(value);
    }
    return new HashKey(key);
  }

  /** A list that compares and hashes itself without iterators. */
  private static final class HashKey extends AbstractList<@Nullable Object> {
    private final @Nullable Object[] values;

    HashKey(@Nullable Object[] values) {
      this.values = values;
    }

    @Override
    public @Nullable Object get(int position) {
      return values[position];
    }

    @Override
    public int size() {
      return values.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof HashKey key ? Arrays.equals(values, key.values) : super.equals(other);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(values);
    }
  }

  /** The scalar below the conversions that leave its value the same. */
  public static Scalar withoutRelabels(Scalar scalar) {
    return scalar instanceof Scalar.Conversion conversion && conversion.cast().isRelabel()
        ? withoutRelabels(conversion.operand())
        : scalar;
  }

  /** The subqueries in scalars, without those in other subqueries. */
  public static Stream<Subquery> subqueries(Collection<? extends Scalar> scalars) {
    return scalars.stream()
        .flatMap(Scalars::parts)
        .filter(Subquery.class::isInstance)
        .map(Subquery.class::cast);
  }

  /** Whether a subquery in it runs for each row. */
  public static boolean isCorrelated(Scalar scalar) {
    return subqueries(List.of(scalar)).anyMatch(subquery -> !subquery.outerSlots().isEmpty());
  }
}
