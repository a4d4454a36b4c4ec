package dev.isochrone.sql.advice;

import com.google.common.collect.Maps;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.activity.Footprint.Read;
import dev.isochrone.sql.activity.Footprint.Verb;
import dev.isochrone.sql.activity.Footprint.Write;
import dev.isochrone.sql.advice.Choice.Kind;
import dev.isochrone.sql.advice.TableFacts.ForeignKey;
import dev.isochrone.sql.advice.TableFacts.Start;
import dev.isochrone.sql.advice.TableFacts.Unique;
import dev.isochrone.sql.advice.Workload.Calls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Predicts what statements need from other regions under one <b>layout</b>: a {@link Choice} for
 * each table, which says where its rows live. The advice on localities compares layouts by this
 * cost. The model assumes that the statements run away from the region where the tables began. It
 * repeats the planner's rules for homes and arbiters in short form, because planning each statement
 * under each layout would take thousands of plans.
 *
 * <p>A statement is known by its <b>footprint</b>: the tables and columns by which it finds and
 * writes rows. Tables are named by their OIDs, and columns by their numbers.
 *
 * <p>A <b>tree</b> is a {@code by-row} table, its root, with all tables that follow it by {@code
 * home_of}. Footprints have no values, so they can't tell whether a row is in its user's region.
 * The model assumes that it is, unless its tree is <b>shared</b> by the users of all regions. The
 * tree of the table that the user has named as that of the tenants is never shared.
 *
 * <p>Foreign keys are the evidence for sharing. A tree is shared if writes check foreign keys into
 * or out of it more often than once for every two inserts into it. Checks of a <b>catalog</b>, a
 * rarely written table such as countries, don't count. For example, products are shared, because
 * the lines of orders refer to them.
 */
public final class CostModel {
  /** The cost of one round trip. */
  static final long TRIP = 1_000;

  /** Why a statement needs another region. */
  public enum Cause {
    READ_ONE_HOME(TRIP),
    WRITE_ONE_HOME(2 * TRIP),
    READ_ALL_HOMES(2 * TRIP),
    WRITE_GLOBAL(6 * TRIP),
    /** It uses rows of a shared tree. */
    SHARED_ROWS(2 * TRIP),
    /** It finds no row for a unique value, which only an arbiter elsewhere can confirm. */
    ABSENT_VALUE(TRIP),
    /** It writes or deletes a unique value whose arbiter is in another region. */
    UNIQUE_VALUE(3 * TRIP),
    /** It checks a foreign key whose parent row may be in another region. */
    PARENT(2 * TRIP),
    /** It deletes a row whose children may be in other regions. */
    CHILDREN(2 * TRIP),

    /**
     * The row is expected nearby, but may be another user's. This cost is 1/120 of a global write,
     * so a table that is read over 120 times for each write is better global.
     */
    DOUBT(TRIP / 20);

    final long cost;

    Cause(long cost) {
      this.cost = cost;
    }
  }

  /**
   * One reason for round trips.
   *
   * @param constraint the name of the index or foreign key, or empty
   */
  public record Need(Cause cause, int table, String constraint) {}

  private final Workload workload;
  private final Map<Integer, Choice> layout;
  private final Set<Integer> sharedRoots = new HashSet<>();

  public CostModel(Workload workload, Map<Integer, Choice> layout) {
    this.workload = workload;
    this.layout = layout;
    // For each root: twice the checks that cross the border of its tree, minus the tree's inserts.
    // A positive result means that the tree is shared. A check counts for the parent's tree, and
    // also for the child's tree unless the parent is a catalog. Only tables with homes by row are
    // in trees.
    Map<Integer, Long> excess = new HashMap<>();
    workload
        .checks()
        .forEach((key, count) -> {
          if (leavesTree(key) && choice(key.parent()).hasHomesByRow()) {
            excess.merge(rootOf(key.parent()), 2 * count, Long::sum);
          }
          if (leavesTree(key)
              && choice(key.child()).hasHomesByRow()
              && !isCatalog(key.parent(), count)) {
            excess.merge(rootOf(key.child()), 2 * count, Long::sum);
          }
        });
    if (!excess.isEmpty()) {
      layout.keySet().forEach(oid -> excess.merge(rootOf(oid), -workload.inserts(oid), Long::sum));
      sharedRoots.addAll(Maps.filterValues(excess, count -> count > 0).keySet());
      sharedRoots.remove(workload.tenants());
    }
  }

  public Choice choice(int table) {
    return Objects.requireNonNull(layout.get(table));
  }

  private int rootOf(int table) {
    Choice choice = choice(table);
    return choice.follows() ? rootOf(choice.parent()) : table;
  }

  private boolean isShared(int table) {
    return !sharedRoots.isEmpty() && sharedRoots.contains(rootOf(table));
  }

  /**
   * Whether a foreign key leads from one tree to another. A parent that is inserted with each new
   * tenant, such as its address, counts as part of the tenant's tree. That exception needs three
   * things: the child is a {@code by-row} table, other tables refer to the child, and the parent
   * gets at least one insert for every two checks of the key.
   */
  private boolean leavesTree(ForeignKey key) {
    return rootOf(key.child()) != rootOf(key.parent())
        && (choice(key.child()).kind() != Kind.BY_ROW
            || workload.keysTo(key.child()).isEmpty()
            || 2 * workload.inserts(key.parent()) < workload.checks().getOrDefault(key, 0L));
  }

  /**
   * Whether a table has no homes by row, and gets far fewer inserts than there are checks of a
   * foreign key to it.
   */
  private boolean isCatalog(int table, long checks) {
    return !choice(table).hasHomesByRow()
        && workload.inserts(table) <= Math.max(Workload.SEED_WRITES_MAX, checks / 4);
  }

  /** The cost of all statements. */
  long total() {
    long total = 0;
    for (Calls calls : workload.statements()) {
      for (Need need : needsAndDoubts(calls)) {
        total += need.cause().cost * calls.count();
      }
    }
    return total;
  }

  /** Why these calls need other regions. Empty if they are local. */
  public List<Need> needs(Calls calls) {
    return needsAndDoubts(calls).stream()
        .filter(need -> need.cause() != Cause.DOUBT)
        .distinct()
        .toList();
  }

  /**
   * All costs of one call: at most one for each read, and then those of its writes. Reads of global
   * tables cost nothing. Calls that find no row ({@code isEmpty}) write nothing.
   */
  private List<Need> needsAndDoubts(Calls calls) {
    List<Need> needs = new ArrayList<>();
    List<Read> reads = calls.footprint().reads();
    Set<Integer> known = knownGroups(reads);
    for (Read read : reads) {
      Choice choice = choice(read.table());
      if (choice.kind() == Kind.ONE_HOME) {
        needs.add(new Need(Cause.READ_ONE_HOME, read.table(), ""));
      } else if (choice.hasHomesByRow() && !findsHome(read, known)) {
        needs.add(new Need(Cause.READ_ALL_HOMES, read.table(), ""));
        // These calls find no row, and must learn from the arbiter that none exists elsewhere.
      } else if (calls.isEmpty()
          && reads.size() == 1
          && choice.hasHomesByRow()
          && asksArbiter(read)) {
        needs.add(new Need(Cause.ABSENT_VALUE, read.table(), ""));
      } else if (choice.hasHomesByRow()) {
        addRow(read.table(), needs);
      }
    }
    if (!calls.isEmpty()) {
      calls.footprint().writes().forEach(write -> addWrite(write, needs));
    }
    return needs;
  }

  /**
   * The groups of equal columns whose values are known: the statement gives them, or takes them
   * from rows whose home it finds. For example, in {@code a.id = 7 AND b.x = a.y}, {@code a.id} has
   * the group {@code GIVEN}, and {@code b.x} and {@code a.y} share another group, which is known
   * once the row of {@code a} is found.
   */
  private Set<Integer> knownGroups(List<Read> reads) {
    if (reads.size() < 2) {
      return Set.of(Footprint.GIVEN);
    }
    Set<Integer> known = new HashSet<>(Set.of(Footprint.GIVEN));
    // Repeat until a pass finds no further group.
    for (int size = 0; size < known.size(); ) {
      size = known.size();
      for (Read read : reads) {
        if (choice(read.table()).hasHomesByRow() && findsHome(read, known)) {
          known.addAll(read.groups().values());
        }
      }
    }
    return known;
  }

  /**
   * Whether a read can go to one home: it knows a unique value, or the column that tells the home.
   */
  private boolean findsHome(Read read, Set<Integer> known) {
    if (read.isByUniqueValue() || isKnown(read, choice(read.table()).column(), known)) {
      return true;
    }
    for (Unique unique : workload.table(read.table()).uniques()) {
      if (unique.columns().stream().allMatch(column -> isKnown(read, column, known))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isKnown(Read read, int column, Set<Integer> known) {
    Integer group = read.groups().get(column);
    return group != null && known.contains(group);
  }

  /**
   * Whether only another region can tell that a unique value has no row. That is so unless the
   * statement gives the column that tells the home, or gives all columns of a unique index whose
   * arbiter is near.
   */
  private boolean asksArbiter(Read read) {
    Set<Integer> given = Set.of(Footprint.GIVEN);
    return !isKnown(read, choice(read.table()).column(), given)
        && workload.table(read.table()).uniques().stream()
            .filter(unique ->
                unique.columns().stream().allMatch(column -> isKnown(read, column, given)))
            .noneMatch(unique -> hasNearArbiter(read.table(), unique));
  }

  /**
   * Adds the cost of using one row of a table with homes by row. A row of the tenants' tree, or one
   * that belongs to its parent, costs nothing unless its tree is shared.
   */
  private void addRow(int table, List<Need> needs) {
    if (isShared(table)) {
      needs.add(new Need(Cause.SHARED_ROWS, table, ""));
    } else if (rootOf(table) != workload.tenants() && !isOwned(table)) {
      needs.add(new Need(Cause.DOUBT, table, ""));
    }
  }

  /**
   * Whether a table follows its parent by a cascading foreign key. Its rows then belong to their
   * parents, and add no doubt of their own.
   */
  private boolean isOwned(int table) {
    return workload.table(table).keys().stream()
        .anyMatch(key -> key.cascades() && key.isFollowedBy(choice(table)));
  }

  private void addWrite(Write write, List<Need> needs) {
    int table = write.table();
    Kind kind = choice(table).kind();
    if (kind == Kind.GLOBAL || kind == Kind.ONE_HOME) {
      needs.add(
          new Need(kind == Kind.GLOBAL ? Cause.WRITE_GLOBAL : Cause.WRITE_ONE_HOME, table, ""));
    } else if (isShared(table)) {
      needs.add(new Need(Cause.SHARED_ROWS, table, ""));
    }
    if (write.verb() == Verb.DELETE) {
      addDelete(table, needs);
      return;
    }
    for (Unique unique : workload.table(table).uniques()) {
      // The write needs the index's arbiter if it sets one of its columns. Column 0 stands for an
      // expression, which every insert is taken to set.
      if ((!Collections.disjoint(unique.columns(), write.columns())
              || (write.verb() == Verb.INSERT && unique.columns().contains(0)))
          && claimsFarAway(table, unique)) {
        needs.add(new Need(Cause.UNIQUE_VALUE, table, unique.name()));
      }
    }
    for (ForeignKey key : workload.table(table).keys()) {
      if (!Collections.disjoint(key.columns(), write.columns())) {
        addParent(key, needs);
      }
    }
  }

  /**
   * Adds the cost of checking a foreign key. A global parent is free. The parent may be in another
   * region if it has one home, lies in another tree, or is shared. Otherwise it costs as much as
   * any use of its row.
   */
  private void addParent(ForeignKey key, List<Need> needs) {
    Kind kind = choice(key.parent()).kind();
    if (kind == Kind.ONE_HOME
        || (kind != Kind.GLOBAL && (leavesTree(key) || isShared(key.parent())))) {
      needs.add(new Need(Cause.PARENT, key.child(), key.name()));
    } else if (kind != Kind.GLOBAL) {
      addRow(key.parent(), needs);
    }
  }

  /**
   * Adds the cost of a deletion. Its unique values count only if they are no ids.
   *
   * <p>Children that follow the row are in its home, and cost only what their own cascading
   * deletion costs. Other children may be in any region. Global children are the exception, because
   * they are searched locally, unless the key cascades and so writes them.
   */
  private void addDelete(int table, List<Need> needs) {
    for (Unique unique : workload.table(table).uniques()) {
      if (unique.start() == Start.OTHER && claimsFarAway(table, unique)) {
        needs.add(new Need(Cause.UNIQUE_VALUE, table, unique.name()));
      }
    }
    for (ForeignKey key : workload.keysTo(table)) {
      Choice child = choice(key.child());
      if (key.isFollowedBy(child) && key.cascades()) {
        addDelete(key.child(), needs);
      } else if (!key.isFollowedBy(child) && (child.kind() != Kind.GLOBAL || key.cascades())) {
        needs.add(new Need(Cause.CHILDREN, key.child(), key.name()));
      }
    }
  }

  /**
   * Whether a new unique value must be reserved in another region, even after the changes that the
   * advice may propose.
   */
  private boolean claimsFarAway(int table, Unique unique) {
    return choice(table).hasHomesByRow()
        && !hasNearArbiter(table, unique)
        && !(unique.mayChange() && unique.hasRemedy(choice(table)));
  }

  /**
   * Whether the arbiter of a unique value is the writer's own region. It is in three cases:
   *
   * <ul>
   *   <li>The index begins with an id that the database makes.
   *   <li>The index has the {@code home_of} column, which tells the home. A table without such a
   *       column has 0 as its {@code column}, which must not match the 0 of an expression.
   *   <li>The index begins with an id that the application gives, and that column also begins a
   *       foreign key to a table with homes by row: the child repeats the id of its parent.
   * </ul>
   */
  private boolean hasNearArbiter(int table, Unique unique) {
    int column = choice(table).column();
    return unique.start() == Start.OWN_ID
        || (column != 0 && unique.columns().contains(column))
        || (unique.start() == Start.GIVEN_ID
            && workload.table(table).keys().stream()
                .anyMatch(key ->
                    key.columns().get(0).equals(unique.columns().get(0))
                        && choice(key.parent()).hasHomesByRow()));
  }
}
