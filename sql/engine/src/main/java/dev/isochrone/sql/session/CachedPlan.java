package dev.isochrone.sql.session;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Template;
import dev.isochrone.sql.syntax.Literals;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * A plan that statements of one <b>shape</b> share: their texts differ only in literals, as {@code
 * WHERE id = 7} and {@code WHERE id = 8} do. The plan has parameters in the place of some literals,
 * and {@code use} fills them from another text. Thread-safe.
 *
 * @param prepared the planned statement. It never runs itself; each use gets a copy
 * @param literals those of the text that was planned
 * @param replaced the numbers of the literals that are its parameters. Other texts must have the
 *     same values in the remaining places
 * @param assumptions tests that the parameters must pass for the plan to be good, for example that
 *     a value is about as common as the planned one; see {@link Template#assume}
 * @param checks the checks of privileges that planning has made. Each user of the plan must repeat
 *     them
 * @param expiry when the plan is too old, because the samples of rows that guided it are outdated
 */
record CachedPlan(
    Prepared prepared,
    Literals literals,
    SortedSet<Integer> replaced,
    List<Predicate<Execution>> assumptions,
    Authority.Checks checks,
    TimeLimit expiry) {
  String text() {
    return literals.text();
  }

  /** The statement for another text of the shape. Empty if that needs a plan of its own. */
  Optional<Prepared> use(Literals others, Context context) {
    List<Type> types = prepared.parameterTypes();
    Object[] values = new Object[replaced.size()];
    try {
      for (int number = 0, parameter = 0; number < others.count(); number++) {
        if (replaced.contains(number)) {
          values[parameter] = types.get(parameter).parse(others.value(number), context);
          parameter++;
        } else if (!others.value(number).equals(literals.value(number))) {
          return Optional.empty();
        }
      }
      for (Predicate<Execution> assumption : assumptions) {
        if (!assumption.test(new Execution(context, values, 0))) {
          return Optional.empty();
        }
      }
    } catch (SqlException e) {
      return Optional.empty(); // Its own plan reports the error, with its position.
    }
    return Optional.of(prepared.copy(others.text(), values));
  }
}
