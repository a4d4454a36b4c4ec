package dev.isochrone.placement;

import static dev.isochrone.placement.DirectoryFixture.AP_SOUTH;
import static dev.isochrone.placement.DirectoryFixture.EU_WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DirectoryTest {
  private static final RegionEntry WEST = DirectoryFixture.region(EU_WEST, 1, "w1");
  private static final RegionEntry SOUTH = DirectoryFixture.region(AP_SOUTH, 2, "s1");
  private static final DomainName EU = new DomainName("eu");
  private static final TableSpec CITIES = DirectoryFixture.cities(5, DirectoryFixture.byCountry());

  private final Directory directory =
      DirectoryFixture.of(Map.of(EU_WEST, WEST, AP_SOUTH, SOUTH), Map.of(CITIES.name(), CITIES));

  @Test
  void lookups_findOnlyExistingEntries() {
    assertThat(directory.region(EU_WEST)).contains(WEST);
    assertThat(directory.region(new Region("mars-1"))).isEmpty();
    assertThat(directory.table(CITIES.name())).contains(CITIES);
    assertThat(directory.table(TableName.parse("towns"))).isEmpty();
    assertThat(directory.table(5)).contains(CITIES);
    assertThat(directory.table(6)).isEmpty();
    assertThat(directory.origin(new Origin(2))).contains(SOUTH);
    assertThat(directory.origin(new Origin(3))).isEmpty();
  }

  @Test
  void regions_areOrderedByName() {
    assertThat(directory.regions().keySet()).containsExactly(AP_SOUTH, EU_WEST);
  }

  @Test
  void taking_isCallersRegionOrFirstAllowedRegion() {
    DomainName eu = new DomainName("eu");
    TableSpec free =
        DirectoryFixture.cities(5, TableSpec.Placement.multiMaster(ConflictPolicy.LWW));
    TableSpec bound =
        DirectoryFixture.cities(
            5, TableSpec.Placement.multiMaster(ConflictPolicy.LWW).withResidency(eu));
    Directory bounded =
        new Directory(
            1,
            DirectoryFixture.CLUSTER,
            new TreeMap<>(Map.of(EU_WEST, WEST, AP_SOUTH, SOUTH)),
            new TreeMap<>(Map.of(bound.name(), bound)),
            new TreeMap<>(Map.of(eu, new ResidencyDomain(eu, new TreeSet<>(Set.of(EU_WEST))))));

    assertThat(directory.servingRegion(free, EU_WEST)).isEqualTo(EU_WEST);
    assertThat(directory.servingRegion(free, AP_SOUTH)).isEqualTo(AP_SOUTH);
    assertThat(directory.servingRegion(free, new Region("mars-1"))).isEqualTo(AP_SOUTH);
    assertThat(bounded.servingRegion(bound, EU_WEST)).isEqualTo(EU_WEST);
    assertThat(bounded.servingRegion(bound, AP_SOUTH)).isEqualTo(EU_WEST);
  }

  @Test
  void directory_duplicateOrigin_isRejected() {
    assertRejected(Map.of(EU_WEST, WEST, AP_SOUTH, DirectoryFixture.region(AP_SOUTH, 1, "s1")));
  }

  @Test
  void directory_duplicateNodeId_isRejected() {
    assertRejected(Map.of(EU_WEST, WEST, AP_SOUTH, DirectoryFixture.region(AP_SOUTH, 2, "w1")));
  }

  @Test
  void directory_regionUnderOtherName_isRejected() {
    assertRejected(Map.of(EU_WEST, SOUTH));
  }

  @Test
  void directory_tableUnderOtherNameOrDuplicateId_isRejected() {
    Map<Region, RegionEntry> regions = Map.of(EU_WEST, WEST, AP_SOUTH, SOUTH);
    TableName towns = TableName.parse("towns");
    TableSpec sameId =
        DirectoryFixture.table(5, "towns", 1, DirectoryFixture.byCountry(), CITIES.key().get(0));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> DirectoryFixture.of(regions, Map.of(towns, CITIES)));
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> DirectoryFixture.of(regions, Map.of(CITIES.name(), CITIES, towns, sameId)));
  }

  @Test
  void directory_homeInUnknownRegion_isRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DirectoryFixture.of(Map.of(EU_WEST, WEST), Map.of(CITIES.name(), CITIES)))
        .withMessageContaining("ap-south");
  }

  @Test
  void directory_versionBelowOne_isRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> new Directory(0, DirectoryFixture.CLUSTER, new TreeMap<>(), new TreeMap<>()));
  }

  @Test
  void owner_returnsPartitionOfSlot() {
    Layout layout =
        new Layout(
            3,
            List.of(
                DirectoryFixture.partition(
                    0, List.of(new SlotRange(0, 99), new SlotRange(200, 8_191)), "w1"),
                DirectoryFixture.partition(
                    1, List.of(new SlotRange(100, 199), new SlotRange(8_192, 16_383)), "w1")));

    assertThat(layout.owner(new Slot(0)).id()).isZero();
    assertThat(layout.owner(new Slot(99)).id()).isZero();
    assertThat(layout.owner(new Slot(100)).id()).isEqualTo(1);
    assertThat(layout.owner(new Slot(199)).id()).isEqualTo(1);
    assertThat(layout.owner(new Slot(200)).id()).isZero();
    assertThat(layout.owner(new Slot(16_383)).id()).isEqualTo(1);
  }

  @Test
  void layout_gapOrOverlap_isRejected() {
    assertLayoutRejected(List.of());
    assertLayoutRejected(
        List.of(DirectoryFixture.partition(0, List.of(new SlotRange(0, 5)), "w1")));
    assertLayoutRejected(
        List.of(
            DirectoryFixture.partition(0, List.of(new SlotRange(0, 100)), "w1"),
            DirectoryFixture.partition(1, List.of(new SlotRange(100, 16_383)), "w1")));
  }

  @Test
  void layout_unorderedPartitionsOrInvalidVersion_isRejected() {
    assertLayoutRejected(List.of(DirectoryFixture.partition(1, List.of(SlotRange.ALL), "w1")));
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new Layout(0, List.of(DirectoryFixture.partition(0, List.of(SlotRange.ALL), "w1"))));
  }

  @Test
  void partition_invalidSlotsOrReplicas_isRejected() {
    List<SlotRange> descending = List.of(new SlotRange(9, 9), new SlotRange(1, 1));
    List<SlotRange> overlapping = List.of(new SlotRange(1, 5), new SlotRange(5, 9));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> DirectoryFixture.partition(0, descending, "w1"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DirectoryFixture.partition(0, overlapping, "w1"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DirectoryFixture.partition(0, List.of(SlotRange.ALL)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DirectoryFixture.partition(0, List.of(SlotRange.ALL), "w1", "w1"));
  }

  @Test
  void replicas_areOrderedByName() {
    assertThat(DirectoryFixture.partition(0, List.of(), "b", "c", "a").replicas())
        .containsExactly(new NodeId("a"), new NodeId("b"), new NodeId("c"));
  }

  @Test
  void slotRange_outOfRange_isRejected() {
    assertThatIllegalArgumentException().isThrownBy(() -> new SlotRange(-1, 3));
    assertThatIllegalArgumentException().isThrownBy(() -> new SlotRange(4, 3));
    assertThatIllegalArgumentException().isThrownBy(() -> new SlotRange(0, 16_384));
    assertThat(new SlotRange(4, 4).size()).isEqualTo(1);
    assertThat(SlotRange.ALL.size()).isEqualTo(Slot.COUNT);
  }

  @Test
  void region_replicaOnUnknownNodeOrWrongNodeName_isRejected() {
    Layout onStranger =
        new Layout(1, List.of(DirectoryFixture.partition(0, List.of(SlotRange.ALL), "w9")));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new RegionEntry(EU_WEST, new Origin(1), onStranger, WEST.nodes()));
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new RegionEntry(
                EU_WEST,
                new Origin(1),
                WEST.layout(),
                new TreeMap<>(Map.of(new NodeId("w1"), DirectoryFixture.node("w2")))));
  }

  @Test
  void node_endpointOfOtherNode_isRejected() {
    NodeEntry node = DirectoryFixture.node("w1");
    NodeEntry other = DirectoryFixture.node("w2");

    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new NodeEntry(node.id(), node.zone(), node.client(), node.internal(), other.raft()));
  }

  @Test
  void mayHold_boundTable_isTrueOnlyInItsDomain() {
    Directory bounded = bounded(EU, EU_WEST);
    TableSpec bound = bounded.table(6).orElseThrow();

    assertThat(bounded.mayHold(bound, EU_WEST)).isTrue();
    assertThat(bounded.mayHold(bound, AP_SOUTH)).isFalse();
    assertThat(bounded.mayHold(CITIES, AP_SOUTH)).isTrue();
    assertThat(bounded.mayHold(bound, new Region("mars-1"))).isFalse();
  }

  @Test
  void mayHold_unknownDomain_isFalse() {
    assertThat(directory.mayHold(bounded(EU, EU_WEST).table(6).orElseThrow(), EU_WEST)).isFalse();
  }

  @Test
  void homes_boundTable_areRegionsOfItsDomain() {
    Directory bounded = bounded(EU, EU_WEST);

    assertThat(bounded.homes(bounded.table(6).orElseThrow())).containsExactly(EU_WEST);
    assertThat(bounded.homes(CITIES)).containsExactly(AP_SOUTH, EU_WEST);
  }

  @Test
  void warnings_domainWithOneRegion_namesBoundTables() {
    assertThat(bounded(EU, EU_WEST).warnings())
        .containsExactly(new Directory.LoneRegion(EU, EU_WEST, List.of(TableName.parse("people"))));
    assertThat(bounded(EU, EU_WEST).warnings().get(0).toString())
        .contains("eu", "eu-west", "default.people");
    assertThat(bounded(EU, EU_WEST, AP_SOUTH).warnings()).isEmpty();
    assertThat(directory.warnings()).isEmpty();
  }

  @Test
  void directory_invalidDomain_isRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> bounded(EU, new Region("mars-1")))
        .withMessageContaining("mars-1");
    assertThatIllegalArgumentException().isThrownBy(() -> bounded(EU));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> bounded(new DomainName("other"), EU_WEST));
  }

  @Test
  void directory_tableWithUnknownDomain_isRejectedWithKnownDomains() {
    TableSpec bound = DirectoryFixture.cities(6, DirectoryFixture.byCountry().withResidency(EU));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> DirectoryFixture.with(bound))
        .withMessageContaining("domain eu, which is not known; the domains are []");
  }

  @Test
  void directory_homeOutsideDomain_isRejected() {
    TableSpec bound = DirectoryFixture.cities(6, DirectoryFixture.byCountry().withResidency(EU));

    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new Directory(
                1,
                DirectoryFixture.CLUSTER,
                directory.regions(),
                new TreeMap<>(Map.of(bound.name(), bound)),
                new TreeMap<>(
                    Map.of(EU, new ResidencyDomain(EU, new TreeSet<>(List.of(EU_WEST)))))))
        .withMessageContaining("ap-south, outside of its domain eu, which is [eu-west]");
  }

  @Test
  void residency_missingTable_isDroppedOrUnknown() {
    Directory later =
        new Directory(
            2,
            DirectoryFixture.CLUSTER,
            directory.regions(),
            directory.tables(),
            directory.domains(),
            HomeOverrides.NONE,
            /* lastTableId= */ 9);
    int tableId = later.tables().values().iterator().next().id();

    assertThat(Residency.of(() -> later).of(tableId, EU_WEST).permission())
        .isEqualTo(Residency.Permission.MAY_HOLD);
    assertThat(Residency.of(() -> later).of(9, EU_WEST).permission())
        .isEqualTo(Residency.Permission.DROPPED_TABLE);
    assertThat(Residency.of(() -> later).of(10, EU_WEST).permission())
        .isEqualTo(Residency.Permission.UNKNOWN_TABLE);
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new Directory(
                2,
                DirectoryFixture.CLUSTER,
                directory.regions(),
                directory.tables(),
                directory.domains(),
                HomeOverrides.NONE,
                tableId - 1))
        .withMessageContaining("last one assigned");
  }

  /**
   * A directory in which cities may be stored anywhere, and people are bound to the domain {@code
   * eu} and have a home in any of its regions.
   */
  private static Directory bounded(DomainName under, Region... regions) {
    TableSpec people =
        DirectoryFixture.table(
            6,
            "people",
            1,
            new TableSpec.Placement(
                    TableLocality.REGIONAL_BY_ROW,
                    new HomeRule.ByRegionColumn("region"),
                    Partitioning.HASH)
                .withResidency(EU),
            DirectoryFixture.column("region", KeyType.STRING));
    return new Directory(
        1,
        DirectoryFixture.CLUSTER,
        new TreeMap<>(Map.of(EU_WEST, WEST, AP_SOUTH, SOUTH)),
        new TreeMap<>(Map.of(CITIES.name(), CITIES, people.name(), people)),
        new TreeMap<>(Map.of(under, new ResidencyDomain(EU, new TreeSet<>(List.of(regions))))));
  }

  private static void assertRejected(Map<Region, RegionEntry> regions) {
    assertThatIllegalArgumentException().isThrownBy(() -> DirectoryFixture.of(regions, Map.of()));
  }

  private static void assertLayoutRejected(List<PartitionEntry> partitions) {
    assertThatIllegalArgumentException().isThrownBy(() -> new Layout(1, partitions));
  }
}
