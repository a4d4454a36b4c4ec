package dev.isochrone.zone.links;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.LinkOrder;
import dev.isochrone.wire.cluster.LossAcceptance;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.record.Lineage;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Handles an operator's requests to pause and resume replication links, and to accept a loss. A
 * partition has a <b>loss</b> if its disks went back in time, so that it lacks changes that it once
 * had. It then stops writes and links. Usually the changes return from other regions by themselves;
 * otherwise the operator must accept the loss.
 *
 * <p>Each request is written to the logs of the partitions that this node leads. Thread-safe; never
 * blocks.
 *
 * @param applyPauses applies the pauses that the partition logs contain to the running links
 */
public record LinkOrders(
    LocalNode localNode,
    Gateway gateway,
    LocalReplicas replicas,
    Runnable applyPauses,
    IntSupplier formatLevel) {

  /**
   * Pauses or resumes the links of the partitions that this node leads. Returns the partitions
   * whose log accepted the request.
   */
  public CompletableFuture<Outcome<NavigableSet<Integer>>> handle(LinkOrder order) {
    Optional<Refusal> refusal = validate(order.from(), Optional.of(order.to()));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(refusal.get()));
    }
    RegionEntry peer = gateway.directory().region(order.to()).orElseThrow(); // Validated above.
    return record(
        leader -> true,
        leader -> leader.propose(new OutboxCommand.Pause(peer.origin(), order.paused())));
  }

  /**
   * Lets replication continue although changes were lost, either by this region or by the peer that
   * the request names. Returns the partitions that have logged the decision, among those that this
   * node leads.
   */
  public CompletableFuture<Outcome<NavigableSet<Integer>>> acceptLoss(LossAcceptance acceptance) {
    Optional<Refusal> refusal =
        validate(acceptance.from(), acceptance.to()).or(() -> checkAcceptable(acceptance));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(Outcome.refused(refusal.get()));
    }
    // With "to", the named peer has lost changes that this region's outboxes no longer have, and
    // each partition that this node leads logs the acceptance. Without it, the loss is this
    // region's own, and only the partitions whose loss needs an operator log it. The command then
    // names the position of that loss, so that a repeated request can't accept a later loss.
    return acceptance.to().isPresent()
        ? record(
            leader -> true,
            leader -> leader.propose(new LossCommand.AcceptLoss(LossCommand.AcceptLoss.OF_PEER)))
        : record(
            leader -> leader.metadata().lineage().loss().filter(this::needsOperator).isPresent(),
            leader ->
                leader.propose(
                    new LossCommand.AcceptLoss(leader.metadata().lineage().lossPosition())));
  }

  /**
   * Whether the lost changes won't return without an operator: other regions may have forgotten
   * deletions that the partition lacks, or the format level does not allow restoring rows.
   */
  private boolean needsOperator(Lineage.Loss loss) {
    return loss.isTooOld() || !FormatFeature.ROW_RESTORE.isOn(formatLevel.getAsInt());
  }

  /**
   * Refuses a request that would give up changes without need.
   *
   * <p>At a format level without {@code ROW_RESTORE}, lost changes never return by themselves. The
   * request is then refused if homes have ever moved, which a home version above 0 shows. Another
   * home may have served the lost changes, and they would vanish when their rows move here.
   *
   * <p>With {@code ROW_RESTORE}, the loss of a peer is always refused, because that peer takes its
   * rows back by itself. This region's own loss is refused if this node's replicas have losses, and
   * none of them needs an operator. If they have no loss at all, the request passes and changes
   * nothing here.
   */
  private Optional<Refusal> checkAcceptable(LossAcceptance acceptance) {
    if (!FormatFeature.ROW_RESTORE.isOn(formatLevel.getAsInt())) {
      return gateway.directory().overrides().versions().current() == 0
          ? Optional.empty()
          : Optional.of(
              Refusal.of(
                  RefusalCode.INVALID_REQUEST,
                  "homes have moved, so the changes would vanish when their rows move here. Run 'isochrone upgrade finalize'; then they return by themselves"));
    }
    List<Lineage.Loss> losses =
        localNode.region().layout().partitions().stream()
            .flatMap(partition -> replicas.find(partition.id()).stream())
            .flatMap(replica -> replica.metadata().lineage().loss().stream())
            .toList();
    return acceptance.to().isPresent()
            || (!losses.isEmpty() && losses.stream().noneMatch(this::needsOperator))
        ? Optional.of(
            Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "nothing needs to be given up: the lost changes return once all regions answer. See 'isochrone status'"))
        : Optional.empty();
  }

  private CompletableFuture<Outcome<NavigableSet<Integer>>> record(
      Predicate<PartitionReplica> filter,
      Function<PartitionReplica, CompletableFuture<Outcome<ApplyResult.Acknowledged>>> order) {
    CompletableFuture<NavigableSet<Integer>> acknowledged =
        CompletableFuture.completedFuture(new TreeSet<>());
    for (PartitionEntry partition : localNode.region().layout().partitions()) {
      Optional<PartitionReplica> leader = replicas.findLeader(partition.id()).filter(filter);
      if (leader.isPresent()) {
        acknowledged =
            acknowledged.thenCombine(
                order.apply(leader.get()),
                (before, outcome) -> addIfAcknowledged(before, partition.id(), outcome));
      }
    }
    return acknowledged.thenApply(all -> {
      applyPauses.run();
      return Outcome.done(all);
    });
  }

  private static NavigableSet<Integer> addIfAcknowledged(
      NavigableSet<Integer> acknowledged,
      int partition,
      Outcome<ApplyResult.Acknowledged> outcome) {
    if (outcome instanceof Outcome.Done<ApplyResult.Acknowledged>) {
      acknowledged.add(partition);
    }
    return acknowledged;
  }

  private Optional<Refusal> validate(Region from, Optional<Region> to) {
    if (!from.equals(localNode.region().region())) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "from_region: this node is in "
                  + localNode.region().region()
                  + "; send the request to a node of "
                  + from));
    }
    if (to.isPresent()
        && (to.get().equals(from) || gateway.directory().region(to.get()).isEmpty())) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "to_region: " + to.get() + " is not another region of this cluster"));
    }
    return Optional.empty();
  }
}
