package dev.isochrone.client.routing;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The replicas of a partition, with the likely leader first. Answers and refusals update the order;
 * a wrong guess costs one redirect.
 *
 * <p>Thread-safe. Concurrent updates may overwrite each other, which is harmless.
 */
public final class PartitionReplicas {
  private final PartitionId id;
  private final List<Endpoint> replicas;
  private volatile List<Endpoint> leaderFirst;

  /** Identifies a partition of a region. */
  public record PartitionId(Region region, int partition) {}

  /** Starts without knowledge of the leader. */
  PartitionReplicas(PartitionId id, List<Endpoint> replicas) {
    this.id = id;
    this.replicas = List.copyOf(replicas);
    this.leaderFirst = this.replicas;
  }

  /** The partition. */
  public PartitionId id() {
    return id;
  }

  /** The replicas in the order of the directory. */
  List<Endpoint> replicas() {
    return replicas;
  }

  /** Whether {@code newer} is the same partition, but on other nodes. */
  public boolean isMovedTo(PartitionReplicas newer) {
    return id.equals(newer.id) && !replicas.equals(newer.replicas);
  }

  /** The replicas with the likely leader first; never empty. */
  public List<Endpoint> leaderFirst() {
    return leaderFirst;
  }

  /**
   * Returns the order for a read that a near replica may serve if it is fresh enough. This
   * partition, in the rows' home, is the fallback.
   *
   * <p>The nearest replica comes first, then this partition's replicas with the likely leader
   * first. The other near replicas come last, because they are probably as stale as the nearest
   * one. They are only used if the partition's replicas are unreachable.
   *
   * @param near the replicas that are near the client, the nearest first; not empty
   */
  List<Endpoint> withNearestFirst(List<Endpoint> near) {
    Set<Endpoint> order = new LinkedHashSet<>(near.subList(0, 1));
    order.addAll(leaderFirst);
    order.addAll(near);
    return List.copyOf(order);
  }

  /**
   * Puts this node first because a server named it as the leader. The directory may not contain it
   * yet.
   */
  public void setLeader(Endpoint leader) {
    if (!leaderFirst.get(0).equals(leader)) {
      List<Endpoint> order = new ArrayList<>(replicas.size() + 1);
      order.add(leader);
      addOthers(leader, order);
      leaderFirst = List.copyOf(order);
    }
  }

  /**
   * Moves this node to the end if it is first, because it is not the leader or can't be reached.
   */
  public void demote(Endpoint node) {
    if (leaderFirst.get(0).equals(node)) {
      List<Endpoint> order = new ArrayList<>(replicas.size());
      addOthers(node, order);
      replicas.stream().filter(replica -> replica.node().equals(node.node())).forEach(order::add);
      leaderFirst = List.copyOf(order);
    }
  }

  /** Updates the order from the refusal of a request that was meant for the leader. */
  public void onRefused(Endpoint endpoint, Refusal refusal) {
    switch (refusal.code()) {
      case NOT_LEADER -> {
        demote(endpoint);
        refusal.endpoint().ifPresent(this::setLeader);
      }
      case NO_LEADER, NOT_READY, NOT_CONFIRMED, HOME_UNREACHABLE, OUTCOME_UNKNOWN ->
          demote(endpoint);
      default -> {}
    }
  }

  private void addOthers(Endpoint excluded, List<Endpoint> order) {
    for (Endpoint replica : replicas) {
      if (!replica.node().equals(excluded.node())) {
        order.add(replica);
      }
    }
  }
}
