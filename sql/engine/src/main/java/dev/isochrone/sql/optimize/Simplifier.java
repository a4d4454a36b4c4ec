package dev.isochrone.sql.optimize;

import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Quantified;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalar.Constant;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.type.Types;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Removes the parts of expressions (scalars) that constants make irrelevant, as in {@code 1 / x <
 * NULL}. PostgreSQL never evaluates those, so their errors must not arise. The class calls no
 * function, because a plan outlives the settings and the time of its statement.
 */
final class Simplifier {
  private static final Constant FALSE = new Constant(Types.BOOL, false);

  private Simplifier() {}

  /** Simplifies an expression whose value is needed, so that NULL must stay distinct from false. */
  static Scalar value(Scalar scalar) {
    if (scalar.operands().isEmpty()) {
      return scalar;
    }
    Scalar own = scalar.withOperands(scalar.operands().stream().map(Simplifier::value).toList());
    // A strict operation gives NULL if any operand is NULL.
    boolean isStrict =
        (own instanceof Scalar.Conversion && own.type().domain().isEmpty())
            || (own instanceof Scalar.Call call && call.routine().isStrict());
    if (isStrict && own.operands().stream().anyMatch(Simplifier::isNull)) {
      return new Constant(own.type(), null);
    } else if (own instanceof Scalar.Let let) {
      return let(let.slot(), let.value(), let.body());
    } else if (own instanceof Scalar.Special special) {
      Scalar first = own.operands().get(0);
      return switch (special.form()) {
        case AND, OR -> junction(special.form(), own.operands());
        case NOT -> not(first);
        case IS_NULL, IS_NOT_NULL ->
            isNull(first) ? new Constant(Types.BOOL, special.form() == Form.IS_NULL) : own;
        default -> own;
      };
    }
    return own;
  }

  /** The conditions that a row must meet. For them NULL is as good as false. */
  static List<Scalar> conditions(List<Scalar> conditions) {
    Scalar all =
        junction(Form.AND, conditions.stream().map(each -> nullAsFalse(value(each))).toList());
    return all.equals(Constant.TRUE)
        ? List.of()
        : Scalars.conjuncts(all).stream().flatMap(Simplifier::withCommonParts).toList();
  }

  /**
   * Returns a condition, and before it the equalities that all alternatives of its {@code OR} have.
   * These may be keys of joins: {@code (k AND p) OR (k AND q)} also gives {@code k}.
   */
  private static Stream<Scalar> withCommonParts(Scalar condition) {
    if (!(condition instanceof Scalar.Special or) || or.form() != Form.OR) {
      return Stream.of(condition);
    }
    Set<Scalar> common = new LinkedHashSet<>(Scalars.conjuncts(or.operands().get(0)));
    or.operands()
        .forEach(alternative -> common.retainAll(new HashSet<>(Scalars.conjuncts(alternative))));
    return Stream.concat(common.stream().filter(Simplifier::cannotFail), Stream.of(condition));
  }

  /**
   * What each {@code OR} over several inputs of a join demands of one of them: {@code a.x = 1 OR
   * a.x = 2} for {@code (a.x = 1 AND b.y = 2) OR (a.x = 2 AND b.y = 1)}.
   *
   * @param own the slots that hold the columns of that input
   */
  static List<Scalar> impliedFor(List<ValueSlot> own, List<Scalar> conditions) {
    Predicate<Scalar> isLocal = each -> own.containsAll(Scalars.slots(each));
    Set<Scalar> known = new HashSet<>(conditions);
    // A part is kept if it reads only this input, and can neither fail nor have an effect, because
    // it now runs earlier and for more rows. A part that has one value for the whole run, or is a
    // condition already, would gain nothing.
    Predicate<Scalar> isUseful =
        isLocal
            .and(Restrictions::isHarmless)
            .and(each -> !Scalars.isFixed(each) && !known.contains(each));
    // An alternative without such a part becomes true. So does its whole OR, which is then dropped.
    return conditions.stream()
        .filter(each -> Form.OR.isOf(each) && !isLocal.test(each))
        .map(or ->
            junction(Form.OR, or.operands().stream().map(each -> weaken(each, isUseful)).toList()))
        .filter(each -> !each.equals(Constant.TRUE))
        .toList();
  }

  /** The {@code AND} of those parts of a condition that pass the test; true if none does. */
  private static Scalar weaken(Scalar condition, Predicate<Scalar> isKept) {
    return junction(Form.AND, Scalars.conjuncts(condition).stream().filter(isKept).toList());
  }

  /**
   * Whether a condition is an equality that raises no error, so that it may be evaluated earlier
   * than it was written. Its operands may contain columns, constants, special forms, and casts of a
   * column that leave its value the same. Any call of a function, or any other cast, might fail.
   */
  private static boolean cannotFail(Scalar condition) {
    return (Estimates.isEquality(condition)
            || (condition instanceof Quantified each && each.operator().name().equals("=")))
        && condition.operands().stream()
            .flatMap(Scalars::parts)
            .allMatch(part ->
                part instanceof ValueSlot
                    || part instanceof Constant
                    || part instanceof Scalar.Special
                    || Scalars.withoutRelabels(part) instanceof ValueSlot);
  }

  private static Scalar nullAsFalse(Scalar condition) {
    if (condition instanceof Scalar.Let let) {
      return let(let.slot(), let.value(), nullAsFalse(let.body()));
    } else if (condition instanceof Scalar.Special special && isJunction(special)) {
      return junction(
          special.form(), special.operands().stream().map(Simplifier::nullAsFalse).toList());
    }
    return isNull(condition) ? FALSE : condition;
  }

  private static Scalar not(Scalar operand) {
    return switch (operand) {
      case Constant constant ->
          new Constant(Types.BOOL, constant.value() instanceof Boolean value ? !value : null);
      case Scalar.Let let -> let(let.slot(), let.value(), not(let.body()));
      case Scalar.Special special when isJunction(special) ->
          junction(
              special.form() == Form.AND ? Form.OR : Form.AND,
              special.operands().stream().map(Simplifier::not).toList());
      default -> Form.NOT.test(operand);
    };
  }

  /**
   * Builds an {@code AND} or {@code OR} without needless constants. For {@code AND}, false is
   * decisive and true is neutral; for {@code OR} it is the other way round.
   */
  private static Scalar junction(Form form, List<Scalar> operands) {
    Constant decisive = new Constant(Types.BOOL, form == Form.OR);
    Scalar neutral = not(decisive);
    List<Scalar> rest = operands.stream().filter(operand -> !operand.equals(neutral)).toList();
    if (rest.contains(decisive)) {
      return decisive;
    } else if (rest.size() > 1 && !rest.stream().allMatch(Simplifier::isNull)) {
      return form.of(Types.BOOL, rest);
    }
    return rest.isEmpty() ? neutral : rest.get(0);
  }

  private static Scalar let(ValueSlot slot, Scalar value, Scalar body) {
    return body instanceof Constant ? body : new Scalar.Let(slot, value, body);
  }

  private static boolean isJunction(Scalar.Special special) {
    return special.form() == Form.AND || special.form() == Form.OR;
  }

  private static boolean isNull(Scalar scalar) {
    return scalar instanceof Constant constant && constant.value() == null;
  }
}
