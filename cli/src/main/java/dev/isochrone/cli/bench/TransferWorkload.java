package dev.isochrone.cli.bench;

import com.google.common.collect.Lists;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.importer.PutWindow;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.server.Threads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Moves money between two random accounts: a locking read of both, two puts and a commit. Locks are
 * taken in the order of the accounts' numbers. Transactions block, so each one in flight needs a
 * thread; a single thread starts them.
 */
final class TransferWorkload implements AutoCloseable {
  private static final String BALANCE = "balance";
  private static final long FIRST_BALANCE = 1_000;
  private static final int AMOUNT_MAX = 10;
  private static final int DIGITS = 3;

  private final IsochroneClient client;
  private final Table table;
  private final Accounts accounts;
  private final Transaction.Options options;
  private final RandomGenerator random;
  private final ExecutorService threads;
  private final Histogram commitMicros = new ConcurrentHistogram(DIGITS);
  private final Histogram roundTrips = new ConcurrentHistogram(DIGITS);
  private final LongAdder repeated = new LongAdder();
  private final LongAdder failed = new LongAdder();

  /**
   * The accounts, numbered from 0.
   *
   * @param hasHot whether account 0 takes part in every transfer
   * @param far the home of the upper half; each transfer is then between the two halves
   */
  record Accounts(int count, boolean hasHot, Region near, Optional<Region> far) {
    KeyForm key(int number) {
      return KeyForm.of((number < count / 2 ? near : far.orElse(near)).name(), number);
    }

    /** Two different accounts, in ascending order. */
    List<KeyForm> drawPair(RandomGenerator random) {
      if (far.isPresent()) {
        int half = count / 2;
        return List.of(key(hasHot ? 0 : random.nextInt(half)), key(random.nextInt(half, count)));
      }
      int first = hasHot ? 0 : random.nextInt(count);
      int second = (first + random.nextInt(1, count)) % count;
      return List.of(key(Math.min(first, second)), key(Math.max(first, second)));
    }
  }

  private TransferWorkload(
      IsochroneClient client,
      Table table,
      Accounts accounts,
      Transaction.Options options,
      RandomGenerator random,
      int outstandingMax) {
    this.client = client;
    this.table = table;
    this.accounts = accounts;
    this.options = options;
    this.random = random;
    this.threads = Threads.workers("transfer", outstandingMax, outstandingMax);
  }

  /** Creates the table if it is missing, and gives each account its first balance. */
  static TransferWorkload start(
      IsochroneClient client, Accounts accounts, Transaction.Options options, int outstandingMax)
      throws RefusedException, InterruptedException {
    Table table = BenchTable.createIfMissing(client, BenchTable.accounts());
    TransferWorkload workload =
        new TransferWorkload(
            client, table, accounts, options, BenchRunner.newRandom(), outstandingMax);
    PutWindow.putAll(
        accounts.count(),
        BenchRunner.PRELOAD_OUTSTANDING,
        number -> table.putAsync(accounts.key(number), row(FIRST_BALANCE), Condition.None.NONE));
    return workload;
  }

  /** Starts a transfer. */
  CompletableFuture<Transaction.Committed> send() {
    List<KeyForm> pair = accounts.drawPair(random);
    long amount = random.nextInt(1, AMOUNT_MAX + 1) * (random.nextBoolean() ? 1L : -1L);
    CompletableFuture<Transaction.Committed> answer = new CompletableFuture<>();
    threads.execute(() -> {
      try {
        answer.complete(transfer(pair, amount));
      } catch (RefusedException | RuntimeException e) {
        failed.increment();
        answer.completeExceptionally(e);
      }
    });
    return answer;
  }

  private Transaction.Committed transfer(List<KeyForm> pair, long amount) throws RefusedException {
    AtomicLong commitStart = new AtomicLong();
    Transaction.Committed committed =
        client.transact(
            options,
            tx -> {
              List<Optional<Document>> rows = tx.getAllForUpdate(table, pair);
              tx.put(table, pair.get(0), row(balance(rows.get(0)) - amount));
              tx.put(table, pair.get(1), row(balance(rows.get(1)) + amount));
              commitStart.set(Ticker.system().nanos());
            });
    commitMicros.recordValue((Ticker.system().nanos() - commitStart.get()) / 1_000);
    roundTrips.recordValue(committed.roundTrips());
    repeated.add(committed.attempts() > 1 ? 1 : 0);
    return committed;
  }

  /**
   * Adds the counts of all transfers, including the warm-up, and returns whether the accounts still
   * have their total.
   */
  boolean report(CommandOutput output) throws RefusedException {
    long expected = accounts.count() * FIRST_BALANCE;
    long total = total();
    output
        .line("")
        .add("transfers committed", "transfers_committed", commitMicros.getTotalCount())
        .add("of these, repeated", "transfers_repeated", repeated.sum())
        .add("transfers failed", "transfers_failed", failed.sum())
        .add("commit p50 ms", "commit_p50_millis", commitMicros.getValueAtPercentile(50) / 1e3)
        .add("round trips p50", "round_trips_p50", roundTrips.getValueAtPercentile(50))
        .text("total", total + (total == expected ? ", as at the start" : ", NOT " + expected))
        .json("total", total)
        .json("total_expected", expected);
    return total == expected;
  }

  /**
   * Sums this benchmark's accounts at one moment. It reads them by key, because the table may also
   * have the accounts of an earlier benchmark.
   */
  private long total() throws RefusedException {
    List<KeyForm> keys = IntStream.range(0, accounts.count()).mapToObj(accounts::key).toList();
    return client.transactAndGet(tx -> {
      long sum = 0;
      for (List<KeyForm> part : Lists.partition(keys, 1_000)) {
        sum += tx.getAll(table, part).stream().mapToLong(TransferWorkload::balance).sum();
      }
      return sum;
    });
  }

  private static Document row(long balance) {
    return Document.of(Map.of(BALANCE, balance));
  }

  private static long balance(Optional<Document> row) {
    return row.orElseThrow().getLong(BALANCE);
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
