package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.BoundedStalenessChecker;
import dev.isochrone.chaos.check.SessionGuaranteeChecker;
import dev.isochrone.chaos.check.StrongReadChecker;
import dev.isochrone.chaos.check.linear.LinearizabilityChecker;
import dev.isochrone.chaos.check.linear.SearchLimits;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a few rows with home in the first region, also conditionally, from all regions.
 * Further workers read nearby replicas, or move their session from region to region. For each node
 * of the first region, one worker uses only this node, to detect a leader that does not know it was
 * replaced.
 */
final class RegisterWorkload implements WorkloadDefinition {
  private static final int STRONG_WORKERS_PER_REGION = 2;
  private static final Duration STRONG_WORKER_INTERVAL = Duration.ofMillis(60);
  private static final Duration OTHER_WORKER_INTERVAL = Duration.ofMillis(100);

  private static final int HOT_KEYS = 4;

  /** Number of nodes with a worker of their own. If the region has fewer nodes, some have two. */
  private static final int SINGLE_NODE_WORKERS = 3;

  /**
   * How often a hot key is picked before a new one replaces it. Conditional writes reuse the key of
   * a read and do not count as a use, so a key gets up to 2,500 operations.
   */
  private static final int USES_MAX = 1_800;

  /** Maximum clock offset before servers refuse requests: their {@code offset-max}. */
  private static final Duration CLOCK_OFFSET_MAX = Duration.ofMillis(500);

  private static final List<Duration> STALENESS_BOUNDS =
      List.of(Duration.ofMillis(200), Duration.ofSeconds(1), Duration.ofSeconds(5));

  private final WorkloadContext context;
  private final HotKeys keys = new HotKeys("hot", HOT_KEYS, USES_MAX);

  RegisterWorkload(WorkloadContext context) {
    this.context = context;
  }

  @Override
  public TableSpec table() {
    return context.spec(
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE,
            new HomeRule.Pinned(context.regions().get(0)),
            Partitioning.HASH),
        "id");
  }

  @Override
  public boolean hasHome(String key, Region region) {
    return region.equals(context.regions().get(0));
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    for (Region region : context.regions()) {
      for (int i = 0; i < STRONG_WORKERS_PER_REGION; i++) {
        workers.add(
            new WorkerPool.Worker(
                STRONG_WORKER_INTERVAL, new StrongWorker(context.newWorker(region))));
      }
      WorkerContext reader = context.newWorker(region);
      workers.add(new WorkerPool.Worker(OTHER_WORKER_INTERVAL, () -> readNearby(reader)));
      workers.add(
          new WorkerPool.Worker(
              OTHER_WORKER_INTERVAL, new RoamingSessionWorker(context.newWorker(region))));
    }
    for (int i = 0; i < SINGLE_NODE_WORKERS; i++) {
      WorkerContext worker = context.newWorker(context.regions().get(0));
      int number = i;
      workers.add(new WorkerPool.Worker(STRONG_WORKER_INTERVAL, () -> useNode(worker, number)));
    }
    return workers;
  }

  @Override
  public List<CheckResult> check(History history) {
    return List.of(
        context.checkResult(
            "linearizable", LinearizabilityChecker.ofRegisters(history, SearchLimits.DEFAULT)),
        context.checkResult(
            "strong reads are fresh", StrongReadChecker.check(history, Set.of(Level.STRONG))),
        context.checkResult(
            "reads are as fresh as reported",
            BoundedStalenessChecker.check(history, CLOCK_OFFSET_MAX.toNanos())),
        context.checkResult(
            "session guarantees hold",
            SessionGuaranteeChecker.check(history, Set.of(Level.SESSION))));
  }

  private void write(WorkerContext worker, Table table) {
    String key = worker.pick(keys);
    worker.put(key, document -> table.put(key, document));
  }

  /**
   * Reads strongly, writes and deletes; some writes require that the row has not changed since the
   * last read.
   */
  private final class StrongWorker implements WorkerPool.Iteration {
    private record LastRead(String key, Optional<Version> version) {}

    private final WorkerContext worker;
    private @Nullable LastRead lastRead;

    StrongWorker(WorkerContext worker) {
      this.worker = worker;
    }

    @Override
    public void run() throws RefusedException {
      Table table = context.table(worker.region());
      LastRead previous = lastRead;
      int choice = worker.pick(10);
      if (previous != null && choice < 4) {
        lastRead = null;
        replace(table, previous);
      } else if (choice < 6) {
        read(table);
      } else if (choice < 9) {
        write(worker, table);
      } else {
        String key = worker.pick(keys);
        worker.write(key, new Action.Delete(), () -> table.delete(key));
      }
    }

    private void read(Table table) {
      String key = worker.pick(keys);
      Action.Read strong = new Action.Read(Level.STRONG);
      lastRead =
          worker
              .read(key, strong, () -> table.get(key, Consistency.STRONG))
              .map(row -> new LastRead(key, versionIfFound(row)))
              .orElse(null);
    }

    private static Optional<Version> versionIfFound(ReadAnswer row) {
      return row.isFound() ? row.header().version() : Optional.empty();
    }

    private void replace(Table table, LastRead row) {
      KeyForm key = new KeyForm.Text(row.key());
      Condition unchanged = Condition.on(row.version());
      String value = worker.newValue();
      worker.write(
          row.key(),
          new Action.WriteIf(row.version().map(AnswerConverter::version), value),
          () -> table.put(key, AnswerConverter.document(value), unchanged));
    }
  }

  /** Sends all requests to one node of the home region, whether or not it leads. */
  private void useNode(WorkerContext worker, int number) throws RefusedException {
    Endpoint node = context.node(worker.region(), number);
    String key = worker.pick(keys);
    if (worker.pick(3) == 0) {
      worker.put(key, document -> context.nodeCalls().put(node, context.table(), key, document));
    } else {
      worker.read(
          key,
          new Action.Read(Level.STRONG),
          () -> context.nodeCalls().get(node, context.table(), key));
    }
  }

  /** Reads from nearby replicas, with or without a staleness bound. */
  private void readNearby(WorkerContext worker) throws RefusedException {
    Table table = context.table(worker.region());
    String key = worker.pick(keys);
    int choice = worker.pick(STALENESS_BOUNDS.size() + 1);
    if (choice == STALENESS_BOUNDS.size()) {
      Action.Read eventualRead = new Action.Read(Level.EVENTUAL);
      worker.read(key, eventualRead, () -> table.get(key, Consistency.EVENTUAL));
    } else {
      Duration bound = STALENESS_BOUNDS.get(choice);
      Action.Read fresh = new Action.Read(Level.BOUNDED, OptionalLong.of(bound.toNanos()));
      worker.read(key, fresh, () -> table.get(key, ReadLevel.within(bound)));
    }
  }

  /** Reads and writes in one session, and continues it in the next region after some iterations. */
  private final class RoamingSessionWorker implements WorkerPool.Iteration {
    private static final int ITERATIONS_PER_REGION = 20;

    private final WorkerContext worker;
    private @Nullable Session session;
    private int iterations;

    RoamingSessionWorker(WorkerContext worker) {
      this.worker = worker;
    }

    @Override
    public void run() throws RefusedException {
      Session current = session;
      if (current == null || iterations % ITERATIONS_PER_REGION == 0) {
        current = moveToNextRegion(current);
        session = current;
      }
      Table table = current.table(context.table().toString());
      iterations++;
      if (worker.pick(3) == 0) {
        write(worker, table);
      } else {
        String key = worker.pick(keys);
        worker.read(key, new Action.Read(Level.SESSION), () -> table.get(key));
      }
    }

    private Session moveToNextRegion(@Nullable Session before) throws RefusedException {
      List<Region> regions = context.regions();
      Region next = regions.get((regions.indexOf(worker.region()) + 1) % regions.size());
      IsochroneClient client = context.client(next);
      Session after = before == null ? client.session() : client.session(before.token());
      worker.moveTo(next);
      return after;
    }
  }
}
