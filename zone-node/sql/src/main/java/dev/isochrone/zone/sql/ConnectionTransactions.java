package dev.isochrone.zone.sql;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.zone.transaction.coordinator.Coordinator;
import dev.isochrone.zone.transaction.coordinator.Locking;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The open transactions of one connection: that of its session, and those for sequences and DDL.
 * Thread-safe.
 */
final class ConnectionTransactions {
  private final Coordinator coordinator;

  /** Ids keep no writes of ended transactions in memory. */
  private final Set<TransactionId> ids = ConcurrentHashMap.newKeySet();

  ConnectionTransactions(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  Outcome<Transaction> begin(Transaction.Options options) {
    ids.retainAll(coordinator.open().keySet());
    Outcome<Transaction> begun = coordinator.begin(options);
    begun.toOptional().map(Transaction::id).ifPresent(ids::add);
    return begun;
  }

  LockState lockState() {
    return ids.stream()
        .flatMap(id -> Stream.ofNullable(coordinator.open().get(id)))
        .map(ConnectionTransactions::lockStateOf)
        .reduce(LockState.NONE, LockState::plus);
  }

  static LockState lockStateOf(Transaction transaction) {
    Locking locking = transaction.locking();
    List<TransactionId> holders = locking.waits().holders();
    return new LockState(
        List.of(transaction.id()),
        holders,
        locking
            .wanted()
            .filter(any -> !holders.isEmpty())
            .map(ConnectionTransactions::awaited)
            .stream()
            .toList());
  }

  private static LockState.Lock awaited(Locking.Wanted wanted) {
    String mode =
        switch (wanted.mode()) {
          case NONE, KEY_SHARE -> "AccessShareLock";
          case SHARE -> "RowShareLock";
          case NO_KEY_UPDATE, WRITE -> "ExclusiveLock";
          case UPDATE, KEY_WRITE -> "AccessExclusiveLock";
        };
    return new LockState.Lock(
        LockState.Kind.ROW, wanted.table().id(), mode, /* isGranted= */ false);
  }
}
