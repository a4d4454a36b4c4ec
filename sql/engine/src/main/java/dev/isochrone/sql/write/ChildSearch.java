package dev.isochrone.sql.write;

import com.google.common.collect.Iterators;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.transaction.UsedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the search for the children of parents that this transaction has removed or moved, for
 * one foreign key. Children are the rows that refer to a parent. The search must find all children,
 * and no other transaction may add one before the commit.
 *
 * <p>Usually the parents' locks and a check at the commit ensure that: if the commit can't rule out
 * a further child, it <b>validates</b> the search by repeating it. For very many children it is
 * cheaper to close their table to other writers.
 */
record ChildSearch(Context context, Reference reference) {
  /** The children of so many parents are too costly to validate, so their table is closed. */
  static final int VALIDATED_PARENTS_MAX = 5_000;

  /** Fewer parents are not worth a sample of both tables. */
  private static final int ESTIMATED_PARENTS_MIN = 1_000;

  /**
   * Lifts the transaction's limits now, if its size would force that later. That closes the
   * children's table, or turns the transaction's locks into stored locks. In a closed table no
   * child needs a lock, and the commit does not repeat the search.
   *
   * @param writesPerKey how many writes each key of a child causes: two in a move, and none if the
   *     children are only checked
   */
  void closeIfLarge(EditSpool parents, int writesPerKey) {
    SqlTransaction transaction = context.transaction();
    UsedTable children = transaction.table(reference.child().spec());
    boolean hasClosedParents = transaction.table(reference.parent().spec()).isClosed();
    if ((hasClosedParents && parents.size() > VALIDATED_PARENTS_MAX)
        || (writesPerKey > 0 && haveTooManyChildren(parents, writesPerKey))) {
      children.liftLimits();
      transaction.statement().renew();
    }
  }

  /**
   * Whether writing these parents' children would exceed the transaction's limits. An estimate only
   * decides whether to count them. It can be far too high, and closing the table stops its writers.
   */
  private boolean haveTooManyChildren(EditSpool parents, int writesPerKey) {
    UsedTable children = context.transaction().table(reference.child().spec());
    if (parents.size() < ESTIMATED_PARENTS_MIN
        || children.rowsLeft().isEmpty()
        || !context.transaction().table(reference.parent().spec()).canUnlock()) {
      return false;
    }
    long room = children.rowsLeft().getAsLong() / (writesPerKey * reference.child().keysPerRow());
    long estimate =
        parents.size()
            * KnownParents.rowsOf(context, reference.child())
            / Math.max(1, KnownParents.rowsOf(context, reference.parent()));
    return 2 * estimate > room && countChildren(parents, room + 1) > room;
  }

  private long countChildren(EditSpool parents, long countMax) {
    TableReader reader = new TableReader(context.transaction(), context);
    AtomicLong count = new AtomicLong();
    parents.forEachBatch(batch -> {
      if (count.get() < countMax) {
        List<@Nullable Object[]> rows = RowEdit.oldRows(batch);
        var found =
            new ReferenceReader(reference).children(rows, reader, begin(rows, any -> false));
        count.addAndGet(Iterators.advance(found, (int) (countMax - count.get())));
      }
    });
    return count.get();
  }

  /**
   * Returns the {@link Guard} to pass to the reads of the search. With it, they find all children
   * of these former parents, and the commit fails if a further child has arrived.
   */
  Guard begin(List<@Nullable Object[]> parents) {
    TableReader reader = new TableReader(context.transaction(), context);
    return begin(parents, guard -> isInForce() && hasMissedChildren(parents, reader, guard));
  }

  private Guard begin(List<@Nullable Object[]> parents, Predicate<Guard> failsCommit) {
    context.locks().lockTable(reference.child().spec(), LockMode.ROW_SHARE);
    return context
        .transaction()
        .table(reference.parent().spec())
        .searchChildren(
            HomeKeys.replicas(reference.parent(), parents.stream().map(RowCodec::keyOf).toList()),
            reference.child().spec(),
            failsCommit);
  }

  /** Whether the commit would leave an orphan, or a child away from its parent. */
  private boolean hasMissedChildren(
      List<@Nullable Object[]> parents, TableReader reader, Guard guard) {
    ReferenceReader references = new ReferenceReader(reference);
    List<@Nullable Object[]> moved = new ArrayList<>();
    var gone = references.gone(parents, reader, guard, (former, present) -> moved.add(former));
    return references.children(gone, reader, guard).hasNext()
        || (reference.isHomeKey(context.schema())
            && references.leftBehind(moved, reader, guard).hasNext());
  }

  /**
   * Whether the foreign key still exists. It is found by its tables and columns, because later
   * statements may have dropped or renamed it, and reused its number.
   */
  private boolean isInForce() {
    Part.ForeignKey key = reference.key();
    return context.schema().table(reference.child().id()).stream()
        .flatMap(child -> child.parts(Part.ForeignKey.class).stream())
        .anyMatch(now ->
            now.parent() == key.parent()
                && now.columns().equals(key.columns())
                && now.parentColumns().equals(key.parentColumns()));
  }
}
