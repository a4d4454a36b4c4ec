package dev.isochrone.client;

import dev.isochrone.api.v1.ListRemovalsRequest;
import dev.isochrone.api.v1.RegionsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.cluster.PendingRemovals;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.RemovalPreview;
import dev.isochrone.wire.cluster.RemovalWire;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Removes regions from the cluster, for operators. The controllers complete a removal that has
 * begun, also without this client. Thread-safe.
 *
 * <pre>{@code
 * RemovalPreview preview = client.removals().begin(RemovalOrder.remove(region));
 * client.removals().await(region, Duration.ofMinutes(10), System.out::println);
 * }</pre>
 */
public final class RegionRemovals {
  private static final long POLL_MILLIS = 200;

  private final IsochroneClient client;

  RegionRemovals(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Returns what {@link #begin} would do, and changes nothing.
   *
   * @throws RefusedException as {@link #begin} would
   */
  public RemovalPreview preview(RemovalOrder order) throws RefusedException, InterruptedException {
    return send(order, /* isDryRun= */ true);
  }

  /**
   * Begins a removal, which can't be taken back. Idempotent.
   *
   * @throws RefusedException the region can't be removed, or not now; the message says why. After
   *     {@code OUTCOME_UNKNOWN} the removal may have begun
   */
  public RemovalPreview begin(RemovalOrder order) throws RefusedException, InterruptedException {
    return send(order, /* isDryRun= */ false);
  }

  /**
   * Returns the removals that have begun and not ended.
   *
   * @throws RefusedException the controllers have no leader, or can't be reached
   */
  public PendingRemovals pending() throws RefusedException {
    return client.askNow(
        client.servers(),
        RegionsGrpc.getListRemovalsMethod(),
        ListRemovalsRequest.getDefaultInstance(),
        RemovalWire::fromProto);
  }

  /**
   * Waits until the region is removed, and this client and all other regions' nodes that answer
   * know that. Its servers may be stopped then.
   *
   * @param onProgress takes what the removal waits for, whenever that changes
   * @return the remaining nodes that do not answer
   * @throws RefusedException {@code NOT_READY} after the timeout; the removal goes on
   */
  public SortedSet<NodeId> await(Region region, Duration timeout, Consumer<String> onProgress)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(timeout, client.newDeadline().ticker());
    String reported = "";
    while (true) {
      List<NodeEntry> nodes = client.nodes(other -> !other.equals(region));
      Map<NodeId, Directory> directories = client.fetchDirectories(nodes, client.newDeadline());
      List<NodeId> unaware =
          directories.entrySet().stream()
              .filter(each -> !isRemoved(each.getValue(), region))
              .map(Map.Entry::getKey)
              .toList();
      Optional<String> obstacle = findObstacle(region);
      if (obstacle.isEmpty() && !directories.isEmpty() && unaware.isEmpty()) {
        return nodes.stream()
            .map(NodeEntry::id)
            .filter(node -> !directories.containsKey(node))
            .collect(Collectors.toCollection(TreeSet::new));
      }
      String waitsFor =
          obstacle.orElse("nodes to get the new directory from their controllers: " + unaware);
      if (deadline.isExpired()) {
        throw Refusal.of(
                RefusalCode.NOT_READY,
                "the removal of " + region + " goes on, and waits for " + waitsFor)
            .asException();
      } else if (!waitsFor.equals(reported)) {
        reported = waitsFor;
        onProgress.accept(waitsFor);
      }
      IsochroneClient.pause(POLL_MILLIS);
    }
  }

  /** What the controllers wait for; empty if their part is done. */
  private Optional<String> findObstacle(Region region) {
    try {
      PendingRemovals pending = pending();
      return pending.regions().contains(region)
          ? Optional.of(pending.waitsFor())
          : Optional.empty();
    } catch (RefusedException e) {
      return Optional.of("a majority of the voting controllers (" + e.refusal().message() + ")");
    }
  }

  /**
   * Sends the order to one node at a time, among those that have just answered. The controller
   * waits for silent nodes before it answers, so a node needs more time than a {@link
   * AnyServerCall} over several nodes would give it.
   */
  private RemovalPreview send(RemovalOrder order, boolean isDryRun)
      throws RefusedException, InterruptedException {
    List<NodeEntry> nodes = answeringNodes(order.region());
    TimeLimit deadline = client.newDeadline();
    boolean mayHaveBegun = false;
    for (int attempt = 0; ; attempt++) {
      List<Address> node = IsochroneClient.address(nodes.get(attempt % nodes.size()));
      try {
        return client.ask(
            node,
            RegionsGrpc.getRemoveRegionMethod(),
            RemovalWire.toProto(order, isDryRun),
            RemovalWire::fromProto);
      } catch (RefusedException e) {
        Refusal refusal = e.refusal();
        // An order that declares the region lost is not retried when it is refused as busy. With
        // retries, a running region would count as lost once it misses one answer.
        boolean isBusy = refusal.code() == RefusalCode.REGION_BUSY;
        if (refusal.kind() == RefusalKind.NEVER || (isBusy && order.isLost())) {
          throw e;
        }
        mayHaveBegun |=
            refusal.kind() == RefusalKind.UNKNOWN || refusal.code() == RefusalCode.HOME_UNREACHABLE;
        // After a lost answer, the caller must not take the last refusal to mean that nothing has
        // begun. A dry run begins nothing, and REGION_BUSY is passed on as it is.
        if (deadline.isExpired()) {
          throw mayHaveBegun && !isDryRun && !isBusy
              ? Refusal.of(
                      RefusalCode.OUTCOME_UNKNOWN,
                      "the removal may have begun; repeat the request. " + refusal.message())
                  .asException()
              : e;
        }
      }
      IsochroneClient.pause(POLL_MILLIS);
    }
  }

  /** The nodes outside the region that answer now; all nodes if none of them does. */
  private List<NodeEntry> answeringNodes(Region region) {
    List<NodeEntry> others = client.nodes(other -> !other.equals(region));
    Set<NodeId> answering = client.fetchDirectories(others, client.newDeadline()).keySet();
    return answering.isEmpty()
        ? client.nodes()
        : others.stream().filter(node -> answering.contains(node.id())).toList();
  }

  private static boolean isRemoved(Directory directory, Region region) {
    return directory.departure(region).filter(departure -> !departure.isPending()).isPresent();
  }
}
