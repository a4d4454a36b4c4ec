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
 * Keeps the moved homes of single keys and values when a table is rewritten. Not thread-safe.
 *
 * <p>The directory knows a moved key only by a <b>token</b>, a hash that depends on the id of the
 * table. The replacement has another id. So the gateway searches the rows for keys whose tokens are
 * moved in the closed table, and computes their tokens in the replacement.
 */
final class MovedKeys {
  private final StoreContext context;
  private final Waiter waiter;
  private final HomeOverrides homes;
  private final TableSpec old;
  private final TableSpec hidden;

  /** The moves that were found: for a token in the old table, the token in the replacement. */
  private final Map<Bytes, Bytes> tokens = new HashMap<>();

  MovedKeys(StoreContext context, Waiter waiter, TableSpec old, TableSpec hidden) {
    this.context = context;
    this.waiter = waiter;
    this.homes = context.directory().overrides();
    this.old = old;
    this.hidden = hidden;
  }

  /**
   * Finds the moved keys, and gives their new tokens to the commit. Returns whether the replacement
   * then has all moves. It gets none if its placement differs. A moved key that has no row, neither
   * in {@code newRows} nor in the old table, loses its move.
   */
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

  /** Whether the replacement, with the tokens found so far, has fewer moves than the old table. */
  boolean lacksMoves() {
    return movesOf(hidden).size() + tokens.size() < movesOf(old).size();
  }

  /**
   * Looks for moves among the keys of a table's rows, until all moves are found. A move can be that
   * of a partition key, which carries over only if both tables have the same key columns, or that
   * of a value of the one column that decides the home.
   */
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
