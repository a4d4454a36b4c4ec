package dev.isochrone.sql.dml;

import static dev.isochrone.sql.dml.RegionNeeds.MANY;

import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.sql.bind.NamedValue;
import dev.isochrone.sql.dml.RegionNeeds.Need;
import dev.isochrone.sql.dml.RegionNeeds.Per;
import dev.isochrone.sql.operator.Project;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.operator.Values;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Constraint.Action;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.IndexWriter;
import dev.isochrone.sql.write.ReferenceReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Predicts which regions one {@code INSERT}, {@code UPDATE} or {@code DELETE} must ask, for its
 * keys, indexes, claims, foreign keys and cascades. {@code EXPLAIN} prints these {@link
 * RegionNeeds}, and they decide whether the statement is forwarded to another region.
 *
 * <p>The class imitates the steps of the row writer without a row, so it must change when that
 * writer does. It adds a {@link Need} for each step, with the round trips that the step takes at
 * most. The <b>near</b> home is the one that belongs to the region that would run the statement,
 * and a <b>far</b> partition is in another region.
 */
final class WriteNeeds {
  private enum Kind {
    INSERT,
    UPDATE,
    DELETE
  }

  /**
   * A change of some rows of one table, by the statement itself or by a cascade.
   *
   * @param regions of the rows, before and after the change
   * @param rows how many rows it changes at most
   * @param columns the positions of the columns that an update may change
   */
  private record Edit(
      Kind kind, Table table, Set<Region> regions, int rows, List<Integer> columns) {
    boolean affects(List<Integer> positions) {
      return kind != Kind.UPDATE || !Collections.disjoint(columns, positions);
    }

    boolean affectsKey() {
      return affects(table.codec().keyColumns());
    }
  }

  private final ExpectedHomes homes;
  private final Context context;
  private final ReadNeeds reads;
  private final List<Need> needs;

  /** The cascades that were followed, each as its key, edit and frequency. */
  private final Set<List<Object>> cascades = new HashSet<>();

  /**
   * The plan that finds or makes the statement's own rows. For an insert, it gives their values.
   */
  private Node source = Values.oneRow();

  /**
   * How often the needs arise that are being added: once for the statement, or once for each row.
   */
  private Per per = Per.STATEMENT;

  /**
   * How many requests a new unique value takes. With {@code ON CONFLICT} these are three: that
   * clause looks at the value and claims it, before the insert locks it.
   */
  private int locksPerValue = 1;

  WriteNeeds(ExpectedHomes homes, ReadNeeds reads, List<Need> needs) {
    this.homes = homes;
    this.context = homes.run().context();
    this.reads = reads;
    this.needs = needs;
  }

  /**
   * The regions of the rows that a statement writes itself. A global table is written in all homes.
   * An update, a deletion, or a write to a multi-master table goes where its scan reads. An insert
   * goes to the homes that its values of the home column name. A null there means the near home in
   * a by-row table. If the value is unknown, or the home comes from a parent, the insert may go
   * wherever a search for a row would.
   */
  static Set<Region> regionsOf(PlannedWrite write, ExpectedHomes homes) {
    Table table = write.target().table();
    Node source = write.change().source();
    if (table.isGlobal()) {
      return homes.all(table);
    } else if (write.change() instanceof Update || !table.spec().placement().locality().isHomed()) {
      return homes.of(ReadNeeds.scanOf(source, write.target()));
    } else if (table.homeColumn().isEmpty() || table.parentPosition().isPresent()) {
      return homes.searched(table);
    }
    Set<Region> regions = new HashSet<>();
    for (Scalar given : valuesOf(source, table.homeColumn().getAsInt())) {
      Scalar value = DefaultValue.resolve(given, homes.run().context());
      Object home = ExpectedHomes.isKnown(value) ? value.evaluate(homes.run()) : null;
      if (home != null) {
        regions.addAll(homes.named(table, List.of(home)));
      } else {
        regions.addAll(
            (table.isByRow() && value instanceof Scalar.Constant)
                ? homes.near(table)
                : homes.searched(table));
      }
    }
    return regions;
  }

  /** The values that the source of an insert has for a column. */
  private static List<Scalar> valuesOf(Node source, int position) {
    if (source instanceof Values values) {
      return values.rows().stream().map(row -> row.get(position)).distinct().toList();
    } else if (source instanceof Project project) {
      Scalar value = project.scalars().get(position);
      int below = project.input().outputs().indexOf(value);
      return below < 0 ? List.of(value) : valuesOf(project.input(), below);
    }
    return List.of(source.outputs().get(position));
  }

  void add(PlannedWrite write) {
    source = write.change().source();
    reads.addPlan(source);
    reads.addScalars(NamedValue.values(write.returning()), Optional.empty());
    Set<Region> regions = regionsOf(write, homes);
    TableScan target = write.target();
    if (write.change() instanceof Update update) {
      int rows = reads.rowsOf(ReadNeeds.scanOf(source, target));
      update
          .values()
          .ifPresentOrElse(
              values -> addUpdate(target, values, regions, rows),
              () -> addEdit(new Edit(Kind.DELETE, target.table(), regions, rows, List.of())));
    } else {
      addInsert((Insert) write.change(), regions);
    }
  }

  private void addInsert(Insert insert, Set<Region> regions) {
    Table table = insert.table();
    Node given = source instanceof Project project ? project.input() : source;
    int rows = given instanceof Values values ? values.rows().size() : MANY;
    OnConflict clause = insert.onConflict().orElse(null);
    if (clause != null) {
      // With ON CONFLICT, the writer takes the rows one by one, so the needs arise for each row.
      per = rows > 1 ? Per.ROW : Per.STATEMENT;
      rows = 1;
      // Whether a conflicting row must be in the regions of the new row. That is so if each unique
      // index of the clause has no claims, and is the table's key or begins with the columns that
      // choose the home. Otherwise the row is searched for. These indexes are PostgreSQL's
      // "arbiters", which are unrelated to the arbiter region of a unique value.
      boolean isBeside =
          clause.arbiters().stream()
              .allMatch(
                  index -> index.claims().isEmpty() && (index.isKey() || index.prefixMin() > 0));
      Set<Region> holders = isBeside ? regions : Sets.union(regions, homes.searched(table));
      addLocks(ReadNeeds.reasonOf(table), holders, 1, 1);
      reads.addScalars(clause.conditions(), Optional.empty());
      clause.values().ifPresent(values -> addUpdate(clause.target(), values, holders, 1));
      locksPerValue = 3;
    }
    addEdit(new Edit(Kind.INSERT, table, regions, rows, List.of()));
  }

  private void addUpdate(TableScan target, List<Scalar> values, Set<Region> regions, int rows) {
    reads.addScalars(values, Optional.empty());
    List<Integer> columns =
        IntStream.range(0, values.size())
            .filter(at -> !values.get(at).equals(target.outputs().get(at)))
            .boxed()
            .toList();
    addEdit(update(target.table(), regions, rows, columns));
  }

  /**
   * Describes an update. A row may move to any home if it gets a parent that is not here, or
   * another value that decides its home.
   */
  private Edit update(Table table, Set<Region> regions, int rows, List<Integer> assigned) {
    List<Integer> columns = new ArrayList<>(assigned);
    if (!homes.areRowsHere() && table.parentPosition().stream().anyMatch(assigned::contains)) {
      columns.add(table.homePosition());
    }
    List<Integer> deciding =
        table.homeColumn().isPresent()
            ? List.of(table.homeColumn().getAsInt())
            : table.codec().keyColumns();
    return new Edit(
        Kind.UPDATE,
        table,
        Collections.disjoint(columns, deciding) ? regions : homes.all(table),
        rows,
        columns);
  }

  /**
   * Adds the needs of a change: for its keys, for its index entries and claims, and for its foreign
   * keys in both directions.
   *
   * <p>A parent is checked if the change sets the columns of the foreign key, or changes the key of
   * a row that takes its home from that parent. A null refers to no parent.
   *
   * <p>Children are searched if a deletion or update affects the referenced columns, or if an
   * update moves a row from which they take their home.
   */
  private void addEdit(Edit edit) {
    Table table = edit.table();
    for (Set<Region> regions : homes.replicas(table, edit.regions())) {
      addKeys(edit, regions);
      for (Index index : table.allIndexes()) {
        if (index.hasEntries() && (edit.affectsKey() || edit.affects(index.inputs()))) {
          index.withClaims().forEach(each -> addEntries(edit, each, regions));
        }
      }
    }
    for (Reference key : context.schema().referencesFrom(table)) {
      if (edit.kind() != Kind.DELETE
          && (edit.affects(key.childColumns()) || (edit.affectsKey() && key.givesHome()))
          && !isAlwaysNull(edit, key.childColumns())) {
        addParents(edit, key);
      }
    }
    for (Reference key : context.schema().referencesTo(table)) {
      if (edit.kind() != Kind.INSERT
          && (edit.affects(key.parentColumns())
              || (key.givesHome() && edit.columns().contains(table.homePosition())))) {
        addChildren(edit, key);
      }
    }
  }

  /**
   * Adds the locks on the rows' keys. The writer claims each new key unless it is a random hidden
   * one, and takes a stronger lock on a row whose unique values change.
   */
  private void addKeys(Edit edit, Set<Region> regions) {
    Table table = edit.table();
    String reason = ReadNeeds.reasonOf(table);
    if (edit.kind() != Kind.DELETE && edit.affectsKey()) {
      addLocks(reason, regions, edit.rows(), table.codec().hasHiddenKey() ? 0 : locksPerValue);
    }
    if (edit.kind() == Kind.UPDATE
        && (edit.affectsKey()
            || table.indexes().stream()
                .anyMatch(index -> index.isUnique() && edit.affects(index.columns())))) {
      addLocks(reason, regions, edit.rows(), 1);
    }
  }

  private void addEntries(Edit edit, Index index, Set<Region> rows) {
    // An update removes one entry and adds another.
    int keys = edit.rows() * (edit.kind() == Kind.UPDATE ? 2 : 1);
    if (!index.isClaims()) {
      addLocks(
          "index " + index.name(),
          homes.ofEntries(index, rows),
          keys,
          index.isUnique() ? locksPerValue : 0);
    } else if (!isAlwaysNull(edit, index.columns())) {
      addLocks("uniqueness of " + index.name(), arbiters(edit, index), keys, locksPerValue);
    }
  }

  /**
   * Returns the regions that have the claims of the changed values. All strings (category {@code
   * S}) have the same arbiter: one fixed home of the table, its anchor. An inserted id has the
   * arbiter of its value, which is near if this region makes the id. A deletion asks no arbiter if
   * it may leave its claims behind.
   */
  private Set<Region> arbiters(Edit edit, Index claims) {
    Table table = edit.table();
    Index.KeyPart first = claims.keys().get(0);
    if (edit.kind() == Kind.DELETE && IndexWriter.mayLeaveBehind(claims)) {
      return edit.regions();
    } else if (first.type().category() == 'S') {
      return homes.named(table, List.of(table.anchor()));
    } else if (edit.kind() != Kind.INSERT || first.column() < 0) {
      return homes.all(table);
    }
    Set<Region> regions = new HashSet<>();
    for (Scalar given : valuesOf(source, first.column())) {
      Scalar value = DefaultValue.resolve(given, context);
      Object known = ExpectedHomes.isKnown(value) ? value.evaluate(homes.run()) : null;
      // The value is unknown, but its arbiter is near if it is the default of a UUID column, or
      // comes from a sequence that only the near home is asked for.
      boolean isMadeHere =
          (given instanceof DefaultValue && first.type().is(Types.UUID))
              || homes
                  .ofSequence(value instanceof Scalar.Conversion cast ? cast.operand() : value)
                  .equals(homes.near(table));
      if (known != null) {
        regions.addAll(homes.named(table, List.of(table.arbiter(known))));
      } else {
        regions.addAll(isMadeHere ? homes.near(table) : homes.all(table));
      }
    }
    return regions;
  }

  private boolean isAlwaysNull(Edit edit, List<Integer> columns) {
    return edit.kind() == Kind.INSERT
        && columns.stream().anyMatch(at -> at >= 0 && isAlwaysNull(source, at, context));
  }

  /** Whether the source of an insert has only nulls for a column. */
  static boolean isAlwaysNull(Node source, int position, Context context) {
    return valuesOf(source, position).stream()
        .allMatch(value ->
            DefaultValue.resolve(value, context) instanceof Scalar.Constant constant
                && constant.value() == null);
  }

  /**
   * Adds the checks that the rows' parents exist. A parent that is found by its stored key takes
   * one request. One that is found by an index entry or claim takes three: that entry, the row, and
   * the entry again.
   */
  private void addParents(Edit edit, Reference key) {
    Table parent = key.parent();
    Set<Region> rows = sharesHomes(key) ? edit.regions() : homes.searched(parent);
    // With homes by row, the stored key begins with the home. So the key alone suffices only if a
    // local copy can tell that home.
    boolean isByKey =
        key.parentIndex().isKey() && (!parent.isByRow() || homes.store().hasCopy(parent.spec()));
    addLocks(
        reasonOf(key),
        Sets.union(rows, homes.ofEntries(key.parentIndex(), rows)),
        edit.rows(),
        isByKey ? 1 : 3);
    if (key.givesHome()
        && edit.kind() == Kind.UPDATE
        && edit.rows() > 1
        && edit.affects(key.childColumns())) {
      needs.add(
          new Need(
              reasonOf(key), rows, isByKey ? 1 : 3, Per.ROW, 0)); // Each row finds its home alone.
    }
  }

  /**
   * Adds the search for the children of changed or deleted parents, and the cascades to those
   * children.
   */
  private void addChildren(Edit edit, Reference key) {
    Table child = key.child();
    Set<Region> rows =
        sharesHomes(key) ? edit.regions() : child.isGlobal() ? homes.near(child) : homes.all(child);
    Optional<Index> index = new ReferenceReader(key).childIndex();
    // The search has a snapshot of its own, and takes part in the commit.
    needs.add(
        new Need(
            reasonOf(key),
            rows,
            1 + homes.farPartitions(rows, index.isPresent() ? 1 : MANY),
            per,
            MANY));
    index
        .map(each -> homes.ofEntries(each, rows))
        .ifPresent(entries ->
            needs.add(
                new Need(
                    reasonOf(key), entries, entries.size(), edit.rows() > 1 ? Per.ROW : per, 0)));
    // If the referenced values stay, the parent only moves to another home.
    boolean isMove = !edit.affects(key.parentColumns());
    Action action = edit.kind() == Kind.DELETE ? key.key().onDelete() : key.key().onUpdate();
    if (!isMove && (action == Action.NO_ACTION || action == Action.SET_DEFAULT)) {
      // Another row may have taken the parent's values.
      Set<Region> parents =
          (key.parent().isByRow() && !key.tiesHomes(context.schema()))
              ? homes.all(key.parent())
              : edit.regions();
      needs.add(new Need(reasonOf(key), homes.ofEntries(key.parentIndex(), parents), 3, per, 0));
    }
    // The parent may move to another home, and its children move with it.
    if (key.givesHome() && edit.columns().contains(edit.table().homePosition())) {
      addCascade(key, update(child, rows, MANY, List.of(child.homePosition())));
    }
    // The action of the foreign key: CASCADE deletes the children of a deleted parent. In all other
    // cases, CASCADE, SET NULL and SET DEFAULT update the children's columns.
    if (edit.kind() == Kind.DELETE && action == Action.CASCADE) {
      addCascade(key, new Edit(Kind.DELETE, child, rows, MANY, List.of()));
    } else if (!isMove && action != Action.NO_ACTION && action != Action.RESTRICT) {
      addCascade(key, update(child, rows, MANY, key.childColumns()));
    }
  }

  /**
   * Adds a cascade. If the same cascade comes up again, the keys form a cycle that may go on for
   * any number of rows. It is then added once more, as a need of each row.
   */
  private void addCascade(Reference key, Edit edit) {
    Per outer = per;
    if (cascades.contains(List.<Object>of(key, edit, per))) {
      per = Per.ROW;
    }
    if (cascades.add(List.<Object>of(key, edit, per))) {
      homes
          .replicas(edit.table(), edit.regions())
          .forEach(regions -> addLocks(reasonOf(key), regions, MANY, 1));
      addEdit(edit);
    }
    per = outer;
  }

  /**
   * Whether each child is in the region of its parent. With a locality, that is so if a valid
   * {@code home_of} key ties them. Without one, the foreign key must lead from the child's home
   * column to the parent's, and both tables must give equal values the same home.
   */
  private boolean sharesHomes(Reference key) {
    if (!new ReferenceReader(key).hasHomeColumn()) {
      return key.tiesHomes(context.schema());
    }
    int at = key.childColumns().indexOf(key.child().homeColumn().orElseThrow());
    return key.parent().homeColumn().equals(OptionalInt.of(key.parentColumns().get(at)))
        && homes.store().sharesHomes(key.child().spec(), key.parent().spec());
  }

  /**
   * Adds a step that writes so many keys, and asks each far partition {@code times} times; 0 if the
   * keys need no lock.
   */
  private void addLocks(String reason, Set<Region> regions, int keys, int times) {
    needs.add(new Need(reason, regions, times * homes.farPartitions(regions, keys), per, keys));
  }

  private static String reasonOf(Reference key) {
    return "foreign key " + key.key().name();
  }
}
