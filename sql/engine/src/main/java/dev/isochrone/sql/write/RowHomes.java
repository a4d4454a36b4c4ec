package dev.isochrone.sql.write;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Tenant;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.workspace.Strays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sets the home column in the rows that one statement writes to tables with a {@link Locality}. A
 * row of a table with {@code home_of} is a <b>child</b>, and the row that its foreign key (a {@code
 * Reference}) refers to is its <b>parent</b>. A child gets the home of its parent, which this class
 * reads and caches. Any other row keeps the home that it names, or gets the one nearest to the
 * user.
 *
 * <p>A statement can leave <b>strays</b>: children that are not in the home of their parent, for
 * example because it moves the parent. Readers normally look for children only in the parent's
 * home. So this class notes the homes concerned in the transaction's {@code Strays}. Searches then
 * include these homes, and the children move before the commit.
 */
public final class RowHomes {
  private static final int PARENTS_MAX = 10_000;

  private final Context context;
  private final Guard guard;

  /** Whether the statement has been counted as a write of a tenant. */
  private boolean hasCounted;

  /** The parents that {@code scanParents} has read; null if it was not called. */
  private @Nullable KnownParents scanned;

  /**
   * For each foreign key, the homes of the parents that were read, by the values of the key; see
   * {@link ReferenceReader#ofParent}.
   */
  private final Map<Reference, Map<List<Object>, String>> parents = new HashMap<>();

  /**
   * Creates an instance that reads parents with this guard. The guard must keep the parents in
   * their homes, unless their table is closed.
   */
  public RowHomes(Context context, Guard guard) {
    this.context = context;
    this.guard = guard;
  }

  /**
   * Reads the parents for all rows of a table in one scan, if that is cheaper than lookups. The
   * parents' table must stay closed.
   */
  public void scanParents(Reference reference) {
    scanned = KnownParents.ofAllChildren(context, reference);
    scanned.scanIfCheaper(new TableReader(context.transaction(), context), guard);
  }

  /**
   * Sets the homes of new rows. A row gets the home of its parent if it has one. Otherwise it keeps
   * the home that it names, or gets the home nearest to the user's region.
   */
  public void place(Table table, List<@Nullable Object[]> rows) {
    Locality locality = table.locality().orElse(null);
    if (locality == null) {
      return;
    }
    int at = table.homePosition();
    for (@Nullable Object[] row : rows) {
      row[at] =
          (row[at] == null || locality.isGlobal())
              ? table.nearHome(context.store().userRegion())
              : homeNamed(table, row[at]);
    }
    Reference.homeKey(context.schema(), table).ifPresent(key -> inherit(key, rows));
  }

  /**
   * Translates the name of a region into the table's home for that region. The two differ after a
   * restore that maps regions to others.
   */
  private static @Nullable Object homeNamed(Table table, @Nullable Object value) {
    return (value instanceof String name && !table.homes().contains(name))
        ? HomeKeys.ofRegion(table.spec(), table.homes(), name).orElse(name)
        : value;
  }

  /**
   * Makes sure that the cache has the homes of these children's parents, as far as the parents
   * exist, and returns the cache of this foreign key. It takes them from the scan if there was one,
   * and looks up the rest.
   */
  @CanIgnoreReturnValue
  private Map<List<Object>, String> readParents(
      Reference reference, List<@Nullable Object[]> children) {
    ReferenceReader references = new ReferenceReader(reference);
    // Bounds the cache. A call for a single row allows more, because that row may be from a batch
    // whose parents have just been read.
    int knownMax = children.size() > 1 ? PARENTS_MAX : 2 * PARENTS_MAX;
    parents.values().removeIf(known -> known.size() > knownMax);
    Map<List<Object>, String> homes = parents.computeIfAbsent(reference, any -> new HashMap<>());
    for (int i = 0; scanned != null && i < children.size(); i++) {
      @Nullable Object[] child = children.get(i);
      scanned.findHome(child).ifPresent(home -> homes.put(references.ofChild(child), home));
    }
    List<@Nullable Object[]> unknown =
        children.stream()
            .filter(child ->
                references.needsParent(child) && !homes.containsKey(references.ofChild(child)))
            .toList();
    if (!unknown.isEmpty()) {
      context.locks().lockTable(reference.parent().spec(), LockMode.ROW_SHARE);
      new TableReader(context.transaction(), context)
          .find(reference.parent(), references.parentsOf(unknown), guard)
          .forEachRemaining(
              parent -> homes.put(references.ofParent(parent), HomeKeys.homeOf(parent)));
    }
    return homes;
  }

  /**
   * Gives children the homes of their parents. A child whose parent is missing keeps its home, and
   * is noted as a possible stray, because that parent may still come, in any home. A child with a
   * null in its key ({@code values} is empty) needs no parent, and just keeps its home.
   *
   * <p>A child also keeps its home if the parent's home is not among the homes of the child's
   * table, which can happen without a valid foreign key. That exception does not apply if the key
   * <b>ties</b> the homes: it is valid, and reads rely on children being with their parents.
   */
  private void inherit(Reference reference, List<@Nullable Object[]> children) {
    ReferenceReader references = new ReferenceReader(reference);
    Map<List<Object>, String> homes = readParents(reference, children);
    int at = reference.child().homePosition();
    for (@Nullable Object[] child : children) {
      List<Object> values = references.ofChild(child);
      String home = homes.get(values);
      if (home == null && !values.isEmpty() && child[at] instanceof String own) {
        note(strays().withOrphan(own, new Strays.Parent(reference.parentIndex().oid(), values)));
      } else if (home != null
          && (reference.child().homes().contains(home) || reference.tiesHomes(context.schema()))) {
        child[at] = home;
      }
    }
  }

  /**
   * Sets the home in the next version of a row. If the update names another home than the row's
   * parent or a global table dictates, that is an error only if the home column is hidden. A
   * visible column is corrected silently, because an ORM writes all columns back.
   */
  public void follow(Table table, @Nullable Object[] before, @Nullable Object[] after) {
    if (!mayMove(table, new RowEdit(before, after))) {
      return;
    }
    int at = table.homePosition();
    Object wanted = homeNamed(table, after[at]);
    place(table, Collections.singletonList(after));
    // The update has asked for a new home, and has not got it.
    if (wanted != null
        && !wanted.equals(before[at])
        && !wanted.equals(after[at])
        && table.locality().orElseThrow().isHidden()) {
      throw SqlState.CHECK_VIOLATION
          .error("a row of \"%s\" can't get a home of its own", table.name())
          .withHint(table.isGlobal() ? "The table is global." : "Move its parent instead.");
    }
  }

  /** Reads at once what {@link #follow} would read for each of these rows. */
  public void readParents(Table table, List<@Nullable Object[]> rows) {
    Reference.homeKey(context.schema(), table).ifPresent(key -> readParents(key, rows));
  }

  /**
   * Whether an edit changes the home column, or the column of {@code home_of} if the table has one.
   */
  private static boolean mayMove(Table table, RowEdit edit) {
    return table.locality().isPresent()
        && edit.affects(
            List.of(table.homePosition(), table.parentPosition().orElse(table.homePosition())));
  }

  /** Drops the cached homes of the parents in these tables, whose rows may have changed. */
  void forgetParents(Predicate<Table> isChanged) {
    parents.keySet().removeIf(reference -> isChanged.test(reference.parent()));
  }

  /**
   * Checks the homes of edits that are about to be written, and notes the strays that they may
   * cause. It also drops cached parents that they change.
   */
  void onEdits(Table table, List<RowEdit> edits) {
    if (table.isByRow() && !hasCounted && !edits.isEmpty()) {
      hasCounted = true;
      count(table, edits.get(0));
    }
    for (RowEdit edit : table.locality().isPresent() ? edits : List.<RowEdit>of()) {
      if (edit.before() != null) {
        parents.keySet().removeIf(reference -> reference.parent().oid() == table.oid());
      }
      if (edit.after() != null && mayMove(table, edit)) {
        check(table, edit.after());
      }
    }
    if (table.isByRow()) {
      noteStrays(table, edits);
    }
  }

  /**
   * Notes both homes of each row that moves, and the homes of the parents that are removed or
   * added.
   */
  private void noteStrays(Table table, List<RowEdit> edits) {
    for (RowEdit edit : edits) {
      if (edit.before() != null && edit.after() != null && edit.isMove()) {
        note(strays().with(HomeKeys.homeOf(edit.before())).with(HomeKeys.homeOf(edit.after())));
      }
    }
    for (Reference reference : context.schema().referencesTo(table)) {
      if (reference.givesHome()) {
        noteParents(reference, edits);
      }
    }
  }

  /**
   * Notes the homes in which edits remove or add a parent, because children may be left there or
   * wait for that parent elsewhere. An added parent matters only if the transaction may already
   * have strays.
   */
  private void noteParents(Reference reference, List<RowEdit> edits) {
    ReferenceReader references = new ReferenceReader(reference);
    List<Integer> columns = reference.parentColumns();
    for (RowEdit edit : Iterables.filter(edits, each -> each.affects(columns))) {
      if (edit.before() != null) {
        note(strays().with(HomeKeys.homeOf(edit.before())));
      }
      if (edit.after() != null && !strays().homes().isEmpty()) {
        var parent =
            new Strays.Parent(reference.parentIndex().oid(), references.ofParent(edit.after()));
        note(strays().withParent(HomeKeys.homeOf(edit.after()), parent));
      }
    }
  }

  private Strays strays() {
    return context.workspace().strays();
  }

  private void note(Strays strays) {
    context.workspace().setStrays(strays);
  }

  /**
   * Counts the statement as one write to the tenant of its first row, for tenants that follow their
   * users.
   */
  private void count(Table table, RowEdit first) {
    if (!first.isMove()) {
      Tenant.ofFollowing(
              context.schema(),
              table,
              Objects.requireNonNull(first.after() == null ? first.before() : first.after()))
          .ifPresent(tenant -> context.store().onTenantWrite(tenant.table().spec(), tenant.key()));
    }
  }

  /**
   * Checks a row whose key another interface, such as gRPC, has chosen. The key must begin with the
   * home of the row's parent. {@code inherit} puts that home into the row's home column, while
   * {@code HomeKeys.homeOf} reads the home from the row's given key, so the two can be compared.
   */
  void checkGiven(Table table, @Nullable Object[] row) {
    if (table.parentPosition().isPresent()) {
      Reference.homeKey(context.schema(), table)
          .ifPresent(key -> inherit(key, Collections.singletonList(row)));
      if (!HomeKeys.homeOf(row).equals(row[table.homePosition()])) {
        throw SqlState.CHECK_VIOLATION.error(
            "the key of a row of \"%s\" must begin with the home of its parent", table.name());
      }
    }
  }

  /** Refuses a row whose home is not among the table's homes, because readers would not find it. */
  public void check(Table table, @Nullable Object[] row) {
    if (table.locality().isPresent() && !table.homes().contains(HomeKeys.homeOf(row))) {
      throw SqlState.CHECK_VIOLATION
          .error(
              "a row of \"%s\" must have one of the homes %s",
              table.name(), String.join(", ", table.homes()))
          .withHint(
              table.locality().orElseThrow().homes().contains(HomeKeys.homeOf(row))
                  ? "That home is in another residency domain. Insert the rows through a node there; to move them, then delete them here."
                  : hintForNewHome(table));
    }
  }

  /**
   * A hint with the statement that makes all regions homes of this table. The statement alters the
   * topmost table from which this one inherits its homes, and that passes them on to its
   * descendants. A table qualifies only if the statement can work: it has no {@code home_of}, or
   * the foreign key of that column ties its homes.
   */
  private String hintForNewHome(Table table) {
    Schema schema = context.schema();
    return Lists.reverse(Reference.homeLineage(schema, table)).stream()
        .filter(
            each -> each.parentPosition().isEmpty() || Reference.ofHomes(schema, each).isPresent())
        .findFirst()
        .map(root -> "To add a region, run: " + statementOfLocality(root))
        .orElse("To add a region, validate the key of home_of, and set the locality again.");
  }

  private static String statementOfLocality(Table table) {
    String option =
        table.parentPosition().stream()
            .mapToObj(at -> "home_of = '" + table.columns().get(at).name().replace("'", "''") + "'")
            .findAny()
            .orElse(table.isGlobal() ? "locality = 'global'" : "locality = 'by-row'");
    return "ALTER TABLE %s SET (%s%s)"
        .formatted(
            SqlObject.textOf(table.schema(), table.name()),
            option,
            table.locality().orElseThrow().trustsUuids() ? ", random_ids = true" : "");
  }

  /**
   * Whether this statement has already found a child's parent in the child's home, so that the
   * foreign key needs no check.
   */
  boolean hasParent(Reference reference, @Nullable Object[] child) {
    Map<List<Object>, String> homes = parents.get(reference);
    return homes != null
        && HomeKeys.homeOf(child).equals(homes.get(new ReferenceReader(reference).ofChild(child)));
  }
}
