package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import dev.isochrone.sql.read.HomeSearch;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.type.Environment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parents and children of one foreign key, for many rows at once. A <b>child</b> is a
 * referencing row, and its <b>parent</b> the row that it refers to. Rows are arrays of column
 * values. They are matched by the results of {@code ofChild} and {@code ofParent}, which are equal
 * for a child and its parent.
 *
 * <p>A foreign key on the {@code home_of} column <b>gives homes</b>: children live in the homes of
 * their parents. Searches then look in those homes first or only, and report each <b>stray</b>, a
 * row whose parent is in another home. A transaction has strays, for example, after it has moved a
 * parent and before it moves the children.
 */
public final class ReferenceReader {
  private final Reference reference;
  private final List<Integer> childColumns;
  private final List<Integer> parentColumns;

  /** Whether the key ties a padded {@code char} column to a column of another text type. */
  private final boolean mixesPadding;

  public ReferenceReader(Reference reference) {
    this.reference = reference;
    this.childColumns = reference.childColumns();
    this.parentColumns = reference.parentColumns();
    this.mixesPadding = reference.mixesPadding();
  }

  /** Is told of a row whose parent is in another home. */
  public interface StrayListener {
    void onStray(@Nullable Object[] row, @Nullable Object[] parent);
  }

  /**
   * Throws if a child in this residency domain refers to one of these removed parents.
   *
   * <p>A transaction may remove rows of a global table whose children are in several residency
   * domains. It can't read the children in other domains, so each domain runs this check as a task
   * ({@code ForeignKeys.checkOtherDomains}). The task carries only the referenced values of the
   * parents, and not their homes. That is enough, because a global parent gives no homes.
   *
   * <p>The error's detail names the first parent, whichever the child refers to. No client sees
   * that detail, because errors leave a domain without their values.
   *
   * @param keys the values of each parent in the referenced columns
   */
  public void checkUnreferenced(
      List<List<Object>> keys, TableReader reader, Environment environment) {
    List<@Nullable Object[]> parents = new ArrayList<>();
    for (List<Object> key : keys) {
      @Nullable Object[] parent = new Object[reference.parent().columns().size()];
      for (int i = 0; i < key.size(); i++) {
        parent[parentColumns.get(i)] = key.get(i);
      }
      parents.add(parent);
    }
    if (children(parents, reader, Guard.NONE).hasNext()) {
      throw Violations.stillReferenced(reference, parents.get(0), environment);
    }
  }

  /**
   * Whether a child refers to a row, which it does not if one of its referencing values is null.
   * Throws if the child violates {@code MATCH FULL}.
   */
  public boolean needsParent(@Nullable Object[] child) {
    if (hasMixedNulls(child)) {
      throw Violations.mixedNulls(reference);
    }
    return nulls(child) == 0;
  }

  /** Whether a child violates {@code MATCH FULL}. */
  boolean hasMixedNulls(@Nullable Object[] child) {
    return reference.key().isMatchFull() && nulls(child) > 0 && nulls(child) < childColumns.size();
  }

  /** Whether two versions of a child refer to the same parent, or have as many nulls. */
  boolean refersAlike(@Nullable Object[] child, @Nullable Object[] other) {
    return ofChild(child).equals(ofChild(other)) && nulls(child) == nulls(other);
  }

  private long nulls(@Nullable Object[] child) {
    return childColumns.stream().filter(at -> child[at] == null).count();
  }

  /**
   * Those of these children that have no parent in any home. A child with a null in the foreign key
   * needs no parent, and is not returned.
   *
   * @param guard how the read of the parents is protected against other writers, for example by
   *     locks
   */
  public List<@Nullable Object[]> orphans(
      List<@Nullable Object[]> children, TableReader reader, Guard guard, StrayListener listener) {
    List<@Nullable Object[]> rest = children.stream().filter(this::needsParent).toList();
    if (reference.givesHome()) { // Nearly all parents are in the homes of their children.
      rest =
          unmatched(
              rest,
              this::ofChild,
              find(parentsOf(rest).in(homesOf(rest)), reader, guard),
              listener);
    }
    return unmatched(rest, this::ofChild, find(parentsOf(rest), reader, guard), listener);
  }

  /**
   * Returns the removed parents whose referenced values no row has now.
   *
   * <p>Suppose that a transaction deletes customer 7 in eu-west, and inserts a new customer 7 in
   * us-east. The customer is not gone, but its orders are still in eu-west and must move. The
   * listener then gets the former customer in place of a stray child, because that row names the
   * home in which the orders were left. Its second argument is the new customer.
   *
   * <p>{@link #confine} is made for lookups of children, but is safe for this lookup of parents
   * too. The transaction has noted both the home in which it removed the parent and the home in
   * which it added the new one ({@code RowHomes.noteParents}), so the lookup includes both.
   */
  List<@Nullable Object[]> gone(
      List<@Nullable Object[]> parents, TableReader reader, Guard guard, StrayListener listener) {
    var found = find(confine(successorsOf(parents), parents, reader), reader, guard);
    return unmatched(parents, this::ofParent, found, listener);
  }

  /**
   * Runs a lookup of parents, and returns them by {@link #ofParent}. Each has only its referenced
   * values and its key.
   */
  Map<List<Object>, @Nullable Object[]> find(Lookup lookup, TableReader reader, Guard guard) {
    Map<List<Object>, @Nullable Object[]> found = new HashMap<>();
    reader
        .find(reference.parent(), lookup, guard)
        .forEachRemaining(
            parent -> found.put(ofParent(parent), RowCodec.only(parent, parentColumns)));
    return found;
  }

  /** The former parents for which {@link #find} has found no row. */
  List<@Nullable Object[]> absentFrom(
      Map<List<Object>, @Nullable Object[]> found, List<@Nullable Object[]> parents) {
    return unmatched(parents, this::ofParent, found, (former, present) -> {});
  }

  /**
   * Returns the rows whose values none of these parents has. It tells the listener of the rows
   * whose parent is in another home.
   */
  private List<@Nullable Object[]> unmatched(
      List<@Nullable Object[]> rows,
      Function<@Nullable Object[], List<Object>> values,
      Map<List<Object>, @Nullable Object[]> parents,
      StrayListener listener) {
    boolean givesHome = reference.givesHome();
    List<@Nullable Object[]> unmatched = new ArrayList<>();
    for (@Nullable Object[] row : rows) {
      @Nullable Object[] parent = parents.get(values.apply(row));
      if (parent == null) {
        unmatched.add(row);
      } else if (givesHome && !HomeKeys.homeOf(parent).equals(HomeKeys.homeOf(row))) {
        listener.onStray(row, parent);
      }
    }
    return unmatched;
  }

  /**
   * Limits a lookup to the homes that can have children of these parents, if those homes are known.
   *
   * <p>Suppose that {@code orders} takes its homes from {@code customers}: its {@code home_of}
   * column has a foreign key to that table. The orders of a customer in eu-west are then in
   * eu-west, and the lookup need not ask other homes. But the running transaction may have moved
   * the customer, and not yet its orders. So {@code search.around} adds the homes in which the
   * transaction may have separated children from these parents.
   *
   * <p>This works only if this foreign key gives homes, and the children's table is <b>tied</b>,
   * which means that each committed child is in its parent's home. A table is tied if its foreign
   * keys that give homes all lead to the same columns of one table, and one of these keys is
   * <b>valid</b>. A key that was added as {@code NOT VALID} is not valid until the existing rows
   * have been checked. In all other cases a child can be in any home, so the lookup stays as it is.
   */
  private Lookup confine(Lookup lookup, List<@Nullable Object[]> parents, TableReader reader) {
    HomeSearch search = reader.homesOf(reference.child());
    return (reference.givesHome() && search.isTied())
        ? lookup.in(search.around(homesOf(parents)))
        : lookup;
  }

  /** A lookup for the rows that now have the values of these former parents. */
  Lookup successorsOf(List<@Nullable Object[]> parents) {
    return parentsOf(parents, parentColumns);
  }

  Lookup parentsOf(List<@Nullable Object[]> children) {
    return parentsOf(Lists.transform(children, this::unpadded), childColumns);
  }

  private Lookup parentsOf(List<@Nullable Object[]> rows, List<Integer> columns) {
    Index index = reference.parentIndex();
    return Lookup.of(index, prefixes(rows, index.columns(), parentColumns, columns));
  }

  private static List<String> homesOf(List<@Nullable Object[]> rows) {
    return rows.stream().map(HomeKeys::homeOf).distinct().toList();
  }

  /** All children of these parents. */
  Iterator<@Nullable Object[]> children(
      List<@Nullable Object[]> parents, TableReader reader, Guard guard) {
    return children(parents, reader, guard, lookup -> confine(lookup, parents, reader));
  }

  private Iterator<@Nullable Object[]> children(
      List<@Nullable Object[]> parents,
      TableReader reader,
      Guard guard,
      UnaryOperator<Lookup> confine) {
    if (parents.isEmpty()) {
      return Collections.emptyIterator();
    }
    Set<List<Object>> wanted = parents.stream().map(this::ofParent).collect(Collectors.toSet());
    return Iterators.filter(
        candidates(parents, reader, guard, confine), child -> wanted.contains(ofChild(child)));
  }

  /** The children of these rows, also those that are not in their homes. */
  public Iterator<@Nullable Object[]> childrenAnywhere(
      List<@Nullable Object[]> parents, TableReader reader) {
    return children(parents, reader, Guard.NONE, lookup -> lookup);
  }

  /**
   * The children that are in the homes which their parents have left. Each home is searched only
   * for the children of the parents that were in it.
   *
   * @param formerParents the parents as they were before their move
   */
  Iterator<@Nullable Object[]> leftBehind(
      List<@Nullable Object[]> formerParents, TableReader reader, Guard guard) {
    Map<String, List<@Nullable Object[]>> byHome = new TreeMap<>();
    formerParents.forEach(parent ->
        byHome.computeIfAbsent(HomeKeys.homeOf(parent), any -> new ArrayList<>()).add(parent));
    byHome.keySet().retainAll(reference.child().homes());
    return Iterators.concat(
        Iterators.transform(
            byHome.entrySet().iterator(),
            home ->
                children(
                    home.getValue(), reader, guard, lookup -> lookup.in(List.of(home.getKey())))));
  }

  /**
   * Reads at least the children of these parents: by an index, or else by a scan of the homes that
   * their values name, or else by a scan of the table.
   */
  private Iterator<@Nullable Object[]> candidates(
      List<@Nullable Object[]> parents,
      TableReader reader,
      Guard guard,
      UnaryOperator<Lookup> confine) {
    Table child = reference.child();
    Optional<Index> index = childIndex();
    if (index.isEmpty() && hasHomeColumn()) {
      // These "homes" are values of the home column, such as tenant ids, and the scan reads the key
      // ranges that begin with them. It skips confine, which chooses among the homes of a locality,
      // because this table has no locality.
      List<Object> homes =
          prefixes(parents, List.of(child.homeColumn().orElseThrow()), childColumns, parentColumns)
              .stream()
              .map(prefix -> prefix.get(0))
              .toList();
      return reader.scan(child, TableReader.valueRanges(child, homes), guard);
    }
    // Without an index, the lookup has one empty prefix. Every row matches that prefix, so the
    // lookup is a full scan of the table, or of the homes to which confine limits it.
    Lookup lookup =
        index
            .map(found ->
                Lookup.of(found, prefixes(parents, leading(found), childColumns, parentColumns)))
            .orElseGet(() -> Lookup.of(child.primary(), List.of(List.of())));
    return reader.find(child, confine.apply(lookup), guard);
  }

  /**
   * Whether a parent's values tell where its children are, although their table has no locality.
   *
   * <p>Tables get homes in two ways. With a locality, as with {@code home_of}, each stored key
   * begins with the name of a home. Without a locality, the table's home rule can derive the home
   * from the first column of the primary key, such as a tenant id ({@link Table#homeColumn}). If
   * the foreign key includes that column and can search it, the children of a parent all have keys
   * that begin with the parent's tenant id.
   */
  public boolean hasHomeColumn() {
    return reference.child().locality().isEmpty()
        && reference.child().homeColumn().stream()
            .anyMatch(reference.searchableColumns()::contains);
  }

  /**
   * The index that finds the children of a parent: of the usable ones, the index that begins with
   * the most columns of the foreign key. A partial index is not usable, because it may lack
   * children, and neither is an inverted one. An index must also begin with at least one column of
   * the key, and with at least {@code prefixMin} of them, because a lookup with fewer values reads
   * the whole index.
   */
  public Optional<Index> childIndex() {
    return reference.child().indexes().stream()
        .filter(each -> !each.isPartial() && !each.isInverted())
        .filter(each -> leading(each).size() >= Math.max(1, each.prefixMin()))
        .max(Comparator.comparingInt(each -> leading(each).size()));
  }

  /**
   * The leading columns of an index that belong to the foreign key and are searchable. A text
   * column that refers to a {@code char} column is not searchable: it can name its parent with any
   * number of spaces at the end, so only a scan finds all children.
   */
  private List<Integer> leading(Index index) {
    return index.columns().stream().takeWhile(reference.searchableColumns()::contains).toList();
  }

  /**
   * Returns the distinct values to look up in an index, taken from rows at the other end of the
   * foreign key.
   *
   * <p>Suppose that {@code orders (shop, buyer)} refers to {@code customers (store, id)}, and we
   * look for the orders of some customers in an index on {@code (buyer, shop)}. Then {@code
   * indexed} is {@code (buyer, shop)}, {@code ofIndex} is {@code (shop, buyer)}, and {@code ofRows}
   * is {@code (store, id)}. Each customer gives the prefix {@code (id, store)}. All three lists
   * hold the positions of columns in their tables.
   *
   * @param indexed the columns that the lookup uses, in the order of the index
   * @param ofIndex the foreign key's columns in the index's table, in the order of the foreign key
   * @param ofRows the matching columns in the table of {@code rows}, in the same order
   */
  private static List<List<Object>> prefixes(
      List<@Nullable Object[]> rows,
      List<Integer> indexed,
      List<Integer> ofIndex,
      List<Integer> ofRows) {
    List<Integer> positions = indexed.stream().map(at -> ofRows.get(ofIndex.indexOf(at))).toList();
    return rows.stream()
        .map(row -> positions.stream().<Object>map(at -> requireNonNull(row[at])).toList())
        .distinct()
        .toList();
  }

  /**
   * The values by which a child refers to its parent. They equal that parent's {@code ofParent}.
   * Empty if a value is null.
   */
  public List<Object> ofChild(@Nullable Object[] child) {
    return hashKey(unpadded(child), childColumns);
  }

  /**
   * Returns a child whose {@code char} values have lost their padding, if the parent's column has
   * another text type.
   */
  @Nullable Object[] unpadded(@Nullable Object[] child) {
    if (!mixesPadding) {
      return child;
    }
    @Nullable Object[] copy = child.clone();
    for (int i = 0; i < childColumns.size(); i++) {
      Object value = child[childColumns.get(i)];
      copy[childColumns.get(i)] = value == null ? null : reference.toParent(i, value);
    }
    return copy;
  }

  public List<Object> ofParent(@Nullable Object[] parent) {
    return hashKey(parent, parentColumns);
  }

  private List<Object> hashKey(@Nullable Object[] row, List<Integer> positions) {
    List<Object> key = new ArrayList<>(positions.size());
    for (int i = 0; i < positions.size(); i++) {
      Object value = row[positions.get(i)];
      if (value == null) {
        return List.of();
      }
      key.add(reference.parent().columns().get(parentColumns.get(i)).type().hashKey(value));
    }
    return key;
  }
}
