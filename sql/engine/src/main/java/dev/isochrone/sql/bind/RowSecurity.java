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

/** Checks the privileges on the relations of one statement, and binds their policies. */
public final class RowSecurity {
  /** What a row must meet: one restrictive policy, or without a name any of the permissive ones. */
  public record Condition(Optional<String> policy, Scalar test) {}

  /**
   * What the expressions of a policy name.
   *
   * @param columns their numbers, by the OIDs of their relations
   * @param isVerbatim whether the bound expressions can't be printed
   */
  public record Uses(
      Map<QualifiedName, Relation> relations,
      Map<Integer, Set<Integer>> columns,
      boolean isVerbatim) {}

  private final Binding binding;
  private final Context context;
  private final Map<QualifiedName, Relation> named = new LinkedHashMap<>();

  /** The OIDs of the tables whose policies are being bound. */
  private final Set<Integer> open = new HashSet<>();

  /** The columns that their readers lack a privilege on, each with its refusal. */
  private final Map<Scalar, Supplier<SqlException>> forbidden = new HashMap<>();

  /** The owner of the view that is being bound. */
  private Optional<Actor> lender = Optional.empty();

  RowSecurity(Binding binding, Context context) {
    this.binding = binding;
    this.context = context;
  }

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

  /** Call it for each name of a relation. */
  public void onName(QualifiedName name, Relation relation, Scope scope) {
    if (scope.view().isPresent()) {
      return;
    }
    if (!context.authority().isChecking()) {
      named.put(name, relation);
    }
    // Grants on its tables suffice for a view that lends nothing.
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

  /** The names in stored texts were checked for their authors. */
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
      if (!context.authority().current().owns(object)) { // No view lends the past.
        throw context
            .authority()
            .current()
            .refuse(object, Action.READ, "only the owner may read the past of");
      }
    }
  }

  /** The same for each column at these positions. */
  public void require(Table table, Privilege privilege, Collection<Integer> positions) {
    if (context.authority().isChecking() && !table.object().protection().columns().isEmpty()) {
      actor()
          .requireOnColumns(
              table.object(),
              privilege,
              positions.stream().map(at -> table.columns().get(at).number()).toList());
    }
  }

  /** Notes which columns of a new scan the statement must not name. */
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

  /** Call it for each value that a name stands for. */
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

  /** A lock counts as an update. Among the grants of the cluster, that to delete suffices. */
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
   * A view lends its owner's rights only to the holders of a privilege. With grants of the cluster,
   * its reader needs them on its tables.
   */
  Rows inView(View view, Supplier<Rows> query) {
    if (!context.authority().isChecking()) {
      return query.get();
    }
    Optional<Actor> before = lender;
    Guarded object = Guarded.of(view.object());
    if (!actor().holds(object, Privilege.SELECT)) {
      if (!context.store().access().policy().isEnabled()
          || context.authority().roles().definition(actor().name()).isDeclared()) {
        actor().require(object, Privilege.SELECT);
      }
    } else if (object.protection().has(Flag.INVOKER)) {
      lender = Optional.empty();
    } else if (object.protection().has(Flag.OWNED) || !actor().isSuperuser()) {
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
   * Like a view, a policy sees none of the statement's names, and only the relations that it was
   * made with.
   */
  private Scalar bind(TableScan scan, Part.Policy policy, String text) {
    Table table = scan.table();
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
