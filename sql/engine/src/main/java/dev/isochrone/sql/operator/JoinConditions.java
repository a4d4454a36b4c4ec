package dev.isochrone.sql.operator;

import com.google.common.collect.Lists;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The conditions on the rows of a join's inner side, divided for a hash table. For the inner table
 * {@code b}, {@code b.x > 0} is local, {@code b.id = a.ref} gives the key {@code b.id} and the
 * value {@code a.ref}, and {@code b.y < a.y} belongs to the rest.
 *
 * <p>The methods call the slots of the inner side {@code own}. All other slots are outer ones.
 *
 * @param local the conditions that read no outer slot
 * @param keys expressions over the inner row, which must equal the {@code values} of the outer row
 * @param rest the conditions that must be tested for each pair of rows
 */
public record JoinConditions(
    List<Scalar> local, List<Scalar> keys, List<Scalar> values, List<Scalar> rest) {
  /**
   * Limits the branches of an {@code OR}, because each may need a hash table, and repeats the
   * conditions of all earlier branches.
   */
  private static final int BRANCHES_MAX = 100;

  public static JoinConditions of(List<Scalar> conditions, Collection<ValueSlot> outputs) {
    Set<ValueSlot> own = Set.copyOf(outputs);
    var divided =
        new JoinConditions(
            new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Scalar condition : conditions) {
      if (own.containsAll(Scalars.slots(condition))) {
        divided.local.add(condition);
      } else if (!isEquality(condition) || !divided.addKey(condition.operands(), own)) {
        divided.rest.add(condition);
      }
    }
    return divided;
  }

  /**
   * Divides conditions like {@code of}, and also makes keys of {@code IS NOT DISTINCT FROM}. It
   * wraps both sides of that in rows, in which nulls are equal.
   */
  static JoinConditions withNullKeys(List<Scalar> conditions, Collection<ValueSlot> own) {
    JoinConditions divided = of(conditions, own);
    divided.rest.removeIf(condition ->
        Form.NOT.isOf(condition)
            && Form.IS_DISTINCT.isOf(condition.operands().get(0))
            && divided.addKey(
                Lists.transform(condition.operands().get(0).operands(), JoinConditions::asRow),
                own));
    return divided;
  }

  /**
   * Splits a join by {@code OR} into branches that can each be searched by keys, and returns the
   * conditions of each branch. A branch excludes the earlier ones, so no pair of rows is found
   * twice: {@code p OR q} gives {@code p}, and {@code q AND NOT coalesce(p, false)}.
   *
   * <p>It splits the first {@code OR} that has a branch with keys, no branch that would test all
   * pairs, and at most {@code BRANCHES_MAX} branches. It returns no branches if there is no such
   * {@code OR}. Nor does it if any condition is volatile, because the branches repeat conditions,
   * and a repetition could have another result.
   */
  public static List<List<Scalar>> branches(List<Scalar> conditions, Collection<ValueSlot> own) {
    for (Scalar or : of(conditions, own).rest) {
      List<Scalar> parts = flatten(Form.OR, or);
      List<JoinConditions> all =
          parts.stream().map(part -> withNullKeys(flatten(Form.AND, part), own)).toList();
      if (parts.size() > 1
          && parts.size() <= BRANCHES_MAX
          && conditions.stream().noneMatch(Scalar::isVolatile)
          && all.stream().anyMatch(part -> part.hasKeys(own))
          && all.stream().noneMatch(part -> part.testsAllPairs(own))) {
        List<List<Scalar>> branches = new ArrayList<>();
        List<Scalar> before = new ArrayList<>(conditions);
        before.remove(or);
        for (Scalar part : parts) {
          branches.add(Cursors.concat(before, flatten(Form.AND, part)));
          Scalar isMet =
              Form.COALESCE.of(Types.BOOL, List.of(part, new Scalar.Constant(Types.BOOL, false)));
          before.add(Form.NOT.of(Types.BOOL, List.of(isMet)));
        }
        return branches;
      }
    }
    return List.of();
  }

  /**
   * Whether the partners of an outer row can be looked up: by an equality, or by the elements of an
   * array, as in {@code b.id = ANY (a.refs)}.
   */
  private boolean hasKeys(Collection<ValueSlot> own) {
    return !keys.isEmpty() || rest.stream().anyMatch(each -> isInOuterArray(each, own));
  }

  /**
   * Whether there is no key, but a condition on both sides, which each pair of rows must be tested
   * for. A condition on only one side needs no such test.
   */
  private boolean testsAllPairs(Collection<ValueSlot> own) {
    return !hasKeys(own) && rest.stream().anyMatch(each -> Scalars.readsAny(each, own));
  }

  private static List<Scalar> flatten(Form junction, Scalar condition) {
    return junction.isOf(condition)
        ? condition.operands().stream().flatMap(each -> flatten(junction, each).stream()).toList()
        : List.of(condition);
  }

  private static Scalar asRow(Scalar value) {
    return Form.ROW.of(Types.record(List.of(new Type.Field("f1", value.type()))), List.of(value));
  }

  /** Whether a condition asks for a value of these slots in an array of the outer row. */
  public static boolean isInOuterArray(Scalar condition, Collection<ValueSlot> own) {
    return condition instanceof Quantified each
        && !each.isAll()
        && !each.isFixed()
        && each.operator().name().equals("=")
        && isKey(each.left(), each.array(), own);
  }

  private static boolean isEquality(Scalar condition) {
    return condition instanceof Scalar.Call call && call.routine().name().equals("=");
  }

  private boolean addKey(List<Scalar> sides, Collection<ValueSlot> own) {
    for (int side = 0; side < 2; side++) {
      if (isKey(sides.get(side), sides.get(1 - side), own)) {
        keys.add(sides.get(side));
        values.add(sides.get(1 - side));
        return true;
      }
    }
    return false;
  }

  /**
   * Whether {@code key} reads only the inner row, {@code value} doesn't read it, and neither is
   * volatile.
   */
  private static boolean isKey(Scalar key, Scalar value, Collection<ValueSlot> own) {
    return Scalars.readsAny(key, own)
        && own.containsAll(Scalars.slots(key))
        && !Scalars.readsAny(value, own)
        && !key.isVolatile()
        && !value.isVolatile();
  }
}
