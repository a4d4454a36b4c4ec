package dev.isochrone.zone.sql;

import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditTrail;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.TableChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks and audits the changes that one connection makes to tables with DDL. The caller first gets
 * the permissions that a change needs from {@code needsOf}, and then runs the change through {@code
 * audited}. Its calls block.
 *
 * @param locks the connection's table and advisory locks. They can be lost if this node is cut off,
 *     and no change starts then
 */
record SchemaGrants(TableGrants grants, OwnerLocks locks, AuditTrail audit) {
  static final Refusal NOT_RECORDED =
      Refusal.of(
          RefusalCode.DISK_FULL, "this node can't write its audit log, so it starts no change");

  /**
   * A permission that DDL needs on one table.
   *
   * @param call the gRPC method that makes the same change, by which the check and the audit log
   *     name it
   */
  record Need(String call, Demand demand) {}

  /**
   * The permissions that a change needs. A changed table that has no state before the change is
   * being undropped. Also refuses a window of history that the cluster does not allow.
   */
  List<Need> needsOf(TableChange change) {
    List<Need> needs = new ArrayList<>();
    change.created().forEach(table -> needs.add(onNew("Tables/CreateTable", table)));
    for (TableSpec table : change.changed()) {
      Optional<TableSpec> before = change.before(table);
      // Grants go by names, so `old` is the table under its name before the change. The directory
      // keeps a dropped table under a hidden name, and `undropped` gives it its former one.
      TableSpec old =
          before.or(() -> grants.context().directory().table(table.id())).orElse(table).undropped();
      String call = before.isPresent() ? "Tables/SetAttributes" : "Tables/UndropTable";
      needs.add(need(call, old, grants.whole(old)));
      // A rename also needs the permission to create a table with the new name.
      if (!table.visibleName().equals(old.visibleName())) {
        needs.add(onNew("Tables/CreateTable", table));
      }
    }
    change
        .dropped()
        .forEach(table -> needs.add(need("Tables/DropTable", table, grants.whole(table))));
    Stream.concat(change.created().stream(), change.changed().stream()).forEach(this::checkHistory);
    return needs;
  }

  /** The permissions that replacing all rows of a table needs. It checks the history, too. */
  List<Need> needsOf(TableSpec table, TableSpec successor) {
    checkHistory(successor);
    Need load = need("Loads/Commit", table, grants.whole(table));
    return successor.placement().equals(table.placement())
        ? List.of(load)
        : List.of(load, onNew("Tables/CreateTable", successor));
  }

  /** Whether the caller has all these permissions. */
  boolean meets(List<Need> needs) {
    return needs.stream().allMatch(need -> grants.caller().meets(need.demand()));
  }

  /** Throws unless the caller has all these permissions. */
  void admit(List<Need> needs) {
    needs.forEach(
        need -> SqlErrors.throwIfRefused(grants.caller().admit(need.call(), need.demand())));
  }

  /**
   * The permission to create a table. It is judged under an unused id, because the directory may
   * have other homes under the table's own id.
   */
  private Need onNew(String call, TableSpec table) {
    return need(
        call, table, grants.whole(table.as(Integer.MAX_VALUE, table.name(), LoadState.NONE)));
  }

  /**
   * A need on a table. Grants on an index, sequence or hidden table go by the name of the table
   * that it belongs to, so the demand then also has its own name.
   */
  private static Need need(String call, TableSpec table, Target target) {
    String part = table.visibleName().equals(table.name()) ? "" : table.name().toString();
    return new Need(call, Demand.toChange(Action.SCHEMA, "sql", part).on(target));
  }

  /**
   * Runs a change if the caller may make it, once the audit log has it on the disk. A second record
   * then has the result, which is {@code OUTCOME_UNKNOWN} unless the change has succeeded or was
   * refused with a code. The method waits at most half a second for that record, and does not fail
   * without it.
   */
  void audited(List<Need> needs, Waiter waiter, Runnable change) {
    locks.checkHeld();
    admit(needs);
    if (!waiter.await(record(needs, AuditEvent.STARTED))) {
      throw SqlErrors.of(NOT_RECORDED);
    }
    String result = RefusalCode.OUTCOME_UNKNOWN.name();
    try {
      change.run();
      result = AuditEvent.DONE;
    } catch (SqlException e) {
      result = e.refusal().map(refusal -> refusal.code().name()).orElse(result);
      throw e;
    } finally {
      var _ =
          waiter
              .uncancellable()
              .await(record(needs, result).completeOnTimeout(false, 500, TimeUnit.MILLISECONDS));
    }
  }

  private CompletableFuture<Boolean> record(List<Need> needs, String result) {
    return needs.stream()
        .map(need -> audit.appendDurably(grants.caller().event(need.call(), need.demand(), result)))
        .reduce(
            CompletableFuture.completedFuture(true),
            (all, next) -> all.thenCombine(next, Boolean::logicalAnd));
  }

  private void checkHistory(TableSpec table) {
    SqlErrors.throwIfRefused(
        grants.context().node().config().retention().checkHistory(table.attributes().history()));
  }
}
