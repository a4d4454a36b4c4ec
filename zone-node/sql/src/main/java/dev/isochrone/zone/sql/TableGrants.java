package dev.isochrone.zone.sql;

import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Target;
import dev.isochrone.model.feed.NotificationRows;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the caller's grants for what a statement of SQL does to rows, and audits it, as for the
 * same request of gRPC. Each method that returns nothing throws if the caller lacks the right. A
 * {@code Demand} describes what an access needs, and {@code admit} checks and records it under the
 * name of a gRPC call, such as {@code Data/Get}. A grant can be limited to the rows of some homes,
 * so a demand names the homes of its rows. Used by one thread at a time.
 *
 * <p>An index or an owned sequence takes the grants of its table. Its writes and <b>guarded</b>
 * reads, which are protected against other writers, only serve writes of that table's rows, which
 * are checked and recorded. So any right to write there suffices, and they leave no record.
 *
 * @param admitted a table for which the caller's request of gRPC has been checked already
 * @param detail for the audit log
 * @param vouched the tables for which the engine has found that the caller has a privilege of SQL,
 *     as from {@code GRANT}. The access control then requires no grant for them
 */
record TableGrants(
    StoreContext context,
    Caller caller,
    Optional<TableName> admitted,
    String detail,
    Set<TableName> vouched) {
  TableGrants(StoreContext context, Caller caller, Optional<TableName> admitted, String detail) {
    this(context, caller, admitted, detail, ConcurrentHashMap.newKeySet());
  }

  /** Grants for a connection of SQL. */
  TableGrants(StoreContext context, Caller caller) {
    this(context, caller, Optional.empty(), "sql");
  }

  boolean canSee(TableSpec table) {
    return caller.meets(Demand.toSee(demands().table(table)));
  }

  /** Checks a get. A lock holds up the row's writers, so only a writer may take it. */
  void get(TableSpec table, List<Key> keys, Guard guard, ReadLevel level) {
    if (isImplied(table, guard != Guard.NONE)) {
      return;
    }
    Demand read = onRows(Action.READ, AuditLevel.ALL, table, keys);
    admit("Data/Get", at(level, read));
    // The right to write or to delete suffices for a lock. If the caller has neither, this check
    // fails, and so audits the refusal and throws.
    if (guard == Guard.LOCK && !mayWrite(read.target())) {
      admit("Data/Put", onRows(Action.WRITE, AuditLevel.ALL, table, keys));
    }
  }

  void scan(TableSpec table, List<ScanRange> ranges, Guard guard, ReadLevel level) {
    if (!isImplied(table, guard != Guard.NONE)) {
      admit("Data/Scan", at(level, toScan(table, table, ranges)));
    }
  }

  /**
   * Checks the reads of a join that runs at the partitions. It reads {@code table} beside the rows
   * of {@code scanned}, so the reads count for the homes of the scanned ranges.
   */
  void scanBeside(TableSpec table, TableSpec scanned, List<ScanRange> ranges, ReadLevel level) {
    admit("Data/Scan", at(level, toScan(table, scanned, ranges)));
  }

  boolean canGet(TableSpec table, Key key) {
    return caller.meets(onRows(Action.READ, AuditLevel.ALL, table, List.of(key)));
  }

  boolean canScan(TableSpec table) {
    return caller.meets(toScan(table, table, List.of(ScanRange.ALL)));
  }

  private Demand toScan(TableSpec table, TableSpec scanned, List<ScanRange> ranges) {
    Target target =
        target(
            table,
            () ->
                ranges.stream()
                    .flatMap(range -> context.homes(scanned, range).stream())
                    .collect(Collectors.toSet()));
    return new Demand(Set.of(Action.READ), target, AuditLevel.ALL, max -> List.of(), detail);
  }

  void put(TableSpec table, List<Key> keys) {
    if (!isImplied(table, /* isForWrite= */ true) && !areChunks(table, keys)) {
      admit("Data/Put", onRows(Action.WRITE, AuditLevel.WRITES, table, keys));
    }
  }

  void delete(TableSpec table, List<Key> keys) {
    if (!isImplied(table, /* isForWrite= */ true) && !areChunks(table, keys)) {
      admit("Data/Delete", onRows(Action.DELETE, AuditLevel.WRITES, table, keys));
    }
  }

  /**
   * Checks the writes of a global table's row in the other homes. The check of a request of gRPC
   * covers only the copy that it names.
   */
  void writeReplicas(TableSpec table, List<Key> others, Action action) {
    if (!others.isEmpty()) {
      admit(
          action == Action.DELETE ? "Data/Delete" : "Data/Put",
          onRows(action, AuditLevel.WRITES, table, others));
    }
  }

  /**
   * Whether all keys are chunks of large values. These need no check, because the write of their
   * row is checked and recorded. So an update needs no right to delete chunks.
   */
  private static boolean areChunks(TableSpec table, List<Key> keys) {
    return !keys.isEmpty() && keys.stream().allMatch(key -> Chunks.isChunk(table, key));
  }

  /** Any caller may take advisory locks. Only ACCESS SHARE is open to the readers of a table. */
  void lock(NamedLock lock) {
    String text = detail + " " + lock.mode().label();
    if (!lock.name().isTable()) {
      admit("Sql/AdvisoryLock", Demand.KNOWN_CALLER.withDetail(text));
      return;
    }
    TableSpec table =
        context
            .directory()
            .table((int) lock.name().key())
            .orElseThrow(() -> SqlErrors.of(Refusals.TABLE_GONE));
    Demand demand = toScan(table, table, List.of(ScanRange.ALL)).withDetail(text);
    if (lock.mode() != LockMode.ACCESS_SHARE) {
      Target rows = demand.target();
      // Any one of these three actions suffices. If the caller has none, the demand for WRITE gives
      // the refusal.
      Action action =
          Stream.of(Action.WRITE, Action.DELETE, Action.SCHEMA)
              .filter(each -> caller.meets(Demand.toInspect(each).on(rows)))
              .findFirst()
              .orElse(Action.WRITE);
      demand = new Demand(Set.of(action), rows, AuditLevel.WRITES, max -> List.of(), text);
    }
    admit("Sql/LockTable", demand);
  }

  /** A commit also closes the tables that it has only read, so any grant on a table will do. */
  void close(TableSpec table) {
    if (NotificationRows.isQueue(table)) {
      return;
    }
    admit(
        "Sql/LockTable",
        new Demand(Set.of(), whole(table), AuditLevel.WRITES, max -> List.of(), detail + " close"));
  }

  /**
   * Refuses a caller who may write no row of a table. The put of no keys demands all homes of the
   * table, so it fails, and gives the usual error and audit record.
   */
  void checkWriter(TableSpec table) {
    if (!mayWriteSome(table)) {
      put(table, List.of());
    }
  }

  /**
   * Whether an access needs no check of its own. That is so for the queue of notifications, and for
   * the table whose request of gRPC was checked already, together with its indexes. It is also so
   * for a write or guarded read of an index or owned sequence, if the caller may write some rows of
   * the owning table.
   */
  private boolean isImplied(TableSpec table, boolean isForWrite) {
    if (NotificationRows.isQueue(table)) {
      return true; // SQL has no name for it, and NOTIFY has its own check.
    } else if (admitted.isPresent() && admitted.get().equals(table.visibleName())) {
      return true;
    } else if (!isForWrite || table.attributes().links().owner().isEmpty()) {
      return false;
    }
    return mayWriteSome(table);
  }

  /** Whether the caller may write or delete all rows of a table, or at least those of one home. */
  private boolean mayWriteSome(TableSpec table) {
    Target all = whole(table);
    return mayWrite(all)
        || all.homes().get().stream()
            .anyMatch(home -> mayWrite(Target.of(table, () -> Set.of(home))));
  }

  private boolean mayWrite(Target rows) {
    return caller.meets(Demand.toInspect(Action.WRITE).on(rows))
        || caller.meets(Demand.toInspect(Action.DELETE).on(rows));
  }

  private Demand onRows(Action action, AuditLevel level, TableSpec table, List<Key> keys) {
    List<Key> audited = table.attributes().links().isInternal() ? List.of() : keys;
    return new Demand(
        Set.of(action),
        target(table, () -> homes(table, keys)),
        level,
        max -> audited.stream().limit(max).map(KeyTuple::encode).toList(),
        detail);
  }

  private Set<Region> homes(TableSpec table, List<Key> keys) {
    return keys.stream()
        .flatMap(key -> context.place(table, key).toOptional().stream())
        .map(key -> key.place().home().region())
        .collect(Collectors.toSet());
  }

  /**
   * The rows of an access, by their homes. An index entry can tell of a row with any home, so it
   * counts for all homes of its table, unless index and table share their homes. An access also
   * counts for all homes if the table is multi-master, or if none of its own homes is known.
   */
  private Target target(TableSpec table, Supplier<Set<Region>> ownHomes) {
    return Target.of(
            table,
            () -> {
              TableSpec owner = demands().ownerOf(table);
              Set<Region> own =
                  owner.placement().locality().isHomed()
                          && (owner.id() == table.id() || sharesHomes(table, owner))
                      ? ownHomes.get()
                      : Set.of();
              return own.isEmpty() ? context.directory().homes(owner) : own;
            })
        .with(statusOf(table));
  }

  Target whole(TableSpec table) {
    return demands().table(table).with(statusOf(table));
  }

  /**
   * The table's status for a check. Row security is not considered, because the engine applies its
   * policies.
   */
  private Target.Status statusOf(TableSpec table) {
    return !vouched.isEmpty() && vouched.contains(table.visibleName())
        ? Target.Status.VOUCHED
        : Target.Status.ORDINARY;
  }

  /** Checks a read that bypasses the policies of row security, if the table has any. */
  void readUnfiltered(TableSpec table) {
    if (table.attributes().hasRowSecurity()) {
      admit(
          "Data/Scan", Demand.toInspect(Action.READ).on(demands().table(table)).withDetail(detail));
    }
  }

  /**
   * Whether each entry of an index has the home of its row. Both must have the same rule, that rule
   * must take the home from columns, and their moves must have left equal values with equal homes.
   */
  boolean sharesHomes(TableSpec index, TableSpec table) {
    return index.placement().rule().equals(table.placement().rule())
        && !index.placement().rule().columns().isEmpty()
        && ScannedHomes.haveMovedAlike(context.directory(), index, table);
  }

  private Demand at(ReadLevel level, Demand present) {
    return level.moment().map(moment -> demands().asOf(present, moment)).orElse(present);
  }

  private void admit(String call, Demand demand) {
    SqlErrors.throwIfRefused(caller.admit(call, demand));
  }

  RowDemands demands() {
    return new RowDemands(context.directory(), caller.clock());
  }
}
