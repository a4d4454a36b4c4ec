package dev.isochrone.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.DirectoryVotes.Voter;
import dev.isochrone.wire.cluster.Measured;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Three regions of one node. All tables have their home in eu, whose standby is ap. */
class RegionLossTest {
  private static final Region AP = new Region("ap");
  private static final Region EU = new Region("eu");
  private static final Region US = new Region("us");
  private static final List<Region> REGIONS = List.of(AP, EU, US);
  private static final DomainName DOMAIN = new DomainName("west");
  private static final long NOW = 1_800_000_000_000L;
  private static final TableAttributes ORDINARY = TableAttributes.DEFAULT.transactional();

  private final SortedMap<TableName, TableSpec> tables = new TreeMap<>();
  private final SortedMap<Region, Integer> failovers = new TreeMap<>();
  private LeasePolicy leases = LeasePolicy.NONE.with(LeasePolicy.Settings.AUTOMATIC).obeyed(1);
  private List<Region> voters = REGIONS;
  private Set<Region> domain = Set.of(EU, US);
  private Set<Region> silent = Set.of();
  private long unresolvedMillis = 350;

  RegionLossTest() {
    add("orders", ORDINARY.withSurvival(true), Optional.empty());
    add("visits", ORDINARY, Optional.empty());
  }

  @Test
  void says_healthyCluster_countsTablesAndTakesTheStandbysResolvedTime() {
    assertThat(lossOfEu().says())
        .isEqualTo(
            "the loss of eu needs no operator: failover is automatic after 16 s; nothing is lost in 1 surviving table; 1 other table can lose the last 0.4 s");
    assertThat(SurvivingTables.problems(directory())).isEmpty();

    unresolvedMillis = 42_000;
    assertThat(lossOfEu().says()).endsWith("the last 42 s; its standby is behind");
  }

  @Test
  void says_leasesNotInForce_namesTheCommand_andOnlyWarns() {
    leases = LeasePolicy.NONE.with(LeasePolicy.Settings.AUTOMATIC);

    assertThat(lossOfEu().says()).contains("needs an operator", "isochrone region failover eu");
    assertThat(Diagnosis.of(responses()))
        .singleElement()
        .matches(problem -> problem.says().contains("orders") && !problem.kind().isFailure());
  }

  @Test
  void says_twoVotes_allRegionsStop() {
    voters = List.of(EU, US);

    assertThat(lossOfEu().says()).contains("needs an operator", "no majority", "all regions stop");
  }

  @Test
  void says_otherFailoverIsOpen_promisesNothing() {
    failovers.put(US, HomeVersions.FIRST);

    assertThat(lossOfEu().says())
        .contains("needs an operator", "failover of us is open", "2 tables can lose")
        .doesNotContain("nothing is lost");
  }

  @Test
  void says_silentRegion_isUnknown() {
    silent = Set.of(AP);
    assertThat(lossOfEu().needsOperator()).isEmpty();
    assertThat(lossOfEu().says()).contains("needs ap", "unknown time");

    silent = Set.of(EU);
    assertThat(lossOfEu().lag()).isEmpty();
  }

  @Test
  void says_rowsWithoutHeir_needAnOperator() {
    domain = Set.of(EU);
    add("patients", ORDINARY, Optional.of(DOMAIN));

    assertThat(lossOfEu().says()).contains("needs an operator", "patients have no heir");
  }

  @Test
  void withoutHeirAfter_homeOrLastHeirOfADomainLeaves_namesTheTable() {
    TableSpec patients = add("patients", ORDINARY.withSurvival(true), Optional.of(DOMAIN));

    assertThat(withoutHeirAfter(AP)).isEmpty();
    assertThat(withoutHeirAfter(US)).containsExactly(patients);
    assertThat(withoutHeirAfter(EU)).containsExactly(patients);
  }

  private List<TableSpec> withoutHeirAfter(Region removed) {
    return SurvivingTables.withoutHeirAfter(directory(), RemovalOrder.remove(removed));
  }

  private RegionLoss lossOfEu() {
    return RegionLoss.ofAll(responses()).get(REGIONS.indexOf(EU));
  }

  private TableSpec add(String name, TableAttributes attributes, Optional<DomainName> residency) {
    TableSpec table =
        new TableSpec(
                tables.size() + 1,
                TableName.parse(name),
                List.of(new KeyColumn("id", KeyType.INT64)),
                1,
                List.of(),
                new TableSpec.Placement(
                    TableLocality.REGIONAL_BY_TABLE,
                    new HomeRule.Pinned(EU),
                    Partitioning.HASH,
                    Optional.empty(),
                    residency,
                    Copies.ALL,
                    ReadLevel.strongestOf(TableLocality.REGIONAL_BY_TABLE)),
                TableSpec.Versions.FIRST)
            .with(attributes);
    tables.put(table.name(), table);
    return table;
  }

  private Directory directory() {
    SortedMap<Region, RegionEntry> regions = new TreeMap<>();
    for (Region region : REGIONS) {
      NodeId id = node(region);
      Endpoint at = new Endpoint(id, region.name(), 7_400);
      regions.put(
          region,
          new RegionEntry(
              region,
              origin(region),
              new Layout(1, List.of(new PartitionEntry(0, List.of(SlotRange.ALL), List.of(id)))),
              new TreeMap<>(
                  Map.of(id, new NodeEntry(id, new Zone("a"), at, at, Optional.empty())))));
    }
    return new Directory(
        1,
        new Directory.Cluster(new ClusterId("0123456789abcdef0123456789abcdef"), "shop"),
        regions,
        tables,
        new TreeMap<>(Map.of(DOMAIN, new ResidencyDomain(DOMAIN, new TreeSet<>(domain)))),
        new HomeOverrides(
            Bytes.EMPTY, new TreeMap<>(), new HomeVersions(HomeVersions.FIRST, failovers, leases)));
  }

  private StatusResponses responses() {
    List<Voter> all = voters.stream().map(each -> new Voter(node(each), each, true)).toList();
    var controller =
        new NodeStatus.Controller(
            new Address("controller", 7_401),
            Duration.ZERO,
            Optional.empty(),
            List.of(new DirectoryVotes(Optional.empty(), all, /* isMajorityLost= */ false)));
    var around = new NodeStatus.Around(List.of(controller), Optional.empty(), Measured.NOTHING);
    SortedMap<NodeId, Outcome<NodeStatus>> byNode = new TreeMap<>();
    for (Region region : REGIONS) {
      if (!silent.contains(region)) {
        var status =
            new NodeStatus(region, node(region), before(0), List.of(replica(region)), around);
        byNode.put(node(region), Outcome.done(status));
      }
    }
    return new StatusResponses(directory(), byNode);
  }

  /** Only the standby is less than a minute behind. */
  private ReplicaStatus replica(Region region) {
    var fromEu =
        new ReplicaStatus.Arrived(
            EU,
            new OriginPartition(origin(EU), 0),
            0,
            before(100),
            Duration.ofMillis(100),
            0,
            /* isFreezeWithheld= */ false,
            before(region.equals(AP) ? unresolvedMillis : 60_000));
    return new ReplicaStatus(
        0,
        new ReplicaStatus.Leadership(1, /* leads= */ true, Optional.empty()),
        new ReplicaStatus.Progress(1, 1, 1, List.of()),
        before(0),
        new ReplicaStatus.Outbox(0, 0, List.of()),
        region.equals(EU) ? List.of() : List.of(fromEu),
        List.of(),
        new ReplicaStatus.Storage(0, 0, 0, 0),
        new ReplicaStatus.RowCache(0, 0, 0),
        new ReplicaStatus.Queue(0, 0, 0),
        Bytes.wrap(new byte[ReplicaStatus.DIGEST_BYTES]));
  }

  private static HlcTimestamp before(long millis) {
    return HlcTimestamp.of(NOW - millis, 0);
  }

  private static NodeId node(Region region) {
    return new NodeId(region + "-a");
  }

  private static Origin origin(Region region) {
    return new Origin(REGIONS.indexOf(region) + 1);
  }
}
