package dev.isochrone.client;

import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.SamplesRequest;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.AnswerWire;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.cluster.NodeSample;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.RegionCopy;
import dev.isochrone.wire.cluster.SampleWire;
import dev.isochrone.wire.grpc.Address;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * Questions that a dashboard asks every few seconds. Each waits two seconds for a node, and has a
 * refusal in place of a missing answer. Thread-safe.
 */
public final class Monitoring {
  private final IsochroneClient client;

  Monitoring(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Like {@link IsochroneClient#status}, but smaller. Of the partitions in other regions from which
   * a replica receives changes, it lists only the slowest of each region, and those that may have
   * lost writes, for example because their disks were restored from a snapshot.
   *
   * @param counted the only tables whose rows the answers count
   */
  public SortedMap<NodeId, Outcome<NodeStatus>> briefStatus(Collection<TableSpec> counted) {
    return client.status(
        StatusRequest.newBuilder()
            .setBrief(true)
            .addAllCountedTableId(counted.stream().map(TableSpec::id).toList())
            .build());
  }

  /** The load of each node after this time, for up to an hour, the oldest first. */
  public SortedMap<NodeId, Outcome<List<NodeSample>>> samples(long afterMillis) {
    SamplesRequest request = SamplesRequest.newBuilder().setAfterMillis(afterMillis).build();
    TimeLimit deadline = AnyServerCall.attemptDeadline(client.newDeadline());
    return IsochroneClient.askEach(
        client.nodes(),
        node ->
            client
                .failoverCall(
                    ClusterGrpc.getSamplesMethod(), request, SampleWire::fromProto, deadline)
                .send(node));
  }

  /** Reads a row from each copy, at the level {@code eventual}. Each answer has its copy's age. */
  public SortedMap<Region, Outcome<ReadAnswer>> readCopies(
      TableName table, Key key, List<RegionCopy> copies) {
    TimeLimit deadline = AnyServerCall.attemptDeadline(client.newDeadline());
    Map<Region, CompletableFuture<ReadAnswer>> reads = new HashMap<>();
    for (RegionCopy copy : copies) {
      var header =
          new RequestHeader(
              client.nextRequestId(),
              Optional.of(copy.region()),
              /* noForward= */ true,
              Optional.empty());
      var read = new ReadRequest(header, table, new KeyForm.Typed(key), Consistency.EVENTUAL);
      reads.put(
          copy.region(),
          client
              .failoverCall(
                  DataGrpc.getGetMethod(), RequestWire.toGet(read), AnswerWire::fromProto, deadline)
              .send(copy.replicas().stream().map(Address::of).toList()));
    }
    return IsochroneClient.outcomes(reads);
  }
}
