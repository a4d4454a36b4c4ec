package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.transaction.Transactions;
import dev.isochrone.zone.transaction.coordinator.OrderedScan;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A client's connection to one node, for one transaction. A statement continues with its callback
 * if it succeeds, and otherwise ends the transaction. Now and then the client vanishes.
 */
final class ClientTransaction {
  private static final Duration STATEMENT_MAX = Duration.ofSeconds(3);
  private static final Refusal RESTARTED =
      Refusal.of(RefusalCode.TRANSACTION_ENDED, "the node has restarted");

  /** What the client knows at the end. */
  enum Ending {
    ACKNOWLEDGED,
    /** It is committed, but its writes or its concern are not confirmed. */
    UNCONFIRMED,
    ABORTED,
    UNKNOWN;

    static Ending of(Outcome<?> commit) {
      return commit.fold(
          done -> ACKNOWLEDGED,
          refusal ->
              switch (refusal.code()) {
                case COMMITTED_NOT_APPLIED, TOO_FEW_REGIONS -> UNCONFIRMED;
                default -> refusal.kind() == RefusalKind.UNKNOWN ? UNKNOWN : ABORTED;
              });
    }
  }

  private final Server client;
  private final SimulationScheduler scheduler;
  private final Node node;
  private final Transactions coordinator;
  private final Transaction transaction;
  private final String name;
  private final List<Consumer<Ending>> listeners = new ArrayList<>();

  private final boolean locksAll;
  private final int firstHomeVersion;
  private boolean hasLocked;
  private boolean hasVanished;

  private ClientTransaction(
      Server client, Node node, Transaction transaction, String name, boolean locksAll) {
    this.client = client;
    this.scheduler = client.scheduler;
    this.node = node;
    this.coordinator = node.transactions();
    this.transaction = transaction;
    this.name = name;
    this.firstHomeVersion = node.directory().overrides().versions().current();
    this.locksAll = locksAll;
  }

  /** Empty if the node refuses. */
  static Optional<ClientTransaction> begin(Server client, Node node, String name) {
    boolean locksAll = client.scheduler.chance(8);
    return node.transactions()
        .coordinator()
        .begin(new Transaction.Options(Optional.empty(), locksAll))
        .toOptional()
        .map(begun -> new ClientTransaction(client, node, begun, name, locksAll));
  }

  void onEnd(Consumer<Ending> listener) {
    listeners.add(listener);
  }

  /**
   * Whether gets may have locked rows; scans never do. If a lock gets lost, only the commit notices
   * that.
   */
  /** The home version that its coordinator knew when it began. */
  int firstHomeVersion() {
    return firstHomeVersion;
  }

  boolean hasLocked() {
    return hasLocked;
  }

  void get(List<Row> rows, boolean lock, Consumer<List<Optional<Document>>> next) {
    hasLocked |= lock || locksAll;
    List<Transaction.RowName> names = rows.stream().map(ClientTransaction::nameOf).toList();
    this.<List<Transaction.Row>>statement(
        (open, deadline) -> open.get(names, lock, deadline),
        found -> next.accept(found.stream().map(Transaction.Row::document).toList()));
  }

  /** Reads all pages of a range. Runs with an even seed often read it in the order of its keys. */
  void scan(TableName table, ScanRange range, Consumer<List<Transaction.Row>> next) {
    Optional<TableSpec> spec =
        (scheduler.seed() % 2 == 0
                && scheduler.chance(60)
                && node.isOpen()
                && !node.isBeforeUpgrade())
            ? node.directory().table(table)
            : Optional.empty();
    if (spec.isEmpty()) {
      scan(table, range, Bytes.EMPTY, new ArrayList<>(), next);
      return;
    }
    ScanDirection direction = scheduler.oneOf(List.of(ScanDirection.values()));
    var request = new OrderedScan.Request(spec.get(), List.of(range), 0, direction, 1);
    scan(
        new OrderedScan(transaction, transaction.newView(), request),
        new ArrayList<>(),
        rows -> {
          scheduler.count("ordered scans");
          scheduler.require(
              Comparators.isInStrictOrder(
                  Lists.transform(rows, row -> KeyTuple.encode(row.key())),
                  direction.<Bytes>order()),
              () -> name + " has read out of order: " + rows);
          next.accept(rows);
        });
  }

  private void scan(
      OrderedScan scan, List<Transaction.Row> rows, Consumer<List<Transaction.Row>> next) {
    this.<List<Transaction.Row>>statement(
        (open, deadline) -> scan.next(deadline),
        page -> {
          rows.addAll(page);
          if (scan.hasEnded()) {
            next.accept(rows);
          } else {
            scan(scan, rows, next);
          }
        });
  }

  private void scan(
      TableName table,
      ScanRange range,
      Bytes resume,
      List<Transaction.Row> rows,
      Consumer<List<Transaction.Row>> next) {
    int rowsMax = scheduler.chance(25) ? 2 : 0;
    this.<Transaction.Page>statement(
        (open, deadline) -> open.scan(table, range, resume, rowsMax, deadline),
        page -> {
          rows.addAll(page.rows());
          if (page.resume().isEmpty()) {
            next.accept(rows);
          } else {
            scan(table, range, page.resume(), rows, next);
          }
        });
  }

  void write(Row row, Optional<Document> document, Runnable next) {
    this.<Key>statement(
        (open, deadline) -> open.write(nameOf(row), document, deadline), key -> next.run());
  }

  /** Writes a row after a savepoint, and undoes that. */
  void writeAndUndo(Row row, Document document, Runnable next) {
    this.<Key>statement(
        (open, deadline) -> {
          Optional<Refusal> unused = open.savepoint("before");
          return open.write(nameOf(row), Optional.of(document), deadline)
              .thenApply(
                  written ->
                      open.rollBackTo("before")
                          .<Outcome<Key>>map(Outcome::refused)
                          .orElse(written));
        },
        key -> next.run());
  }

  void commit() {
    WriteConcern concern = scheduler.chance(10) ? WriteConcern.ALL : WriteConcern.HOME;
    this.<Transaction.Committed>send(
        (open, deadline) -> open.commit(concern, deadline),
        outcome -> {
          outcome.toOptional().ifPresent(this::checkValidated);
          end(
              Ending.of(outcome),
              outcome.fold(
                  done -> "at " + done.time() + ", " + done.versions().size() + " participants",
                  Refusal::message));
        });
  }

  /** The checker and the product must agree on which transactions are more than a snapshot. */
  private void checkValidated(Transaction.Committed commit) {
    scheduler.require(
        !hasLocked || !commit.versions().isEmpty(),
        () -> name + " counts as having locked, but no participant has validated it");
  }

  private <T> void statement(
      BiFunction<Transaction, TimeLimit, CompletableFuture<Outcome<T>>> statement,
      Consumer<T> next) {
    send(
        statement,
        outcome -> {
          if (outcome instanceof Outcome.Refused<T> refused) {
            scheduler.count("statements refused with " + refused.refusal().code());
            end(Ending.ABORTED, refused.refusal().message());
          } else if (hasVanished) {
            end(Ending.ABORTED, "its client has vanished");
          } else {
            long thinkMillis = scheduler.between(0, scheduler.chance(5) ? 400 : 2);
            client.after(thinkMillis, () -> next.accept(((Outcome.Done<T>) outcome).value()));
          }
        });
  }

  @SuppressWarnings("ReferenceEquality") // Each run of the node has its own.
  private <T> void send(
      BiFunction<Transaction, TimeLimit, CompletableFuture<Outcome<T>>> request,
      Consumer<Outcome<T>> onOutcome) {
    if (scheduler.chance(1)) {
      scheduler.count("vanished clients");
      hasVanished = true;
      disconnect(scheduler.between(0, 200));
    }
    client.<T>call(
        node,
        () ->
            node.isOpen() && node.transactions() == coordinator
                ? request.apply(transaction, TimeLimit.in(STATEMENT_MAX, scheduler::nanos))
                : CompletableFuture.completedFuture(Outcome.refused(RESTARTED)),
        onOutcome);
  }

  /** The node rolls back when it notices the end of the connection, also during a statement. */
  @SuppressWarnings("ReferenceEquality") // Each run of the node has its own.
  private void disconnect(long millis) {
    if (node.isOpen() && node.transactions() == coordinator) {
      node.after(millis, transaction::rollBack);
    }
  }

  private void end(Ending ending, String detail) {
    scheduler.trace("%s (%s) is %s: %s".formatted(name, transaction.id(), ending, detail));
    scheduler.count("transactions " + ending);
    disconnect(hasVanished ? scheduler.between(0, 3_000) : 1);
    listeners.forEach(listener -> listener.accept(ending));
  }

  private static Transaction.RowName nameOf(Row row) {
    return new Transaction.RowName(row.table(), new KeyForm.Typed(row.key()));
  }

  @Override
  public String toString() {
    return name;
  }
}
