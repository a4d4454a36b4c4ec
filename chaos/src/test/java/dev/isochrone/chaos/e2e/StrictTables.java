package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;

import dev.isochrone.model.Region;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tables with different kinds of restrictions. */
final class StrictTables {
  static final DomainName EU = new DomainName("eu");

  private StrictTables() {}

  /** Declared columns; the country decides the home. */
  static TableSpec cities() {
    return table(
        1,
        "cities",
        List.of(new Column("name", ValueType.STRING), new Column("population", ValueType.INT64)),
        byCountry(Map.of("FR", EU_WEST, "BE", EU_WEST, "US", US_EAST)));
  }

  /** Any document; the country decides the home. */
  static TableSpec openCities() {
    return table(1, "cities", List.of(), byCountry(Map.of("FR", EU_WEST, "US", US_EAST)));
  }

  /** Restricted to the residency domain in Europe. */
  static TableSpec people() {
    return table(2, "people", List.of(), byCountry(Map.of("FR", EU_WEST)).withResidency(EU));
  }

  /** Any document, with home in one region. */
  static TableSpec letters() {
    return table(1, "letters", List.of(), byCountry(Map.of("FR", EU_WEST)));
  }

  private static TableSpec table(
      int id, String name, List<Column> columns, TableSpec.Placement placement) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        columns,
        placement,
        TableSpec.Versions.FIRST);
  }

  private static TableSpec.Placement byCountry(Map<String, Region> homes) {
    return new TableSpec.Placement(
        TableLocality.REGIONAL_BY_ROW,
        new HomeRule.ByValue("country", new TreeMap<>(homes)),
        Partitioning.HASH);
  }

  /** One string as the key, with home in Europe. */
  static TableSpec notes() {
    return tableWithTitle(
        3,
        "notes",
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU_WEST), Partitioning.HASH));
  }

  /** A multi-master table with siblings. */
  static TableSpec carts() {
    return tableWithTitle(4, "carts", TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR));
  }

  /** A multi-master table whose last write wins. */
  static TableSpec visits() {
    return tableWithTitle(5, "visits", TableSpec.Placement.multiMaster(ConflictPolicy.LWW));
  }

  private static TableSpec tableWithTitle(int id, String name, TableSpec.Placement placement) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("title", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        placement,
        TableSpec.Versions.FIRST);
  }
}
