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
 * Moves children to the present homes of their parents. In a table with {@code home_of}, a row
 * lives in the home of its parent, and one that does not is a <b>stray</b> (see {@link Strays}).
 * For example, when a customer moves to us-east, its orders follow. A move changes only a row's
 * home, and fires no triggers.
 *
 * <pre>
 *   a child becomes a stray when                     and moves
 *   its parent moves                                 at the end of that statement
 *   its parent is removed, and returns elsewhere     when its key is checked
 *   it precedes its parent, which arrives elsewhere  when its key is checked
 *   its key is dropped or not valid                  when its key is validated
 * </pre>
 *
 * <p>Here "key" means the foreign key. A statement within another write, as in a trigger, leaves
 * its moves in {@link PendingChecks} until that write ends. A move changes a row's stored key, so
 * the outer statement would miss the row.
 */
final class ChildMoves {
  private final Context context;
  private final RowWriter writer;

  /**
   * The parents that have moved, by foreign key. In each edit, {@code before} is the parent in a
   * home that it has left, and {@code after} is the parent in its last known home.
   */
  private final Map<Reference, EditSpool> departures = new LinkedHashMap<>();

  private boolean isMoving;

  ChildMoves(Context context, RowWriter writer) {
    this.context = context;
    this.writer = writer;
  }

  /**
   * Notes that children of a parent may be in a home where the parent is not. The parent needs only
   * its key and the referenced values.
   */
  void add(Reference reference, String formerHome, @Nullable Object[] parent) {
    @Nullable Object[] former = parent.clone();
    // The element after a row's columns is its stored key, which begins with the home.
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
   * Whether the rows that are being written are children that follow their parents. Their foreign
   * key then needs no check.
   */
  boolean isMoving() {
    return isMoving;
  }

  /**
   * Moves the children of the noted parents, and then their children: a child that moves is noted
   * as a moved parent in turn. Each foreign key is one of three cases:
   *
   * <ul>
   *   <li>The children don't take their homes from it, so they stay.
   *   <li>They do, and this statement may move rows, so they move now.
   *   <li>They do, but this statement runs within another write that still needs the rows' keys.
   *       The moves are postponed until that write ends.
   * </ul>
   */
  void finish() {
    while (!departures.isEmpty()) {
      Reference reference = departures.keySet().iterator().next();
      try (EditSpool moves = requireNonNull(departures.remove(reference))) {
        if (!reference.isHomeKey(context.schema())) {
          // This foreign key gives no homes, so the children stay. The search is still begun for
          // the parents' former keys, although nothing is read here. Another transaction may have
          // locked a parent under its former key in order to add a child. If this transaction
          // deletes the parent next, that lock must count too, and not only locks on the new key.
          moves.forEachBatch(batch -> {
            var _ = new ChildSearch(context, reference).begin(RowEdit.oldRows(batch));
          });
        } else if (context.workspace().nesting().canMoveRows()) {
          // With very many children, closing their table is cheaper than locking each. A move
          // writes two keys of a child, the old and the new one.
          new ChildSearch(context, reference).closeIfLarge(moves, /* writesPerKey= */ 2);
          moves.forEachBatch(batch -> follow(reference, batch));
        } else {
          moves.forEachBatch(batch ->
              writer.postpone(PendingChecks.Check.ofStrays(reference), RowEdit.oldRows(batch)));
        }
      }
    }
  }

  /** Moves the children of a batch of moved parents. */
  private void follow(Reference reference, List<RowEdit> moves) {
    context.locks().lockTable(reference.child().spec(), LockMode.ROW_EXCLUSIVE);
    Map<List<Object>, @Nullable Object[]> parents = presentParents(reference, moves);
    List<@Nullable Object[]> former = RowEdit.oldRows(moves);
    ReferenceReader references = new ReferenceReader(reference);
    PendingChecks.Check ofRemoved = PendingChecks.Check.ofParents(reference);
    if (writer.isDeferred(ofRemoved)) {
      // A parent may have moved from eu-west to us-east, and then been deleted. With a deferred
      // foreign key, it can be inserted again before the check. The check of its removal knows only
      // its last home, us-east, but its children are still in eu-west. So this adds a check for the
      // home that it had left.
      writer.postpone(ofRemoved, references.absentFrom(parents, former));
    }
    // `tiesHomes` holds if the foreign key is valid, and no second key of its column leads to other
    // rows with homes. Otherwise a parent may be in a home that the children's table lacks. The
    // children of such a parent stay.
    if (!reference.tiesHomes(context.schema())) {
      parents
          .values()
          .removeIf(parent -> !reference.child().homes().contains(HomeKeys.homeOf(parent)));
    }
    // With this guard, the search finds all children in the homes that the parents have left, and
    // the commit fails if another transaction has added one since.
    Guard guard = new ChildSearch(context, reference).begin(former);
    move(reference, references.leftBehind(former, reader(), guard), parents);
  }

  /**
   * Finds where the parents are now, by their referenced values. A trigger or cascade may have
   * moved a parent again, or given its values to another row. So this first reads each parent under
   * its last known key, and then looks up by value those that were not there. The reads keep the
   * found rows from being removed. A parent that is gone has no entry in the result.
   */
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

  /**
   * Moves the children with these keys to the homes of their parents. Their own children follow in
   * {@link #finish}.
   */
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

  /**
   * Locks children, and moves each to its parent's home. A child whose parent is gone stays, and is
   * left to the action or check of its foreign key.
   */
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
