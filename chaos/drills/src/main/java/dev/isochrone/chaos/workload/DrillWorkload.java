package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.FailedRegion;
import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.RemovedRegion;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.Schema;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RegionEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Runs a {@link WorkloadDefinition} on its table during a drill, and checks the results. One thread
 * must call these methods in the order of their declaration; the workers have their own threads.
 *
 * <p>The tables are in the namespace {@code drill}, or with SQL in a schema of their own. Keys in
 * the history begin with the workload's name and a slash.
 */
public final class DrillWorkload implements AutoCloseable {
  /** Servers that have just started on a busy machine may miss the short timeout of the clients. */
  private static final int PREPARE_ATTEMPTS_MAX = 10;

  private static final Duration DEFINITION_MAX = Duration.ofMinutes(1);

  private final WorkloadContext context;
  private final WorkloadDefinition definition;
  private final WorkerPool pool;
  private final HomeChecks homes;
  private boolean closed;

  DrillWorkload(WorkloadContext context, WorkloadDefinition definition) {
    this.context = context;
    this.definition = definition;
    this.homes = new HomeChecks(context, definition);
    this.pool = new WorkerPool(context.name(), definition.workers(), Ticker.system());
  }

  /** Returns the name, such as {@code registers}. */
  public String name() {
    return context.name();
  }

  /**
   * Creates the tables, and waits until every node knows them.
   *
   * @throws RefusedException if the cluster refuses to create them
   */
  public void prepare() throws RefusedException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        drop(); // A killed run or an earlier attempt may have left the tables.
        create();
        return;
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER || attempt == PREPARE_ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private void create() throws RefusedException, InterruptedException {
    if (usesSql()) {
      define(List.of("CREATE SCHEMA " + context.table().namespace()));
      define(definition.statements());
      return;
    }
    Schema schema = schema();
    int id = schema.createTable(definition.table()).id();
    // Nodes that are down receive the table when they start again.
    SortedSet<NodeId> _ = schema.awaitPropagation(directory -> directory.table(id).isPresent());
  }

  /**
   * The kinds of requests, such as {@code order} and {@code transfer}, each of which must be
   * answered within the drill's limit. If there are none, any answer counts.
   */
  public List<String> kinds() {
    return definition.kinds();
  }

  /** Starts the workers. */
  public void start() {
    pool.start();
  }

  /** Returns how many iterations the slowest worker has finished, without refused ones. */
  public long fewestIterations() {
    return pool.fewestIterations();
  }

  /**
   * Lets the workers send this many times the normal number of requests.
   *
   * @param factor 1 to 10
   */
  public void setIntensity(int factor) {
    pool.setIntensity(factor);
  }

  /**
   * Notes that a region has left the cluster.
   *
   * @param lostAfter by table, the time after which its writes may be lost
   */
  public void onRemoved(RegionEntry region, Map<TableName, HlcTimestamp> lostAfter) {
    context.onRemoved(
        new RemovedRegion(
            region.region().name(),
            region.origin().number(),
            Optional.ofNullable(lostAfter.get(context.table()))
                .map(time -> HybridTime.parse(time.toString()))));
  }

  /** Returns the workload's table, without the id that the cluster gave it. */
  public TableSpec table() {
    return definition.table();
  }

  /** Notes that the rows which the table's rule gives to a region have a new home epoch. */
  public void onMoved(Region ruleHome, int epoch) {
    homes.onMoved(ruleHome, epoch);
  }

  /** Notes that a region was failed over, and has handed in its late writes. */
  public void onFailoverEnded(FailedRegion region) {
    homes.onFailoverEnded(region);
  }

  /** Stops the workers, and returns when all operations have ended. */
  public void stop() throws InterruptedException {
    pool.stop();
  }

  /**
   * Reads the final state and runs the checks. The cluster must be healthy and its regions must
   * have converged.
   */
  public List<CheckResult> check() {
    List<CheckResult> results = new ArrayList<>();
    results.add(
        context.checkResult("every operation has an outcome", context.executor().verdict()));
    try {
      // In the excused history, the writes that may be lost with a removed region have an unknown
      // outcome, so the checkers don't require them.
      results.addAll(definition.check(homes.check(context.excusedHistory(), results::add)));
    } catch (RefusedException e) {
      String reason = e.refusal().code() + ", " + e.refusal().message();
      results.add(
          context.checkResult(
              "the final state is readable",
              new Verdict.Inconclusive("refused: " + reason, Figures.NONE)));
    }
    return results;
  }

  /**
   * Drops the tables, or stops the background writers of those that are kept, if the cluster
   * responds. Then closes the clients.
   */
  @Override
  public void close() {
    if (closed) {
      return; // Dropping the table again would reconnect the clients.
    }
    closed = true;
    pool.close();
    try {
      definition.cleanUp();
      if (!context.keepsTable()) {
        drop();
      } else if (!definition.closingStatements().isEmpty()) {
        define(definition.closingStatements());
      }
    } catch (RefusedException e) {
      // The next drill with this workload drops the tables first.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    context.close();
  }

  private Schema schema() throws RefusedException {
    return context.client(context.remainingRegions().get(0)).schema();
  }

  private boolean usesSql() {
    return !definition.statements().isEmpty();
  }

  private void define(List<String> statements) throws RefusedException {
    try (SqlSession session =
        new SqlSession(
            context,
            context.nodeByNode(context.remainingRegions().get(0), /* first= */ 0),
            DEFINITION_MAX)) {
      session.begin(SqlSession.Mode.AUTOCOMMIT);
      for (String statement : statements) {
        session.execute(statement);
      }
    }
  }

  private void drop() throws RefusedException, InterruptedException {
    if (usesSql()) {
      dropSchema(context.table().namespace());
      return;
    }
    try {
      schema().purgeTable(context.table());
    } catch (RefusedException e) {
      throwUnlessGone(e);
    }
  }

  /** Also purges the tables, which the cluster would keep for an undrop. */
  private void dropSchema(String namespace) throws RefusedException, InterruptedException {
    define(List.of("DROP SCHEMA IF EXISTS " + namespace + " CASCADE"));
    // Any node may list the dropped tables, so all must know of the drop.
    SortedSet<NodeId> _ =
        schema().awaitPropagation(directory -> directory.table(context.table()).isEmpty());
    for (TableSpec kept : schema().droppedTables()) {
      try {
        if (kept.undropped().name().namespace().equals(namespace)) {
          schema().purgeTable(kept);
        }
      } catch (RefusedException e) {
        throwUnlessGone(e); // An index goes with its table.
      }
    }
  }

  private static void throwUnlessGone(RefusedException e) throws RefusedException {
    if (e.refusal().code() != RefusalCode.NO_SUCH_TABLE) {
      throw e;
    }
  }
}
