package dev.isochrone.sql.write;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.syntax.LockMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the locks of new rows in one round trip: their keys, their entries in unique indexes,
 * and the parent rows to which their foreign keys refer. The writers of rows, indexes and foreign
 * keys then find these locks taken. This is only an optimization, and is skipped if this node leads
 * the partitions, where it would save nothing.
 */
record LocksAhead(Context context, Table table) {
  /**
   * Locks the keys of new rows together with the claims of those keys, if all are in this region.
   * Any statement that inserts into a table with such claims needs both.
   */
  void lockWithClaims(List<@Nullable Object[]> rows) {
    Index claims = table.primary().claims().orElse(null);
    if (claims == null || context.store().leaders() == Store.Leaders.HERE || !canUnlock()) {
      return;
    }
    List<Key> keys = Lists.transform(rows, RowCodec::keyOf);
    List<Key> entries = uniqueEntries(claims, rows);
    String here = context.store().region().name();
    if (Iterables.all(Iterables.concat(keys, entries), key -> HomeKeys.homeOf(key).equals(here))) {
      context
          .transaction()
          .lockAhead(
              ImmutableMap.of(table.spec(), keys, claims.entries().spec(), entries), Map.of());
    }
  }

  /**
   * Locks the keys, unique entries and parents of new rows. These must be all rows of the
   * statement. With further rows, it could wait for their locks while it holds the parents, and so
   * deadlock where PostgreSQL does not.
   *
   * @param isChecked whether this statement checks a foreign key
   */
  void lockAll(List<@Nullable Object[]> rows, Predicate<Reference> isChecked) {
    if (context.store().leaders() == Store.Leaders.HERE
        || table.locality().isPresent()
        || !table.indexes().stream().filter(Index::isUnique).allMatch(Index::isPlain)
        || !canUnlock()) {
      return;
    }
    Map<TableSpec, List<Key>> fresh = new LinkedHashMap<>();
    if (!table.codec().hasHiddenKey()) {
      fresh.put(table.spec(), Lists.transform(rows, RowCodec::keyOf));
    }
    for (Index index : table.allIndexes()) {
      if (index.isUnique() && index.hasEntries() && index.isPlain()) {
        fresh.put(index.entries().spec(), uniqueEntries(index, rows));
      }
    }
    Map<TableSpec, List<Key>> parents = new LinkedHashMap<>();
    for (Reference reference : context.schema().referencesFrom(table)) {
      if (isChecked.test(reference) && mayLockParents(reference)) {
        ReferenceReader reader = new ReferenceReader(reference);
        var children = rows.stream().filter(row -> !reader.ofChild(row).isEmpty()).toList();
        parents
            .computeIfAbsent(reference.parent().spec(), any -> new ArrayList<>())
            .addAll(reader.parentsOf(children).keys());
      }
    }
    if (fresh.size() + parents.size() > 1) {
      context.transaction().lockAhead(fresh, parents);
    }
  }

  /** Whether the transaction can release single row locks of this table again. */
  private boolean canUnlock() {
    return context.transaction().table(table.spec()).canUnlock();
  }

  /** It leaves out the keys that are too long, which their writer refuses. */
  private List<Key> uniqueEntries(Index index, List<@Nullable Object[]> rows) {
    return rows.stream()
        .flatMap(row -> index.entry(row, context::checkCancelled).stream())
        .map(StoreTransaction.Row::key)
        .filter(key -> EntryCodec.isUnique(key) && KeyValues.fits(key))
        .toList();
  }

  /**
   * Whether the parents can be locked ahead: their keys must follow from the children's values
   * alone, and the lock on their table must be free. It takes that table lock.
   */
  private boolean mayLockParents(Reference reference) {
    Table parent = reference.parent();
    NamedLock lock = new NamedLock(LockName.ofTable(parent.spec().id()), LockMode.ROW_SHARE);
    return parent.locality().isEmpty()
        && reference.parentIndex().isKey()
        && context.locks().lockForTransaction(lock, /* waits= */ false);
  }
}
