package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.RegionTopology;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.wire.cluster.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The regions of one seed, the network between them, and what has happened to them. */
final class World {
  static final ClusterId CLUSTER = new ClusterId("ab".repeat(16));
  static final String NAME = "simulated";
  static final int FIRST_REGIONS = 3;
  static final List<String> REGIONS = List.of("ap", "eu", "us", "sa", "af");

  private final SimulationScheduler scheduler;
  private final Network network;
  private final List<Site> sites = new ArrayList<>();
  private final RaftLog globalLog;
  private final History history;
  private final Losses losses;
  private final Doubts doubts;
  private final Play play;
  private final List<Directory> placements = new ArrayList<>();
  private GlobalDirectoryState global = GlobalDirectoryState.EMPTY;
  private int disks;

  World(SimulationScheduler scheduler, Play play) {
    this.play = play;
    this.scheduler = scheduler;
    this.network = new Network(scheduler, /* areClientsNear= */ play.hasTransactions());
    this.history = new History(scheduler);
    this.doubts = new Doubts(scheduler);
    this.losses = new Losses(scheduler, history);
    for (int i = 0; i < FIRST_REGIONS + (play == Play.DOMAINS ? 1 : 0); i++) {
      addSite();
    }
    this.globalLog =
        new RaftLog(
            scheduler, network.wan(), firstVoters().stream().map(Controller::member).toList());
  }

  /** Adds the machines of a region: one node or three, with one partition or two. */
  Site addSite() {
    int replicas = scheduler.chance(40) ? 3 : 1;
    Site site =
        new Site(
            this,
            new Region(REGIONS.get(sites.size())),
            new RegionTopology(
                scheduler.chance(hasTransactions() ? 60 : 25) ? 2 : 1, replicas, replicas));
    sites.add(site);
    scheduler.trace("region " + site + " has " + site.spec().topology());
    return site;
  }

  /** A controller has applied a command. */
  void onApplied(GlobalDirectoryState state) {
    if (state.version() > global.version()) {
      history.onChange(global, state);
      losses.onChange(state);
      if (play.hasRelocations() && state.cluster().isPresent()) {
        placements.add(state.directory());
      }
      if (!state.relocation().equals(global.relocation())) {
        state.relocation().ifPresent(this::onRelocation);
      }
      if (!state.homes().versions().standbys().equals(global.homes().versions().standbys())) {
        scheduler.trace("standbys: " + state.homes().versions().standbys());
        scheduler.count("steps of standbys");
      }
      global = state;
    }
  }

  private void onRelocation(RelocationRecord now) {
    String stage = "relocations in " + now.shared().stage() + (now.isGivenUp() ? ", given up" : "");
    scheduler.trace(stage + ": " + now.order() + " at home version " + now.shared().homeVersion());
    scheduler.count(stage);
  }

  /** The newest global directory that any controller has. */
  GlobalDirectoryState global() {
    return global;
  }

  /** The controller that believes to lead the global directory; if there are several, any. */
  Optional<Controller> findLeader() {
    return anyOf(sites.stream().map(Site::controller).filter(Controller::isGlobalLeader).toList());
  }

  /** The controllers that were configured with a vote. */
  List<Controller> firstVoters() {
    return sites.stream().limit(FIRST_REGIONS).map(Site::controller).toList();
  }

  /** Whether the controllers and all nodes know that the upgrade has ended. */
  boolean isUpgraded() {
    return global.formatLevel() == FormatLevel.NEWEST
        && sites.stream().flatMap(site -> site.nodes().stream()).noneMatch(Node::isBeforeUpgrade);
  }

  /** The regions that ever had machines. */
  List<Site> sites() {
    return sites;
  }

  /** The regions of the global directory that are not lost. */
  List<Site> members() {
    return sites.stream()
        .filter(site -> global.regions().containsKey(site.region()))
        .filter(site -> !global.departures().hasReached(site.region(), Departure.Stage.LOST))
        .toList();
  }

  Site site(Region region) {
    return sites.stream().filter(site -> site.region().equals(region)).findAny().orElseThrow();
  }

  /** The status of those nodes of a directory that answer a server now. */
  List<NodeStatus> survey(Server asker, Directory directory) {
    return directory.regions().values().stream()
        .flatMap(
            region ->
                site(region.region()).openNodes().stream()
                    .filter(node -> region.nodes().containsKey(node.id())))
        .filter(asker::reaches)
        .map(Node::status)
        .toList();
  }

  <T> Optional<T> anyOf(List<T> choices) {
    return choices.isEmpty() ? Optional.empty() : Optional.of(scheduler.oneOf(choices));
  }

  InstanceId newDisk() {
    return new InstanceId(String.format(Locale.ROOT, "%032x", ++disks));
  }

  SimulationScheduler scheduler() {
    return scheduler;
  }

  Network network() {
    return network;
  }

  RaftLog globalLog() {
    return globalLog;
  }

  boolean hasTransactions() {
    return play.hasTransactions();
  }

  Play play() {
    return play;
  }

  /** All directories so far, in seeds with relocations. */
  List<Directory> placements() {
    return placements;
  }

  Doubts doubts() {
    return doubts;
  }

  Losses losses() {
    return losses;
  }

  History history() {
    return history;
  }
}
