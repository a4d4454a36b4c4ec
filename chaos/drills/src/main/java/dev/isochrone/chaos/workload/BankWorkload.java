package dev.isochrone.chaos.workload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.chaos.check.ConvergenceChecker;
import dev.isochrone.chaos.check.FailoverChecker;
import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.check.SetChecker;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.check.transaction.BankChecker;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Moves money between accounts in all regions, and audits them: read-only transactions add up all
 * balances, and must always find the same total. Each transfer also inserts a receipt into the same
 * table. So the recorded history is a set of receipts, and the receipts must explain each final
 * balance. An account without a row has its first balance.
 *
 * <p>If a failover has lost a transfer, its receipt must be in the conflict log, and explains no
 * balance.
 */
sealed class BankWorkload implements WorkloadDefinition permits SqlBankWorkload {
  static final int FIRST_BALANCE = 100;

  private static final Duration TRANSFER_INTERVAL = Duration.ofMillis(100);
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(1);
  private static final int ACCOUNTS_PER_REGION = 8;

  private static final int AUDITS_MAX = 20_000;
  private static final String RECEIPTS = "receipts";

  private final WorkloadContext context;
  private final List<String> accounts;

  @GuardedBy("this") private final List<BankChecker.Audit> audits = new ArrayList<>();

  /** A transfer of the wanted amount, or of less if the account has less. */
  record Transfer(String from, String to, int wanted, String receiptKey) {
    String receipt(long amount) {
      return from + " " + to + " " + amount;
    }
  }

  /** How one worker reaches the accounts. */
  interface Teller {
    void transfer(Transfer transfer) throws RefusedException;

    /** Returns the balances of one moment. */
    SortedMap<String, Long> readBalances() throws RefusedException;
  }

  BankWorkload(WorkloadContext context) {
    this.context = context;
    this.accounts =
        context.regions().stream()
            .flatMap(home ->
                IntStream.range(0, ACCOUNTS_PER_REGION).mapToObj(i -> home + "/account-" + i))
            .toList();
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    for (Region region : context.regions()) {
      WorkerContext worker = context.newWorker(region);
      Teller teller = newTeller(worker);
      Teller auditor = newTeller(context.newWorker(region));
      workers.add(new WorkerPool.Worker(TRANSFER_INTERVAL, () -> transfer(worker, teller)));
      workers.add(new WorkerPool.Worker(AUDIT_INTERVAL, () -> audit(region, auditor)));
    }
    return workers;
  }

  List<String> accounts() {
    return accounts;
  }

  Teller newTeller(WorkerContext worker) {
    return new GrpcTeller(worker);
  }

  private void transfer(WorkerContext worker, Teller teller) {
    int first = worker.pick(accounts.size());
    Transfer transfer =
        new Transfer(
            accounts.get(first),
            accounts.get((first + 1 + worker.pick(accounts.size() - 1)) % accounts.size()),
            1 + worker.pick(FIRST_BALANCE),
            worker.region() + "/" + worker.newValue());
    // The history records the transfer as the addition of its receipt to one set.
    worker.commit(RECEIPTS, new Action.Add(transfer.receiptKey()), () -> teller.transfer(transfer));
  }

  private void audit(Region region, Teller teller) throws RefusedException {
    SortedMap<String, Long> balances = teller.readBalances();
    synchronized (this) {
      if (audits.size() < AUDITS_MAX) {
        audits.add(new BankChecker.Audit("a transaction in " + region, balances));
      }
    }
  }

  @Override
  public synchronized List<CheckResult> check(History history) throws RefusedException {
    List<ReplicaDump> dumps = FinalState.scanAllRegions(context);
    SortedMap<String, String> rows = new TreeMap<>();
    for (ReplicaDump.Row row : dumps.get(0).rows()) {
      rows.put(context.tableKey(row.key()), row.versions().get(0).value().orElseThrow());
    }
    SortedMap<String, Long> balances = new TreeMap<>();
    // This takes the accounts out of `rows`, so that only the receipts remain.
    for (String account : accounts) {
      balances.put(
          account, balance(Optional.ofNullable(rows.remove(account)).map(BankWorkload::document)));
    }
    // A receipt counts as recorded if it is a row, or a late write in the conflict log.
    Set<String> recorded = new TreeSet<>(rows.keySet());
    FinalState.in(context.remainingRegions().get(0), context).lateWrites(context::tableKey).stream()
        .map(FailoverChecker.LateWrite::key)
        .filter(key -> !accounts.contains(key))
        .forEach(recorded::add);
    Map<String, List<String>> receipts =
        Map.of(context.historyKey(RECEIPTS), List.copyOf(recorded));
    return List.of(
        context.checkResult(
            "all audits find the total",
            BankChecker.check((long) FIRST_BALANCE * accounts.size(), audits)),
        context.checkResult("no transfer vanishes", SetChecker.check(history, receipts)),
        context.checkResult("receipts explain the balances", explain(balances, rows)),
        context.checkResult("regions are identical", ConvergenceChecker.check(dumps)),
        LeftTransactions.check(context));
  }

  /** Checks that the first balances, changed by all receipts, give the final balances. */
  private Verdict explain(SortedMap<String, Long> balances, Map<String, String> receipts) {
    SortedMap<String, Long> expected = new TreeMap<>();
    accounts.forEach(account -> expected.put(account, (long) FIRST_BALANCE));
    for (String receipt : receipts.values()) {
      String[] words = receipt.split(" ", -1);
      expected.merge(words[0], -Long.parseLong(words[2]), Long::sum);
      expected.merge(words[1], Long.parseLong(words[2]), Long::sum);
    }
    return Verdict.of(
        Violation.TRANSACTION_TORN,
        context.name(),
        Optional.of("the balances are " + balances + ", but the receipts give " + expected)
            .filter(problem -> !balances.equals(expected)),
        Figures.NONE.with("receipts", receipts.size()));
  }

  private static long balance(Optional<Document> account) {
    return account.map(AnswerConverter::value).map(Long::parseLong).orElse((long) FIRST_BALANCE);
  }

  private static Document document(Object value) {
    return AnswerConverter.document(value.toString());
  }

  private final class GrpcTeller implements Teller {
    private final WorkerContext worker;

    GrpcTeller(WorkerContext worker) {
      this.worker = worker;
    }

    @Override
    public void transfer(Transfer transfer) throws RefusedException {
      Table table = context.table(worker.region());
      List<KeyForm> keys =
          List.of(new KeyForm.Text(transfer.from()), new KeyForm.Text(transfer.to()));
      boolean locks = worker.pick(2) == 0;
      Transaction.Body body =
          transaction -> {
            List<Optional<Document>> found =
                locks ? transaction.getAllForUpdate(table, keys) : transaction.getAll(table, keys);
            long amount = Math.min(transfer.wanted(), balance(found.get(0)));
            transaction.put(table, keys.get(0), document(balance(found.get(0)) - amount));
            transaction.put(table, keys.get(1), document(balance(found.get(1)) + amount));
            transaction.put(
                table, new KeyForm.Text(transfer.receiptKey()), document(transfer.receipt(amount)));
          };
      var _ = context.client(worker.region()).transact(body);
    }

    @Override
    public SortedMap<String, Long> readBalances() throws RefusedException {
      Table table = context.table(worker.region());
      List<KeyForm> keys = accounts.stream().<KeyForm>map(KeyForm.Text::new).toList();
      List<Optional<Document>> found =
          context
              .client(worker.region())
              .transactAndGet(transaction -> transaction.getAll(table, keys));
      SortedMap<String, Long> balances = new TreeMap<>();
      for (int i = 0; i < accounts.size(); i++) {
        balances.put(accounts.get(i), balance(found.get(i)));
      }
      return balances;
    }
  }
}
