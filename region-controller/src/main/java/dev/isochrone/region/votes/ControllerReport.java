package dev.isochrone.region.votes;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.wire.cluster.Stall;
import java.util.List;
import java.util.Optional;

/**
 * What a controller tells the others about itself.
 *
 * @param cluster empty if its disk belongs to no cluster yet
 * @param instance the random id of its data directory, which changes if it loses its disk
 * @param raft its name and Raft address
 * @param global its place in the Raft group of the global directory
 * @param region its place in the Raft group of its region's directory
 * @param stalls its work that does not advance. The other controllers pass this on to their nodes,
 *     because a witness region has no nodes
 */
public record ControllerReport(
    String clusterName,
    Optional<ClusterId> cluster,
    InstanceId instance,
    Endpoint raft,
    Seat global,
    Seat region,
    List<Stall> stalls) {

  public ControllerReport with(List<Stall> others) {
    return new ControllerReport(clusterName, cluster, instance, raft, global, region, others);
  }

  /**
   * Whether the controller could vote in the global directory: it has opened this generation's
   * group, and the directory knows its disk. Each restore of the directory after a lost majority
   * founds a new Raft group, the next <b>generation</b>.
   */
  public boolean isReadyToVote(GlobalDirectoryState directory, Generation generation) {
    return global.role() != Seat.Role.WAITING
        && global.generation().equals(generation)
        && instance.equals(directory.controllers().get(global.disk()));
  }

  /** Whether both can be of one cluster. */
  public boolean isPeerOf(ControllerReport other) {
    return clusterName.equals(other.clusterName)
        && (cluster.isEmpty() || other.cluster.isEmpty() || cluster.equals(other.cluster));
  }
}
