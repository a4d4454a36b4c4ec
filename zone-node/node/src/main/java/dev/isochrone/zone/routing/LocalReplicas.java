package dev.isochrone.zone.routing;

import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.util.Optional;

/** Looks up this node's replicas by partition number. */
public interface LocalReplicas {
  Optional<PartitionReplica> find(int partition);

  /**
   * Like {@code find}, but leaves out a replica that has yet to receive its first state, and so has
   * no rows.
   */
  default Optional<PartitionReplica> findReadable(int partition) {
    return find(partition)
        .filter(replica -> replica.isLeader() || replica.metadata().identity().isPresent());
  }

  /** The replica if it leads its partition. */
  default Optional<PartitionReplica> findLeader(int partition) {
    return find(partition).filter(PartitionReplica::isLeader);
  }
}
