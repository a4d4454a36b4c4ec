package dev.isochrone.zone.routing;

import static dev.isochrone.zone.partition.TwoRegions.ASIA;
import static dev.isochrone.zone.partition.TwoRegions.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.zone.partition.TwoRegions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ScannedHomesTest {
  private static final Region US = new Region("us-east");
  private static final HomeOverrides TOKENS = HomeOverrides.of(TwoRegions.CLUSTER);
  private static final TableSpec ORDERS = table(1, "orders");
  private static final TableSpec LINES = table(2, "lines");

  private final SortedMap<Integer, SortedMap<Bytes, HomeOverrides.MovedHome>> moves =
      new TreeMap<>();

  @Test
  void ofRange_afterFailoverAndFailback_isOneHome() {
    moveRegion(ORDERS, ASIA, ASIA, US);
    assertThat(homes("ap-south")).containsExactly(US);
    assertThat(homes("eu-west")).containsExactly(EU);

    moveRegion(ORDERS, ASIA, US, ASIA);
    assertThat(homes("ap-south")).containsExactly(ASIA);
    assertThat(homes("us-east")).containsExactly(US);
  }

  @Test
  void ofRange_withAMovedKey_addsItsHomeOnlyWhereItMayBelong() {
    move(ORDERS, TOKENS.tokenOfPartitionKey(ORDERS, Key.of("ap-south", 1L)), ASIA, US);
    assertThat(homes("ap-south")).containsExactly(ASIA, US);
    assertThat(homes("eu-west")).containsExactly(EU);

    moveValue(ORDERS, "ap-south", ASIA, EU);
    assertThat(homes("ap-south")).containsExactly(EU, US);
  }

  @Test
  void ofRange_keyWithAKnownValue_addsItsHomeOnlyToThatValue() {
    moveKeyOfAsia(ASIA, US);
    assertThat(homes("ap-south")).containsExactly(ASIA, US);
    assertThat(ScannedHomes.areColocated(directory(), ORDERS, LINES)).isFalse();

    moveKeyOfAsia(US, ASIA);
    assertThat(homes("ap-south")).containsExactly(ASIA);
    assertThat(homes("us-east")).containsExactly(US);
    assertThat(ScannedHomes.areColocated(directory(), ORDERS, LINES)).isTrue();

    moveRegion(ORDERS, ASIA, ASIA, EU);
    moveRegion(LINES, ASIA, ASIA, EU);
    assertThat(homes("ap-south")).containsExactly(ASIA, EU);
    assertThat(ScannedHomes.areColocated(directory(), ORDERS, LINES)).isFalse();
  }

  @Test
  void ofRange_ofARemovedRegion_isItsHeir() {
    moveValue(ORDERS, "sa-east", US, EU);

    assertThat(homes("sa-east")).containsExactly(EU);
  }

  @Test
  void areColocated_comparesPresentHomes() {
    moveRegion(ORDERS, ASIA, ASIA, US);
    assertThat(ScannedHomes.areColocated(directory(), ORDERS, LINES)).isFalse();

    moveValue(LINES, "ap-south", ASIA, US);
    assertThat(ScannedHomes.areColocated(directory(), ORDERS, LINES)).isTrue();

    move(LINES, TOKENS.tokenOfPartitionKey(LINES, Key.of("eu-west", 1L)), EU, US);
    assertThat(ScannedHomes.areColocated(directory(), ORDERS, LINES)).isFalse();
  }

  private Set<Region> homes(String value) {
    return ScannedHomes.ofRange(directory(), ORDERS, ScanRange.of(Key.of(value)))
        .toOptional()
        .orElseThrow();
  }

  /** The controllers publish the move of a region under both tokens. */
  private void moveRegion(TableSpec table, Region region, Region from, Region to) {
    move(table, TOKENS.tokenOfRuleHome(table, region), from, to);
    moveValue(table, region.name(), from, to);
  }

  private void moveValue(TableSpec table, String value, Region from, Region to) {
    move(table, TOKENS.tokenOfValue(table, new KeyPart.Text(value)), from, to);
  }

  private void move(TableSpec table, Bytes token, Region from, Region to) {
    moves
        .computeIfAbsent(table.id(), any -> new TreeMap<>())
        .put(token, new HomeOverrides.MovedHome(to, 3, new TreeMap<>(Map.of(from, 3))));
  }

  private void moveKeyOfAsia(Region from, Region to) {
    Optional<Bytes> value = Optional.of(TOKENS.tokenOfValue(ORDERS, new KeyPart.Text("ap-south")));
    moves
        .computeIfAbsent(ORDERS.id(), any -> new TreeMap<>())
        .put(
            TOKENS.tokenOfPartitionKey(ORDERS, Key.of("ap-south", 1L)),
            new HomeOverrides.MovedHome(to, 3, new TreeMap<>(Map.of(from, 3)), value));
  }

  private Directory directory() {
    Directory three = TwoRegions.withThirdRegion(TwoRegions.directory(ORDERS, LINES));
    return new Directory(
        1,
        three.cluster(),
        three.regions(),
        three.tables(),
        three.domains(),
        new HomeOverrides(TOKENS.secret(), moves));
  }

  private static TableSpec table(int id, String name) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("region", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 2,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByRegionColumn("region"),
            Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }
}
