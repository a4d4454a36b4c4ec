package dev.isochrone.sql.write;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Constraint.Action;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows that background work, such as expiry, can delete without waiting for their writers.
 *
 * @param locked the keys of those rows, which are now locked. A row of a global table counts only
 *     in its first home, so that one region deletes it
 * @param referenced how many rows are left out, because a foreign key forbids their deletion
 */
public record Deletable(List<Key> locked, int referenced) {
  static Deletable lock(Context context, Table table, Collection<Key> candidates) {
    List<@Nullable Object[]> rows =
        read(
            context,
            table,
            candidates.stream().filter(key -> HomeKeys.isFirstReplica(table, key)).toList());
    int found = rows.size();
    for (Reference reference : context.schema().referencesTo(table)) {
      Action action = reference.key().onDelete();
      if (action == Action.NO_ACTION || action == Action.RESTRICT) {
        removeParents(context, reference, rows);
      }
    }
    List<Key> keys = Lists.transform(rows, RowCodec::keyOf);
    // Servers of 0.3.0 can't skip locked rows.
    LockWait onLocked =
        context.store().isOn(FormatFeature.LOCK_MODES) ? LockWait.SKIP_LOCKED : LockWait.WAIT;
    List<LockedRow> tried =
        new RowLocker(context.transaction(), table).lock(keys, RowLockMode.KEY_WRITE, onLocked);
    List<Key> locked =
        IntStream.range(0, keys.size())
            .filter(i -> !tried.get(i).isSkipped())
            .mapToObj(keys::get)
            .toList();
    return new Deletable(locked, found - rows.size());
  }

  /** The rows without their large values. */
  private static List<@Nullable Object[]> read(Context context, Table table, List<Key> keys) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    Streams.forEachPair(
        keys.stream(),
        context.transaction().table(table.spec()).get(keys, Guard.NONE).stream(),
        (key, stored) ->
            stored.ifPresent(
                document -> rows.add(table.codec().decode(key, Chunks.withNulls(document)))));
    return rows;
  }

  /**
   * Removes the rows that have children from the list. A row whose only child is itself stays in
   * the list.
   */
  private static void removeParents(
      Context context, Reference reference, List<@Nullable Object[]> rows) {
    ReferenceReader references = new ReferenceReader(reference);
    boolean isTree = reference.child().oid() == reference.parent().oid();
    List<@Nullable Object[]> parents =
        rows.stream()
            .filter(row -> !RowCodec.values(row, reference.parentColumns()).contains(null))
            .toList();
    Set<List<Object>> used = new HashSet<>();
    references
        .children(parents, new TableReader(context.transaction(), context), Guard.NONE)
        .forEachRemaining(child -> {
          if (!isTree || !references.ofChild(child).equals(references.ofParent(child))) {
            used.add(references.ofChild(child));
          }
        });
    rows.removeIf(row -> used.contains(references.ofParent(row)));
  }
}
