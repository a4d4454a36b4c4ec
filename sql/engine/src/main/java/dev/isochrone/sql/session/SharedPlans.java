package dev.isochrone.sql.session;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Costs;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Template;
import dev.isochrone.sql.syntax.Literals;
import dev.isochrone.sql.syntax.Parsed;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.syntax.Write;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Gives a session the plans of its node's {@link PlanCache}. Texts that differ only in their
 * literals have the same <b>shape</b>, and can share a plan that has parameters in place of those
 * literals. With a cached plan, a text must mean exactly what it would mean if it were planned
 * anew.
 *
 * <pre>
 *   use of a shape  the statement runs with  the cache gets
 *   first           its own plan             the shape
 *   second          its own plan             a plan whose parameters replace the plain values
 *   later           the cached plan
 * </pre>
 *
 * <p>For example, {@code WHERE state = 'new' AND id = 7 LIMIT 21} is cached as {@code WHERE state =
 * $1 AND id = $2 LIMIT 21}. If a partial index names the state, the planner <b>pins</b> {@code
 * 'new'}: it stays a literal, and each state gets its own plan. If the order of a join depends on
 * the state, rare and common states get different plans.
 */
record SharedPlans(SessionContext context, PreparedStatements statements, int pid) {
  static final String MODE = "plan_cache_mode";
  static final String CUSTOM = "force_custom_plan";

  /** Longer texts are rarely repeated, and their plans are large. */
  static final int CHARACTERS_MAX = 64 << 10;

  /** Empty unless the text is one query or write, whose literals may become parameters. */
  Optional<Literals> literalsOf(String text) {
    return isCacheable(text) ? Literals.of(text) : Optional.empty();
  }

  private boolean isCacheable(String text) {
    return text.length() <= CHARACTERS_MAX && !context.setting(MODE).equals(Optional.of(CUSTOM));
  }

  /**
   * Returns a statement with a cached plan, or else the planner's.
   *
   * <p>A shape can have several plans. A plan serves this text if it has not expired, is still
   * current for the session's schema and settings, has the same values in all literals that it has
   * not replaced, and its assumptions hold for the other values. If no plan serves, the unexpired
   * ones stay in the cache, and a new one joins them.
   */
  Prepared get(Literals literals, List<Integer> parameterOids, Supplier<Prepared> planner) {
    if (!isCacheable(literals.text())) {
      return planner.get();
    }
    PlanCache cache = context.engine().plans();
    Prepared.Basis basis = statements.basis();
    PlanCache.Key key = keyOf(literals.shape(), parameterOids, basis);
    Optional<List<CachedPlan>> known = cache.find(key);
    List<CachedPlan> kept = new ArrayList<>();
    for (CachedPlan plan : known.orElse(List.of())) {
      if (!plan.expiry().isExpired()) {
        Optional<Prepared> found =
            plan.prepared().isCurrent(basis) ? plan.use(literals, context) : Optional.empty();
        if (found.isPresent()) {
          // Planning checks privileges, so a cached plan must repeat those checks.
          context.authority().repeat(plan.checks());
          return found.get();
        }
        kept.add(plan);
      }
    }
    // Caches nothing at the first use of a shape, for which `find` is empty and has just noted the
    // shape, nor if the shape has no room for another plan.
    if (known.isEmpty() || kept.size() == PlanCache.PLANS_PER_SHAPE_MAX) {
      return planner.get();
    }
    long clockUses = context.clockUses();
    CachedPlan exact = plan(literals, new TreeSet<>(), List::of, planner);
    Statement statement = exact.prepared().statement().orElse(null);
    // If planning has read the clock, a literal such as 'now' has become a constant, and the plan
    // can't be shared.
    if ((statement instanceof Query || statement instanceof Write)
        && context.clockUses() == clockUses) {
      cache.add(key, kept, generalize(exact, literals.findReplaceable()));
    }
    return exact.prepared().copy(literals.text(), new Object[0]);
  }

  /**
   * The key for the cache. A schema with temporary tables or uncommitted DDL has a negative
   * version, and plans for it belong to this session alone.
   */
  private PlanCache.Key keyOf(String shape, List<Integer> parameterOids, Prepared.Basis basis) {
    return new PlanCache.Key(
        shape,
        parameterOids,
        context.store().access().caller(),
        context.user(),
        basis.roles(),
        basis.schema().database().oid(),
        basis.schema().stored().version() < 0 ? pid : 0,
        basis.searchPath(),
        context.timeZone(),
        context.styles(),
        Costs.avoidsScans(context));
  }

  /** Runs a planner, and records its checks of privileges for later users of the plan. */
  private CachedPlan plan(
      Literals literals,
      SortedSet<Integer> replaced,
      Supplier<List<Predicate<Execution>>> assumptions,
      Supplier<Prepared> planner) {
    TimeLimit expiry = TimeLimit.in(Samples.AGE_MAX, context.engine().ticker());
    return context
        .authority()
        .record(checks ->
            new CachedPlan(planner.get(), literals, replaced, assumptions.get(), checks, expiry));
  }

  /**
   * Plans a statement again, with parameters for as many literals as possible. If some must stay
   * literals, it plans once more without replacing those.
   *
   * @param numbers the positions of the literals to replace, among all literals of the text
   */
  private CachedPlan generalize(CachedPlan exact, SortedSet<Integer> numbers) {
    if (numbers.isEmpty()) {
      return exact;
    }
    Literals literals = exact.literals();
    Template template = new Template(numbers.stream().map(literals::value).toList());
    CachedPlan general;
    try {
      general =
          context.planning(
              Optional.of(template),
              () -> plan(literals, numbers, template::assumptions, () -> replace(exact, numbers)));
    } catch (SqlException e) {
      context.checkCancelled();
      return exact; // For example, GROUP BY has a subquery that must equal another one.
    }
    SortedSet<Integer> free = new TreeSet<>();
    int parameter = 0;
    for (int number : numbers) {
      // An interval stays a literal. The fields of its type, such as DAY, say how to read the
      // literal, and a parameter lacks them.
      Type type = general.prepared().parameterTypes().get(parameter);
      if (!template.isPinned(parameter++) && !type.contains(part -> part.is(Types.INTERVAL))) {
        free.add(number);
      }
    }
    return free.size() == numbers.size() ? general : generalize(exact, free);
  }

  private Prepared replace(CachedPlan exact, SortedSet<Integer> numbers) {
    String text = exact.literals().replace(numbers);
    Parsed parsed = statements.parse(text);
    return statements.plan(
        text,
        Optional.of(
            new Parsed(
                parsed.statement(),
                parsed.text(),
                exact.prepared().parsed().shape(),
                parsed.asOf())),
        numbers.stream().map(number -> typeOf(exact.literals().form(number))).toList());
  }

  private static Type typeOf(Literals.Form form) {
    return switch (form) {
      case STRING -> Types.UNKNOWN;
      case INTEGER -> Types.INT4;
      case BIGINT -> Types.INT8;
      case NUMERIC, OTHER -> Types.NUMERIC;
    };
  }
}
