package dev.isochrone.placement;

import static dev.isochrone.placement.DirectoryFixture.AP_SOUTH;
import static dev.isochrone.placement.DirectoryFixture.EU_WEST;
import static dev.isochrone.placement.DirectoryFixture.column;
import static dev.isochrone.placement.DirectoryFixture.region;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SuccessionTest {

  private static final Region US_EAST = new Region("us-east");
  private static final Departure GONE = Departure.leaving(US_EAST, new Origin(3));

  static Stream<HomeRule> rules() {
    KeyPart middle = new KeyPart.Int64(0);
    return Stream.of(
        new HomeRule.Pinned(US_EAST),
        new HomeRule.ByRegionColumn("region"),
        new HomeRule.ByValue(
            "region",
            new TreeMap<>(Map.of("us-east", US_EAST, "eu-west", EU_WEST, "ap-south", AP_SOUTH))),
        new HomeRule.ByRange(
            "x",
            List.of(
                new HomeRule.ByRange.Span(Optional.empty(), Optional.of(middle), US_EAST),
                new HomeRule.ByRange.Span(Optional.of(middle), Optional.empty(), AP_SOUTH))),
        new HomeRule.ByHash(new TreeMap<>(Map.of(US_EAST, 2, EU_WEST, 1, AP_SOUTH, 3))),
        new HomeRule.ByHash(new TreeMap<>(Map.of(US_EAST, 2))),
        new HomeRule.ByLocation(
            "x",
            "y",
            new TreeMap<>(
                Map.of(
                    US_EAST,
                    new Coordinates(0, 0),
                    EU_WEST,
                    new Coordinates(50_000_000, 0),
                    AP_SOUTH,
                    new Coordinates(-50_000_000, 0)))));
  }

  @ParameterizedTest
  @MethodSource("rules")
  void without_anyRule_movesOnlyTheRowsOfTheRegion(HomeRule rule) throws RefusedException {
    TableSpec table = table(rule);
    TableSpec changed = Succession.without(table, US_EAST, EU_WEST);
    Directory before = directory(table, GONE);
    Directory after = directory(changed, GONE.ended());
    int moved = 0;

    for (int x = -80; x <= 80; x++) {
      String name = List.of(US_EAST, EU_WEST, AP_SOUTH).get(Math.floorMod(x, 3)).name();
      Key key =
          Key.of(new KeyPart.Text(name), new KeyPart.Int64(x * 1_000_000L), new KeyPart.Int64(0));
      RowPlace old = Placement.place(before, table, key).orThrow();
      Home home = Placement.place(after, changed, key).orThrow().home();
      if (old.home().region().equals(US_EAST)) {
        moved++;
        assertThat(Succession.owner(before, old.key(), GONE.origin())).contains(GONE.origin());
        assertThat(Succession.owner(after, old.key(), GONE.origin()))
            .contains(after.region(home.region()).orElseThrow().origin());
      } else {
        assertThat(home).isEqualTo(old.home());
      }
    }

    assertThat(moved).isPositive();
  }

  @Test
  void heir_preferredRegionDepartsToo_isAnother() {
    TableSpec table = table(new HomeRule.Pinned(EU_WEST));
    Directory directory = directory(table, GONE);

    assertThat(Succession.heir(directory, table, EU_WEST, Optional.of(US_EAST))).contains(AP_SOUTH);
    assertThat(Succession.heir(directory, table, US_EAST, Optional.of(EU_WEST))).contains(EU_WEST);
  }

  private static TableSpec table(HomeRule rule) {
    return DirectoryFixture.table(
        1,
        "places",
        3,
        new TableSpec.Placement(TableLocality.REGIONAL_BY_ROW, rule, Partitioning.HASH),
        column("region", KeyType.STRING),
        column("x", KeyType.INT64),
        column("y", KeyType.INT64));
  }

  private static Directory directory(TableSpec table, Departure departure) {
    SortedMap<Region, RegionEntry> regions =
        new TreeMap<>(
            Map.of(EU_WEST, region(EU_WEST, 1, "w1"), AP_SOUTH, region(AP_SOUTH, 2, "s1")));
    HomeOverrides overrides = new HomeOverrides(Bytes.wrap(new byte[16]), new TreeMap<>());
    if (departure.isPending()) {
      regions.put(US_EAST, region(US_EAST, 3, "e1"));
    } else if (table.placement().rule() instanceof HomeRule.ByRegionColumn) {
      overrides =
          overrides.withHomeValue(
              table,
              Key.of(new KeyPart.Text(US_EAST.name())),
              new HomeOverrides.MovedHome(EU_WEST, 2));
    }
    return new Directory(
        1,
        DirectoryFixture.CLUSTER,
        regions,
        new TreeMap<>(Map.of(table.name(), table)),
        new TreeMap<>(),
        overrides,
        table.id(),
        List.of(departure),
        Set.of(),
        CopyPlan.NONE);
  }
}
