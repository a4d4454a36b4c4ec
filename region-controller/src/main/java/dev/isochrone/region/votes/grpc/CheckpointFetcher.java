package dev.isochrone.region.votes.grpc;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchCheckpointAnswer;
import dev.isochrone.api.internal.v1.FetchCheckpointRequest;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.store.ExportedCheckpoint;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Fetches the checkpoint of a directory from another controller, for a member of the directory's
 * Raft group that needs the whole state. Members are named after disks, such as {@code
 * eu-west-a-disk2}, so a member's name is first mapped to its controller. Blocks.
 *
 * @param group the directory's Raft group
 * @param controllers the internal addresses of all members, by controller
 */
public record CheckpointFetcher(
    GroupId group, Supplier<Map<NodeId, Address>> controllers, Channels channels)
    implements StateTransfer {
  @Override
  public ExportedCheckpoint fetch(MemberId member) throws IOException {
    Map<NodeId, Address> known = controllers.get();
    Address address =
        DiskName.of(new NodeId(member.name()), known.keySet())
            .map(disk -> known.get(disk.server()))
            .orElseThrow(() -> new IOException(member + " is not one of the known controllers"));
    Outcome<FetchCheckpointAnswer> outcome =
        new ControllerClient(channels, List.of(address))
            .callAny(
                DirectoriesGrpc.getFetchCheckpointMethod(),
                FetchCheckpointRequest.newBuilder().setGroupId(group.toString()).build())
            .join();
    if (outcome instanceof Outcome.Refused<FetchCheckpointAnswer> refused) {
      throw new IOException(refused.refusal().code() + ": " + refused.refusal().message());
    }
    FetchCheckpointAnswer answer = ((Outcome.Done<FetchCheckpointAnswer>) outcome).value();
    return new ExportedCheckpoint(
        new LogPosition(answer.getTerm(), answer.getIndex()),
        Bytes.wrap(answer.getCheckpoint().toByteArray()),
        Bytes.wrap(answer.getMembers().toByteArray()));
  }
}
