package dev.isochrone.chaos.workload;

import com.google.common.base.Splitter;
import dev.isochrone.chaos.check.ConvergenceChecker;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.check.transaction.ListAppendChecker;
import dev.isochrone.chaos.check.transaction.ListTransaction;
import dev.isochrone.chaos.check.transaction.ListTransaction.Access;
import dev.isochrone.chaos.check.transaction.ListTransaction.Outcome;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads lists of all regions and appends to them in transactions, for the {@link
 * ListAppendChecker}. No transaction is retried, so the checker also sees the reads of aborted
 * ones. Like {@link BankWorkload}, it needs drills that lose no writes.
 */
sealed class ListWorkload implements WorkloadDefinition permits SqlListWorkload {
  private static final Duration APPEND_INTERVAL = Duration.ofMillis(200);
  private static final Duration READ_INTERVAL = Duration.ofSeconds(1);
  private static final int LISTS_PER_REGION = 3;
  private static final int LISTS_PER_TRANSACTION_MAX = 4;
  private static final int TRANSACTIONS_MAX = 50_000;

  /** After so many elements, new lists begin. */
  private static final int ELEMENTS_PER_GENERATION = 200;

  private final WorkloadContext context;
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong elements = new AtomicLong();
  private final Queue<ListTransaction> transactions = new ConcurrentLinkedQueue<>();

  /** The lists as one transaction sees them, as text. An absent list is empty. */
  interface ListView extends AutoCloseable {
    String get(String list, boolean locks) throws RefusedException;

    void put(String list, String elements) throws RefusedException;

    void commit() throws RefusedException;

    /** Rolls back, unless the transaction has committed. */
    @Override
    void close();
  }

  /** How one worker begins its transactions. */
  interface Source {
    ListView begin() throws RefusedException;
  }

  ListWorkload(WorkloadContext context) {
    this.context = context;
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    for (Region region : context.regions()) {
      WorkerContext writer = context.newWorker(region);
      WorkerContext reader = context.newWorker(region);
      Source ofWriter = newSource(region);
      Source ofReader = newSource(region);
      workers.add(new WorkerPool.Worker(APPEND_INTERVAL, () -> append(writer, ofWriter)));
      workers.add(new WorkerPool.Worker(READ_INTERVAL, () -> read(reader, ofReader)));
    }
    return workers;
  }

  Source newSource(Region region) {
    return () -> new GrpcLists(context.table(region), context.client(region).begin());
  }

  private void append(WorkerContext worker, Source source) {
    if (ids.get() < TRANSACTIONS_MAX) {
      Action action = new Action.Add(worker.newValue());
      worker.commit("appends", action, () -> run(worker, source, /* appends= */ true));
    }
  }

  private void read(WorkerContext worker, Source source) throws RefusedException {
    if (ids.get() < TRANSACTIONS_MAX) {
      run(worker, source, /* appends= */ false);
    }
  }

  private void run(WorkerContext worker, Source source, boolean appends) throws RefusedException {
    boolean locks = appends && worker.pick(3) == 0;
    List<Access> accesses = new ArrayList<>();
    long invokedNanos = Ticker.system().nanos();
    long acknowledgedNanos = ListTransaction.NEVER;
    Outcome outcome = Outcome.ABORTED;
    try (ListView transaction = source.begin()) {
      for (int left = 1 + worker.pick(LISTS_PER_TRANSACTION_MAX); left > 0; left--) {
        String list = anyList(worker);
        String found = transaction.get(list, locks);
        accesses.add(new ListTransaction.Read(list, parse(found)));
        if (appends && (left == 1 || worker.pick(2) == 0)) {
          long element = elements.incrementAndGet();
          accesses.add(new ListTransaction.Append(list, element));
          transaction.put(list, found + " " + element);
        }
      }
      outcome = Outcome.UNKNOWN;
      transaction.commit();
      acknowledgedNanos = Ticker.system().nanos();
      outcome = Outcome.COMMITTED;

    } catch (RefusedException e) {
      // Before the commit, the outcome is still ABORTED. So only a refused commit can be UNKNOWN.
      outcome = e.refusal().kind() == RefusalKind.UNKNOWN ? outcome : Outcome.ABORTED;
      throw e;
    } finally {
      transactions.add(
          new ListTransaction(
              ids.incrementAndGet(), locks, invokedNanos, acknowledgedNanos, outcome, accesses));
    }
  }

  private String anyList(WorkerContext worker) {
    return "%s/list-%s-%s"
        .formatted(
            context.regions().get(worker.pick(context.regions().size())),
            elements.get() / ELEMENTS_PER_GENERATION,
            worker.pick(LISTS_PER_REGION));
  }

  @Override
  public List<CheckResult> check(History history) throws RefusedException {
    List<ReplicaDump> dumps = FinalState.scanAllRegions(context);
    Map<String, List<Long>> lists = new TreeMap<>();
    for (ReplicaDump.Row row : dumps.get(0).rows()) {
      lists.put(context.tableKey(row.key()), parse(row.versions().get(0).value().orElseThrow()));
    }
    return List.of(
        context.checkResult(
            "transactions are serializable",
            ListAppendChecker.check(List.copyOf(transactions), lists)),
        context.checkResult("regions are identical", ConvergenceChecker.check(dumps)),
        LeftTransactions.check(context));
  }

  private static List<Long> parse(String list) {
    return Splitter.on(' ').omitEmptyStrings().splitToStream(list).map(Long::valueOf).toList();
  }

  private record GrpcLists(Table table, Transaction transaction) implements ListView {
    @Override
    public String get(String list, boolean locks) throws RefusedException {
      KeyForm key = new KeyForm.Text(list);
      return (locks ? transaction.getForUpdate(table, key) : transaction.get(table, key))
          .map(AnswerConverter::value)
          .orElse("");
    }

    @Override
    public void put(String list, String elements) throws RefusedException {
      transaction.put(table, new KeyForm.Text(list), AnswerConverter.document(elements));
    }

    @Override
    public void commit() throws RefusedException {
      var _ = transaction.commit();
    }

    @Override
    public void close() {
      transaction.close();
    }
  }
}
