package dev.isochrone.client;

import com.google.common.collect.Maps;
import dev.isochrone.api.v1.FollowingGrpc;
import dev.isochrone.api.v1.HotRequest;
import dev.isochrone.api.v1.ListCandidatesRequest;
import dev.isochrone.api.v1.TrafficGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.traffic.Candidates;
import dev.isochrone.wire.traffic.CandidatesWire;
import dev.isochrone.wire.traffic.NodeTraffic;
import dev.isochrone.wire.traffic.RegionTraffic;
import dev.isochrone.wire.traffic.TrafficWire;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Says which partitions and keys are busy, and which rows other regions write. Thread-safe. */
public final class Traffic {
  private final IsochroneClient client;

  Traffic(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Returns the requests of the last 10 seconds by region. Asks all nodes in parallel and directly,
   * so keys pass through no other server. Blocks for at most the configured timeout.
   *
   * @param table empty for all tables
   * @param region empty for all regions
   * @throws RefusedException the table or the region does not exist
   */
  public List<RegionTraffic> hot(Optional<TableName> table, Optional<Region> region)
      throws RefusedException {
    HotRequest request = HotRequest.newBuilder().setTableId(tableId(table)).build();
    List<RegionEntry> regions = findRegions(region);
    TimeLimit deadline = AnyServerCall.attemptDeadline(client.newDeadline());
    Map<NodeId, Outcome<NodeTraffic>> answers =
        IsochroneClient.askEach(
            regions.stream().flatMap(entry -> entry.nodes().values().stream()).toList(),
            node ->
                client
                    .failoverCall(
                        TrafficGrpc.getHotMethod(), request, TrafficWire::fromProto, deadline)
                    .send(node));
    Access.requirePermitted(answers.values());
    return regions.stream()
        .map(entry ->
            RegionTraffic.of(
                entry.region(),
                entry.layout(),
                Maps.filterKeys(answers, entry.nodes().keySet()::contains)))
        .toList();
  }

  /**
   * Returns the rows that are mostly written from a region other than their home, and whether they
   * move there. Covers the tables that {@linkplain Schema#setFollowUsers follow their users}.
   *
   * @param table empty for all tables
   */
  public Candidates candidates(Optional<TableName> table) throws RefusedException {
    return client.askAnyNode(
        FollowingGrpc.getListCandidatesMethod(),
        ListCandidatesRequest.newBuilder().setTableId(tableId(table)).build(),
        CandidatesWire::fromProto);
  }

  private int tableId(Optional<TableName> table) throws RefusedException {
    return table.isPresent() ? client.findCurrentTable(table.get()).id() : 0;
  }

  private List<RegionEntry> findRegions(Optional<Region> region) throws RefusedException {
    Map<Region, RegionEntry> all = client.directory().regions();
    if (region.isPresent() && !all.containsKey(region.get())) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "there is no region " + region.get() + "; the regions are " + all.keySet())
          .asException();
    }
    return all.values().stream()
        .filter(entry -> region.isEmpty() || entry.region().equals(region.get()))
        .toList();
  }
}
