package dev.isochrone.zone.sql;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.StoreLoad;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.zone.routing.RowRouter;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Fills the hidden tables of a load.
 *
 * @param hidden by the ids of the tables that they replace
 * @param audited runs the commit between its audit records
 */
record HiddenTables(
    TableGrants grants,
    Waiter waiter,
    DirectoryChanges.Load load,
    Map<Integer, TableSpec> hidden,
    PlainRows reads,
    Consumer<Runnable> audited)
    implements StoreLoad {
  /** The rows that are under way at once. */
  private static final int ROWS_MAX = 8_192;

  @Override
  public Optional<Key> insert(int tableId, List<StoreTransaction.Row> rows) {
    TableSpec table = Objects.requireNonNull(hidden.get(tableId));
    for (List<StoreTransaction.Row> some : Lists.partition(rows, ROWS_MAX)) {
      Optional<Key> duplicate = insert(table, some);
      if (duplicate.isPresent()) {
        return duplicate;
      }
    }
    return Optional.empty();
  }

  private Optional<Key> insert(TableSpec table, List<StoreTransaction.Row> rows) {
    load.checkNotExpired();
    StoreContext context = grants.context();
    Lists.partition(Lists.transform(rows, StoreTransaction.Row::key), WriteRequest.ROWS_MAX)
        .forEach(some -> grants.put(table, some));
    SortedMap<StoredKey, Transaction.Write> byKey = new TreeMap<>();
    for (StoreTransaction.Row row : rows) {
      PlacedKey key = SqlErrors.valueOf(context.place(table, row.key()));
      SqlErrors.throwIfRefused(
          RowRouter.checkResidency(
              context.directory(),
              table,
              Optional.of(key.place().home().region()),
              context.gateway().localRegion()));
      if (byKey.put(key.stored(), new Transaction.Write(key, Optional.of(row.document())))
          != null) {
        return Optional.of(row.key());
      }
    }
    Outcome<List<StoredKey>> written =
        waiter.await(context.coordinator().load(byKey, waiter.deadline(rows.size())));
    if (written instanceof Outcome.Refused<?> refused
        && refused.refusal().kind() == RefusalKind.UNKNOWN) {
      throw lost();
    }
    List<Key> suspects =
        Lists.transform(
            SqlErrors.valueOf(written), key -> Objects.requireNonNull(byKey.get(key)).key().key());
    int duplicate = has(table, suspects).indexOf(true);
    if (duplicate < 0 && !suspects.isEmpty()) {
      throw lost();
    }
    return duplicate < 0 ? Optional.empty() : Optional.of(suspects.get(duplicate));
  }

  private static SqlException lost() {
    return SqlErrors.of(
        Refusal.of(
            RefusalCode.TRANSACTION_CONFLICT, "a partition did not confirm rows of the load"));
  }

  @Override
  public List<Boolean> has(int tableId, List<Key> keys) {
    return has(Objects.requireNonNull(hidden.get(tableId)), keys);
  }

  private List<Boolean> has(TableSpec table, List<Key> keys) {
    load.checkNotExpired();
    List<Key> possible =
        keys.stream()
            .filter(key -> grants.context().place(table, key) instanceof Outcome.Done)
            .toList();
    Set<Key> found = new HashSet<>();
    Streams.forEachPair(
        possible.stream(),
        reads.get(table, possible, Optional.of(ReadLevel.of(Consistency.STRONG))).stream(),
        (key, row) -> row.ifPresent(any -> found.add(key)));
    return keys.stream().map(found::contains).toList();
  }

  @Override
  public void commit() {
    audited.accept(load::commit);
  }

  @Override
  public void close() {
    load.rollBack();
  }
}
