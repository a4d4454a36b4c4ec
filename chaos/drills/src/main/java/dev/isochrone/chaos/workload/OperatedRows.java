package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.ConvergenceChecker;
import dev.isochrone.chaos.check.FailoverChecker;
import dev.isochrone.chaos.check.ReplicaDump;
import dev.isochrone.chaos.check.Takeover;
import dev.isochrone.chaos.check.TakeoverChecker;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.workload.RecordingExecutor.Request;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The main workload of the random operator, which runs random moves, failovers and other commands
 * on a cluster. Each region is the first home of two kinds of rows: hot rows are read and
 * overwritten, and the others are inserted once and sometimes deleted. The checks hold whatever
 * becomes of the homes. Not thread-safe.
 */
public final class OperatedRows implements WorkloadDefinition {
  private static final String NAME = "rows";

  /** The number of this workload's first worker in the recorded history. */
  private static final int FIRST_PROCESS = 5_000;

  /**
   * The number of hot rows of each home; enough to meet every partition that has a quarter of the
   * slots.
   */
  private static final int HOT_ROWS = 16;

  private static final int GATEWAY_ATTEMPTS_MAX = 5;

  /**
   * The timeout of a write that waits for all regions. It exceeds the lag from which {@code status}
   * reports a link, so that a slow link is no failure.
   */
  private static final Duration ALL_REGIONS_MAX = Duration.ofSeconds(15);

  private static final Duration INTERVAL = Duration.ofMillis(400);
  private static final Action.Read STRONG = new Action.Read(Level.STRONG);

  private final WorkloadContext context;
  private final ClientConfig patient;
  private final List<Endpoint> nodes;

  /** The round's failovers and forgets, which may have lost writes. */
  private List<Takeover> takeovers = List.of();

  private Optional<WorkloadParams> settled = Optional.empty();

  /**
   * Creates the workload. Sends no request yet.
   *
   * @param params its first region must stay in the cluster
   * @param nodes each gets a worker that sends only to this node, to notice a former home that
   *     still serves
   */
  public OperatedRows(WorkloadParams params, List<Endpoint> nodes) {
    this.context = new WorkloadContext(NAME, FIRST_PROCESS, params);
    this.patient = params.client().withRegion(params.regions().get(0)).withTimeout(ALL_REGIONS_MAX);
    this.nodes = List.copyOf(nodes);
  }

  /** Returns what starts, stops and checks the workload. Call it once. */
  public DrillWorkload toWorkload() {
    return new DrillWorkload(context, this);
  }

  @Override
  public TableSpec table() {
    return new InsertWorkload(context).table();
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    List<WorkerPool.Worker> workers = new ArrayList<>();
    List<Region> regions = context.regions();
    for (int i = 0; i < regions.size(); i++) {
      WorkerContext worker = context.newWorker(regions.get((i + 1) % regions.size()));
      workers.add(new WorkerPool.Worker(INTERVAL, new Writer(worker, regions.get(i))));
    }
    for (Endpoint node : nodes) {
      Region region =
          regions.stream()
              .filter(each -> node.node().name().startsWith(each + "-"))
              .findFirst()
              .orElseThrow();
      WorkerContext worker = context.newWorker(region);
      workers.add(new WorkerPool.Worker(INTERVAL, () -> useNode(worker, node)));
    }
    return workers;
  }

  /** Uses the rows of one home through the client of another region. */
  private final class Writer implements WorkerPool.Iteration {
    private final WorkerContext worker;
    private final Region home;

    /** An inserted key that a later iteration may delete; null if there is none. */
    private @Nullable String inserted;

    Writer(WorkerContext worker, Region home) {
      this.worker = worker;
      this.home = home;
    }

    @Override
    public void run() throws RefusedException {
      Table table = context.table(worker.region());
      String hot = hotRow(home, worker.pick(HOT_ROWS));
      worker.read(hot, STRONG, () -> table.get(hot, Consistency.STRONG));
      put(table, hot);
      String earlier = inserted;
      if (earlier != null && worker.pick(4) == 0) {
        inserted = null;
        worker.write(earlier, new Action.Delete(), () -> table.delete(earlier));
      }
      String cold = home + "/" + worker.newValue();
      put(table, cold);
      if (inserted == null) {
        inserted = cold;
      }
    }

    private void put(Table table, String key) {
      worker.put(key, document -> table.put(key, document));
    }
  }

  /** Reads a row, mostly one of the node's region, and writes it or inserts another one. */
  private void useNode(WorkerContext worker, Endpoint node) {
    List<Region> regions = context.regions();
    Region home = worker.pick(3) == 0 ? regions.get(worker.pick(regions.size())) : worker.region();
    String hot = hotRow(home, worker.pick(HOT_ROWS));
    worker.read(hot, STRONG, () -> context.nodeCalls().get(node, context.table(), hot));
    String value = worker.newValue();
    String key = worker.pick(2) == 0 ? hot : home + "/" + value;
    worker.write(
        key,
        new Action.Write(value),
        () -> context.nodeCalls().put(node, context.table(), key, AnswerConverter.document(value)));
  }

  private static String hotRow(Region home, int number) {
    return home + "/hot-" + number;
  }

  /**
   * Finds out whether everything serves: each hot row can be read and written, a write of each home
   * reaches all regions, and each of these nodes reaches all homes. The history has these requests,
   * too.
   *
   * @return the first refusal; empty if there was none
   */
  public Optional<String> probe(List<Endpoint> gateways) {
    Region near = context.regions().get(0);
    WorkerContext worker = context.newWorker(near);
    List<String> refusals = new ArrayList<>();
    for (Region home : context.regions()) {
      for (int row = 0; row < HOT_ROWS && refusals.isEmpty(); row++) {
        String key = hotRow(home, row);
        String value = worker.newValue();
        Document document = AnswerConverter.document(value);
        Request<ReadAnswer> get = () -> context.table(near).get(key, Consistency.STRONG);
        Request<WriteAnswer> put =
            row == 0
                ? () -> putEverywhere(key, document)
                : () -> context.table(near).put(key, document);
        worker.read(key, STRONG, noting(refusals, "a strong read of " + key, get));
        worker.write(key, new Action.Write(value), noting(refusals, "a write of " + key, put));
      }
      for (int i = 0; i < gateways.size() && refusals.isEmpty(); i++) {
        Endpoint node = gateways.get(i);
        String key = hotRow(home, i % HOT_ROWS);
        Request<ReadAnswer> get = () -> getPatiently(node, key);
        String what = "a strong read of " + key + " through " + node.node();
        context.newWorker(near).read(key, STRONG, noting(refusals, what, get));
      }
    }
    return refusals.stream().findFirst();
  }

  private WriteAnswer putEverywhere(String key, Document document) throws RefusedException {
    try (IsochroneClient client = IsochroneClient.connect(patient)) {
      return client.table(context.table().toString()).with(WriteConcern.ALL).put(key, document);
    }
  }

  /**
   * Reads through one node, with several attempts. A call to a single node has a short timeout, and
   * the first one must also connect.
   */
  private ReadAnswer getPatiently(Endpoint node, String key) throws RefusedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return context.nodeCalls().get(node, context.table(), key);
      } catch (RefusedException e) {
        if (attempt == GATEWAY_ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private static <T> Request<T> noting(List<String> refusals, String what, Request<T> request) {
    return () -> {
      try {
        return request.send();
      } catch (RefusedException e) {
        refusals.add(what + " ends with " + e.refusal().code() + ": " + e.refusal().message());
        throw e;
      }
    };
  }

  /**
   * Notes how the round has ended, which the checks need to know.
   *
   * @param settled the parameters for clients of the cluster as it is now; empty if the cluster has
   *     not recovered, so that its rows prove nothing
   */
  public void onEnd(List<Takeover> takeovers, Optional<WorkloadParams> settled) {
    this.takeovers = List.copyOf(takeovers);
    this.settled = settled;
  }

  @Override
  public List<CheckResult> check(History history) throws RefusedException {
    List<ReplicaDump> dumps = new ArrayList<>();
    List<FailoverChecker.LateWrite> records = new ArrayList<>();
    if (settled.isPresent()) {
      try (WorkloadContext now = new WorkloadContext(NAME, FIRST_PROCESS, settled.get())) {
        for (Region region : now.regions()) {
          FinalState state = FinalState.in(region, now);
          dumps.add(state.scanAll());
          records.addAll(state.lateWrites(UnaryOperator.identity()));
        }
      }
    }
    TakeoverChecker checker = new TakeoverChecker(history, takeovers, records);
    List<CheckResult> results = new ArrayList<>();
    results.add(context.checkResult("strong reads are fresh", checker.checkReads()));
    if (!dumps.isEmpty()) {
      results.add(
          context.checkResult("every write is accounted for", checker.checkWrites(dumps.get(0))));
      results.add(context.checkResult("regions are identical", ConvergenceChecker.check(dumps)));
    }
    return results;
  }
}
