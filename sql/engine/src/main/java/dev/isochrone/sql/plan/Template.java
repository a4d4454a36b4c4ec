package dev.isochrone.sql.plan;

import dev.isochrone.sql.error.SqlException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A statement that is being planned with parameters in the places of literals, so that statements
 * with other values can share its plan. For example, {@code WHERE id = 7} is planned as {@code
 * WHERE id = $1}.
 *
 * <p>The planner still looks at the present values. It notes here how the plan depends on them. It
 * <b>pins</b> a parameter that must keep its value; the statement is then planned again with that
 * literal in place. Or it <b>assumes</b> a test that other values must pass to use the plan.
 */
public final class Template {
  private final List<String> values;
  private final Set<Integer> pinned = new HashSet<>();
  private final List<Predicate<Execution>> assumptions = new ArrayList<>();

  /** Takes the text of each parameter's literal. */
  public Template(List<String> values) {
    this.values = values;
  }

  /**
   * The parameters with which a scalar can be evaluated.
   *
   * @throws SqlException if a literal is not of its parameter's type
   */
  public @Nullable Object[] parametersOf(Scalar scalar, Context context) {
    Object[] parameters = new Object[values.size()];
    for (Scalar.Parameter each : parametersIn(scalar)) {
      parameters[each.index()] = each.type().parse(values.get(each.index()), context);
    }
    return parameters;
  }

  /** Notes that a good plan needs the literals themselves in a scalar. */
  public void pin(Scalar scalar) {
    parametersIn(scalar).forEach(parameter -> pinned.add(parameter.index()));
  }

  /** Notes that the plan is good only for parameters that pass a thread-safe test. */
  public void assume(Predicate<Execution> test) {
    assumptions.add(test);
  }

  public boolean isPinned(int parameter) {
    return pinned.contains(parameter);
  }

  public List<Predicate<Execution>> assumptions() {
    return List.copyOf(assumptions);
  }

  private static List<Scalar.Parameter> parametersIn(Scalar scalar) {
    return Scalars.parts(scalar)
        .filter(Scalar.Parameter.class::isInstance)
        .map(Scalar.Parameter.class::cast)
        .toList();
  }
}
