package dev.isochrone.region;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.membership.ControllerRoster;
import dev.isochrone.region.membership.DirectoryGroups;
import dev.isochrone.region.membership.DirectoryMembers;
import dev.isochrone.region.membership.DirectorySeat;
import dev.isochrone.region.restore.DirectoryRestore;
import dev.isochrone.region.restore.GlobalRestore;
import dev.isochrone.region.restore.RegionRestore;
import dev.isochrone.region.tables.grpc.GrpcFreezeSurvey;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.Electorate;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.region.votes.Survey;
import dev.isochrone.region.votes.VoterPlan;
import dev.isochrone.region.votes.VoterPlan.Candidate;
import dev.isochrone.region.votes.VoterPlan.Claim;
import dev.isochrone.region.votes.grpc.NodeCopyReader;
import dev.isochrone.server.access.InternalCaller;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.Stall;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the Raft groups of the global directory and of the region directory working while
 * controllers come and go. It regularly takes a {@link Survey}: it asks all other controllers for
 * their <b>seats</b>, their places in these groups. Then it:
 *
 * <ul>
 *   <li>moves to the new group if another controller has restored a directory;
 *   <li>restores a directory that has lost its majority, by itself or on an operator's order;
 *   <li>changes the members of each group that this controller leads, for example to replace a lost
 *       disk.
 * </ul>
 *
 * <p>Only a group's own list of members says who votes. A restore founds a new group, the next
 * {@link Generation}, so that the lost voters can never win an election in it.
 *
 * <p>{@link #reconcile} runs on one thread, which it may block for seconds. The other methods are
 * thread-safe and never block.
 */
final class VoterReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);

  /**
   * After this many surveys that don't explain why its member of the global directory has stopped,
   * the controller fails.
   */
  private static final int STOPPED_SURVEYS_MAX = 3;

  /**
   * A missing majority is reported only after this many election timeouts, because servers that
   * start together lack one for a while.
   */
  private static final int ELECTIONS_UNTIL_REPORTED = 5;

  private final RegionControllerConfig config;
  private final Region region;
  private final DirectoryGroups groups;
  private final ControllerRoster roster;
  private final ControlPlane controlPlane;
  private final DirectorySeat<GlobalDirectoryCommand, GlobalDirectoryState> globalSeat;
  private final DirectorySeat<RegionDirectoryCommand, RegionDirectoryState> regionSeat;
  private final DirectoryRestore<GlobalDirectoryCommand, GlobalDirectoryState> globalRestore;
  private final DirectoryRestore<RegionDirectoryCommand, RegionDirectoryState> regionRestore;
  private final DirectoryMembers globalMembers = new DirectoryMembers("global");
  private final DirectoryMembers regionMembers = new DirectoryMembers("region");

  /** The operator's order that waits for the thread. */
  private final Queue<Order> orders = new ArrayBlockingQueue<>(1);

  private volatile List<DirectoryVotes> votes = List.of();
  private Optional<CompletableFuture<Survey>> running = Optional.empty();
  private volatile Survey last = Survey.NONE;
  private TimeLimit nextSurvey;
  private int stoppedSurveys;

  private record Order(
      RestoreOrder order,
      InternalCaller caller,
      CompletableFuture<Outcome<RestoreReport>> result) {}

  VoterReconciler(
      DirectoryGroups groups,
      ControlPlane controlPlane,
      DirectoryGroups.Seats seats,
      Ticker ticker) {
    this.config = groups.config();
    this.region = config.self().region();
    this.groups = groups;
    this.nextSurvey = TimeLimit.in(Duration.ZERO, ticker);
    this.roster = groups.roster();
    this.controlPlane = controlPlane;
    this.globalSeat = seats.global();
    this.regionSeat = seats.region();
    NodeCopyReader nodes = new NodeCopyReader(groups.channels());
    this.globalRestore =
        new DirectoryRestore<>(
            new GlobalRestore(
                config, controlPlane, roster, nodes, GrpcFreezeSurvey.ofLoads(groups.channels())),
            globalSeat,
            roster,
            this::surveyNow,
            nodes,
            ticker);
    this.regionRestore =
        new DirectoryRestore<>(
            new RegionRestore(region, controlPlane::global, regionSeat.directory()::state),
            regionSeat,
            roster,
            this::surveyNow,
            nodes,
            ticker);
  }

  /** This controller's answer to a survey. */
  // The global directory has "reverted" if the controllers have an older one than some other
  // server, for example after a start from an older disk.
  ControllerReport report() {
    return roster
        .report(
            groups.disk(),
            globalSeat.describe(controlPlane.revertGuard().refusal().isPresent()),
            regionSeat.describe(/* isReverted= */ false))
        .with(controlPlane.stalls().list());
  }

  /** The votes of both directories at the last survey, for operators. */
  List<DirectoryVotes> votes() {
    return votes;
  }

  /** The stalls of all controllers at the last survey. */
  List<Stall> stalls() {
    return last.reports().values().stream().flatMap(report -> report.stalls().stream()).toList();
  }

  /** Takes an operator's order. */
  CompletableFuture<Outcome<RestoreReport>> restore(RestoreOrder given, InternalCaller caller) {
    if (!given.clusterName().equals(config.clusterName())
        || !given.region().orElse(region).equals(region)) {
      return refused(
          Refusal.of(
              RefusalCode.WRONG_CLUSTER,
              "this is a controller of %s in cluster %s".formatted(region, config.clusterName())));
    }
    Order next = new Order(given, caller, new CompletableFuture<>());
    return orders.offer(next)
        ? next.result()
        : refused(Refusal.later(RefusalCode.NOT_READY, "another restore waits", Duration.ZERO));
  }

  /** Takes the next steps. */
  void reconcile() throws IOException {
    regionSeat.stopped().ifPresent(groups.onFailure());
    roster.learn(controlPlane.global());
    if (running.isEmpty() && nextSurvey.isExpired()) {
      nextSurvey = TimeLimit.in(config.group().electionTimeoutMax(), nextSurvey.ticker());
      running = Optional.of(roster.survey(report()));
    } else if (running.isPresent() && running.get().isDone()) {
      Survey survey = running.get().join();
      running = Optional.empty();
      onSurvey(survey);
    }
    Order waiting = orders.poll();
    if (waiting != null) {
      execute(waiting);
    }
    regionMembers.advance(
        regionSeat.directory().group(),
        raftEndpoints(config.regionMembers()),
        roster.all().keySet(),
        controlPlane.global().controllers().keySet());
    if (globalSeat.directory().isLeader()) {
      giveVotes(controlPlane.global());
    }
  }

  private Survey surveyNow() {
    return roster.survey(report()).join();
  }

  private void execute(Order given) throws IOException {
    running = Optional.empty(); // It may have this controller's former seats.
    try {
      onSurvey(surveyNow());
      DirectoryRestore<?, ?> restore =
          given.order().region().isEmpty() ? globalRestore : regionRestore;
      given.result().complete(Outcome.done(restore.execute(given.order(), given.caller())));
    } catch (RefusedException e) {
      given.result().complete(Outcome.refused(e.refusal()));
    }
  }

  private void onSurvey(Survey survey) throws IOException {
    last = survey;
    roster.learn(survey.global());
    // A seat follows the survey by moving to a newer generation of its group, if there is one.
    boolean hasLeft = globalSeat.follow(survey.global().generation());
    if (regionSeat.follow(survey.of(region).generation()) || hasLeft) {
      return; // The survey has this controller's former seats.
    }
    explainStop();
    if (!controlPlane.global().departures().isRemoved(region)) {
      globalRestore.advance(survey);
      regionRestore.advance(survey);
    }
    votes =
        survey.hasEarlierRelease()
            ? List.of()
            : List.of(
                describe(Optional.empty(), survey.global(), globalRestore),
                describe(Optional.of(region), survey.of(region), regionRestore));
  }

  /**
   * Finds out why Ratis has stopped this controller's member of the global directory, if it has. If
   * the group has taken the vote away, the controller waits to be admitted again. Otherwise the
   * stop counts as a failure after a few surveys.
   *
   * <p>It never does if this controller's region was removed, because that region's nodes still
   * need a controller. The stopped member may have missed the removal, so the newest directory of
   * the other controllers is checked too before the controller fails.
   */
  private void explainStop() throws IOException {
    Optional<Throwable> cause = globalSeat.stopped();
    if (cause.isEmpty()) {
      stoppedSurveys = 0;
    } else if (surveyNow().global().hasDismissed(report().global())) {
      LOG.info("this controller's vote in the global directory has ended");
      globalSeat.rejoin();
    } else if (!controlPlane.global().departures().isRemoved(region)
        && ++stoppedSurveys == STOPPED_SURVEYS_MAX
        && !roster.fetchNewest().departures().isRemoved(region)) {
      groups.onFailure().accept(cause.get()); // A removed region's nodes still need a controller.
    }
  }

  /**
   * As the leader of the global directory, takes the next step towards the members that the group
   * should have. The configuration names them until the cluster exists and its format level lets
   * votes move. From then on the {@link VoterPlan} chooses them.
   */
  private void giveVotes(GlobalDirectoryState global) throws IOException {
    roster.learn(global);
    Map<NodeId, Region> staying = roster.staying();
    Map<NodeId, Endpoint> voters;
    if (!global.hasMovingVotes()) {
      voters = raftEndpoints(config.voters());
      voters.keySet().retainAll(staying.keySet());
    } else {
      voters = planVoters(global, staying);
    }
    if (isLoneFounder() && voters.keySet().stream().anyMatch(id -> !id.equals(roster.self()))) {
      globalRestore.refound(last);
    } else {
      globalMembers.advance(
          globalSeat.directory().group(),
          voters,
          roster.all().keySet(),
          global.controllers().keySet());
    }
  }

  /**
   * Whether this is the cluster's only configured voter, and still alone in the first generation of
   * the group. With an empty disk, it would found that group again without asking another
   * controller, and any other member would take the empty disk for the present one. So the
   * controller must found a new generation before it shares its vote.
   */
  private boolean isLoneFounder() {
    return config.voters().equals(List.of(config.self()))
        && config.regionMembers().size() == 1
        && globalSeat.generation().equals(Generation.FIRST)
        && globalSeat.directory().group().members().size() == 1;
  }

  /**
   * The controllers that shall vote, with their Raft endpoints. The candidates are the present
   * members and the controllers that were ready to vote in the last survey. Each has a {@code
   * Claim} to a vote: it votes now, it votes but has been silent for too long, or it is ready.
   *
   * @param staying the controllers of the regions that were not removed
   */
  private Map<NodeId, Endpoint> planVoters(
      GlobalDirectoryState global, Map<NodeId, Region> staying) {
    Group<?> group = globalSeat.directory().group();
    Map<NodeId, Endpoint> raft = new HashMap<>();
    Map<NodeId, Claim> claims = new HashMap<>();
    for (Member member : group.members()) {
      roster
          .controllerOf(new NodeId(member.id().name()))
          .map(controller -> controller.internal().node())
          .ifPresent(id -> {
            raft.put(id, new Endpoint(id, member.host(), member.port()));
            claims.put(id, isLost(member, group) ? Claim.IS_LOST : Claim.VOTES);
          });
    }
    last.reports()
        .forEach((id, report) -> {
          raft.put(id, report.raft());
          if (report.isReadyToVote(global, globalSeat.generation())) {
            claims.putIfAbsent(id, Claim.IS_READY);
          }
        });
    List<Candidate> candidates = new ArrayList<>();
    staying.forEach((id, its) ->
        Optional.ofNullable(claims.get(id))
            .ifPresent(claim -> candidates.add(new Candidate(id, its, claim))));
    raft.keySet().retainAll(VoterPlan.choose(candidates));
    return raft;
  }

  private boolean isLost(Member member, Group<?> group) {
    return group.status().role() instanceof MemberStatus.Leader leader
        && leader
                .unresponsive()
                .getOrDefault(member.id(), Duration.ZERO)
                .compareTo(config.moveVoteAfter())
            > 0;
  }

  private static Map<NodeId, Endpoint> raftEndpoints(List<ControllerEntry> controllers) {
    Map<NodeId, Endpoint> endpoints = new HashMap<>();
    controllers.forEach(controller -> endpoints.put(controller.id(), controller.raft()));
    return endpoints;
  }

  private DirectoryVotes describe(
      Optional<Region> of, Electorate electorate, DirectoryRestore<?, ?> restore) {
    List<DirectoryVotes.Voter> voters = new ArrayList<>();
    for (NodeId disk : electorate.members()) {
      roster
          .controllerOf(disk)
          .map(at -> new DirectoryVotes.Voter(disk, at.region(), electorate.isAnswering(disk)))
          .ifPresent(voters::add);
    }
    Duration patience = config.group().electionTimeoutMax().multipliedBy(ELECTIONS_UNTIL_REPORTED);
    return new DirectoryVotes(
        of, voters, !electorate.isReverted() && restore.lostFor().compareTo(patience) > 0);
  }
}
