package dev.isochrone.client;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.util.Optional;

/**
 * Tells which tables a backup can follow, that is, keep saving as they change. A table with homes
 * needs a history, from which the backup reads its changes. And at least one region must store all
 * of the table's rows in its own residency domain, because a scan reads one region.
 */
public final class Coverable {
  private Coverable() {}

  /**
   * Returns the command that an operator must run before a backup can follow the table; empty if
   * the backup already can.
   */
  public static Optional<String> check(Directory directory, TableSpec table) {
    if (table.placement().locality().isHomed() && !table.attributes().hasHistory()) {
      return Optional.of("isochrone table alter TABLE --history 1d");
    }
    return directory.regions().keySet().stream()
            .anyMatch(region -> directory.holdsDomain(table, region))
        ? Optional.empty()
        : Optional.of("isochrone table relocate TABLE --copies all");
  }
}
