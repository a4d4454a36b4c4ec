package dev.isochrone.zone.transaction;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.TableHomes;

/** Tells the rows that are at home in a region from its copies of other rows. */
@FunctionalInterface
interface HomeFilter {
  boolean test(StoredKey key) throws RefusedException;

  static HomeFilter of(Routes routes, int tableId, Region region) throws RefusedException {
    TableSpec table = routes.table(tableId);
    if (TableHomes.of(routes.directory(), table).size() == 1) {
      return key -> true;
    }
    boolean isNamedFirst =
        table.placement().rule() instanceof HomeRule.ByRegionColumn rule
            && rule.column().equals(table.key().get(0).name())
            && !routes.directory().overrides().byTable().containsKey(tableId);
    Bytes name = KeyTuple.encode(Key.of(region.name()));
    return isNamedFirst
        ? key -> key.tuple().startsWith(name)
        : key -> routes.locate(key).home().region().equals(region);
  }
}
