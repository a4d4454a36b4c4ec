package dev.isochrone.zone.sql;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.sql.operator.PathBound.Side;
import dev.isochrone.sql.store.Border;
import dev.isochrone.zone.routing.ScannedHomes;
import java.util.Collections;
import java.util.Optional;

/**
 * Tells the SQL engine whether a row belongs to this region's residency domain, by one version of
 * the directory. A table with residency by home keeps each row in the domain of the row's home, and
 * SQL sees only the rows inside the border of its own domain. Pure.
 */
record NodeBorder(Directory directory, Region here) implements Border {
  @Override
  public Side sideOf(TableSpec planned, Key key) {
    // A table that a transaction has given another rule or residency will lose its moved homes. It
    // is then placed under an unused id, for which the directory has no moves.
    boolean keepsMoves =
        directory
            .table(planned.id())
            .map(TableSpec::placement)
            .filter(old ->
                old.rule().equals(planned.placement().rule())
                    && old.domains().equals(planned.placement().domains()))
            .isPresent();
    TableSpec table =
        keepsMoves ? planned : planned.as(Integer.MAX_VALUE, planned.name(), LoadState.NONE);
    // The key may be only a prefix. The least of the homes that its rows can have then decides.
    Outcome<Region> home =
        key.parts().size() < table.key().size()
            ? ScannedHomes.ofRange(directory, table, ScanRange.of(key)).map(Collections::min)
            : Placement.place(directory, table, key).map(place -> place.home().region());
    return home.toOptional()
        .filter(region -> directory.mayHold(table, region))
        .map(region -> directory.mayHold(table, region, here) ? Side.INSIDE : Side.OTHER_DOMAIN)
        .orElse(Side.NO_DOMAIN);
  }

  @Override
  public Optional<DomainName> domainOf(TableSpec table) {
    return directory.domain(table, here).map(ResidencyDomain::name);
  }
}
