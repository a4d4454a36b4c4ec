package dev.isochrone.sql.write;

import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.LockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps other transactions from adding children to parents that this one has removed or moved. */
record ChildSearch(Context context, Reference reference) {
  /** Returns the guard with which reads find all children of these former parents. */
  Guard begin(List<@Nullable Object[]> parents) {
    context.locks().lockTable(reference.child().spec(), LockMode.ROW_SHARE);
    TableReader reader = new TableReader(context.transaction(), context);
    return context
        .transaction()
        .table(reference.parent().spec())
        .searchChildren(
            HomeKeys.replicas(reference.parent(), parents.stream().map(RowCodec::keyOf).toList()),
            reference.child().spec(),
            guard -> isInForce() && hasMissedChildren(parents, reader, guard));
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

  /** Later statements may have dropped or renamed a foreign key, and reused its number. */
  private boolean isInForce() {
    Part.ForeignKey key = reference.key();
    return context.schema().table(reference.child().id()).stream()
        .flatMap(child -> child.parts(Part.ForeignKey.class).stream())
        .anyMatch(
            now ->
                now.parent() == key.parent()
                    && now.columns().equals(key.columns())
                    && now.parentColumns().equals(key.parentColumns()));
  }
}
