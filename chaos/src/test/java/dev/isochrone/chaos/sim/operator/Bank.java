package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.check.transaction.BankChecker;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Moves money between accounts, and adds them up. An account without a row has its first balance.
 */
final class Bank {
  static final TableName TABLE = TableName.parse("accounts");

  private static final int ACCOUNTS = 2 * Row.GROUPS;
  private static final long FIRST_BALANCE = 100;

  static final long TOTAL = ACCOUNTS * FIRST_BALANCE;

  private final TransactionClients clients;
  private final SimulationScheduler scheduler;
  private final List<Row> accounts =
      IntStream.range(0, ACCOUNTS).mapToObj(id -> new Row(TABLE, id % Row.GROUPS, id)).toList();
  private final List<Losses.Seen<BankChecker.Audit>> audits = new ArrayList<>();

  Bank(TransactionClients clients) {
    this.clients = clients;
    this.scheduler = clients.scheduler;
  }

  /** Now and then the opposite transfer begins at once, so that their locks can deadlock. */
  void transfer() {
    List<Row> pair = clients.someOf(accounts, 2);
    boolean locks = scheduler.chance(50);
    transfer(pair, locks);
    if (scheduler.chance(25)) {
      transfer(List.of(pair.get(1), pair.get(0)), locks);
    }
  }

  private void transfer(List<Row> pair, boolean locks) {
    Row from = pair.get(0);
    Row to = pair.get(1);
    if (from.equals(to)) {
      return;
    }
    clients.begin(
        (transaction, id) -> {
          if (scheduler.chance(50)) {
            transaction.get(pair, locks, both -> transfer(transaction, pair, both));
          } else {
            transaction.get(
                List.of(from),
                locks,
                first ->
                    transaction.get(
                        List.of(to),
                        locks,
                        second ->
                            transfer(transaction, pair, List.of(first.get(0), second.get(0)))));
          }
        });
  }

  private void transfer(
      ClientTransaction transaction, List<Row> pair, List<Optional<Document>> found) {
    long amount = Math.min(balance(found.get(0)), scheduler.between(1, FIRST_BALANCE));
    transaction.write(
        pair.get(0),
        withBalance(balance(found.get(0)) - amount),
        () ->
            transaction.write(
                pair.get(1), withBalance(balance(found.get(1)) + amount), transaction::commit));
  }

  /** Reads all accounts in a transaction, with a get or a scan. */
  void audit() {
    clients.begin(
        (transaction, id) -> {
          if (scheduler.chance(50)) {
            transaction.get(
                accounts,
                /* lock= */ false,
                found -> endAudit(transaction, row -> found.get(accounts.indexOf(row))));
          } else {
            transaction.scan(
                TABLE,
                ScanRange.ALL,
                found -> endAudit(transaction, row -> TransactionClients.documentOf(row, found)));
          }
        });
  }

  private void endAudit(ClientTransaction transaction, Function<Row, Optional<Document>> found) {
    transaction.onEnd(
        ending -> {
          boolean isValidated =
              ending == ClientTransaction.Ending.ACKNOWLEDGED || !transaction.hasLocked();
          if (isValidated
              && !clients.world.losses().hasFailoverAfter(transaction.firstHomeVersion())) {
            scheduler.count("audits in transactions");
            note(transaction.toString(), found);
          }
        });
    transaction.commit();
  }

  /** Notes a view of all accounts. */
  void note(String reader, Function<Row, Optional<Document>> found) {
    SortedMap<String, Long> balances = new TreeMap<>();
    accounts.forEach(row -> balances.put(row.toString(), balance(found.apply(row))));
    audits.add(new Losses.Seen<>(new BankChecker.Audit(reader, balances), scheduler.millis()));
  }

  private static long balance(Optional<Document> account) {
    return account.map(document -> document.getLong("balance")).orElse(FIRST_BALANCE);
  }

  private static Optional<Document> withBalance(long balance) {
    return Optional.of(Document.of(Map.of("balance", balance)));
  }

  List<Row> accounts() {
    return accounts;
  }

  List<Losses.Seen<BankChecker.Audit>> audits() {
    return audits;
  }
}
