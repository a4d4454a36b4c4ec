package dev.isochrone.zone.sql;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Stalls;
import dev.isochrone.server.Threads;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;

/**
 * Finishes the staged commits that are decided, but whose gateways have fallen silent. Their
 * patches are complete in hidden tables, so another node can apply them. Each node that may hold a
 * commit's rows offers to take it over, and the controllers accept one. They accept none while they
 * still hear from the commit, so this class offers to take over every decided commit. Thread-safe;
 * never blocks.
 *
 * <p>A table is <b>sealed</b> in the last step of its commit, after the patch was applied and
 * before the commit publishes.
 */
public final class PatchRecovery implements AutoCloseable {
  private static final int THREADS_MAX = 4;
  private static final int WAITING_MAX = 1_024;

  private final StoreContext context;
  private final DirectoryChanges changes;
  private final ExecutorService threads;

  /** The ids of the commits for which a task is waiting or running on this node. */
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  public PatchRecovery(StoreContext context, DirectoryChanges changes) {
    this.context = context;
    this.changes = changes;
    this.threads =
        Threads.workers("sql-patches-" + context.node().self().id(), THREADS_MAX, WAITING_MAX);
  }

  /**
   * Refuses a commit that patches tables whose residency domains overlap only in part. If the
   * gateway fails, one node must be able to apply all the commit's patches, so it must be in all
   * their domains.
   *
   * <p>Suppose that the domains are (A, B) and (B, C), and region B is lost. All rows still exist,
   * in A and C, but no node may read both patches. If one domain contains the other, each region of
   * the smaller one can.
   */
  static void checkPossible(StoreContext context, List<TableSpec> patched) {
    Directory directory = context.directory();
    Region here = context.gateway().localRegion();
    Map<Set<Region>, TableSpec> byDomain = new HashMap<>();
    for (TableSpec table : patched) {
      Set<Region> domain =
          Set.copyOf(
              Sets.filter(
                  directory.regions().keySet(), region -> directory.mayHold(table, here, region)));
      byDomain.forEach((other, its) -> {
        if (!domain.containsAll(other) && !other.containsAll(domain)) {
          throw SqlException.notSupported(
                  "a migration or large transaction that writes both %s and %s"
                      .formatted(its.visibleName(), table.label()))
              .withDetail("Their residency domains overlap only in part.")
              .withHint("Write them in separate transactions.");
        }
      });
      byDomain.putIfAbsent(domain, table);
    }
  }

  /** Call it about once a second. */
  public void tick() {
    Directory directory = context.directory();
    Map<String, List<PatchTable>> decided = new HashMap<>();
    for (TableSpec table : directory.sqlTables().inLoads()) {
      table
          .load()
          .open()
          .filter(open -> open.decidedAt().isPresent())
          .map(open -> decided.computeIfAbsent(open.id(), any -> new ArrayList<>()))
          .ifPresent(patches -> PatchTable.of(table, directory).ifPresent(patches::add));
    }
    decided.forEach(this::start);
  }

  private void start(String id, List<PatchTable> patches) {
    if (running.add(id)) {
      try {
        threads.execute(() -> run(id, patches));
      } catch (RejectedExecutionException e) {
        running.remove(id);
      }
    }
  }

  private void run(String id, List<PatchTable> patches) {
    String work =
        "the recovery of a commit to " + Lists.transform(patches, patch -> patch.target().name());
    Stalls stalls = context.node().stalls();
    Waiter waiter = new Waiter(context.node().ticker(), this::checkOpen);
    try {
      // A sealed table has its patch already, so any node can finish it.
      if (patches.stream().allMatch(patch -> patch.target().isSealed() || canRead(patch, waiter))) {
        changes.takeOver(id, waiter, () -> apply(id, patches, waiter));
      }
      stalls.clear(work);
    } catch (SqlException e) {
      stalls.onFailure(work, Stalls.Cause.waiting(SqlErrors.toRefusal(e).message()));
    } catch (RuntimeException e) {
      stalls.onFailure(work, e);
    } finally {
      running.remove(id);
    }
  }

  /**
   * Whether this node may read a patch. All rows of a patch are in the residency domain of its
   * gateway. If the gateway's region was removed, the directory no longer tells that domain. For a
   * table with residency by home, finding any of the patch's rows from here then shows that it is
   * this node's domain.
   */
  private boolean canRead(PatchTable patch, Waiter waiter) {
    Directory directory = context.directory();
    Region here = context.gateway().localRegion();
    return TableWaits.ownerOf(patch.hidden())
        .flatMap(owner -> directory.origin(owner.origin()))
        .map(gateway -> directory.mayHold(patch.target(), gateway.region(), here))
        .orElseGet(() ->
            patch.target().placement().isResidentByHome()
                ? context.scanClosed(patch.hidden(), waiter).hasNext()
                : directory.mayHold(patch.target(), here));
  }

  /**
   * Applies the patches, after this node has taken the commit over. It checks again that it may
   * read them, because {@code run} skips that check for sealed tables. A failover can break the
   * seal meanwhile, and the patch must then be applied again.
   */
  private void apply(String id, List<PatchTable> patches, Waiter waiter) {
    if (!patches.stream()
        .allMatch(patch -> canRead(patch, waiter))) { // A failover has broken the seal.
      throw SqlErrors.of(
          Refusal.of(RefusalCode.NOT_RESIDENT, "a node in the rows' domain must apply them"));
    }
    try (CommitWriter writer = new CommitWriter(context, id, waiter)) {
      patches.forEach(patch -> writer.write(patch.target(), patch.read(context, waiter)));
      writer.finish();
    }
  }

  private void checkOpen() {
    if (threads.isShutdown()) {
      throw SqlState.ADMIN_SHUTDOWN.error("the node is stopping");
    }
  }

  /** Work that is under way ends at its next wait. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
