package dev.isochrone.zone.sql;

import com.google.common.collect.Sets;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.zone.sql.lock.Claim;
import dev.isochrone.zone.sql.lock.OwnClaim;
import dev.isochrone.zone.transaction.coordinator.TableWatch;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The part of one owner's table locks that involves the homes of the tables. An owner is for
 * example a transaction. Its calls block.
 *
 * <p>Ordinary reads and writes take <b>weak</b> locks, which don't conflict with each other, and so
 * stay on their node. All other locks are <b>strong</b>. The nodes of the table's homes vote on
 * them, and so do the <b>guests</b>: other nodes that may hold weak locks on the table.
 *
 * <p>This class registers this node with the homes before a first lock ({@code visit}), and names
 * the nodes that vote on a strong lock ({@code address}). Table locks are only leases in memory, so
 * after a fault a write can get past one. While a lock excludes writers, this class therefore
 * watches whether the table is written nevertheless ({@code watch}). The owner asks {@code
 * isAnyWritten} before it commits.
 */
final class LockedTables {
  private final StoreContext context;
  private final Map<OwnClaim, TableWatch> watches = new ConcurrentHashMap<>();

  LockedTables(StoreContext context) {
    this.context = context;
  }

  /**
   * Registers this node with a home of a table. So this node learns the table's strong locks, and
   * their future holders learn of this node. Returns false if the homes are silent.
   *
   * <p>A success is remembered in {@code ready}, which begins empty with each version of the
   * directory. A table that is not transactional needs no visit, because all nodes vote on its
   * strong locks.
   */
  boolean visit(LockName name, Waiter waiter) {
    Set<LockName> ready = context.locks().readyAt(context.directory().version());
    if (ready.contains(name)) {
      return true;
    }
    boolean isReady =
        !isTransactional(name) || waiter.await(context.locks().claims().visit(name, homesOf(name)));
    if (isReady) {
      ready.add(name);
    }
    return isReady;
  }

  /**
   * Tells a claim which nodes must vote on its strong request. For a table that is not
   * transactional these are all nodes, because any node may read it without a visit.
   */
  void address(OwnClaim own, Waiter waiter) {
    Set<Region> homes = homesOf(own.get().name());
    // Refuse if a home is away. The lock would otherwise block the table's writers, only for its
    // statement to fail later because of that home.
    find(own.get().name()).ifPresent(table -> context.requirePresent(table, homes, waiter));
    own.setTableHomes(homes);
    if (!isTransactional(own.get().name())) {
      own.addGuests(context.locks().cluster().nodes());
    }
  }

  /**
   * Call it when a claim has begun to exclude writers. It waits for the commits that have already
   * prepared rows of the table, and then notes the present time of each of the homes' partitions.
   * Only transactional tables with a definition of SQL are watched.
   */
  void watch(OwnClaim own, Waiter waiter) {
    LockName name = own.get().name();
    if (isTransactional(name) && is(name, table -> table.attributes().hasDefinition())) {
      watches.put(
          own,
          valueOf(
              TableWatch.begin(
                  context.coordinator(), (int) name.key(), originsOf(name), waiter.deadline()),
              waiter));
    }
  }

  void onReleased(OwnClaim own) {
    if (!own.get().excludesWriters()) {
      watches.remove(own);
    }
  }

  /**
   * Whether a write has got past one of the watched locks, or may have come from a <b>skipped</b>
   * node: one that was silent when the lock was granted, and so may not know of it.
   *
   * <p>The leaders of the homes' partitions report the table's last write. After a restart, split
   * or merge, a leader may be unable to tell whether the table was written. The table then counts
   * as written only if the lock has skipped a node.
   */
  boolean isAnyWritten(Waiter waiter) {
    return !watches.isEmpty()
        && valueOf(
                Step.all(
                    watches.entrySet().stream()
                        .map(each -> isWritten(each.getKey().get(), each.getValue(), waiter))),
                waiter)
            .contains(true);
  }

  private Step<Boolean> isWritten(Claim claim, TableWatch watch, Waiter waiter) {
    return watch.isWritten(originsOf(claim.name()), !claim.skipped().isEmpty(), waiter.deadline());
  }

  /** The homes of a table that are not failed over. */
  Set<Region> homesOf(LockName name) {
    Set<Region> all =
        find(name).<Set<Region>>map(table -> context.homes(table, ScanRange.ALL)).orElse(Set.of());
    return Set.copyOf(Sets.intersection(all, context.locks().cluster().regions().keySet()));
  }

  private Set<Origin> originsOf(LockName name) {
    return context.origins(homesOf(name));
  }

  private boolean isTransactional(LockName name) {
    return is(name, table -> table.attributes().isTransactional());
  }

  private boolean is(LockName name, Predicate<TableSpec> test) {
    return find(name).filter(test).isPresent();
  }

  private Optional<TableSpec> find(LockName name) {
    return context.directory().table((int) name.key());
  }

  private static <T> T valueOf(Step<T> step, Waiter waiter) {
    return SqlErrors.valueOf(waiter.await(step.future()));
  }
}
