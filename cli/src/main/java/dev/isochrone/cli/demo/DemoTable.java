package dev.isochrone.cli.demo;

import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.geography.Continent;
import dev.isochrone.model.geography.Countries;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The regions and tables of the demo: {@code cities}, whose home regions depend on the country,
 * {@code profiles}, which all regions write, {@code shop.carts}, whose rows merge, and {@code
 * trips}, whose rows follow their users.
 */
public final class DemoTable {
  public static final Region EU_WEST = new Region("eu-west");
  public static final Region US_EAST = new Region("us-east");
  public static final Region AP_SOUTH = new Region("ap-south");

  private DemoTable() {}

  /** Returns three regions with three zones each. */
  public static SortedMap<Region, List<Zone>> regions() {
    List<Zone> zones = List.of(new Zone("a"), new Zone("b"), new Zone("c"));
    return new TreeMap<>(Map.of(EU_WEST, zones, US_EAST, zones, AP_SOUTH, zones));
  }

  /** Returns the table {@code cities(country, id)}. */
  public static TableSpec cities() {
    return new TableSpec(
        1,
        TableName.parse("cities"),
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(
            new Column("name", ValueType.STRING),
            new Column("population", ValueType.INT64),
            new Column("latitude", ValueType.DOUBLE),
            new Column("longitude", ValueType.DOUBLE)),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByValue("country", homes()),
            Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }

  /** Returns the multi-master table {@code profiles(id)}. */
  static TableSpec profiles() {
    return new TableSpec(
        2,
        TableName.parse("profiles"),
        List.of(new KeyColumn("id", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        TableSpec.Placement.multiMaster(ConflictPolicy.LWW),
        TableSpec.Versions.FIRST);
  }

  /** Returns the table {@code trips(user)}, whose rows follow their users within seconds. */
  static TableSpec trips() {
    FollowUsers quickly =
        FollowUsers.OFF
            .with(FollowUsers.Mode.ON)
            .with(FollowUsers.Unit.PARTITION_KEY)
            .withPeriod(Duration.ofSeconds(2))
            .withWritesMin(5)
            .withCoolDown(Duration.ZERO)
            .withMovesPerHourMax(3_600);
    return new TableSpec(
        3,
        TableName.parse("trips"),
        List.of(new KeyColumn("user", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(
                TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(EU_WEST), Partitioning.HASH)
            .with(quickly),
        TableSpec.Versions.FIRST);
  }

  /** Returns the table {@code shop.carts(user)}, whose rows merge by themselves. */
  static TableSpec carts() {
    return new TableSpec(
        5,
        TableName.parse("shop.carts"),
        List.of(new KeyColumn("user", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(Column.merging("items", MergeType.SET), Column.merging("cents", MergeType.COUNTER)),
        TableSpec.Placement.multiMaster(ConflictPolicy.MERGE),
        TableSpec.Versions.FIRST);
  }

  /** Returns the transactional table {@code accounts(region, owner)}. */
  static TableSpec accounts() {
    return new TableSpec(
            4,
            TableName.parse("accounts"),
            List.of(
                new KeyColumn("region", KeyType.STRING), new KeyColumn("owner", KeyType.STRING)),
            /* partitionKeyColumns= */ 2,
            List.of(),
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_ROW,
                new HomeRule.ByRegionColumn("region"),
                Partitioning.HASH),
            TableSpec.Versions.FIRST)
        .with(TableAttributes.DEFAULT.transactional());
  }

  private static SortedMap<String, Region> homes() {
    return Countries.load()
        .homes(
            Map.of(
                Continent.AFRICA, EU_WEST,
                Continent.ANTARCTICA, AP_SOUTH,
                Continent.ASIA, AP_SOUTH,
                Continent.EUROPE, EU_WEST,
                Continent.NORTH_AMERICA, US_EAST,
                Continent.OCEANIA, AP_SOUTH,
                Continent.SOUTH_AMERICA, US_EAST));
  }
}
