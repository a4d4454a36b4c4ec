package dev.isochrone.zone.partition;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.replica.DiskRoom;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The cluster of tests for a node's services: two nodes in one region, one node in another, and a
 * table whose rows may have their home in either. Also opens the first node's only replica.
 */
public final class TwoRegions {
  public static final Region EU = new Region("eu-west");
  public static final Region ASIA = new Region("ap-south");
  public static final NodeId SELF = new NodeId("eu-west-a");
  public static final NodeId NEIGHBOUR = new NodeId("eu-west-b");
  public static final ClusterId CLUSTER = new ClusterId("0123456789abcdef0123456789abcdef");
  public static final TableName CITIES = TableName.parse("cities");

  private TwoRegions() {}

  /** A directory with addresses on which no node listens. */
  public static Directory directory(TableSpec... tables) {
    return directory(7_410, tables);
  }

  /**
   * The cluster directory.
   *
   * @param neighbourPort the client port of the second node in the first region; its internal port
   *     is the next one
   */
  public static Directory directory(int neighbourPort, TableSpec... tables) {
    return new Directory(
        1,
        new Directory.Cluster(CLUSTER, "test"),
        new TreeMap<>(
            Map.of(
                EU,
                region(EU, 1, node(SELF, 7_400), node(NEIGHBOUR, neighbourPort)),
                ASIA,
                region(ASIA, 2, node(new NodeId("ap-south-a"), 7_420)))),
        new TreeMap<>(
            Arrays.stream(tables).collect(Collectors.toMap(TableSpec::name, Function.identity()))));
  }

  /**
   * {@code cities(country, id)}: India's rows have their home in Asia, those of the given countries
   * in Europe.
   */
  public static TableSpec cities(String... european) {
    TreeMap<String, Region> homes = new TreeMap<>(Map.of("IN", ASIA));
    for (String country : european) {
      homes.put(country, EU);
    }
    return new TableSpec(
        1,
        CITIES,
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByValue("country", homes),
            Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }

  /**
   * The first node's replica, the only member of its group, on the given store. Its log is still
   * empty. Besides the cities it knows two multi-master tables: 2 with last write wins, and 3 with
   * siblings.
   */
  public static PartitionReplica replica(
      PartitionStore store,
      PartitionReplica.Context clocks,
      SingleMemberGroup.Settings group,
      DiskRoom diskFull)
      throws IOException {
    PartitionIdentity identity =
        new PartitionIdentity(new OriginPartition(new Origin(1), 0), 1, List.of(SlotRange.ALL));
    ActiveRule rule =
        new ActiveRule(
            1, 1, 1, TableLocality.REGIONAL_BY_ROW, Partitioning.HASH, 1, Optional.empty());
    return PartitionReplica.open(
        store,
        clocks,
        new LogPreamble(
            identity,
            List.of(new Origin(2)),
            List.of(
                rule,
                Samples.multiMaster(2, 1, 1, ConflictPolicy.LWW),
                Samples.multiMaster(3, 1, 1, ConflictPolicy.VECTOR)),
            0,
            List.of(),
            HomeVersions.NONE,
            0,
            SplitPlan.NONE,
            List.of(),
            /* checksStart= */ false),
        new PartitionReplica.GroupFactory() {
          @Override
          public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
            return new SingleMemberGroup<>(state, new MemberId(SELF.name()), group);
          }
        },
        diskFull,
        opened -> new IgnoringListener());
  }

  /** The endpoint of a node on this machine. */
  public static Endpoint endpoint(NodeId node, int port) {
    return new Endpoint(node, "localhost", port);
  }

  /**
   * Partitions with these slots, in this order, each with replicas on both nodes of the first
   * region.
   */
  public static Layout layout(List<List<SlotRange>> slots) {
    List<PartitionEntry> partitions = new ArrayList<>();
    for (List<SlotRange> owned : slots) {
      partitions.add(new PartitionEntry(partitions.size(), owned, List.of(SELF, NEIGHBOUR)));
    }
    return new Layout(1, partitions);
  }

  /** The directory with one more region, from which nothing has arrived. */
  public static Directory withThirdRegion(Directory known) {
    Region third = new Region("us-east");
    TreeMap<Region, RegionEntry> regions = new TreeMap<>(known.regions());
    regions.put(third, region(third, 3, node(new NodeId("us-east-a"), 7_430)));
    return new Directory(known.version() + 1, known.cluster(), regions, known.tables());
  }

  private static RegionEntry region(Region region, int origin, NodeEntry... nodes) {
    TreeMap<NodeId, NodeEntry> byId = new TreeMap<>();
    for (NodeEntry node : nodes) {
      byId.put(node.id(), node);
    }
    PartitionEntry all = new PartitionEntry(0, List.of(SlotRange.ALL), List.copyOf(byId.keySet()));
    return new RegionEntry(region, new Origin(origin), new Layout(1, List.of(all)), byId);
  }

  private static NodeEntry node(NodeId id, int port) {
    return new NodeEntry(
        id,
        new Zone("a"),
        endpoint(id, port),
        endpoint(id, port + 1),
        Optional.of(endpoint(id, port + 2)));
  }

  public static final class IgnoringListener implements PartitionReplica.Listener {
    @Override
    public void onAnnounced() {
      // Not needed here.
    }

    @Override
    public void onLeadershipChange(boolean isLeader) {
      // Not needed here.
    }
  }
}
