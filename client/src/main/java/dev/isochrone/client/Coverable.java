package dev.isochrone.client;

import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.util.Optional;

/** Tells which tables a backup can follow. */
public final class Coverable {
  private Coverable() {}

  /** Returns what must change before a backup can follow the table; empty if it can. */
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
