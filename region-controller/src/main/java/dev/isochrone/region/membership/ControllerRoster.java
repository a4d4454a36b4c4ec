package dev.isochrone.region.membership;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.directory.DepartureRecords;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.ControllerDataDirectory;
import dev.isochrone.region.store.ReplicatedDirectory.MemberEndpoint;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.Electorate;
import dev.isochrone.region.votes.Seat;
import dev.isochrone.region.votes.Survey;
import dev.isochrone.region.votes.grpc.ControllerPeerClient;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * The list of the cluster's controllers, with their addresses, and which of them vote in the global
 * directory. It begins with the controllers of the configuration, and learns those of added regions
 * from the directory. Thread-safe.
 *
 * <p>The members of a Raft group are disks, not controllers. A controller's first disk has the
 * controller's name, and later ones have other names ({@link DiskName}). Both kinds of name are a
 * {@code NodeId}.
 */
public final class ControllerRoster {
  private final RegionControllerConfig config;
  private final Channels channels;

  /**
   * All controllers by name. It keeps those of removed regions, which vote until they have handed
   * their vote over.
   */
  private final Map<NodeId, MemberEndpoint> known = new ConcurrentSkipListMap<>();

  private volatile DepartureRecords departures = DepartureRecords.NONE;

  /** The disks that vote, when this controller last heard of them. */
  private volatile List<NodeId> members;

  /** The voting disks that answered at that time. */
  private volatile List<NodeId> answering = List.of();

  public ControllerRoster(RegionControllerConfig config, Channels channels) {
    this.config = config;
    this.channels = channels;
    this.members = config.voters().stream().map(ControllerEntry::id).toList();
    config
        .controllers()
        .forEach(each -> known.put(each.id(), new MemberEndpoint(each.region(), each.internal())));
  }

  /** Learns which regions were added and removed. */
  public void learn(GlobalDirectoryState global) {
    if (global.cluster().isEmpty()) {
      return;
    }
    departures = global.departures();
    Set<Region> configured =
        config.controllers().stream().map(ControllerEntry::region).collect(Collectors.toSet());
    // The configuration is the authority for its own regions. The directory only adds the others.
    global.regions().values().stream()
        .map(region -> region.spec())
        .filter(spec -> !configured.contains(spec.region()))
        .forEach(spec ->
            spec.controllers()
                .forEach(
                    at -> known.putIfAbsent(at.node(), new MemberEndpoint(spec.region(), at))));
  }

  /** Learns which disks vote, unless no voter answers. */
  public void learn(Electorate global) {
    if (!global.members().isEmpty()) {
      members = global.members();
      answering = global.members().stream().filter(global::isAnswering).toList();
    }
  }

  /** Every controller that this one has heard of. A live view. */
  public Map<NodeId, MemberEndpoint> all() {
    return Collections.unmodifiableMap(known);
  }

  /** The controllers of the regions that were not removed. */
  public Map<NodeId, Region> staying() {
    Map<NodeId, Region> regions = new HashMap<>();
    known.forEach((id, at) -> regions.put(id, at.region()));
    regions.values().removeIf(departures::isRemoved);
    return regions;
  }

  /**
   * The controllers that vote or can get a vote, with their regions; also removed ones. At first
   * only the configured voters are eligible. Once the format level lets the leader of the global
   * directory move votes, the controllers of all regions that the directory knows are eligible too.
   */
  public Map<NodeId, Region> eligible(GlobalDirectoryState global) {
    learn(global);
    Map<NodeId, Region> regions = new HashMap<>();
    config.voters().forEach(voter -> regions.put(voter.id(), voter.region()));
    if (global.hasMovingVotes()) {
      known.forEach((id, at) -> regions.put(id, at.region()));
      // Leave out configured controllers whose region was never added. Those of a departing or
      // removed region stay, because they may still have a vote.
      regions
          .values()
          .removeIf(its -> !global.regions().containsKey(its) && !departures.contains(its));
    }
    return regions;
  }

  /** The controllers that vote; all of them if none is known to. Never empty. */
  public List<MemberEndpoint> voters() {
    List<MemberEndpoint> voters = controllersOf(members);
    return voters.isEmpty() ? List.copyOf(known.values()) : voters;
  }

  /**
   * The other voters that answer: those of this region, or without any, those of all regions. If no
   * voter is known to answer, all voters count.
   */
  public List<MemberEndpoint> nearestVoters() {
    List<MemberEndpoint> others =
        (answering.isEmpty() ? voters() : controllersOf(answering))
            .stream().filter(voter -> !voter.internal().node().equals(self())).toList();
    List<MemberEndpoint> near =
        others.stream().filter(voter -> voter.region().equals(config.self().region())).toList();
    return near.isEmpty() ? others : near;
  }

  private List<MemberEndpoint> controllersOf(List<NodeId> disks) {
    return disks.stream().flatMap(disk -> controllerOf(disk).stream()).distinct().toList();
  }

  /** The controller that a disk belongs to. */
  public Optional<MemberEndpoint> controllerOf(NodeId disk) {
    return DiskName.of(disk, known.keySet()).map(name -> known.get(name.server()));
  }

  /** Creates a client of these controllers. */
  public ControllerPeerClient client(Collection<MemberEndpoint> controllers) {
    return new ControllerPeerClient(
        new ControllerClient(
            channels, controllers.stream().map(each -> Address.of(each.internal())).toList()));
  }

  /** Creates a client of these configured controllers. */
  ControllerPeerClient clientOf(List<ControllerEntry> controllers) {
    return client(
        controllers.stream()
            .map(each -> new MemberEndpoint(each.region(), each.internal()))
            .toList());
  }

  /**
   * Asks all other controllers for their seats, their places in the Raft groups of both
   * directories. An answer from another cluster, or under another name, is ignored. {@code
   * NOT_SUPPORTED} shows a controller of an earlier release, which does not know the question. The
   * future never fails.
   */
  public CompletableFuture<Survey> survey(ControllerReport self) {
    Map<NodeId, Region> staying = staying();
    Map<NodeId, CompletableFuture<Outcome<ControllerReport>>> calls = new TreeMap<>();
    others().forEach(at -> calls.put(at.internal().node(), client(List.of(at)).describeSeats()));
    return CompletableFuture.allOf(calls.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          Map<NodeId, ControllerReport> reports = new HashMap<>();
          boolean hasEarlierRelease = false;
          for (var call : calls.entrySet()) {
            Outcome<ControllerReport> answer = call.getValue().join();
            if (answer instanceof Outcome.Refused<ControllerReport> refused) {
              hasEarlierRelease |= refused.refusal().code() == RefusalCode.NOT_SUPPORTED;
            } else if (answer instanceof Outcome.Done<ControllerReport> report
                && report.value().isPeerOf(self)
                && report.value().raft().node().equals(call.getKey())) {
              reports.put(call.getKey(), report.value());
            }
          }
          reports.put(config.controller(), self);
          return new Survey(staying, reports, hasEarlierRelease);
        });
  }

  /**
   * The newest global directory that another controller has; the empty one if none answers. Blocks
   * for a few seconds at most.
   */
  public GlobalDirectoryState fetchNewest() {
    List<CompletableFuture<Outcome<Optional<GlobalDirectoryState>>>> answers =
        others().stream()
            .map(at -> client(List.of(at)).mirror(GlobalDirectoryState.EMPTY))
            .toList();
    return answers.stream()
        .flatMap(answer -> answer.join().toOptional().flatMap(copy -> copy).stream())
        .filter(state ->
            state.cluster().filter(its -> its.name().equals(config.clusterName())).isPresent())
        .max(Comparator.comparingLong(GlobalDirectoryState::version))
        .orElse(GlobalDirectoryState.EMPTY);
  }

  /** The name of this controller. */
  public NodeId self() {
    return config.controller();
  }

  /** This controller's answer to a survey. */
  public ControllerReport report(ControllerDataDirectory disk, Seat global, Seat region) {
    return new ControllerReport(
        config.clusterName(),
        disk.cluster(),
        disk.instance(),
        config.self().raft(),
        global,
        region,
        List.of());
  }

  /** The refusal that sends a caller to a known controller. */
  public Refusal redirectTo(NodeId controller) {
    MemberEndpoint at = Objects.requireNonNull(known.get(controller), controller.name());
    return Refusal.notLeader(at.region(), Optional.of(at.internal()));
  }

  /** The other controllers, without those of removed regions that have no vote. */
  public List<MemberEndpoint> others() {
    List<MemberEndpoint> voters = voters();
    return known.values().stream()
        .filter(at -> !at.internal().node().equals(config.controller()))
        .filter(at -> !departures.isRemoved(at.region()) || voters.contains(at))
        .toList();
  }
}
