package dev.isochrone.sql.catalog;

import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.activity.ObservedStatement;
import dev.isochrone.sql.advice.Choice;
import dev.isochrone.sql.advice.TableFacts;
import dev.isochrone.sql.advice.TableFacts.Start;
import dev.isochrone.sql.advice.Workload;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexShape;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Gathers the input of the advice on localities: the tables that the user may see, and the
 * statements that the nodes have observed on them. It translates these into a {@link Workload}, in
 * which each table has the {@link Choice}s of locality that are open to it.
 *
 * <p>The advice searches among these choices, starting from a <b>guess</b> that goes by foreign
 * keys and names. To <b>spread</b> a table is to give it a locality. A table <b>follows</b> a
 * foreign key if each row lives in the home of its parent. The <b>footprint</b> of a statement says
 * how it finds and writes rows, without any values.
 */
final class LocalityModel {
  /**
   * With fewer calls in all, the statements are ignored: they say too little about an application.
   */
  private static final int CALLS_MIN = 50;

  private final Visible visible;
  private final Map<Integer, Table> tables;
  private final List<ObservedStatement> statements;

  /** The OID of the table that the setting {@code isochrone.tenants} names; 0 for none. */
  private final int tenants;

  private final LocalityGuess guess;

  /** Asks the nodes for their statements. */
  LocalityModel(Visible visible) {
    this.visible = visible;
    // The advice covers the tables that have a locality, and the transactional tables with one
    // home.
    tables =
        Maps.uniqueIndex(
            visible.relations(Table.class).stream()
                .filter(table ->
                    table.locality().isPresent()
                        || (hasOneHome(table.spec())
                            && table.spec().attributes().isTransactional()))
                .toList(),
            Table::oid);
    tenants = namedTenants();
    List<ObservedStatement> observed = observe();
    statements =
        observed.stream().mapToLong(ObservedStatement::calls).sum() < CALLS_MIN
            ? List.of()
            : observed;
    Map<Integer, Long> writes = new HashMap<>();
    observed.forEach(each ->
        each.footprint()
            .writes()
            .forEach(write -> writes.merge(write.table(), each.calls(), Long::sum)));
    List<Table> spread = tables().stream().filter(this::canSpread).toList();
    // The predicate tells whether the application writes a table, beyond filling it once.
    guess =
        new LocalityGuess(
            spread,
            spread.stream().flatMap(this::keysOf).filter(key -> canSpread(key.parent())).toList(),
            table -> writes.getOrDefault(table.oid(), 0L) > Workload.SEED_WRITES_MAX,
            tenants);
  }

  private int namedTenants() {
    String name = visible.context().setting("isochrone.tenants").orElse("");
    if (name.isEmpty()) {
      return 0;
    }
    Table table = tables.get((int) new ObjectNames(visible).oidOf(Types.REGCLASS.oid(), name));
    // The tenants' table needs homes of its own, so it can be neither global nor follow a parent.
    if (table == null
        || !canSpread(table)
        || table.isGlobal()
        || table.parentPosition().isPresent()) {
      throw SqlState.INVALID_PARAMETER_VALUE
          .error("\"%s\" can't be the tenants' table", name)
          .withHint("Name an ordinary table that has one home, or locality = 'by-row'.");
    }
    return table.oid();
  }

  private List<ObservedStatement> observe() {
    Context context = visible.context();
    Backends.Observed observed =
        ActivityRows.backends(context)
            .statementsIn(
                visible.schema().database().oid(), ActivityRows.asksOtherRegions(context));
    ActivityRows.warn(context, observed.failures());
    Predicate<String> canSee = ActivityRows.users(context);
    return observed.statements().stream()
        .filter(each -> canSee.test(each.user()))
        .map(each ->
            new ObservedStatement(
                each.user(),
                each.shape(),
                each.calls(),
                each.emptyCalls(),
                confine(each.footprint())))
        .filter(each -> !each.footprint().equals(Footprint.NONE))
        .toList();
  }

  /** Leaves out the tables that are dropped or hidden, or have other kinds of homes. */
  private Footprint confine(Footprint footprint) {
    return new Footprint(
        footprint.reads().stream().filter(read -> tables.containsKey(read.table())).toList(),
        footprint.writes().stream().filter(write -> tables.containsKey(write.table())).toList());
  }

  Collection<Table> tables() {
    return tables.values();
  }

  Table table(int oid) {
    return Objects.requireNonNull(tables.get(oid));
  }

  /**
   * Returns the observed statements. Empty if they had too few calls, so that the advice is a
   * guess.
   */
  List<ObservedStatement> statements() {
    return statements;
  }

  /** The calls of a statement that find rows, and those that find none. */
  static Stream<Workload.Calls> callsOf(ObservedStatement statement) {
    return Stream.of(
            new Workload.Calls(
                statement.footprint(),
                /* isEmpty= */ false,
                statement.calls() - statement.emptyCalls()),
            new Workload.Calls(statement.footprint(), /* isEmpty= */ true, statement.emptyCalls()))
        .filter(calls -> calls.count() > 0);
  }

  /**
   * Builds the workload, in which equal calls are merged.
   *
   * @param mayChangeSchema whether tables may also follow foreign keys that they lack, and change
   *     their unique indexes
   */
  Workload workload(boolean mayChangeSchema) {
    Map<Workload.Calls, Long> counts = new LinkedHashMap<>();
    // With the count set to 0, equal calls have equal keys.
    statements.stream()
        .flatMap(LocalityModel::callsOf)
        .forEach(each -> counts.merge(each.withCount(0), each.count(), Long::sum));
    Multimap<Integer, Choice> missing =
        mayChangeSchema
            ? MissingKeys.find(Maps.filterValues(tables, this::canSpread), statements)
            : ImmutableMultimap.of();
    return new Workload(
        tables().stream()
            .map(table -> factsOf(table, missing.get(table.oid()), mayChangeSchema))
            .toList(),
        counts.entrySet().stream().map(each -> each.getKey().withCount(each.getValue())).toList(),
        tenants);
  }

  /**
   * Describes a table for the search: the choice to start from, the choices that are open to it,
   * its foreign keys, and its unique indexes.
   *
   * @param missing the choices that follow foreign keys which the table lacks
   */
  private TableFacts factsOf(Table table, Collection<Choice> missing, boolean mayChangeSchema) {
    Optional<Choice> fixed = fixedChoice(table);
    Set<Choice> options =
        new LinkedHashSet<>(
            List.of(guess.of(table), Choice.GLOBAL, Choice.ONE_HOME, Choice.BY_ROW));
    keysOf(table).filter(TableTrees::canGiveHomes).map(LocalityGuess::follow).forEach(options::add);
    options.addAll(missing);
    return new TableFacts(
        table.oid(),
        fixed.orElse(guess.of(table)),
        fixed.map(List::of).orElse(List.copyOf(options)),
        keysOf(table)
            .map(key ->
                new TableFacts.ForeignKey(
                    key.key().name(),
                    table.oid(),
                    key.key().columns(),
                    key.parent().oid(),
                    TableTrees.cascades(key)))
            .toList(),
        table.allIndexes().stream()
            .filter(index -> index.isUnique() && !index.keys().isEmpty())
            .map(index ->
                new TableFacts.Unique(
                    index.name(),
                    index.shape().keys().stream().map(IndexShape.Term::column).toList(),
                    startOf(index),
                    mayChangeSchema))
            .toList());
  }

  /**
   * Returns the only choice of a table that has a locality already, is the named tenants' table, or
   * can't be spread. Empty if the search may choose.
   */
  private Optional<Choice> fixedChoice(Table table) {
    Locality locality = table.locality().orElse(null);
    if (locality == null) {
      return table.oid() == tenants
          ? Optional.of(Choice.BY_ROW)
          : Optional.of(Choice.ONE_HOME).filter(any -> !canSpread(table));
    } else if (locality.isGlobal()) {
      return Optional.of(Choice.GLOBAL);
    }
    // The table has homes by row. It follows its parent if a foreign key ties the homes, and the
    // advice covers that parent.
    return Reference.ofHomes(visible.schema(), table)
        .filter(key -> tables.containsKey(key.parent().oid()))
        .map(LocalityGuess::follow)
        .or(() -> Optional.of(new Choice(Choice.Kind.BY_ROW, locality.column(), 0)));
  }

  /** The table's foreign keys to other tables that the advice covers. */
  private Stream<Reference> keysOf(Table table) {
    return visible.schema().referencesFrom(table).stream()
        .filter(key -> tables.containsKey(key.parent().oid()) && key.parent().oid() != table.oid());
  }

  /**
   * Classifies the first column of a unique index, which decides the arbiter of a value: an id that
   * the database makes, an id that the statement gives, or any other value. An id is a plain column
   * with an integer or a UUID. It counts as made by the database if it is an identity column, if
   * its default calls a function, or if it is a primary key of UUIDs that the table's locality
   * trusts to be unique.
   */
  private static Start startOf(Index index) {
    Index.KeyPart first = index.keys().get(0);
    if (!isId(first.type()) || first.column() < 0) {
      return Start.OTHER;
    }
    Table table = index.table();
    SqlColumn column = table.columns().get(first.column());
    boolean isTrusted =
        index.kind() == Index.Kind.PRIMARY
            && first.type().is(Types.UUID)
            && table.locality().filter(Locality::trustsUuids).isPresent();
    // Only a default with a call of a function can give each row another value.
    boolean hasCall = !column.isGenerated() && column.effectiveDefault().orElse("").contains("(");
    return (isTrusted || hasCall || column.isIdentity()) ? Start.OWN_ID : Start.GIVEN_ID;
  }

  static boolean isId(Type type) {
    return Stream.of(Types.INT2, Types.INT4, Types.INT8, Types.UUID).anyMatch(type::is);
  }

  /**
   * Whether a table has or can get a locality. Tables with subjects, materialized views,
   * partitioned tables and their partitions can't. Nor can a table with a column that shows the
   * whole document, which is the column without a field.
   */
  private boolean canSpread(Table table) {
    return table.locality().isPresent()
        || (!visible.context().store().hasSubjects(table.spec())
            && table.materialization().isEmpty()
            && !hasPartitions(table)
            && table.columns().stream().noneMatch(column -> column.field().isEmpty()));
  }

  /** Whether it is a partitioned table or a partition. Neither can have a locality. */
  static boolean hasPartitions(Table table) {
    return table.isPartitioned() || table.partitionParent().isPresent();
  }

  static boolean hasOneHome(TableSpec spec) {
    return spec.placement().rule() instanceof HomeRule.Pinned
        && !spec.placement().isResidentByHome()
        && !Temporary.has(spec);
  }
}
