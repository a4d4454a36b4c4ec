package dev.isochrone.chaos.workload;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.chaos.check.ConvergenceChecker;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Load;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tests that a load replaces all rows of a table at once. The loads are numbered, and each writes
 * its number to one row in each region. Transactions in all regions read these rows. They must find
 * the same number in all rows, and never an older load than one that was acknowledged or read
 * before.
 */
final class LoadWorkload implements WorkloadDefinition {
  private static final Duration LOAD_INTERVAL = Duration.ofSeconds(30);
  private static final Duration READ_INTERVAL = Duration.ofMillis(500);

  /** Outlasts the minute after which an abandoned load is rolled back. */
  private static final Duration LAST_LOAD_MAX = Duration.ofMinutes(2);

  private final WorkloadContext context;
  private final List<KeyForm.Text> keys;
  private final WorkerContext loader;

  @GuardedBy("this") private final Findings findings = new Findings();

  /** The loads that have committed, or may have. The empty table is number 0. */
  @GuardedBy("this") private final Set<Integer> possible = new HashSet<>(Set.of(0));

  /** The numbers of the loads that readers have found. */
  @GuardedBy("this") private final Set<Integer> read = new HashSet<>();

  /** The last load that was acknowledged or read. */
  @GuardedBy("this") private int newest;

  /** The number of the last load that has begun. */
  private int begun; // Only one thread at a time loads.

  LoadWorkload(WorkloadContext context) {
    this.context = context;
    this.loader = context.newWorker(context.regions().get(0));
    this.keys = context.regions().stream().map(home -> new KeyForm.Text(home + "/row")).toList();
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    workers.add(new WorkerPool.Worker(LOAD_INTERVAL, this::load));
    context
        .regions()
        .forEach(region -> workers.add(new WorkerPool.Worker(READ_INTERVAL, () -> read(region))));
    return workers;
  }

  private void load() throws RefusedException {
    int number = ++begun;
    IsochroneClient client = context.client(context.regions().get(number % keys.size()));
    String name = context.table().toString();
    // This read lets the history show whether the table is served, even while no load can begin.
    loader.read(
        keys.get(0).text(),
        new Action.Read(Level.STRONG),
        () -> client.table(name).get(keys.get(0)));
    try (Load load = client.load(name)) {
      Table hidden = client.table(load.hiddenTable(name));
      String value = Integer.toString(number);
      for (KeyForm.Text key : keys) {
        RecordingExecutor.Request<WriteAnswer> put =
            () -> hidden.put(key, AnswerConverter.document(value));
        if (loader.write(key.text(), new Action.Write(value), put).isEmpty()) {
          return;
        }
      }
      commit(load, number);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void commit(Load load, int number) throws InterruptedException {
    try {
      load.commit();
      synchronized (this) {
        possible.add(number);
        newest = Math.max(newest, number);
      }
    } catch (RefusedException e) {
      if (e.refusal().code() == RefusalCode.OUTCOME_UNKNOWN) {
        synchronized (this) {
          possible.add(number);
        }
      }
    }
  }

  /**
   * Repeats loads after the faults until one commits. Nothing that a fault has left behind may
   * prevent loads for good.
   */
  private synchronized void loadOnceMore() throws RefusedException {
    TimeLimit deadline = TimeLimit.in(LAST_LOAD_MAX, Ticker.system());
    for (int before = begun; newest <= before; ) {
      try {
        load();
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER) {
          throw e;
        }
      }
      if (newest <= before && deadline.isExpired()) {
        findings.add(Violation.UNAVAILABLE, context.name(), "no load commits after the faults");
        return;
      }
    }
  }

  private void read(Region region) throws RefusedException {
    int before;
    synchronized (this) {
      before = newest;
    }
    Table table = context.table(region);
    List<Integer> numbers =
        context
            .client(region)
            .transactAndGet(transaction -> transaction.getAll(table, List.copyOf(keys)))
            .stream()
            .map(row -> row.map(AnswerConverter::value).map(Integer::parseInt).orElse(0))
            .toList();
    String found = "a transaction in " + region + " found rows of the loads " + numbers;
    synchronized (this) {
      if (Set.copyOf(numbers).size() > 1) {
        findings.add(Violation.TRANSACTION_TORN, context.name(), found);
      } else if (numbers.get(0) < before) {
        findings.add(Violation.STALE_READ, context.name(), found + ", after load " + before);
      }
      read.addAll(numbers);
      newest = Math.max(newest, numbers.get(0));
    }
  }

  @Override
  public synchronized List<CheckResult> check(History history) throws RefusedException {
    loadOnceMore();
    for (Region region : context.regions()) {
      read(region);
    }
    for (int number : Sets.difference(read, possible)) {
      findings.add(
          Violation.READ_OF_NOBODY, context.name(), "load " + number + " was refused, but read");
    }
    findings.setFigure("loads", possible.size() - 1);
    return List.of(
        context.checkResult("readers find the last load whole", findings.verdict()),
        context.checkResult(
            "regions are identical", ConvergenceChecker.check(FinalState.scanAllRegions(context))));
  }
}
