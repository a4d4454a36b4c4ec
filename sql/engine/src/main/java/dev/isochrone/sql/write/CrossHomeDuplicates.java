package dev.isochrone.sql.write;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Strays;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Enforces a unique index across homes, in a table whose rows have the home of their parent row.
 * The option {@code home_of} names the foreign key column that leads to this parent. If the index
 * includes that column, equal values mean the same parent, and so normally the same home. Therefore
 * the index has no claims, which would reserve its values in all homes.
 *
 * <p>But a child can be away from its parent for a while, for example between a move of the parent
 * and that of its children. Such children are {@link Strays}. While there may be any, this class
 * looks for duplicates in the other homes. Otherwise it reads nothing. Here a <b>sibling</b> is a
 * child of the same parent.
 */
public record CrossHomeDuplicates(Index index, SqlTransaction transaction, Context context) {
  /** Whether only the common home of siblings keeps the values of an index unique. */
  public static boolean appliesTo(Index index) {
    Locality locality = index.table().locality().orElse(null);
    if (locality == null || !locality.isInherited() || !index.isUnique()) {
      return false;
    }
    List<Integer> keys = index.shape().plainKeys();
    return keys.contains(locality.parentColumn())
        && !keys.contains(locality.column())
        && !locality.needsClaims(index.table().definition(), index.definition());
  }

  /**
   * Fails if a sibling in another home has the unique values of one of these rows. Call it after
   * adding existing rows to a new index.
   */
  public void checkExisting(List<@Nullable Object[]> rows) {
    List<@Nullable Object[]> duplicates = duplicates(rows);
    if (!duplicates.isEmpty()) {
      throw Violations.existingDuplicate(index, duplicates.get(0), context);
    }
  }

  /**
   * The {@link #duplicates} among the edited rows whose indexed values have changed. For a
   * deferrable index it also checks rows that get a new key, because a deferred check finds its row
   * by the key.
   */
  List<@Nullable Object[]> duplicatesAfter(List<RowEdit> edits) {
    if (!appliesTo(index)) {
      return List.of();
    }
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (RowEdit edit : edits) {
      if (edit.after() != null
          && (edit.affects(index.inputs()) || (index.isDeferrable() && edit.affectsKey()))) {
        rows.add(edit.after());
      }
    }
    return duplicates(rows);
  }

  /** The written rows whose values a row in another home has. It locks the values there. */
  List<@Nullable Object[]> duplicates(List<@Nullable Object[]> rows) {
    if (!appliesTo(index)) {
      return List.of();
    }
    Map<String, List<String>> others = new HashMap<>();
    Map<Key, @Nullable Object[]> wanted = new LinkedHashMap<>();
    for (@Nullable Object[] row : rows) {
      for (String home : others.computeIfAbsent(HomeKeys.homeOf(row), this::otherHomes)) {
        uniqueKey(row)
            .map(key -> HomeKeys.withHome(key, home))
            .filter(KeyValues::fits)
            .ifPresent(key -> wanted.put(key, row));
      }
    }
    wanted.keySet().retainAll(reader().taken(index, List.copyOf(wanted.keySet()), Guard.LOCK));
    return List.copyOf(wanted.values());
  }

  /**
   * For {@code ON CONFLICT}, finds and locks the row in another home that has a new row's values.
   */
  Optional<@Nullable Object[]> lockDuplicate(@Nullable Object[] row, RowLockMode mode) {
    for (String home : appliesTo(index) ? otherHomes(HomeKeys.homeOf(row)) : List.<String>of()) {
      @Nullable Object[] there = HomeKeys.withHome(index.table(), row, home);
      var found =
          new Duplicates(transaction, index.table())
              .find(there, RowCodec.keyOf(there), List.of(index), mode, context::checkCancelled);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private Optional<Key> uniqueKey(@Nullable Object[] row) {
    return index.isKey()
        ? Optional.of(RowCodec.keyOf(row))
        : index.entry(row).map(Row::key).filter(EntryCodec::isUnique);
  }

  /**
   * The other homes in which siblings of a row in this home may be; none unless there may be
   * strays.
   */
  private List<String> otherHomes(String own) {
    return reader().homesOf(index.table()).around(List.of(own)).stream()
        .filter(home -> !home.equals(own))
        .toList();
  }

  private TableReader reader() {
    return new TableReader(transaction, context);
  }
}
