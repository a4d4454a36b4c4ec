package dev.isochrone.zone.transaction.participant;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.zone.routing.ScannedHomes;
import dev.isochrone.zone.scan.RowCursor;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Builds the filter that passes only the rows whose home is one of some regions. A replica stores
 * the rows of its own region mixed with the copies of other homes.
 */
final class HomeFilter {
  private HomeFilter() {}

  static RowCursor.Filter of(Routes routes, int tableId, Set<Region> regions)
      throws RefusedException {
    TableSpec table = routes.table(tableId);
    List<Home> all = TableHomes.of(routes.directory(), table);
    if (all.size() == 1 || all.stream().map(Home::region).allMatch(regions::contains)) {
      return key -> true;
    }
    RowCursor.Filter exact = key -> regions.contains(routes.locate(key).home().region());
    return dependsOnlyOnFirstName(routes.directory(), table) ? byFirstName(exact) : exact;
  }

  /**
   * Asks {@code exact} only for the first key with each region name in its first component, because
   * locating a row takes several keyed hashes.
   */
  static RowCursor.Filter byFirstName(RowCursor.Filter exact) {
    record Name(Bytes encoded, boolean isAtHome) {}
    List<Name> names = new ArrayList<>();
    return key -> {
      byte[] bytes = key.bytes().shared();
      int from = key.tupleOffset() + (key.isChunk() ? 1 : 0); // A chunk's mark comes first.
      for (Name name : names) {
        int length = name.encoded().length();
        if (Arrays.equals(
            bytes,
            from,
            Math.min(bytes.length, from + length),
            name.encoded().shared(),
            0,
            length)) {
          return name.isAtHome();
        }
      }
      boolean isAtHome = exact.test(key);
      names.add(new Name(firstComponent(key.tuple()), isAtHome));
      return isAtHome;
    };
  }

  /** Whether keys begin with the name of a region, and no single partition key has moved. */
  private static boolean dependsOnlyOnFirstName(Directory directory, TableSpec table) {
    return table.placement().rule() instanceof HomeRule.ByRegionColumn rule
        && rule.column().equals(table.key().get(0).name())
        && ScannedHomes.movedKeys(directory, table).isEmpty();
  }

  private static Bytes firstComponent(Bytes tuple) throws RefusedException {
    try {
      return KeyTuple.encode(KeyTuple.decode(tuple).prefix(1));
    } catch (FormatException e) {
      throw Scan.corrupt().asException();
    }
  }
}
