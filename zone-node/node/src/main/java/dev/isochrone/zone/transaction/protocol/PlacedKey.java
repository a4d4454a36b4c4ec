package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RowPlace;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The complete key of a row, with its place. The stored key never changes, but the home holds only
 * for the directory that gave it.
 *
 * @param table as that directory has it
 */
public record PlacedKey(Directory directory, TableSpec table, Key key, RowPlace place) {
  public StoredKey stored() {
    return place.key();
  }

  /** The distinct keys in their stored order. */
  public static SortedMap<StoredKey, PlacedKey> sort(List<PlacedKey> keys) {
    SortedMap<StoredKey, PlacedKey> sorted = new TreeMap<>();
    keys.forEach(key -> sorted.put(key.stored(), key));
    return sorted;
  }
}
