package dev.isochrone.wire.failover;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.util.Map;

/**
 * The rows that a region serves as an heir in open failovers. A failover is <b>open</b> until the
 * heirs have received all that the failed region wrote, so late writes can still arrive. Pure.
 */
public record Inheritance(Directory directory, Region heir) {
  /**
   * Whether a standby of the heir could take some of these rows. That matters if the heir is lost
   * too, and an operator wants to give it up with {@code isochrone region forget}. If a standby
   * could take the rows, the heir must be failed over first, because only a failover makes that
   * standby keep the rows' late writes out.
   */
  public boolean canBePassedOn() {
    return directory.tables().values().stream()
        .filter(this::hasRowsOf)
        .anyMatch(table -> new Standbys(directory).of(table, heir).isPresent());
  }

  /** Whether the heir has got rows of the table from a region whose failover is still open. */
  private boolean hasRowsOf(TableSpec table) {
    HomeVersions versions = directory.overrides().versions();
    return directory.overrides().formerHomes(table).getOrDefault(heir, Map.of()).entrySet().stream()
        .anyMatch(former -> versions.isForced(former.getKey(), former.getValue()));
  }
}
