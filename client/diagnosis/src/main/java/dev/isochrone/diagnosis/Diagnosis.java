package dev.isochrone.diagnosis;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.Problem.Kind;
import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.Measured;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.failover.Inheritance;
import dev.isochrone.wire.failover.Standbys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the problems of a cluster from the status responses of its nodes. A problem that follows
 * from a more serious one is not reported again: if a region is down, its nodes and the links to it
 * are not listed.
 */
public final class Diagnosis {
  /** Lag from which a link is reported; the lag of an idle link is about half a second. */
  static final Duration LAG_HIGH = Duration.ofSeconds(10);

  private static final String START_NODE =
      "isochrone node --config FILE, on its machine (a local cluster: isochrone local up --dir DIR)";

  /** Without controllers, a cluster can't give up a node or a region. */
  private static final String START_OR_LEAVE =
      START_NODE + ". If it is lost for good, move to a new cluster: docs/operating/regions.md";

  private final Directory directory;
  private final StatusResponses responses;
  private final List<Problem> problems = new ArrayList<>();

  private Diagnosis(StatusResponses responses) {
    this.directory = responses.directory();
    this.responses = responses;
  }

  /** The problems in the responses, and those for which the client must ask further questions. */
  public static List<Problem> request(IsochroneClient client, StatusResponses responses) {
    List<Problem> problems = new ArrayList<>(PendingDepartures.request(client));
    problems.addAll(OpenFailovers.of(client.directory()));
    problems.addAll(of(responses));
    problems.addAll(OpenRelocation.of(client.directory()));
    problems.addAll(TransactionsInDoubt.request(client, responses));
    return problems;
  }

  /** Returns the problems, the most serious first. */
  public static List<Problem> of(StatusResponses responses) {
    Diagnosis diagnosis = new Diagnosis(responses);
    for (RegionEntry region : responses.directory().regions().values()) {
      if (diagnosis.directory.departure(region.region()).filter(Departure::isSealed).isPresent()) {
        continue; // It was given up; see PendingDepartures.
      }
      if (diagnosis.responses.isSilent(region.region())) {
        diagnosis.reportSilentRegion(region);
      } else {
        diagnosis.reportSilentNodes(region);
        diagnosis.reportSilentControllers(region);
        region
            .layout()
            .partitions()
            .forEach(partition -> diagnosis.checkPartition(region, partition));
        diagnosis.reportFullDisks(region);
        diagnosis.problems.addAll(OverdueWork.of(responses, region));
        diagnosis.checkClocks(region);
        diagnosis.problems.addAll(FailingWrappingKeys.of(responses, region));
        diagnosis.problems.addAll(ExpiringCertificates.of(responses, region));
      }
    }
    diagnosis.problems.addAll(Backlogs.of(responses));
    diagnosis.problems.addAll(Majorities.of(responses));
    diagnosis.problems.addAll(SurvivingTables.problems(responses.directory()));
    diagnosis.problems.addAll(StalledWork.of(responses));
    diagnosis.reportRevertedDirectory();
    diagnosis.checkLinks();
    diagnosis.reportWithheldFreezes();
    diagnosis.checkUpgrade();
    diagnosis.checkResidency();
    diagnosis.problems.sort(Comparator.comparing(Problem::kind));
    return List.copyOf(diagnosis.problems);
  }

  private void add(Kind kind, String where, String says, Optional<Instant> since, String next) {
    problems.add(new Problem(kind, where, says, since, next));
  }

  private void reportSilentRegion(RegionEntry region) {
    SortedMap<NodeId, String> silent = responses.notResponding(region);
    add(
        Kind.REGION_SILENT,
        region.region().name(),
        "region "
            + region.region()
            + ": none of its "
            + region.nodes().size()
            + " nodes answers"
            + silent.values().stream().findFirst().map(reason -> " (" + reason + ")").orElse(""),
        lastAcknowledgement(region.region()),
        directory.regions().size() == 1
            ? START_NODE
            : responses.isWithoutControllers()
                ? START_OR_LEAVE
                : START_NODE
                    + ". To write its rows meanwhile: isochrone region failover %s. If it is lost for good: %s"
                        .formatted(region.region(), forgetCommands(region.region())));
  }

  /**
   * The commands that give up a lost region. A region with transactional or inherited rows must be
   * failed over before it is forgotten.
   */
  private String forgetCommands(Region region) {
    String first =
        new Standbys(directory).of(region).isEmpty()
                && !new Inheritance(directory, region).canBePassedOn()
            ? ""
            : "isochrone region failover " + region + ", then: ";
    return first + "isochrone region forget " + region + " --lost";
  }

  /** A region that doesn't respond was last seen when it acknowledged changes of another region. */
  private Optional<Instant> lastAcknowledgement(Region region) {
    return responses.leaders().stream()
        .flatMap(replicaReport ->
            replicaReport.replica().outbox().links().stream()
                .filter(link -> link.peer().equals(region))
                .flatMap(link -> link.behind().lag().stream())
                .map(replicaReport::timeBefore))
        .max(Comparator.naturalOrder());
  }

  private void reportSilentNodes(RegionEntry region) {
    responses
        .notResponding(region)
        .forEach((node, reason) -> {
          if (!isReplaced(region, node)) {
            add(
                Kind.NODE_SILENT,
                node.name(),
                "node " + node + " of " + region.region() + " does not answer (" + reason + ")",
                lastContact(region, node),
                bringBack(region, node));
          }
        });
  }

  /**
   * Whether the node's server runs on a new disk as another node, and the old node has no replicas
   * left. The controllers then remove the old node.
   */
  private boolean isReplaced(RegionEntry region, NodeId node) {
    return responses.successor(region, node).isPresent() && !stores(region, node);
  }

  private static boolean stores(RegionEntry region, NodeId node) {
    return region.layout().partitions().stream()
        .anyMatch(partition -> partition.replicas().contains(node));
  }

  /** The advice for a node that does not answer: start it or, if it is lost, how to give it up. */
  private String bringBack(RegionEntry region, NodeId node) {
    if (responses.isWithoutControllers()) {
      return START_OR_LEAVE;
    } else if (region.layout().partitions().stream()
        .anyMatch(partition -> partition.replicas().equals(List.of(node)))) {
      return START_NODE
          + ". It has the only replica of a partition; if its disk is lost for good, "
          + (directory.regions().size() == 1
              ? "create a new cluster, and import an export"
              : "stop the region's servers, then: " + forgetCommands(region.region()));
    }
    String giveUp = "isochrone node " + (stores(region, node) ? "replace " : "remove ") + node;
    return responses.successor(region, node).isPresent()
        ? giveUp
        : START_NODE + ". If it is lost for good: " + giveUp;
  }

  /** Returns when a partition leader last received a message of the node. */
  private Optional<Instant> lastContact(RegionEntry region, NodeId node) {
    return region.layout().partitions().stream()
        .flatMap(partition -> responses.leader(region.region(), partition.id()).stream())
        .flatMap(leader -> unreachableSince(leader, node).stream())
        .max(Comparator.naturalOrder());
  }

  private static Optional<Instant> unreachableSince(ReplicaReport leader, NodeId node) {
    return leader.replica().leadership().silent().stream()
        .filter(silent -> silent.node().equals(node))
        .map(silent -> leader.timeBefore(silent.lasted()))
        .findFirst();
  }

  /**
   * Reports controllers that no node of their region can reach, with the latest time at which one
   * of the nodes reached them.
   */
  private void reportSilentControllers(RegionEntry region) {
    NavigableMap<String, Instant> lastContacts = new TreeMap<>();
    NavigableSet<String> answering = new TreeSet<>();
    for (NodeStatus node : responses.responding(region.region())) {
      for (NodeStatus.Controller controller : node.around().controllers()) {
        String at = controller.at().toString();
        if (controller.silent().isZero()) {
          answering.add(at);
        } else {
          lastContacts.merge(
              at,
              StatusResponses.timeBefore(node, controller.silent()),
              (a, b) -> a.isAfter(b) ? a : b);
        }
      }
    }
    answering.forEach(lastContacts::remove);
    lastContacts.forEach((at, since) ->
        add(
            Kind.CONTROLLER_SILENT,
            at,
            "the controller of "
                + region.region()
                + " at "
                + at
                + " does not serve any node of its region; reads and writes continue, but tables"
                + " can't be changed without a majority of controllers",
            Optional.of(since),
            "isochrone controller --config FILE, on its machine (a local cluster: isochrone"
                + " local up --dir DIR). If it runs, its log says what it waits for"));
  }

  /**
   * Reports that servers may still go back to an earlier release, so that functions are missing.
   */
  private void checkUpgrade() {
    directory.regions().keySet().stream()
        .flatMap(region -> responses.responding(region).stream())
        .mapToInt(node -> node.around().formatLevel())
        .filter(FormatLevel::isUpgradeUnfinished)
        .min()
        .ifPresent(this::reportUnfinishedUpgrade);
  }

  private void reportUnfinishedUpgrade(int level) {
    add(
        Kind.UPGRADE_NOT_FINAL,
        "cluster",
        "the upgrade is not final: servers can still go back to "
            + (FormatFeature.NODE_CHANGES.isOn(level)
                ? FormatLevel.release(level) + ", so the functions that it can't read are off"
                : "0.1.0, so lost nodes are not replaced, and older copies of disks are"
                    + " not always recognised"),
        Optional.empty(),
        "when all servers run this release and all is well: isochrone upgrade finalize");
  }

  /** Reports once that the controllers refuse changes, because all regions share the directory. */
  private void reportRevertedDirectory() {
    responses.responding().stream()
        .flatMap(node -> node.around().changesRefused().stream())
        .findFirst()
        .ifPresent(refusal ->
            add(
                Kind.DIRECTORY_REVERTED,
                "controllers",
                refusal.message(),
                Optional.empty(),
                "follow 'An older directory' in docs/recovery/failures.md"));
  }

  private void checkPartition(RegionEntry region, PartitionEntry partition) {
    String where = region.region() + "/" + partition.id();
    Optional<ReplicaReport> leader = responses.leader(region.region(), partition.id());
    if (leader.isEmpty()) {
      add(
          Kind.NO_LEADER,
          where,
          "partition " + where + " has no leader: it accepts neither writes nor strong reads",
          leaderlessSince(region, partition),
          missing(region, partition, Optional.empty()).isEmpty()
              ? "isochrone debug collect, if this lasts for more than a few seconds. If the nodes"
                  + " log a torn or damaged file, see 'A damaged replica' in docs/recovery/failures.md"
              : START_NODE);
    } else {
      reportMissingReplicas(region, partition, leader.get());
      leader
          .get()
          .replica()
          .leadership()
          .writesRefused()
          .filter(refusal -> refusal.code() != RefusalCode.DISK_FULL) // Reported once per node.
          .filter(refusal -> refusal.code() != RefusalCode.HOME_MOVING)
          .ifPresent(refusal -> reportRefusedWrites(where, leader.get(), refusal));
    }
    reportStuckReplicas(region, partition);
  }

  private void reportRefusedWrites(String where, ReplicaReport leader, Refusal refusal) {
    add(
        Kind.WRITES_REFUSED,
        where,
        "partition "
            + where
            + " refuses writes, on its leader "
            + leader.node().node()
            + " ("
            + refusal.code()
            + ": "
            + refusal.message()
            + ")",
        Optional.empty(),
        switch (refusal.code()) {
          case CHANGES_LOST, HOME_UNREACHABLE ->
              "start the servers of all regions, and wait. For one that is lost for good: isochrone region forget REGION --lost. Otherwise follow docs/recovery/lost-changes.md";
          case NOT_CONFIRMED ->
              "let it reach a majority of the voting controllers; see docs/recovery/failover.md";
          default ->
              "wait until it accepts writes again; isochrone debug collect, if that takes longer"
                  + " than stated, or than a minute";
        });
  }

  private Optional<Instant> leaderlessSince(RegionEntry region, PartitionEntry partition) {
    return responses.replicas(region.region(), partition.id()).stream()
        .filter(replicaReport -> !replicaReport.replica().leadership().leaderless().isZero())
        .map(replicaReport ->
            replicaReport.timeBefore(replicaReport.replica().leadership().leaderless()))
        .min(Comparator.naturalOrder());
  }

  /** Returns the members that don't respond to this client or to their leader. */
  private NavigableSet<NodeId> missing(
      RegionEntry region, PartitionEntry partition, Optional<ReplicaReport> leader) {
    NavigableSet<NodeId> missing = new TreeSet<>(partition.replicas());
    missing.retainAll(responses.notResponding(region).keySet());
    leader.ifPresent(replicaReport ->
        replicaReport.replica().leadership().silent().stream()
            .map(ReplicaStatus.Silent::node)
            .forEach(missing::add));
    return missing;
  }

  private void reportMissingReplicas(
      RegionEntry region, PartitionEntry partition, ReplicaReport leader) {
    NavigableSet<NodeId> missing = missing(region, partition, Optional.of(leader));
    if (missing.isEmpty()) {
      return;
    }
    int members = partition.replicas().size();
    int spareMembers = members - missing.size() - (members / 2 + 1);
    add(
        Kind.DEGRADED,
        region.region() + "/" + partition.id(),
        "partition "
            + region.region()
            + "/"
            + partition.id()
            + " runs with "
            + (members - missing.size())
            + " of "
            + members
            + " replicas, without "
            + names(missing)
            + (spareMembers > 0
                ? "; it can lose " + spareMembers + " more"
                : "; it stops if it loses another one"),
        missing.stream()
            .flatMap(node -> unreachableSince(leader, node).stream())
            .min(Comparator.naturalOrder()),
        bringBack(region, missing.first()));
  }

  private static String names(Collection<NodeId> nodes) {
    return String.join(", ", nodes.stream().map(NodeId::name).toList());
  }

  /**
   * Reports the replicas that apply no log entries. A replica that fetches its state is reported as
   * fetching instead, once for all partitions that share a log.
   */
  private void reportStuckReplicas(RegionEntry region, PartitionEntry partition) {
    SortedMap<NodeId, Instant> stuck = new TreeMap<>();
    for (ReplicaReport replicaReport : responses.replicas(region.region(), partition.id())) {
      for (ReplicaStatus.StandingStill member :
          replicaReport.replica().progress().standingStill()) {
        stuck.merge(
            member.node(),
            replicaReport.timeBefore(member.lasted()),
            (a, b) -> a.isBefore(b) ? a : b);
      }
    }
    List<Integer> sharing =
        region.layout().sharing(partition.log()).stream().map(PartitionEntry::id).toList();
    for (NodeId node : fetching(region, sharing)) {
      stuck.remove(node);
      if (partition.id() == partition.log() && partition.replicas().contains(node)) {
        reportFetch(region, sharing, node);
      }
    }
    stuck.forEach((node, since) ->
        add(
            Kind.STANDING_STILL,
            node + " " + region.region() + "/" + partition.id(),
            "the replica of partition "
                + region.region()
                + "/"
                + partition.id()
                + " on "
                + node
                + " has stopped applying log entries",
            Optional.of(since),
            "restart " + node + ", if this lasts for several minutes"));
  }

  /** Returns the nodes that fetch the states of these partitions. */
  private NavigableSet<NodeId> fetching(RegionEntry region, List<Integer> partitions) {
    NavigableSet<NodeId> nodes = new TreeSet<>();
    partitions.stream()
        .flatMap(partition -> responses.replicas(region.region(), partition).stream())
        .filter(report -> report.replica().storage().content().isReceiving())
        .forEach(report -> nodes.add(report.node().node()));
    return nodes;
  }

  private void reportFetch(RegionEntry region, List<Integer> partitions, NodeId node) {
    add(
        Kind.FETCHING,
        node + " " + region.region() + "/" + partitions.get(0),
        "node %s fetches the partitions %s of %s, and takes no writes for them until it has all: %s"
            .formatted(
                node,
                partitions,
                region.region(),
                Arrival.of(responses, region.region(), node, partitions).text()),
        Optional.empty(),
        "wait; the fetch continues by itself, also after a restart");
  }

  private void reportFullDisks(RegionEntry region) {
    for (NodeStatus node : responses.responding(region.region())) {
      node.around()
          .diskRefuses()
          .ifPresent(lasted ->
              add(
                  Kind.DISK_FULL,
                  node.node().name(),
                  "the disk of "
                      + node.node()
                      + " is almost full; partitions reject writes (DISK_FULL) while it leads them, or while most of their replicas are full",
                  Optional.of(StatusResponses.timeBefore(node, lasted)),
                  transferFrom(region, node).map(command -> command + "; then ").orElse("")
                      + "free space on the disk of its data directory: enlarge it, delete rows or drop tables with --purge"));
    }
  }

  /** The command that gives a partition of this leader to a node with room, if there is one. */
  private Optional<String> transferFrom(RegionEntry region, NodeStatus full) {
    return full.replicas().stream()
        .filter(replica -> replica.leadership().leads())
        .flatMap(replica -> responses.replicas(region.region(), replica.partition()).stream())
        .filter(other -> other.node().around().diskRefuses().isEmpty())
        .findFirst()
        .map(other ->
            "isochrone leader transfer --region %s --partition %s --to %s"
                .formatted(region.region(), other.replica().partition(), other.node().node()));
  }

  private void checkClocks(RegionEntry region) {
    for (NodeStatus node : responses.responding(region.region())) {
      node.around().measured().apart().ifPresent(offset -> reportClockOffset(node, offset));
    }
  }

  private void reportClockOffset(NodeStatus node, Measured.Apart offset) {
    add(
        Kind.CLOCK_APART,
        node.node().name(),
        "the clock of "
            + node.node()
            + " is "
            + offset.ahead().abs().toMillis()
            + " ms "
            + (offset.ahead().isNegative() ? "behind" : "ahead of")
            + " those of most other servers; above the maximum clock offset it leads no partition"
            + " that another node can lead",
        Optional.of(StatusResponses.timeBefore(node, offset.lasted())),
        "chronyc tracking or timedatectl timesync-status, on its machine: check that it"
            + " synchronizes with a time server");
  }

  /**
   * Reports the regions from which rows can't move, because their freezes are held back until their
   * disks are verified as the newest.
   */
  private void reportWithheldFreezes() {
    responses.leaders().stream()
        .flatMap(leader -> leader.replica().arrived().stream())
        .filter(ReplicaStatus.Arrived::isFreezeWithheld)
        .map(ReplicaStatus.Arrived::region)
        .filter(region -> directory.departure(region).isEmpty())
        .distinct()
        .forEach(region ->
            add(
                Kind.MOVES_WAIT,
                region.name(),
                "rows that move away from %s wait, because not every other region has confirmed since its start that its disks are its newest"
                    .formatted(region),
                Optional.empty(),
                "start the servers of all regions and resume their links, or move the rows back. For a region that is lost for good: isochrone region forget REGION --lost"));
  }

  private void checkLinks() {
    Predicate<ReplicaStatus.Link> reachable = link -> !responses.isSilent(link.peer());
    for (ReplicaReport leader : responses.leaders()) {
      leader.replica().outbox().links().stream()
          .filter(reachable)
          .forEach(link -> checkLink(leader, link));
    }
  }

  private void checkLink(ReplicaReport leader, ReplicaStatus.Link link) {
    Region from = leader.node().region();
    String where = from + "/" + leader.replica().partition() + " -> " + link.peer();
    String ends = " --from " + from + " --to " + link.peer();
    Optional<Instant> since = link.behind().lag().map(leader::timeBefore);
    boolean late = link.behind().lag().map(lag -> lag.compareTo(LAG_HIGH) >= 0).orElse(false);
    String behind = ": " + link.behind().rows() + " changes wait";
    if (link.wrongCopies().orElse(0) > 0) {
      add(
          Kind.WRONG_COPIES,
          where,
          link.peer() + " has wrong copies of " + link.wrongCopies().get() + " rows of " + from,
          Optional.empty(),
          "isochrone verify --regions" + ends);
    }
    switch (link.state()) {
      case PAUSED ->
          add(
              Kind.LINK_PAUSED,
              where,
              "link " + where + " was paused by an operator" + behind,
              since,
              "isochrone replication resume" + ends);
      case PARKED ->
          add(
              Kind.LINK_PARKED,
              where,
              "link "
                  + where
                  + " is blocked until an operator intervenes ("
                  + link.why()
                  + ")"
                  + behind,
              since,
              "isochrone replication status" + ends);
      case WAITING -> {
        if (late || link.behind().lag().isEmpty()) {
          add(
              Kind.LINK_DOWN,
              where,
              "link " + where + " is not connected (" + link.why() + ")" + behind,
              since,
              "isochrone region list, to see whether " + link.peer() + " can be reached");
        }
      }
      case STREAMING -> {
        if (late) {
          add(
              Kind.LAG_HIGH,
              where,
              "link "
                  + where
                  + " lags by "
                  + link.behind().lag().orElseThrow().toSeconds()
                  + " s"
                  + behind,
              since,
              "isochrone replication status" + ends);
        }
      }
    }
  }

  private void checkResidency() {
    for (Directory.LoneRegion warning : directory.warnings()) {
      add(
          Kind.RESIDENCY,
          warning.domain().toString(),
          warning.toString(),
          Optional.empty(),
          "isochrone residency list");
    }
  }
}
