package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.util.Map;

/** The rows that a region serves as an heir in open failovers. Pure. */
public record Inheritance(Directory directory, Region heir) {
  /**
   * Whether a standby could take some of these rows. Only a failover of the heir makes that standby
   * keep their late writes out.
   */
  public boolean canBePassedOn() {
    return directory.tables().values().stream()
        .filter(this::hasRowsOf)
        .anyMatch(table -> new Standbys(directory).of(table, heir).isPresent());
  }

  private boolean hasRowsOf(TableSpec table) {
    HomeVersions versions = directory.overrides().versions();
    return directory.overrides().formerHomes(table).getOrDefault(heir, Map.of()).entrySet().stream()
        .anyMatch(former -> versions.isForced(former.getKey(), former.getValue()));
  }
}
