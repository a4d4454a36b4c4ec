package dev.isochrone.zone.sql;

import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.zone.transaction.coordinator.Coordinator;
import dev.isochrone.zone.transaction.coordinator.Locking;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The open transactions of one connection: that of its session, and those for sequences and DDL.
 * Thread-safe.
 */
final class ConnectionTransactions {
  private final Coordinator coordinator;

  private final Queue<Transaction> open = new ConcurrentLinkedQueue<>();

  ConnectionTransactions(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  Transaction begin(Transaction.Options options, Waiter waiter) {
    Transaction begun =
        SqlErrors.valueOf(
            waiter.repeat(
                waiter.deadline(),
                refusal -> refusal.code() == RefusalCode.CLOCK_STALLED,
                deadline -> CompletableFuture.completedFuture(coordinator.begin(options))));
    add(begun);
    return begun;
  }

  void add(Transaction transaction) {
    open.add(transaction);
    transaction.onEnd(() -> open.remove(transaction));
  }

  /** The oldest first. */
  List<Transaction> open() {
    return List.copyOf(open);
  }

  LockState lockState() {
    return open.stream()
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

  /** Describes an awaited row lock under the name that {@code pg_locks} shows for its mode. */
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
