package dev.isochrone.sql.bind;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.optimize.Planner;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The state that all binders of one statement share. <b>Binding</b> turns parsed SQL into a plan:
 * it resolves names, types and functions. Each column and computed value gets a numbered
 * <b>slot</b>, its place in the one array of values with which the plan runs.
 *
 * <p>This class numbers the slots, records which tables and columns the statement uses, and limits
 * the statement's size.
 */
public final class Binding {
  /**
   * The limit of expressions and slots in a statement. Views, stars and {@code BETWEEN} can
   * multiply them, so the length of the text is no bound.
   */
  private static final int PARTS_MAX = 2_000_000;

  private final Resolver resolver;
  private final Coercions coercions;
  private final Planner planner;
  private final RowSecurity security;
  private final CallSite site = new CallSite();
  private final Map<Integer, Integer> widths = new TreeMap<>();
  private final Map<Integer, Set<Integer>> usedColumns = new TreeMap<>();
  private final Set<Integer> keysOfGroups = new TreeSet<>();
  private int slotCount;
  private int partCount;
  private boolean isLocking;
  private Optional<NameListener> viewText = Optional.empty();

  Binding(Resolver resolver, List<Type> parameterTypes, Set<Integer> distantTables) {
    this.resolver = resolver;
    this.security = new RowSecurity(this, resolver.context());
    this.coercions = new Coercions(resolver, parameterTypes);
    this.planner = new Planner(distantTables, resolver.context());
  }

  /**
   * Binds a statement. A lookup sends values of one table to the partitions of another, which could
   * take them out of their residency domain. So if the statement turns out to read <b>distant</b>
   * tables, which are stored outside the domain of another table that it reads, it is bound again.
   * The planner then knows which tables must not be sent such values.
   */
  public static <T> T bind(
      Library library, Context context, List<Type> parameterTypes, Function<Binding, T> binder) {
    Resolver resolver = new Resolver(library, context);
    Binding first = new Binding(resolver, parameterTypes, Set.of());
    T bound = binder.apply(first);
    Set<Integer> distant = Residency.distant(first.reads());
    return distant.isEmpty() ? bound : binder.apply(new Binding(resolver, parameterTypes, distant));
  }

  public Resolver resolver() {
    return resolver;
  }

  public Coercions coercions() {
    return coercions;
  }

  Routines routines() {
    return resolver.library().routines();
  }

  public RowSecurity security() {
    return security;
  }

  public Planner planner() {
    return planner;
  }

  /** One element for each mention of a table so far, also in views. */
  public List<Table> reads() {
    return site.reads();
  }

  /** What the statement reads and writes, for the checks of the user's functions that it calls. */
  public CallSite site() {
    return site;
  }

  /** The number of columns of each relation that the statement names, by its OID. */
  Map<Integer, Integer> widths() {
    return widths;
  }

  /** The numbers of the columns that the statement names, by the OIDs of their relations. */
  Map<Integer, Set<Integer>> usedColumns() {
    return usedColumns;
  }

  /**
   * Notes that the statement names a column, and checks the privilege on it. Columns in the text of
   * a view are not recorded.
   */
  @CanIgnoreReturnValue
  NamedValue use(NamedValue column, Scope scope) {
    countParts(column.value());
    security.onUse(column.value());
    if (column.tableOid() != 0 && scope.view().isEmpty()) {
      usedColumns
          .computeIfAbsent(column.tableOid(), any -> new TreeSet<>())
          .add(column.columnNumber());
    }
    return column;
  }

  /** Whether a query at any depth says {@code FOR UPDATE}. */
  boolean isLocking() {
    return isLocking;
  }

  void onForUpdate() {
    isLocking = true;
  }

  /** Sets the listener that is told what the names in the text of one view mean. */
  void report(NameListener listener) {
    viewText = Optional.of(listener);
  }

  /** The listener for the names in a scope, while its view is being printed or amended. */
  Optional<NameListener> textOf(Scope scope) {
    return viewText.filter(
        text -> scope.view().filter(own -> own.oid() == text.view().oid()).isPresent());
  }

  /**
   * The OIDs of the tables whose primary keys, in a {@code GROUP BY}, let the statement select
   * ungrouped columns. Binders add to the set.
   */
  Set<Integer> keysOfGroups() {
    return keysOfGroups;
  }

  public int slotCount() {
    return slotCount;
  }

  public ValueSlot slot(Type type, String relation, String name) {
    countPart();
    return new ValueSlot(slotCount++, type.asColumn(), relation, name);
  }

  /** A slot for a computed value. */
  ValueSlot slot(Type type, String name) {
    return slot(type, "", name);
  }

  /** Counts a further mention of a scalar. */
  void countParts(Scalar scalar) {
    countPart();
    scalar.operands().forEach(this::countParts);
  }

  void countPart() {
    resolver.context().checkCancelled();
    if (++partCount > PARTS_MAX) {
      throw SqlState.STATEMENT_TOO_COMPLEX.error("the statement has more than %s parts", PARTS_MAX);
    }
  }
}
