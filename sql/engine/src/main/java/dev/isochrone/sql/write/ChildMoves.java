package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.PendingChecks;
import dev.isochrone.sql.workspace.Strays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes {@link Strays} to the present homes of their parents. A move changes only a row's home, and
 * fires no triggers.
 *
 * <pre>
 *   a child becomes a stray when                     and moves
 *   its parent moves                                 at the end of that statement
 *   its parent is removed, and returns elsewhere     when its key is checked
 *   it precedes its parent, which arrives elsewhere  when its key is checked
 *   its key is dropped or not valid                  when its key is validated
 * </pre>
 *
 * A statement within another write leaves its moves in {@link PendingChecks} until that write ends.
 */
final class ChildMoves {
  private final Context context;
  private final RowWriter writer;

  /** Each edit has a parent under a home that it has left, and under its last known home. */
  private final Map<Reference, EditSpool> departures = new LinkedHashMap<>();

  private boolean isMoving;

  ChildMoves(Context context, RowWriter writer) {
    this.context = context;
    this.writer = writer;
  }

  /** Notes that a parent, which has at least its key and referenced values, is not in some home. */
  void add(Reference reference, String formerHome, @Nullable Object[] parent) {
    @Nullable Object[] former = parent.clone();
    former[former.length - 1] = HomeKeys.withHome(RowCodec.keyOf(parent), formerHome);
    add(reference, new RowEdit(former, parent));
  }

  void add(Reference reference, RowEdit move) {
    departures
        .computeIfAbsent(
            reference, any -> new EditSpool(context, ForeignKeys.PARENT_BATCH_BYTES_MAX))
        .add(move);
  }

  boolean isEmpty() {
    return departures.isEmpty();
  }

  /**
   * Whether the rows that are being written follow their parents, and so need no check of these.
   */
  boolean isMoving() {
    return isMoving;
  }

  /** Moves the children of the noted parents, and then their children. */
  void finish() {
    while (!departures.isEmpty()) {
      Reference reference = departures.keySet().iterator().next();
      try (EditSpool moves = requireNonNull(departures.remove(reference))) {
        if (!reference.isHomeKey(context.schema())) {
          // The children stay. But if the parent is deleted next, the locks of its former key
          // count, too.
          moves.forEachBatch(batch -> {
            var _ = new ChildSearch(context, reference).begin(RowEdit.oldRows(batch));
          });
        } else if (context.workspace().nesting().canMoveRows()) {
          new ChildSearch(context, reference).closeIfLarge(moves, /* writesPerKey= */ 2);
          moves.forEachBatch(batch -> follow(reference, batch));
        } else {
          moves.forEachBatch(batch ->
              writer.postpone(PendingChecks.Check.ofStrays(reference), RowEdit.oldRows(batch)));
        }
      }
    }
  }

  private void follow(Reference reference, List<RowEdit> moves) {
    context.locks().lockTable(reference.child().spec(), LockMode.ROW_EXCLUSIVE);
    Map<List<Object>, @Nullable Object[]> parents = presentParents(reference, moves);
    List<@Nullable Object[]> former = RowEdit.oldRows(moves);
    ReferenceReader references = new ReferenceReader(reference);
    PendingChecks.Check ofRemoved = PendingChecks.Check.ofParents(reference);
    if (writer.isDeferred(ofRemoved)) {
      // A parent that is gone can return. The check of its removal knows only its last home.
      writer.postpone(ofRemoved, references.absentFrom(parents, former));
    }
    if (!reference.tiesHomes(context.schema())) {
      parents
          .values()
          .removeIf(parent -> !reference.child().homes().contains(HomeKeys.homeOf(parent)));
    }
    Guard guard = new ChildSearch(context, reference).begin(former);
    move(reference, references.leftBehind(former, reader(), guard), parents);
  }

  /** A trigger or cascade may have moved a parent again, or given its values to another row. */
  private Map<List<Object>, @Nullable Object[]> presentParents(
      Reference reference, List<RowEdit> moves) {
    ReferenceReader references = new ReferenceReader(reference);
    List<Key> keys =
        moves.stream()
            .map(move -> RowCodec.keyOf(requireNonNull(move.after())))
            .distinct()
            .toList();
    Map<List<Object>, @Nullable Object[]> parents = new HashMap<>();
    for (List<Key> some : Lists.partition(keys, TableReader.BATCH_KEYS_MAX)) {
      for (var found : reader().get(reference.parent(), some, Guard.PRESENCE)) {
        found.ifPresent(row ->
            parents.put(references.ofParent(row), RowCodec.only(row, reference.parentColumns())));
      }
    }
    List<@Nullable Object[]> missing = references.absentFrom(parents, RowEdit.oldRows(moves));
    parents.putAll(references.find(references.successorsOf(missing), reader(), Guard.PRESENCE));
    return parents;
  }

  /** Moves the rows with these keys. Their own children follow in {@link #finish}. */
  void gather(Reference reference, List<Key> keys) {
    context.locks().lockTable(reference.parent().spec(), LockMode.ROW_SHARE);
    context.locks().lockTable(reference.child().spec(), LockMode.ROW_EXCLUSIVE);
    ReferenceReader references = new ReferenceReader(reference);
    List<@Nullable Object[]> children =
        reader().get(reference.child(), keys, Guard.LOCK).stream()
            .flatMap(Optional::stream)
            .filter(references::needsParent)
            .toList();
    move(
        reference,
        children.iterator(),
        references.find(references.parentsOf(children), reader(), Guard.PRESENCE));
  }

  /** A child whose parent is gone stays, for the action or check of its key. */
  private void move(
      Reference reference,
      Iterator<@Nullable Object[]> children,
      Map<List<Object>, @Nullable Object[]> parents) {
    ReferenceReader references = new ReferenceReader(reference);
    RowLocker locker = new RowLocker(context.transaction(), reference.child());
    EditBatcher edits = writer.edit(reference.child());
    while (children.hasNext()) {
      for (var locked : locker.lockForEdit(Batches.take(children), RowLockMode.KEY_WRITE)) {
        locked
            .map(child -> parents.get(references.ofChild(child)))
            .map(HomeKeys::homeOf)
            .ifPresent(home -> edits.move(locked.orElseThrow(), home));
      }
    }
    isMoving = true;
    edits.finish();
    isMoving = false;
  }

  private TableReader reader() {
    return new TableReader(context.transaction(), context);
  }
}
