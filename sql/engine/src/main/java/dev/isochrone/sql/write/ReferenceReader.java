package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterators;
import com.google.common.collect.SetMultimap;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.type.Environment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the parents and children of one foreign key, for many rows at once. */
public final class ReferenceReader {
  private final Reference reference;
  private final List<Integer> childColumns;
  private final List<Integer> parentColumns;

  public ReferenceReader(Reference reference) {
    this.reference = reference;
    this.childColumns = reference.childColumns();
    this.parentColumns = reference.parentColumns();
  }

  /** Refuses the first of these children that has no parent. */
  public void checkExisting(
      List<@Nullable Object[]> children, TableReader reader, Environment environment) {
    List<@Nullable Object[]> orphans = orphans(children, reader, Guard.NONE);
    if (!orphans.isEmpty()) {
      throw Violations.noParent(reference, orphans.get(0), environment);
    }
  }

  /** Refuses any child of the global rows that have these values in the key's columns. */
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

  /** Whether a child refers to a row. With a null it does not. */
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

  /** Those of these children that have no parent. */
  public List<@Nullable Object[]> orphans(
      List<@Nullable Object[]> children, TableReader reader, Guard guard) {
    List<@Nullable Object[]> referring = children.stream().filter(this::needsParent).toList();
    return withoutParent(referring, childColumns, reader, guard);
  }

  /** Of these former parents, those whose values no row has now. */
  List<@Nullable Object[]> gone(List<@Nullable Object[]> parents, TableReader reader, Guard guard) {
    return withoutParent(parents, parentColumns, reader, guard);
  }

  /** If the key gives homes, a parent counts only for the rows in its home. */
  private List<@Nullable Object[]> withoutParent(
      List<@Nullable Object[]> rows, List<Integer> columns, TableReader reader, Guard guard) {
    Function<@Nullable Object[], List<String>> homes =
        row -> reference.givesHome() ? List.of(HomeKeys.homeOf(row)) : List.of();
    Lookup lookup = parentsOf(rows, columns);
    SetMultimap<List<String>, List<Object>> found = HashMultimap.create();
    reader
        .find(reference.parent(), reference.givesHome() ? lookup.in(homesOf(rows)) : lookup, guard)
        .forEachRemaining(parent -> found.put(homes.apply(parent), ofParent(parent)));
    return rows.stream()
        .filter(row -> !found.containsEntry(homes.apply(row), hashKey(row, columns)))
        .toList();
  }

  Lookup parentsOf(List<@Nullable Object[]> children) {
    return parentsOf(children, childColumns);
  }

  private Lookup parentsOf(List<@Nullable Object[]> rows, List<Integer> columns) {
    Index index = reference.parentIndex();
    return Lookup.of(index, prefixes(rows, index.columns(), parentColumns, columns));
  }

  private static List<String> homesOf(List<@Nullable Object[]> rows) {
    return rows.stream().map(HomeKeys::homeOf).distinct().toList();
  }

  Iterator<@Nullable Object[]> children(
      List<@Nullable Object[]> parents, TableReader reader, Guard guard) {
    if (parents.isEmpty()) {
      return Collections.emptyIterator();
    }
    Set<List<Object>> wanted = parents.stream().map(this::ofParent).collect(Collectors.toSet());
    return Iterators.filter(
        candidates(parents, reader, guard), child -> wanted.contains(ofChild(child)));
  }

  private Iterator<@Nullable Object[]> candidates(
      List<@Nullable Object[]> parents, TableReader reader, Guard guard) {
    Table child = reference.child();
    Optional<Index> index = childIndex();
    if (index.isEmpty() && hasHomeColumn()) {
      List<Object> homes =
          prefixes(parents, List.of(child.homeColumn().orElseThrow()), childColumns, parentColumns)
              .stream()
              .map(prefix -> prefix.get(0))
              .toList();
      return reader.scan(child, TableReader.valueRanges(child, homes), guard);
    }
    Lookup lookup =
        index
            .map(
                found ->
                    Lookup.of(
                        found, prefixes(parents, leading(found), childColumns, parentColumns)))
            .orElseGet(() -> Lookup.of(child.primary(), List.of(List.of())));
    boolean isConfined = reference.givesHome() && reference.key().isValid();
    return reader.find(child, isConfined ? lookup.in(homesOf(parents)) : lookup, guard);
  }

  /** Whether the key includes the home column of children without a locality. */
  public boolean hasHomeColumn() {
    return reference.child().locality().isEmpty()
        && reference.child().homeColumn().stream().anyMatch(childColumns::contains);
  }

  /** The index that finds the children of a parent. */
  public Optional<Index> childIndex() {
    return reference.child().indexes().stream()
        .filter(each -> !each.isPartial() && !each.isInverted())
        .filter(each -> leading(each).size() >= Math.max(1, each.prefixMin()))
        .max(Comparator.comparing(each -> leading(each).size()));
  }

  private List<Integer> leading(Index index) {
    return index.columns().stream().takeWhile(childColumns::contains).toList();
  }

  /**
   * The distinct values that rows have for columns of an index, given two lists of matching
   * columns.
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

  /** Equal for a child and its parent; empty if a value is null. */
  public List<Object> ofChild(@Nullable Object[] child) {
    return hashKey(child, childColumns);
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
