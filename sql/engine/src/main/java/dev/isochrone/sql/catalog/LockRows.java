package dev.isochrone.sql.catalog;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The rows of {@code pg_locks}. As in PostgreSQL, locked rows are not listed: each transaction
 * holds a lock on its own number, and the wait for a row shows as a wait for that lock.
 */
final class LockRows {

  private final Rows rows;

  /** The OIDs of the visible relations, by the ids of their stored tables. */
  private final Map<Long, Integer> oids = new HashMap<>();

  private LockRows(Visible visible, Rows rows) {
    this.rows = rows;
    for (Relation relation : visible.relations(Relation.class)) {
      if (relation instanceof Table table) {
        table.specs().forEach(spec -> oids.put((long) spec.id(), table.oid()));
      } else if (!(relation instanceof Index)) {
        oids.put((long) relation.spec().id(), relation.oid());
      }
    }
  }

  static void rows(Visible visible, Rows rows) {
    ActivityRows.visibleBackends(visible.context()).forEach(new LockRows(visible, rows)::addAll);
  }

  private void addAll(Backend backend) {
    for (TransactionId id : backend.locks().transactions()) {
      add(backend, "transactionid", "ExclusiveLock").set("transactionid", Backend.numberOf(id));
    }
    for (LockState.Lock lock : backend.locks().locks()) {
      switch (lock.kind()) {
        case ROW -> addRowWait(backend, lock);
        case TABLE -> addOnTable(backend, "relation", lock).set("granted", lock.isGranted());
        case ADVISORY, ADVISORY_PAIR ->
            add(backend, "advisory", lock.mode())
                .set("database", ActivityRows.ifSession(backend, backend.database()))
                .set("classid", lock.object() >>> Integer.SIZE)
                .set("objid", Integer.toUnsignedLong((int) lock.object()))
                .set("objsubid", lock.kind() == LockState.Kind.ADVISORY ? 1 : 2)
                .set("granted", lock.isGranted());
      }
    }
  }

  private void addRowWait(Backend backend, LockState.Lock lock) {
    addOnTable(backend, "tuple", lock);
    for (TransactionId holder : backend.locks().blockers()) {
      add(backend, "transactionid", "ShareLock")
          .set("transactionid", Backend.numberOf(holder))
          .set("granted", lock.isGranted());
    }
  }

  @CanIgnoreReturnValue
  private Rows.Row addOnTable(Backend backend, String type, LockState.Lock lock) {
    return add(backend, type, lock.mode())
        .set("database", ActivityRows.ifSession(backend, backend.database()))
        .set("relation", Optional.ofNullable(oids.get(lock.object())));
  }

  private Rows.Row add(Backend backend, String type, String mode) {
    return rows.add()
        .set("locktype", type)
        .set("virtualtransaction", backend.pid() + "/0")
        .set("pid", backend.pid())
        .set("mode", mode);
  }
}
