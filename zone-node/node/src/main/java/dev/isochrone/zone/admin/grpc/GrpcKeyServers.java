package dev.isochrone.zone.admin.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.DescribeKeysRequest;
import dev.isochrone.api.internal.v1.KeyDirectoryGrpc;
import dev.isochrone.api.internal.v1.KeyHoldersGrpc;
import dev.isochrone.api.internal.v1.SetKeysRequest;
import dev.isochrone.api.v1.KeyChangeAnswer;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.encryption.KeyChanges;
import dev.isochrone.zone.encryption.KeyState;
import dev.isochrone.zone.grpc.ControllerLink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Makes the gRPC calls for a change of the encryption keys of this node's region. {@code survey}
 * asks all its nodes which keys they use. If a {@code trial} is given, each node first tries to
 * unwrap those keys, and reports a failure as its problem. {@code store} lets the controllers store
 * the next version of the keys.
 */
record GrpcKeyServers(
    ClusterId cluster, Supplier<RegionEntry> region, Channels channels, ControllerLink controllers)
    implements KeyChanges.Servers {

  @Override
  public CompletableFuture<SortedMap<NodeId, Outcome<KeyState>>> survey(
      Optional<RegionKeys> trial) {
    Map<NodeId, CompletableFuture<Outcome<KeyState>>> calls = new HashMap<>();
    region.get().nodes().forEach((id, node) -> calls.put(id, describe(node, trial)));
    return CompletableFuture.allOf(calls.values().toArray(CompletableFuture[]::new))
        .thenApply(done -> {
          SortedMap<NodeId, Outcome<KeyState>> states = new TreeMap<>();
          calls.forEach((id, call) -> states.put(id, call.join()));
          return states;
        });
  }

  private CompletableFuture<Outcome<KeyState>> describe(
      NodeEntry node, Optional<RegionKeys> trial) {
    DescribeKeysRequest request =
        DescribeKeysRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setNode(node.id().name())
            .setTrial(trial.map(GrpcKeyServers::encode).orElse(ByteString.EMPTY))
            .build();
    return new ControllerClient(channels, List.of(Address.of(node.internal())))
        .callAny(KeyHoldersGrpc.getDescribeKeysMethod(), request)
        .thenApply(outcome ->
            outcome.map(state ->
                new KeyState(
                    state.getVersion(),
                    state.getPrimary(),
                    state.getOldest(),
                    !state.getRowKeysEncrypted(),
                    state.getProblem())));
  }

  @Override
  public CompletableFuture<Outcome<Long>> store(RegionKeys keys) {
    return controllers
        .callLeader(
            KeyDirectoryGrpc.getSetKeysMethod(),
            SetKeysRequest.newBuilder().setClusterId(cluster.hex()).setKeys(encode(keys)).build(),
            "this cluster has no controllers, so its keys are in the file"
                + " 'security.encryption.region-keys' and don't change")
        .thenApply(outcome -> outcome.map(KeyChangeAnswer::getVersion));
  }

  private static ByteString encode(RegionKeys keys) {
    return ByteString.copyFrom(keys.encode().shared());
  }
}
