package dev.isochrone.region.restore;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.departures.RestoreLosses;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.NodeCopy;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.membership.ControllerRoster;
import dev.isochrone.region.restore.DirectoryRestore.Known;
import dev.isochrone.region.tables.FreezeSurvey;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.Electorate;
import dev.isochrone.region.votes.Seat;
import dev.isochrone.region.votes.Survey;
import dev.isochrone.region.votes.grpc.NodeCopyReader;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The part of a {@link DirectoryRestore} that is specific to the global directory.
 *
 * <p>A restore rebuilds a directory whose controllers have lost their majority. It gathers the
 * copies that nodes and controllers have, takes the newest, removes what the operator gives up, and
 * makes the result the first entry of a new Raft group, the next <b>generation</b>. A <b>survey</b>
 * is one round of questions to all controllers, and a <b>seat</b> is a controller's place in the
 * Raft group, which is named after its disk.
 */
public record GlobalRestore(
    RegionControllerConfig config,
    ControlPlane controlPlane,
    ControllerRoster roster,
    NodeCopyReader nodes,
    FreezeSurvey freezes)
    implements DirectoryRestore.Subject<GlobalDirectoryCommand, GlobalDirectoryState> {

  /**
   * Orders copies by their next table id, and only then by version. A directory that has lost
   * changes, after a start from older disks, can still have the higher version, because regions
   * keep publishing their own changes to it. But it lacks the ids of the lost tables.
   */
  private static final Comparator<GlobalDirectoryState> NEWER =
      Comparator.comparingInt((GlobalDirectoryState state) -> state.numbers().table())
          .thenComparingLong(GlobalDirectoryState::version);

  @Override
  public String name() {
    return "the global directory";
  }

  @Override
  public Electorate electorate(Survey survey) {
    return survey.global();
  }

  /**
   * Takes the first copy that it finds: this controller's, another controller's, or that of a node
   * which has called. The own one may be empty, because after a restart a voter without a leader
   * may have applied nothing.
   */
  @Override
  public Optional<Known<GlobalDirectoryState>> find() {
    return Stream.<Supplier<GlobalDirectoryState>>of(
            controlPlane::global, roster::fetchNewest, this::copyOfCallingNode)
        .map(Supplier::get)
        .filter(state -> state.cluster().isPresent())
        .findFirst()
        .map(this::learn);
  }

  @Override
  public Known<GlobalDirectoryState> update(Known<GlobalDirectoryState> known, NodeCopies copies) {
    return learn(
        Stream.concat(
                copies.copies().values().stream().map(NodeCopy::global),
                Stream.of(roster.fetchNewest()))
            .filter(copy -> copy.cluster().equals(known.state().cluster()))
            .reduce(known.state(), this::newer));
  }

  /**
   * Wraps a copy with what the restore must wait for: the length of a region lease plus a tenth,
   * until the leases that the lost majority granted have run out, and the time after which an empty
   * disk counts as lost.
   */
  private Known<GlobalDirectoryState> learn(GlobalDirectoryState state) {
    roster.learn(state);
    Duration lease = state.leases().settings().length();
    return new Known<>(
        state,
        state.cluster().orElseThrow().id(),
        state.formatLevel(),
        regions(state),
        lease.plus(lease.dividedBy(10)),
        config.lostAfter());
  }

  /** Leaves out the regions that were declared lost. */
  private static Map<Region, PublishedRegion> regions(GlobalDirectoryState state) {
    Map<Region, PublishedRegion> regions = new HashMap<>();
    state
        .regions()
        .forEach((name, region) -> region.published().ifPresent(its -> regions.put(name, its)));
    state.departures().pending().stream()
        .filter(departure -> departure.wasLost())
        .forEach(departure -> regions.remove(departure.region()));
    return regions;
  }

  /**
   * The copy of the node that has told this controller of a cluster; the empty state if there is
   * none. It ignores a node of another cluster, which has an old address of this controller.
   */
  private GlobalDirectoryState copyOfCallingNode() {
    return controlPlane
        .lostCluster()
        .flatMap(known -> nodes.read(known.node(), known.cluster()).join().toOptional())
        .map(NodeCopy::global)
        .filter(
            copy -> copy.cluster().filter(it -> it.name().equals(config.clusterName())).isPresent())
        .filter(copy -> copy.regions().containsKey(config.self().region()))
        .orElse(GlobalDirectoryState.EMPTY);
  }

  @Override
  public GlobalDirectoryState newer(GlobalDirectoryState first, GlobalDirectoryState second) {
    return NEWER.compare(first, second) < 0 ? second : first;
  }

  @Override
  public long version(GlobalDirectoryState state) {
    return state.version();
  }

  /**
   * The command that gives the copy to the empty first group, for a format level without
   * generations. This controller is then the group's only member. The copy forgets this
   * controller's former disk, so that the new disk can register.
   */
  @Override
  public GlobalDirectoryCommand restoreInPlace(GlobalDirectoryState copy) {
    return new GlobalDirectoryCommand.Restore(copy.without(config.controller()));
  }

  /**
   * Refuses the restore if a node runs a release that can't read the restored directory. A restore
   * raises the format level, and so ends an upgrade that was not finalized.
   *
   * <p>Checks only the nodes that have answered. The controllers that answer have this release, and
   * the operator has given up the others.
   */
  @Override
  public Optional<String> checkUpgradeCanEnd(Known<GlobalDirectoryState> known, NodeCopies copies) {
    return known.regions().values().stream()
        .flatMap(region -> region.nodes().values().stream())
        .filter(node -> copies.copies().containsKey(node.id()))
        .filter(node ->
            !nodes.canRead(node.internal(), FormatFeature.DIRECTORY_GENERATIONS.level()).join())
        .findFirst()
        .map(node ->
            "a restore ends the upgrade, but "
                + node.id()
                + " runs an earlier release; upgrade all nodes first");
  }

  @Override
  public GlobalDirectoryState giveUp(GlobalDirectoryState copy, RestoreLosses losses)
      throws RefusedException {
    return losses.applyTo(copy, freezes);
  }

  /**
   * The command that restores the copy. A controller may have replaced a lost disk meanwhile. If no
   * controller remembered the lost disk, the new disk has got the lost one's name. The copy still
   * has the lost disk under that name, and must forget it, or it would refuse the new one.
   *
   * <p>Such a disk is recognized in its controller's report: it was accepted (its role is not
   * {@code WAITING}), belongs to no cluster yet, and is another instance than the copy has under
   * that name.
   */
  @Override
  public GlobalDirectoryCommand restore(GlobalDirectoryState copy, Survey survey) {
    GlobalDirectoryState state = copy.forNextGeneration();
    for (ControllerReport report : survey.reports().values()) {
      Seat seat = report.global();
      if (seat.role() != Seat.Role.WAITING
          && report.cluster().isEmpty()
          && !report.instance().equals(state.controllers().get(seat.disk()))) {
        state = state.without(seat.disk());
      }
    }
    return new GlobalDirectoryCommand.Restore(state);
  }
}
