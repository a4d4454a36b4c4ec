package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the home and slot for many encoded keys (tuples) of one table, by one directory. Only the
 * leading components of a key decide its home, so this class decodes and checks just the first key
 * with each such beginning, and reuses the result. Not thread-safe.
 */
final class TuplePlaces {
  private final Routes routes;
  private final TableSpec table;
  private final Region writer;

  /**
   * How many leading components of a key decide its home: those up to the last column of the home
   * rule. If the rule hashes, or the table has moved homes, the whole partition key counts too.
   */
  private final int deciding;

  /** The homes found so far, by the deciding components of keys. */
  private final Map<Bytes, Home> homes = new HashMap<>();

  /** The last key's components that decide its home and slot, and its place. */
  private Bytes lastBeginning = Bytes.EMPTY;

  private @Nullable RowPlace last;

  TuplePlaces(Routes routes, TableSpec table, Region writer) {
    this.routes = routes;
    this.table = table;
    this.writer = writer;
    HomeRule rule = table.placement().rule();
    int ofRule =
        rule.columns().stream().mapToInt(column -> table.key().indexOf(column) + 1).max().orElse(0);
    boolean isByKey =
        rule instanceof HomeRule.ByHash
            || routes.directory().overrides().byTable().containsKey(table.id());
    this.deciding = isByKey ? Math.max(ofRule, table.partitionKeyColumns()) : ofRule;
  }

  RowPlace place(Bytes tuple) throws RefusedException {
    if (last != null && tuple.startsWith(lastBeginning) && !isUnusual(tuple)) {
      return new RowPlace(last.home(), last.slot(), StoredKey.row(table.id(), last.slot(), tuple));
    }
    RowPlace place = placeAlone(tuple);
    last = isUnusual(tuple) ? null : place;
    lastBeginning = KeyTuple.prefix(tuple, Math.max(deciding, table.partitionKeyColumns()));
    return place;
  }

  private RowPlace placeAlone(Bytes tuple) throws RefusedException {
    Bytes beginning = KeyTuple.prefix(tuple, deciding);
    Home home = homes.get(beginning);
    if (home == null || isUnusual(tuple)) {
      RowPlace place = routes.place(table, decode(tuple), writer);
      homes.put(beginning, place.home());
      return place;
    }
    Slot slot = Slot.of(KeyTuple.prefix(tuple, table.partitionKeyColumns()));
    return new RowPlace(home, slot, StoredKey.row(table.id(), slot, tuple));
  }

  /**
   * Whether a key must be placed in full. A chunk (a piece of a large value) has a mark in its
   * stored key, and a key of empty components must be refused.
   */
  private static boolean isUnusual(Bytes tuple) {
    return KeyTuple.mayBeChunk(tuple) || KeyTuple.beginsEmpty(tuple);
  }

  private static Key decode(Bytes tuple) {
    try {
      return KeyTuple.decode(tuple);
    } catch (FormatException e) {
      throw new IllegalArgumentException("the gateway has encoded this key itself", e);
    }
  }
}
