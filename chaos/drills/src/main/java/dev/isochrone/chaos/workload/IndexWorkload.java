package dev.isochrone.chaos.workload;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.chaos.check.ConvergenceChecker;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.SetChecker;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.workload.SqlSession.Mode;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tests indexes, constraints and sequences under faults. It writes owners and their items over
 * JDBC, from all regions. Owners have a unique name; items have a serial and a foreign key with an
 * index.
 *
 * <p>All workers use the newest few owners and names, so they race for the constraints. They keep
 * moving on to newer owners, so damage from a race is not overwritten before the check.
 */
final class IndexWorkload implements WorkloadDefinition {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);
  private static final Duration READ_INTERVAL = Duration.ofSeconds(1);

  /** Workers choose among this many of the newest owners and names. */
  private static final int NEWEST = 3;

  private static final String ITEMS = "items";
  private static final List<Mode> MODES = List.of(Mode.values());

  private final WorkloadContext context;

  /** The id of the newest owner. */
  private final AtomicInteger newest = new AtomicInteger();

  /** The item that got each serial, even if it was rolled back or lost later. */
  @GuardedBy("this") private final Map<String, String> serials = new HashMap<>();

  @GuardedBy("this") private final Findings lookups = new Findings();

  @GuardedBy("this") private long lookupCount;

  @GuardedBy("this") private final Findings repeats = new Findings();

  IndexWorkload(WorkloadContext context) {
    this.context = context;
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<String> statements() {
    return List.of(
        "SET isochrone.plain_keys = on",
        """
        CREATE TABLE owners (region text, id int, name text NOT NULL UNIQUE, PRIMARY KEY (region, id))
        WITH (home_column = region)\
        """,
        """
        CREATE TABLE items (
          region text, id text, number bigserial, owner_region text NOT NULL, owner int NOT NULL,
          PRIMARY KEY (region, id), FOREIGN KEY (owner_region, owner) REFERENCES owners)
        WITH (home_column = region)\
        """,
        "CREATE INDEX ON items (owner)");
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    for (Region region : context.regions()) {
      WorkerContext worker = context.newWorker(region);
      SqlSession writer = context.newSession(region);
      SqlSession reader = context.newSession(region);
      workers.add(new WorkerPool.Worker(WRITE_INTERVAL, () -> write(worker, writer)));
      workers.add(new WorkerPool.Worker(READ_INTERVAL, () -> lookUp(region, reader)));
    }
    return workers;
  }

  private void write(WorkerContext worker, SqlSession sql) throws RefusedException {
    Mode mode = MODES.get(worker.pick(MODES.size()));
    if (worker.pick(3) == 0) {
      String item = worker.region() + "/" + worker.newValue();
      worker.commit(ITEMS, new Action.Add(item), () -> insertItem(sql, mode, item, recent(worker)));
      return;
    }
    int owner = recent(worker);
    sql.begin(mode);
    switch (worker.pick(5)) {
      case 0, 1 -> {
        int id = newest.incrementAndGet();
        sql.execute("INSERT INTO owners VALUES (?, ?, ?)", home(id), id, "name-" + recent(worker));
      }
      case 2 ->
          sql.execute(
              "UPDATE owners SET name = ? WHERE region = ? AND id = ?",
              "name-" + recent(worker),
              home(owner),
              owner);
      case 3 ->
          sql.execute(
              "UPDATE items SET owner_region = ?, owner = ? WHERE owner = ?",
              home(owner),
              owner,
              recent(worker));
      default -> sql.execute("DELETE FROM owners WHERE region = ? AND id = ?", home(owner), owner);
    }
    sql.commit();
  }

  private void insertItem(SqlSession sql, Mode mode, String item, int owner)
      throws RefusedException {
    sql.begin(mode);
    List<List<String>> inserted =
        sql.execute(
            "INSERT INTO items (region, id, owner_region, owner) VALUES (?, ?, ?, ?) RETURNING number",
            SqlSession.region(item),
            SqlSession.id(item),
            home(owner),
            owner);
    onSerial(inserted.get(0).get(0), item);
    sql.commit();
  }

  private int recent(WorkerContext worker) {
    return newest.get() - worker.pick(NEWEST);
  }

  private String home(int owner) {
    return context.regions().get(Math.floorMod(owner, context.regions().size())).name();
  }

  private synchronized void onSerial(String serial, String item) {
    String other = serials.put(serial, item);
    if (other != null && !other.equals(item)) {
      repeats.add(Violation.ELEMENT_TWICE, item, other + " has the serial " + serial + ", too");
    }
  }

  /** One statement counts the newest items twice: by the index, and by a scan. */
  private void lookUp(Region region, SqlSession sql) throws RefusedException {
    int from = newest.get() - 2 * NEWEST;
    sql.begin(Mode.AUTOCOMMIT);
    List<String> counts =
        sql.execute(
                "SELECT (SELECT count(*) FROM items WHERE owner >= ?), (SELECT count(*) FROM items WHERE owner + 0 >= ?)",
                from,
                from)
            .get(0);
    synchronized (this) {
      lookups.setFigure("lookups", ++lookupCount);
      if (!counts.get(0).equals(counts.get(1))) {
        lookups.add(
            Violation.INDEX_DIFFERS,
            region.name(),
            "the index and a scan count " + counts + " items");
      }
    }
  }

  @Override
  public synchronized List<CheckResult> check(History history) throws RefusedException {
    // This waits for unfinished commits. It comes first, because the tables are read one after the
    // other, and must not change in between.
    List<CheckResult> results = new ArrayList<>(List.of(LeftTransactions.check(context)));
    for (Region region : context.remainingRegions()) {
      context.refreshDirectory(region); // Its client was idle, and may know only former nodes.
      IndexedCopy copy = IndexedCopy.read(context, region);
      copy.serials().forEach((item, serial) -> onSerial(serial, item));
      Set<String> recorded = new TreeSet<>(copy.serials().keySet());
      FinalState.in(region, context)
          .lateWrites(context::tableKey)
          .forEach(lost -> recorded.add(lost.key()));
      results.add(
          context.checkResult(
              "no insert is lost in " + region,
              SetChecker.check(history, Map.of(context.historyKey(ITEMS), List.copyOf(recorded)))));
      results.add(
          context.checkResult("indexes equal their tables in " + region, copy.checkIndexes()));
      results.add(context.checkResult("constraints hold in " + region, copy.checkConstraints()));
    }
    results.add(
        context.checkResult("no serial is repeated", repeats.verdict(serials.size(), "serials")));
    results.add(
        context.checkResult(
            "lookups find what scans find", lookups.verdict(lookupCount, "lookups")));
    results.add(
        context.checkResult(
            "regions are identical", ConvergenceChecker.check(FinalState.scanAllRegions(context))));
    return results;
  }
}
