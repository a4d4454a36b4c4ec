package dev.isochrone.sql.bind;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.model.access.Action;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Form;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.Subquery;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks the privileges on the relations and columns of one statement, and adds the conditions of
 * row security policies to its scans.
 *
 * <p>Rights have two sources. <b>Privileges</b> come from SQL's {@code GRANT}. <b>Grants</b> of the
 * cluster come from {@code isochrone grant}, and count for the <b>caller</b>, the connection's
 * authenticated user. An object that was created with only a grant has a <b>nominal owner</b>, who
 * has none of an owner's rights; it lacks the flag {@code OWNED}.
 *
 * <p>Inside a view, the checks use the rights of the view's owner: the view <b>lends</b> them to
 * its reader. It does so only for a reader who has SQL's privilege on the view. A reader who relies
 * on grants of the cluster needs those on the view's tables.
 */
public final class RowSecurity {
  /**
   * A condition that a row must meet. With a name it is one restrictive policy. Without a name it
   * is the {@code OR} of all permissive policies.
   */
  public record Condition(Optional<String> policy, Scalar test) {}

  /**
   * What the expressions of a policy name.
   *
   * @param columns the numbers of the columns, by the OIDs of their relations
   * @param isVerbatim whether the policy must be kept as written, because its bound expressions
   *     can't be printed
   */
  public record Uses(
      Map<QualifiedName, Relation> relations,
      Map<Integer, Set<Integer>> columns,
      boolean isVerbatim) {}

  private final Binding binding;
  private final Context context;

  /** The relations that a binding without checks has met, for {@code usesOf}. */
  private final Map<QualifiedName, Relation> named = new LinkedHashMap<>();

  /** The OIDs of the tables whose policies are being bound. */
  private final Set<Integer> open = new HashSet<>();

  /**
   * The slots of the columns on which their reader lacks the privilege, each with the error for
   * using it.
   */
  private final Map<Scalar, Supplier<SqlException>> forbidden = new HashMap<>();

  /** The owner of the view that is being bound, if that view lends its owner's rights. */
  private Optional<Actor> lender = Optional.empty();

  RowSecurity(Binding binding, Context context) {
    this.binding = binding;
    this.context = context;
  }

  /**
   * Binds the expressions of a policy without checks, to find the relations and columns that they
   * use.
   */
  public static Uses usesOf(Library library, Context context, Table table, List<Expr> exprs) {
    Binding binding = new Binding(new Resolver(library, context), List.of(), Set.of());
    List<ValueSlot> slots =
        table.columns().stream().map(column -> binding.slot(column.type(), column.name())).toList();
    List<Scalar> tests =
        context
            .authority()
            .unchecked(() ->
                exprs.stream()
                    .map(expr -> binding.security().bind(table, slots, Scope.EMPTY, expr))
                    .toList());
    if (!binding.coercions().parameterTypes().isEmpty() || binding.isLocking()) {
      throw SqlException.notSupported("parameters or FOR UPDATE in a policy");
    }
    return new Uses(
        binding.security().named,
        binding.usedColumns(),
        tests.stream()
            .flatMap(Scalars::parts)
            .anyMatch(part -> part instanceof Subquery || part instanceof Scalar.Let));
  }

  private Actor actor() {
    return lender.orElseGet(context.authority()::current);
  }

  /**
   * Requires {@code USAGE} on the schema of a relation. Call it for each name of a relation. Names
   * in a view are not checked.
   */
  public void onName(QualifiedName name, Relation relation, Scope scope) {
    if (scope.view().isPresent()) {
      return;
    }
    if (!context.authority().isChecking()) {
      named.put(name, relation);
    }
    // `isOpen` holds for a view whose reader is the caller, was not made by CREATE ROLE, and lacks
    // SQL's SELECT on the view. The view lends nothing to such a reader, who relies on grants of
    // the cluster. That reader needs grants on the view's tables, but no right to the view's
    // schema.
    boolean isOpen =
        relation instanceof View view
            && actor().isPlainCaller()
            && !actor().holds(Guarded.of(view.object()), Privilege.SELECT);
    if (!isOpen && !actor().isSuperuser()) {
      actor()
          .requireUsage(
              context.schema(), context.schema().object(relation.spec().name()).orElseThrow());
    }
  }

  /**
   * Requires a privilege, and lets a scan find only the rows that the policies for its command
   * accept.
   */
  public void restrict(TableScan scan, Privilege command) {
    if (context.authority().isChecking()) {
      require(scan.table(), command);
      binding
          .planner()
          .restrictions()
          .add(
              scan,
              Lists.transform(
                  conditions(scan, command, /* isForNewRows= */ false), Condition::test));
    }
  }

  /**
   * Requires {@code USAGE} on the schema of a function, except in stored texts. Their names were
   * checked for their authors.
   */
  void onName(UserFunction function) {
    if (context.hasAuthority() && context.owner().isEmpty()) {
      actor().requireUsage(context.schema(), function.object());
    }
  }

  /** Requires a privilege on the table, or on any of its columns. */
  public void require(Table table, Privilege privilege) {
    if (!context.authority().isChecking()) {
      return;
    }
    context.authority().require(actor(), table.object(), privilege);
    if (table.object().protection().has(Flag.HIDES_PAST)
        && context.authority().state().readsPast()) {
      Guarded object = Guarded.of(table.object());
      // Only the owner may read this table's past, and no view lends that right.
      if (!context.authority().current().owns(object)) {
        throw context
            .authority()
            .current()
            .refuse(object, Action.READ, "only the owner may read the past of");
      }
    }
  }

  /**
   * Requires a privilege on each column at these positions, if the table has privileges on columns.
   */
  public void require(Table table, Privilege privilege, Collection<Integer> positions) {
    if (context.authority().isChecking() && !table.object().protection().columns().isEmpty()) {
      actor()
          .requireOnColumns(
              table.object(),
              privilege,
              positions.stream().map(at -> table.columns().get(at).number()).toList());
    }
  }

  /**
   * Notes which columns of a new scan the statement must not name. That concerns only a reader who
   * has {@code SELECT} on single columns. Any other reader may read all columns or none, and the
   * check of the table decides that.
   */
  void onScan(TableScan scan) {
    Table table = scan.table();
    if (context.authority().isChecking() && !table.object().protection().columns().isEmpty()) {
      Actor reader = actor();
      Guarded object = Guarded.of(table.object());
      for (SqlColumn column : table.columns()) {
        if (reader.holdsOnAnyColumn(object, Privilege.SELECT)
            && !reader.permits(object, column.number(), Privilege.SELECT)) {
          forbidden.put(
              scan.outputs().get(table.position(column.number())),
              () -> reader.refuse(object, Action.READ, "permission denied for"));
        }
      }
    }
  }

  /**
   * Throws if a value uses a column that its reader may not read. Call it for each value that a
   * name stands for.
   */
  void onUse(Scalar value) {
    if (!forbidden.isEmpty()) {
      Scalars.parts(value)
          .filter(ValueSlot.class::isInstance)
          .map(forbidden::get)
          .filter(Objects::nonNull)
          .findAny()
          .ifPresent(refusal -> {
            throw refusal.get();
          });
    }
  }

  /** Refuses a table before any error can tell of its columns. */
  void requireVisible(Table table) {
    if (lender.isEmpty() && !context.authority().canSee(table.spec())) {
      throw actor()
          .refuse(Guarded.of(table.object()), Action.READ, "permission denied for")
          .withHint("Ask an administrator for a grant on it.");
    }
  }

  /**
   * Checks the right to lock the rows of a scan, which counts as an update. A user whom the cluster
   * grants deletions may lock, too. So the check is skipped if three things hold: no row security
   * applies to the role, the role is the caller, and it has the grant to delete from the table.
   */
  void restrictToLockable(TableScan scan) {
    Optional<Actor> before = lender;
    lender = Optional.empty(); // A view lends no right to lock.
    if (actor().isRestricted(scan.table())
        || !actor().isCaller()
        || !actor().isGranted(scan.table().object(), Action.DELETE)) {
      restrict(scan, Privilege.UPDATE);
    }
    lender = before;
  }

  /**
   * Binds the query of a view, with the rights that apply inside it. The view lends its owner's
   * rights only to a reader who has the privilege {@code SELECT} on it, and not with {@code
   * security_invoker}.
   */
  Rows inView(View view, Supplier<Rows> query) {
    if (!context.authority().isChecking()) {
      return query.get();
    }
    Optional<Actor> before = lender;
    Guarded object = Guarded.of(view.object());
    // The reader lacks SQL's privilege. It needs a right to the view itself if the cluster's access
    // control is off, or if it is a role from CREATE ROLE. Other users go on without a check of the
    // view, and need their own grants on its tables.
    if (!actor().holds(object, Privilege.SELECT)) {
      if (!context.store().access().policy().isEnabled()
          || context.authority().roles().definition(actor().name()).isDeclared()) {
        actor().require(object, Privilege.SELECT);
      }
    } else if (object.protection().has(Flag.INVOKER)) {
      lender = Optional.empty();
    } else if (object.protection().has(Flag.OWNED) || !actor().isSuperuser()) {
      // The view lends its owner's rights, except if the owner is nominal and the reader is a
      // superuser. That reader keeps its own rights, since a nominal owner has no owner's rights.
      lender = Optional.of(context.authority().actor(object.owner()));
    }
    try {
      return query.get();
    } finally {
      lender = before;
    }
  }

  /**
   * The conditions for a command, over the slots of a scan. Empty if no policies apply to the role.
   * The first condition is the {@code OR} of the permissive policies, which is false if there is
   * none. Each restrictive policy adds a further condition. A policy counts if it is for this
   * command or for all commands, and names a role that the reader counts as.
   *
   * @param isForNewRows whether to use a policy's {@code WITH CHECK}, if it has one, instead of its
   *     {@code USING}
   */
  public List<Condition> conditions(TableScan scan, Privilege command, boolean isForNewRows) {
    Table table = scan.table();
    if (!table.object().protection().has(Flag.ROW_SECURITY) || !actor().isRestricted(table)) {
      return List.of();
    }
    Authority.State state = context.authority().state();
    if (!state.filtersRows()) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "query would be affected by row-level security policy for table \"%s\"", table.name());
    } else if (state.readsPast()) {
      throw actor()
          .refuse(Guarded.of(table.object()), Action.READ, "row-level security hides the past of");
    }
    context.authority().onPolicy(table);
    List<Scalar> permissive = new ArrayList<>(List.of(new Scalar.Constant(Types.BOOL, false)));
    List<Condition> conditions = new ArrayList<>();
    for (Part.Policy policy : table.parts(Part.Policy.class)) {
      Optional<String> text = policy.check().filter(any -> isForNewRows).or(policy::using);
      if (text.isPresent()
          && policy.command().orElse(command) == command
          && policy.roles().stream().anyMatch(actor()::countsAs)) {
        Scalar test = bind(scan, policy, text.get());
        if (policy.isPermissive()) {
          permissive.add(test);
        } else {
          conditions.add(new Condition(Optional.of(policy.name()), test));
        }
      }
    }
    conditions.add(0, new Condition(Optional.empty(), Form.OR.of(Types.BOOL, permissive)));
    return conditions;
  }

  /**
   * Binds the stored text of a policy as if it were a view. So it sees none of the statement's
   * names, and only the relations that it was made with.
   */
  private Scalar bind(TableScan scan, Part.Policy policy, String text) {
    Table table = scan.table();
    // A view resolves names only to the objects whose OIDs are in this map. For a relation, the
    // value is the number of columns that the view sees, and the policy sees all columns of its
    // relations, its `sources`. For a user's function that the text calls, only the OID matters.
    Map<Integer, Integer> widths = new HashMap<>();
    policy
        .sources()
        .forEach(source ->
            context
                .schema()
                .dependencies()
                .meaningOf(table.object(), Mention.in(source).get(0))
                .ifPresent(used -> widths.put(used.oid(), Integer.MAX_VALUE)));
    for (Mention call :
        Iterables.filter(Mention.in(text), each -> each.kind() == Mention.Kind.FUNCTION)) {
      QualifiedName name = call.name();
      if (name.schema().isPresent() || !Routines.isBuiltIn(name.name())) {
        context
            .schema()
            .functions(name.schema().orElse(Schema.PUBLIC), name.name())
            .forEach(function -> widths.put(function.oid(), 0));
      }
    }
    View stored =
        new View(
            table.object(),
            new ObjectDefinition.Query(text, List.of(Schema.PUBLIC), List.of(), new TreeMap<>()),
            widths);
    // A policy that reads tables would recurse forever if it is reached again from its own
    // subqueries. A policy without `sources` has no subqueries, so it may be bound again while
    // another policy of its table is being bound.
    boolean isOutermost = open.add(table.oid());
    if (!isOutermost && !policy.sources().isEmpty()) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "infinite recursion detected in policy for relation \"%s\"", table.name());
    }
    // A policy may use the columns that its table's reader can't.
    Map<Scalar, Supplier<SqlException>> own =
        new HashMap<>(Maps.filterKeys(forbidden, scan.outputs()::contains));
    forbidden.keySet().removeAll(own.keySet());
    Scalar test = bind(table, scan.outputs(), Scope.of(stored), Parser.expression(text));
    forbidden.putAll(own);
    if (isOutermost) {
      open.remove(table.oid());
    }
    return test;
  }

  private Scalar bind(Table table, List<ValueSlot> slots, Scope outer, Expr expr) {
    List<NamedValue> columns =
        table.visibleColumns().stream()
            .map(column ->
                new NamedValue(
                    column.name(),
                    slots.get(table.position(column.number())),
                    table.oid(),
                    column.number()))
            .toList();
    Range row =
        new Range(table.name(), columns, Scalar.Constant.TRUE, Optional.empty(), /* isOpen= */ true)
            .withRow(context.schema().type(table.oid()), NamedValue.values(columns));
    return Form.AND.of(
        Types.BOOL, new ExprBinder(binding, outer.with(List.of(row)), "POLICY").conditions(expr));
  }
}
