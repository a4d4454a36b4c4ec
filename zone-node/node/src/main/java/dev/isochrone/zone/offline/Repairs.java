package dev.isochrone.zone.offline;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.model.NodeId;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.store.checkpoint.CheckpointManager;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records an operator's decisions about damage as notes in a data directory. The methods change
 * nothing else, so the server may be running.
 */
public record Repairs(DataDirectory data) {
  /**
   * Lets the next start replace stores by their checkpoints, and damaged checkpoints by the states
   * of other replicas.
   *
   * @param partitions empty for all
   * @return the partitions
   * @throws IOException also if the node lacks one of them, or has the only replica
   */
  public List<Integer> requestRebuild(List<Integer> partitions) throws IOException {
    List<Integer> stored = data.partitions();
    if (stored.isEmpty() || !stored.containsAll(partitions)) {
      throw new IOException(data.root() + " has the partitions " + stored);
    }
    for (OfflineLog log : OfflineLog.list(data.raft())) {
      if (log.isSoleMember()) {
        throw new IOException(data.root() + " has the only replica; see 'isochrone node salvage'");
      }
    }
    List<Integer> chosen = partitions.isEmpty() ? stored : partitions;
    for (int partition : chosen) {
      CheckpointManager.requestRebuild(data.partition(partition));
    }
    return chosen;
  }

  /**
   * Records the operator's consent that members whose damaged Raft logs were cut short may help to
   * elect a leader. Acknowledged entries that no member has any more are then lost. It calls {@link
   * OfflineLog#acceptDamage} for all logs; also for those of a controller.
   *
   * @param without the nodes that never return, and whose logs don't count
   * @return the groups whose logs were cut
   */
  public List<GroupId> acceptDamage(List<NodeId> without) throws IOException {
    Set<MemberId> lost =
        without.stream().map(node -> new MemberId(node.name())).collect(Collectors.toSet());
    List<GroupId> accepted = new ArrayList<>();
    for (OfflineLog log : OfflineLog.list(data.raft())) {
      if (log.acceptDamage(lost)) {
        accepted.add(log.group());
      }
    }
    return accepted;
  }
}
