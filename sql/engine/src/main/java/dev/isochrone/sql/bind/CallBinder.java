package dev.isochrone.sql.bind;

import dev.isochrone.sql.bind.SelectCalls.Kind;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.operator.AggregateCall;
import dev.isochrone.sql.operator.SortKey;
import dev.isochrone.sql.operator.WindowCall;
import dev.isochrone.sql.operator.WindowFunction;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.plan.Variables;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Binds calls of functions and aggregates: it finds the function that a parsed call means, and
 * returns a typed expression. It looks for a user's function first, and then for a built-in one.
 *
 * <p>An aggregate, a window function or a <b>generator</b> (a set-returning function) needs a plan
 * node of its own. Such a call is therefore collected in {@code exprs.calls()}, and the expression
 * only gets a <b>slot</b>: the place from which it reads that node's result.
 *
 * @param exprs the binder of the clause that contains the call
 */
record CallBinder(ExprBinder exprs) {
  /**
   * Functions that need the format level of {@code MORE_EXTENSIONS}. Older nodes could not compute
   * them in an index, a check, or a fragment (the part of a plan that runs at a partition).
   */
  private static final Set<String> SINCE_MORE_EXTENSIONS =
      Set.of("normalize", "is_normalized", "pgcrypto.crypt", "pgcrypto.gen_salt");

  private static final Pattern REGRESSION = Pattern.compile("corr|covar_.*|regr_.*");

  /**
   * Functions of PostgreSQL's WAL, which Isochrone lacks. A client's statement may name them,
   * because monitoring queries do so without ever reaching the call. The body of a function may
   * not. A statement is in such a body if its variables are not {@code Variables.NONE}.
   */
  private static final Set<String> OF_WAL =
      Set.of("pg_current_wal_lsn", "pg_lsn", "pg_wal_lsn_diff");

  private static final Set<String> SCHEMAS = Set.of("pg_catalog", "information_schema");
  private static final Map<String, Form> CHOICES =
      Map.of("coalesce", Form.COALESCE, "greatest", Form.GREATEST, "least", Form.LEAST);

  /** The types whose names are also functions that cast to them. */
  private static final Map<String, Type> CASTS =
      Stream.of(
              Types.BOOL,
              Types.INT2,
              Types.INT4,
              Types.INT8,
              Types.FLOAT4,
              Types.FLOAT8,
              Types.TEXT,
              Types.NAME,
              Types.OID,
              Types.REGCLASS,
              Types.DATE,
              Types.TIMESTAMPTZ,
              Types.UUID,
              Types.JSON,
              Types.JSONB)
          .collect(Collectors.toUnmodifiableMap(Type::name, type -> type));

  /**
   * Functions that no view, default, check or function may call. There they would destroy rows with
   * the rights of an unaware caller.
   */
  private static final Set<String> NEVER_STORED =
      Set.of("erase", "erase_subject", "create_subject");

  Scalar bind(Expr.Call call) {
    Optional<UserCall> own = ofUser(call);
    if (own.filter(found -> found.type().equals(Types.RECORD)).isPresent()) {
      throw SqlException.notSupported(
              "calling a function that returns record without a list of its columns")
          .withHint("Give it OUT parameters, or call it in FROM.");
    }
    return own.map(found -> found.returnsSet() ? generated(found, call.name().name()) : found)
        .orElseGet(() -> builtIn(call));
  }

  private Optional<UserCall> ofUser(Expr.Call call) {
    return new UserCallBinder(exprs, call).bind(/* isProcedure= */ false);
  }

  /**
   * Binds a call that no user's function takes. A call of an extension's function is first renamed
   * to the built-in routine that implements it. A call with {@code OVER} is a window function. Any
   * other is an aggregate, a generator or a plain function.
   */
  private Scalar builtIn(Expr.Call written) {
    Expr.Call call = exprs.binding().resolver().within(exprs.scope()).throughExtensions(written);
    String name = call.name().name();
    // A yielding function is a built-in one that a user's function of the same name hides. These
    // functions and the regression aggregates need the same format level as the listed ones.
    if (SINCE_MORE_EXTENSIONS.contains(name)
        || Routines.isYielding(name)
        || REGRESSION.matcher(name).matches()) {
      exprs.binding().resolver().requireMoreExtensions("the function " + name);
    }
    if (OF_WAL.contains(name)
        && !exprs.binding().resolver().context().variables().equals(Variables.NONE)) {
      throw SqlException.notSupported(
          "the function " + name); // So the check of a migration sees it.
    } else if (!call.name().schema().stream().allMatch(SCHEMAS::contains)) {
      throw SqlState.UNDEFINED_FUNCTION.error("function %s does not exist", call.name());
    } else if (call.over().isPresent()) {
      require(Kind.WINDOW);
      // The arguments may contain aggregates, but no further window functions or generators.
      WindowBinder windows = new WindowBinder(exprs.in("window function calls", Kind.AGGREGATE));
      WindowCall bound = windows.bind(call);
      return exprs
          .calls()
          .windowCalls()
          .computeIfAbsent(
              bound, any -> exprs.binding().slot(WindowBinder.resultType(bound), name));
    } else if (WindowFunction.named(name).isPresent()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("window function %s requires an OVER clause", name);
    } else if (exprs.binding().routines().isAggregate(name)) {
      return aggregate(call);
    }
    Scalar scalar = function(name, exprs.bind(new Arguments(call.arguments()).forBuiltIn(name)));
    requirePlain(call);
    return exprs.binding().routines().isGenerator(name) ? generated(scalar, name) : scalar;
  }

  /**
   * Registers a call of a set-returning function, and returns the slot from which expressions read
   * its results.
   */
  private Scalar generated(Scalar call, String name) {
    require(Kind.GENERATOR);
    return exprs
        .calls()
        .generators()
        .computeIfAbsent(call, any -> exprs.binding().slot(call.type(), name));
  }

  /** Binds a call in {@code FROM}, where a generator needs no slot of its own. */
  Scalar inFrom(Expr.Call call) {
    Optional<UserCall> own = ofUser(call);
    if (own.isPresent()) {
      return own.get();
    }
    String name =
        exprs.binding().resolver().within(exprs.scope()).throughExtensions(call).name().name();
    if (!exprs.binding().routines().isGenerator(name)) {
      return exprs.bind(call);
    }
    requirePlain(call);
    return function(name, exprs.bind(new Arguments(call.arguments()).forBuiltIn(name)));
  }

  /**
   * Refuses what only the call of an aggregate may have, such as {@code DISTINCT} or {@code
   * FILTER}.
   */
  static void requirePlain(Expr.Call call) {
    if (call.isStar()
        || call.isDistinct()
        || !call.orderBy().isEmpty()
        || call.filter().isPresent()) {
      throw SqlState.WRONG_OBJECT_TYPE.error("%s is not an aggregate function", call.name());
    }
  }

  private void require(Kind kind) {
    if (!exprs.allowed().contains(kind)) {
      throw kind.misplacedIn(exprs.clause());
    }
  }

  /**
   * Binds a plain function with bound arguments. Some names are no routines, but become other
   * expressions: {@code COALESCE}, {@code GREATEST}, {@code LEAST}, {@code NULLIF}, {@code
   * pg_typeof}, and the name of a type, which casts.
   *
   * <p>A function of {@code NEVER_STORED} is refused in a view, in the body of a function, which
   * has variables, and in a text that a definition stores, such as a default or a check.
   */
  private Scalar function(String name, List<Scalar> arguments) {
    Form choice = CHOICES.get(name);
    Type cast = CASTS.get(name);
    if (choice != null && !arguments.isEmpty()) {
      if (choice == Form.COALESCE) {
        exprs.calls().refuseGenerators(arguments, "COALESCE");
      }
      Type type = Coercions.common(choice.name(), arguments);
      List<Scalar> operands = exprs.coercions().implicit(arguments, type);
      // GREATEST and LEAST compare their operands. So `ordered` checks that the type has an order,
      // and `sorted` gives text its collation.
      return choice.of(
          type,
          choice == Form.COALESCE
              ? operands
              : operands.stream()
                  .map(exprs.coercions()::ordered)
                  .map(exprs.coercions()::sorted)
                  .toList());
    } else if (name.equals("nullif") && arguments.size() == 2) {
      return exprs.share(arguments.get(0), first -> nullIf(first, arguments.get(1)));
    } else if (name.equals("pg_typeof") && arguments.size() == 1) {
      return new Scalar.Constant(Types.REGTYPE, (long) arguments.get(0).type().catalogOid());
    } else if (cast != null && arguments.size() == 1) {
      return exprs.coercions().explicit(arguments.get(0), cast);
    } else if (NEVER_STORED.contains(name)
        && (exprs.scope().view().isPresent()
            || !exprs.scope().variables().equals(Variables.NONE)
            || exprs.binding().resolver().context().isForDefinitions())) {
      throw SqlException.notSupported("calling " + name + " in a view or another definition");
    }
    Scalar.Call call = resolve(name, arguments);
    Residency.addReads(exprs.binding(), call);
    return call;
  }

  Scalar.Call resolve(String name, List<Scalar> arguments) {
    return exprs
        .coercions()
        .call(exprs.binding().routines().function(name, Coercions.types(arguments)), arguments);
  }

  /**
   * Binds {@code NULLIF(a, b)} as {@code CASE WHEN a = b THEN NULL ELSE a END}. The result has the
   * type in which PostgreSQL compares the first value. For an integer and a numeric, that is
   * numeric.
   *
   * <p>PostgreSQL compares mixed integers, floats and times, and a name with a text, without a
   * cast, while this engine casts one side. So if the first value was cast within one of these
   * families, the result keeps the value's own type.
   */
  private Scalar nullIf(Scalar first, Scalar second) {
    Scalar.Call equality = exprs.coercions().operator("=", List.of(first, second));
    Scalar compared = equality.operands().get(0);
    boolean isKept =
        Stream.of(
                Set.of(Types.INT2, Types.INT4, Types.INT8),
                Set.of(Types.FLOAT4, Types.FLOAT8),
                Set.of(Types.DATE, Types.TIMESTAMP, Types.TIMESTAMPTZ),
                Set.of(Types.NAME, Types.TEXT))
            .anyMatch(family ->
                family.contains(first.type().withoutModifier())
                    && family.contains(compared.type().withoutModifier()));
    Scalar result = isKept ? first : compared;
    // The null gets its type modifier by a cast, so that the printed text of this expression binds
    // to an equal scalar.
    Scalar none =
        exprs
            .coercions()
            .explicit(
                new Scalar.Constant(result.type().withoutModifier(), null), result.type().base());
    return Form.CASE.of(none.type(), List.of(equality, none, result));
  }

  private Scalar aggregate(Expr.Call call) {
    ExprBinder inner = exprs.in("aggregate function calls");
    Scalar.Call resolved = resolveAggregate(call, inner);
    if (Expr.Call.ORDERED_SETS.contains(call.name().name())) {
      checkOrderedSet(resolved);
    }
    List<SortKey> order = new ArrayList<>(sortKeys(call.orderBy(), inner));
    if (call.isDistinct()) {
      List<Scalar> written = inner.bind(call.arguments());
      if (!order.stream().allMatch(key -> written.contains(key.value()))) {
        throw SqlState.INVALID_COLUMN_REFERENCE.error(
            "in an aggregate with DISTINCT, ORDER BY expressions must appear in argument list");
      }
      // Sort by all arguments too, so that equal ones follow each other.
      resolved
          .operands()
          .forEach(argument ->
              order.add(new SortKey(exprs.coercions().ordered(argument), false, false)));
    }
    AggregateCall bound =
        new AggregateCall(
            resolved, call.isDistinct(), exprs.coercions().sorted(order), filter(call, inner));
    ExprBinder owner = ownerOf(bound);
    new CallBinder(owner).require(Kind.AGGREGATE);
    return owner
        .calls()
        .aggregates()
        .computeIfAbsent(bound, any -> exprs.binding().slot(resolved.type(), call.name().name()));
  }

  /**
   * The binder of the query that computes an aggregate. As in PostgreSQL, an aggregate that uses
   * only the columns of an outer query belongs to that query: in {@code SELECT (SELECT max(t.a))
   * FROM t}, it is computed over {@code t}. An aggregate without columns, or with any column of its
   * own query, stays there.
   *
   * <p>Only the directly enclosing query can take it, and only if it has all the columns, and the
   * aggregate contains no subquery.
   */
  private ExprBinder ownerOf(AggregateCall call) {
    Set<ValueSlot> slots = Scalars.slots(call.scalars());
    if (slots.isEmpty() || !Collections.disjoint(slots, exprs.scope().ownSlots())) {
      return exprs;
    }
    return exprs
        .scope()
        .enclosing()
        .filter(outer ->
            outer.scope().ownSlots().containsAll(slots)
                && call.scalars().stream().noneMatch(Scalars::hasSubquery))
        .orElseThrow(
            () -> SqlException.notSupported("this aggregate of only the columns of outer queries"));
  }

  /**
   * Restricts an aggregate with {@code WITHIN GROUP}, such as {@code percentile_cont}. Here its
   * fraction is evaluated for each row, and its key twice, so neither may be volatile, and the
   * fraction must not depend on the row.
   */
  private void checkOrderedSet(Scalar.Call call) {
    if (call.isVolatile()) {
      throw SqlException.notSupported("volatile functions with WITHIN GROUP");
    } else if (call.operands().size() > 1
        && Scalars.readsAny(call.operands().get(0), exprs.scope().ownSlots())) {
      throw SqlException.notSupported("a percentile whose fraction depends on the rows");
    }
  }

  Scalar.Call resolveAggregate(Expr.Call call, ExprBinder arguments) {
    Scalar.Call resolved = resolve(call.name().name(), arguments.bind(call.arguments()));
    if (call.arguments().isEmpty() && !call.isStar()) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "%s(*) must be used to call a parameterless aggregate function", call.name());
    }
    return resolved;
  }

  static Scalar filter(Expr.Call call, ExprBinder exprs) {
    return call.filter().map(filter -> exprs.bool(filter, "FILTER")).orElse(Scalar.Constant.TRUE);
  }

  static List<SortKey> sortKeys(List<Query.SortKey> keys, ExprBinder exprs) {
    return keys.stream()
        .map(key ->
            new SortKey(
                exprs.bind(key.expr(), exprs.coercions()::ordered),
                key.isDescending(),
                key.areNullsFirst()))
        .toList();
  }
}
