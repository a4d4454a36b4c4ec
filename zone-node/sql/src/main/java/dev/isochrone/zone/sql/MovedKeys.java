package dev.isochrone.zone.sql;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.StoreTransaction;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Carries the moves of single keys and values from a closed table to its replacement. The directory
 * has only their tokens, which depend on the id of the table. So the gateway finds the keys among
 * the rows, and computes the new tokens. Not thread-safe.
 */
final class MovedKeys {
  private final StoreContext context;
  private final Waiter waiter;
  private final HomeOverrides homes;
  private final TableSpec old;
  private final TableSpec hidden;
  private final Map<Bytes, Bytes> tokens = new HashMap<>();

  MovedKeys(StoreContext context, Waiter waiter, TableSpec old, TableSpec hidden) {
    this.context = context;
    this.waiter = waiter;
    this.homes = context.directory().overrides();
    this.old = old;
    this.hidden = hidden;
  }

  /** Returns whether the replacement then has all moves. */
  boolean carry(Iterable<EncodedWrite> newRows, DirectoryChanges.Commit commit) {
    if (!hidden.placement().equals(old.placement())) {
      return movesOf(old).isEmpty();
    } else if (lacksMoves() && hidden.role().orElseThrow() == LoadState.Role.REPLACEMENT) {
      search(hidden, Iterators.transform(newRows.iterator(), EncodedWrite::decodeKey));
      search(old, Iterators.transform(context.scanClosed(old, waiter), StoreTransaction.Row::key));
      commit.inherit(hidden, tokens);
    }
    return !lacksMoves();
  }

  boolean lacksMoves() {
    return movesOf(hidden).size() + tokens.size() < movesOf(old).size();
  }

  private void search(TableSpec table, Iterator<Key> keys) {
    boolean keepsKeys = hidden.partitionKey().equals(old.partitionKey());
    List<KeyColumn> deciding = table.placement().rule().columns();
    int homeColumn = deciding.size() == 1 ? table.key().indexOf(deciding.get(0)) : -1;
    while (lacksMoves() && keys.hasNext()) {
      waiter.checkCancelled().run();
      Key key = keys.next();
      if (keepsKeys) {
        addIfMoved(each -> homes.tokenOfPartitionKey(each, key));
      }
      if (homeColumn >= 0) {
        addIfMoved(each -> homes.tokenOfValue(each, key.parts().get(homeColumn)));
      }
    }
  }

  private void addIfMoved(Function<TableSpec, Bytes> tokenIn) {
    Bytes token = tokenIn.apply(old);
    if (movesOf(old).containsKey(token) && !movesOf(hidden).containsKey(tokenIn.apply(hidden))) {
      tokens.put(token, tokenIn.apply(hidden));
    }
  }

  private Map<Bytes, HomeOverrides.MovedHome> movesOf(TableSpec table) {
    return homes.byTable().getOrDefault(table.id(), Collections.emptySortedMap());
  }
}
