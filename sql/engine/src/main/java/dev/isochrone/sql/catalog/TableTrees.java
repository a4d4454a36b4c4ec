package dev.isochrone.sql.catalog;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.graph.SuccessorsFunction;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Constraint;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Arranges tables in trees, from which {@link LocalityGuess} derives localities. Each table belongs
 * to the parent of its strongest foreign key, its <b>owner</b>. For example, {@code order_lines}
 * may refer to both {@code orders} and {@code products}, and belongs to {@code orders} if that key
 * cascades. The rows of one tree can share their homes.
 *
 * <p>A tree is <b>shared</b> if it has reference data for other trees: a tree with at least as many
 * tables refers to it, or the tenants' tree does, directly or not. The maps and sets name tables by
 * their OIDs.
 */
final class TableTrees {
  private final ListMultimap<Integer, Reference> incoming;
  private final ListMultimap<Integer, Reference> outgoing;
  private final Map<Integer, Reference> owners = new HashMap<>();
  private final Multiset<Integer> treeSizes = HashMultiset.create();
  private final Set<Integer> sharedRoots = new HashSet<>();
  private final Predicate<Table> isWritten;

  /**
   * Builds the trees. The keys are taken from the strongest to the weakest, and each table gets the
   * first that closes no cycle.
   *
   * @param isWritten whether the application writes a table; the last criterion for the strength of
   *     a key to it
   * @param tenants the OID of a table that must be a root; 0 for none
   */
  TableTrees(List<Reference> keys, Predicate<Table> isWritten, int tenants) {
    this.isWritten = isWritten;
    incoming = Multimaps.index(keys, key -> key.parent().oid());
    outgoing = Multimaps.index(keys, key -> key.child().oid());
    Set<Integer> belowTenants =
        reachable(
            tenants,
            oid ->
                incoming.get(oid).stream()
                    .filter(Reference::isMandatory)
                    .map(key -> key.child().oid())
                    .toList());
    // The criteria, from the weightiest; true and greater numbers are stronger:
    //   1. The child already takes its home from this key, by home_of.
    //   2. The key is mandatory, so each child must have a parent, and the parent is in
    //      `belowTenants`: the tenants' table, or a table that mandatory keys tie to it.
    //   3. The key is mandatory, and the parent is not global.
    //   4. The key cascades.
    //   5. Its column is NOT NULL.
    //   6. Many keys lead to the parent, or to one of its parents (`weight`).
    //   7. Many keys lead to the parent itself.
    //   8. The parent has foreign keys of its own.
    //   9. The application writes the parent.
    Comparator<Reference> strength =
        Comparator.comparing(Reference::givesHome)
            .thenComparing(key -> key.isMandatory() && belowTenants.contains(key.parent().oid()))
            .thenComparing(key -> key.isMandatory() && !key.parent().isGlobal())
            .thenComparing(TableTrees::cascades)
            .thenComparing(key -> columnOf(key).isNotNull())
            .thenComparingInt(key -> weight(key.parent()))
            .thenComparingInt(key -> keysTo(key.parent()).size())
            .thenComparing(key -> outgoing.containsKey(key.parent().oid()))
            .thenComparing(key -> isWritten.test(key.parent()));
    for (Reference key : keys.stream().sorted(strength.reversed()).toList()) {
      // If the child is the root of the parent's tree, the key would close a cycle.
      if (canGiveHomes(key)
          && key.child().oid() != tenants
          && rootOf(key.parent()) != key.child().oid()) {
        owners.putIfAbsent(key.child().oid(), key);
      }
    }
    owners.values().forEach(key -> treeSizes.add(rootOf(key.child())));
    for (Reference key : keys) {
      int from = rootOf(key.child());
      int to = rootOf(key.parent());
      if (from != to && treeSizes.count(from) >= treeSizes.count(to)) {
        sharedRoots.add(to);
      }
    }
    // All trees to which the tenants' tree refers are shared, whatever their size. The tenants'
    // tree itself never is.
    sharedRoots.addAll(
        reachable(
            tenants,
            root ->
                keys.stream()
                    .filter(key -> rootOf(key.child()) == root)
                    .map(key -> rootOf(key.parent()))
                    .toList()));
    sharedRoots.remove(tenants);
  }

  private static Set<Integer> reachable(int start, SuccessorsFunction<Integer> next) {
    return Sets.newHashSet(Traverser.forGraph(next).breadthFirst(start));
  }

  /** Whether a child could take its home by this key, which must be valid and have one column. */
  static boolean canGiveHomes(Reference key) {
    return key.key().isValid() && key.childColumns().size() == 1;
  }

  Optional<Reference> ownerOf(Table table) {
    return Optional.ofNullable(owners.get(table.oid()));
  }

  private List<Reference> keysTo(Table table) {
    return incoming.get(table.oid());
  }

  /** Returns the foreign keys of the tables that belong to this one. */
  List<Reference> ownedBy(Table table) {
    return keysTo(table).stream().filter(key -> key.equals(owners.get(key.child().oid()))).toList();
  }

  /**
   * Whether a table is reference data. Either its tree is shared, as that of products is by orders.
   * Or it only classifies another table, as countries do with tenants: it is not written, and owns
   * just one table, without a cascade, which in turn owns several.
   */
  boolean isShared(Table table) {
    List<Reference> owned = ownedBy(table);
    return sharedRoots.contains(rootOf(table))
        || (owned.size() == 1
            && !isWritten.test(table)
            && !cascades(owned.get(0))
            && ownedBy(owned.get(0).child()).size() > 1);
  }

  static SqlColumn columnOf(Reference key) {
    return key.child().columns().get(key.childColumns().get(0));
  }

  static boolean cascades(Reference key) {
    return key.key().onDelete() == Constraint.Action.CASCADE;
  }

  /**
   * Returns the most foreign keys that lead to a table or to one of its parents. The number is
   * highest around the tenants' table.
   */
  private int weight(Table table) {
    return outgoing.get(table.oid()).stream()
        .mapToInt(key -> keysTo(key.parent()).size())
        .reduce(keysTo(table).size(), Math::max);
  }

  private int rootOf(Table table) {
    return ownerOf(table).map(key -> rootOf(key.parent())).orElse(table.oid());
  }
}
