package dev.isochrone.region.restore;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.departures.RestoreLosses;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.membership.ControllerRoster;
import dev.isochrone.region.membership.DirectorySeat;
import dev.isochrone.region.votes.Electorate;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.region.votes.Survey;
import dev.isochrone.region.votes.grpc.NodeCopyReader;
import dev.isochrone.server.access.InternalCaller;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores a directory whose majority is lost, from the copies of nodes and controllers. There are
 * two kinds of directory, the global one and one in each region. Each is a Raft group of
 * controllers, with commands {@code C} and a state {@code S}.
 *
 * <p>The newest copy becomes the first entry of a new Raft group, the next <b>generation</b>, which
 * the other controllers join. One controller is the restorer. It learns the state of the group from
 * a <b>survey</b>, one round of questions to all controllers. An {@code Electorate} is what a
 * survey says about the voters of this directory.
 *
 * <p>The restorer acts by itself ({@link #advance}) only if the old majority can never come back,
 * and waiting gains nothing ({@link Electorate#isRestorable}). That is so if every controller
 * answers, each missing vote is on a disk that another one has replaced, and either no voter is
 * left, or the one that is left has every commit in its log. Otherwise it acts on an operator's
 * order ({@code execute}).
 *
 * <ol>
 *   <li>It waits until the region leases that the lost majority granted have run out. Without an
 *       operator, it also waits in case a disk is only not mounted.
 *   <li>It gathers the copies of the nodes, and takes the newest.
 *   <li>It applies what the operator gives up, such as silent regions and their tables.
 *   <li>If its own log is known to have every commit, it prefers the state after that log.
 *   <li>It founds the next generation with the result.
 * </ol>
 *
 * <p>Used by one thread, which it blocks.
 */
public final class DirectoryRestore<C, S> {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryRestore.class);

  /**
   * An automatic restore waits this long for the copies of all nodes. After that, those of most
   * nodes of each region are enough.
   */
  private static final Duration COMPLETE_WITHIN = Duration.ofMinutes(5);

  /** Voters that answer but elect no leader for this long never will, as with damaged logs. */
  private static final Duration ELECTED_WITHIN = Duration.ofMinutes(1);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** An automatic restore gives nothing up, because most nodes of every region have answered. */
  private static final RestoreLosses NO_LOSSES = new RestoreLosses(List.of(), Set.of(), Set.of());

  /** What differs between the global and the region directory. Unrelated to encryption subjects. */
  interface Subject<C, S> {
    /** For messages, such as "the global directory". */
    String name();

    Electorate electorate(Survey survey);

    /** Returns the known state of the directory; empty if this controller has none. */
    Optional<Known<S>> find();

    /** Takes the newest of these copies, and of those of other controllers. */
    Known<S> update(Known<S> known, NodeCopies copies);

    /** The first one, unless the second is newer. */
    S newer(S first, S second);

    long version(S state);

    /** The command that gives the copy to the empty first group, as earlier releases read it. */
    C restoreInPlace(S copy);

    /** The copy without what the operator gives up. */
    S giveUp(S copy, RestoreLosses losses) throws RefusedException;

    /** The first command of the next generation. */
    C restore(S copy, Survey survey);

    /**
     * A restore founds a generation, which earlier releases can't follow, so it must end an
     * unfinished upgrade. Says why the upgrade can't end; empty if it can.
     */
    Optional<String> checkUpgradeCanEnd(Known<S> known, NodeCopies copies);
  }

  /**
   * What the controllers know of a lost directory.
   *
   * @param regions those whose nodes have copies
   * @param leaseWait until the leases that the lost majority granted have run out
   * @param diskWait until an empty disk counts as a lost one, and not as a missing mount
   */
  record Known<S>(
      S state,
      ClusterId cluster,
      int formatLevel,
      Map<Region, PublishedRegion> regions,
      Duration leaseWait,
      Duration diskWait) {}

  /** The newest copy of the directory, and the nodes that were asked for theirs. */
  private record Gathered<S>(Known<S> known, NodeCopies copies) {}

  private final Subject<C, S> subject;

  /** This controller's membership in the directory's Raft group, through all generations. */
  private final DirectorySeat<C, S> seat;

  private final ControllerRoster roster;
  private final Supplier<Survey> surveys;
  private final NodeCopyReader nodes;
  private final Ticker ticker;

  /** Since when the directory is known to exist, and to have no working majority. */
  private Optional<Long> lostNanos = Optional.empty();

  /**
   * The time of the last survey in which the group had a leader, or too few voters to elect one.
   * The wait for an election counts from here.
   */
  private long electionNanos;

  private String lastLogged = "";

  /**
   * Creates an instance. Call {@link #advance} with each survey.
   *
   * @param surveys asks the controllers now
   */
  public DirectoryRestore(
      Subject<C, S> subject,
      DirectorySeat<C, S> seat,
      ControllerRoster roster,
      Supplier<Survey> surveys,
      NodeCopyReader nodes,
      Ticker ticker) {
    this.subject = subject;
    this.seat = seat;
    this.roster = roster;
    this.surveys = surveys;
    this.nodes = nodes;
    this.ticker = ticker;
    this.electionNanos = ticker.nanos();
  }

  /** How long the directory has been without a working majority; zero if it has one. */
  public Duration lostFor() {
    return lostNanos.map(since -> Duration.ofNanos(ticker.nanos() - since)).orElse(Duration.ZERO);
  }

  /**
   * Restores the directory if that needs no operator. The caller must begin each survey after the
   * previous call of this method has returned.
   *
   * <p>One survey without a majority proves nothing, because its answers may be older than the
   * directory. In a new cluster, they may come from before the first group had formed, and then
   * look as if all disks were lost. So the first such survey only notes that the directory exists
   * and seems lost. The next one has begun after that, and can be trusted.
   */
  public void advance(Survey survey) throws IOException {
    boolean wasLost = lostNanos.isPresent();
    Optional<Known<S>> lost = findLost(survey);
    // Go on only if the previous survey and this one both show the directory as lost, and this
    // controller may act: as the restorer of a group whose majority can't come back, or as the only
    // member of an empty group, which a format level without generations needs.
    if (!wasLost || lost.isEmpty() || !(isRestorable(survey) || isAloneAndEmpty())) {
      return;
    } else if (lostFor().compareTo(lost.get().diskWait()) < 0) {
      log("is lost, and will be restored. If a controller had another disk, start it with that");
      return;
    }
    Gathered<S> gathered = gather(lost.get());
    List<NodeId> missing = gathered.copies().missingExcept(Set.of());
    boolean isLate = lostFor().compareTo(COMPLETE_WITHIN) > 0;
    if (!missing.isEmpty() && !(isLate && gathered.copies().hasMost())) {
      log("is lost, and its restore waits for the copies of " + missing + "; start these nodes");
    } else if (!FormatFeature.DIRECTORY_GENERATIONS.isOn(gathered.known().formatLevel())) {
      restoreInPlace(gathered);
    } else if (haveLeasesEnded(gathered)) {
      restoreWithoutLosses(gathered);
    }
  }

  private void restoreWithoutLosses(Gathered<S> gathered) throws IOException {
    try {
      S checked = subject.giveUp(gathered.known().state(), NO_LOSSES);
      // Gathering the copies takes time, so ask again whether the majority is still lost.
      Survey now = surveys.get();
      if (isRestorable(now)) {
        var _ = restore(gathered, now, checked, NO_LOSSES, InternalCaller.NONE);
      }
    } catch (RefusedException e) {
      log("is lost, and may need 'isochrone directory restore': " + e.refusal().message());
    }
  }

  /** Checks an operator's order and, unless it is a dry run, restores the directory. */
  public RestoreReport execute(RestoreOrder order, InternalCaller caller)
      throws RefusedException, IOException {
    Gathered<S> gathered = gather(checkLost(surveys.get()));
    Survey now = surveys.get(); // Also of the controllers that only the copies have named.
    var _ = checkLost(now);
    List<NodeId> missing = gathered.copies().missingExcept(order.without());
    if (gathered.copies().copies().isEmpty()) {
      throw later("no node answers with a copy of " + subject.name() + "; start the nodes");
    } else if (!missing.isEmpty()) {
      throw refused(
          "nodes that may have a newer copy do not answer. Start them; if they are lost for good, name them or their regions with --without: "
              + missing);
    }
    Optional<String> unfit =
        !FormatFeature.DIRECTORY_GENERATIONS.isOn(gathered.known().formatLevel())
            ? subject.checkUpgradeCanEnd(gathered.known(), gathered.copies())
            : Optional.empty();
    if (unfit.isPresent()) {
      throw refused(unfit.get());
    }
    RestoreLosses losses =
        new RestoreLosses(gathered.copies().silentRegions(), order.without(), order.drop());
    S remaining = subject.giveUp(gathered.known().state(), losses);
    if (order.isDryRun()) {
      return gathered.copies().report(subject.version(gathered.known().state()), isComplete(now));
    } else if (!haveLeasesEnded(gathered)) {
      throw later("the region leases that the lost majority granted have not run out yet");
    }
    return restore(gathered, now, remaining, losses, caller);
  }

  /**
   * Founds the next generation from this controller's whole log, although nothing is lost. The
   * controller must be the group's only member. A cluster's only configured voter does this before
   * other voters join, because with an empty disk it would found the first generation again.
   */
  public void refound(Survey survey) throws IOException {
    found(seat.leaveWithWholeLog(), survey);
  }

  /**
   * Returns the lost directory. Refuses the operator's order if no restore is needed or possible,
   * or if another controller is the restorer.
   */
  private Known<S> checkLost(Survey survey) throws RefusedException {
    Electorate electorate = subject.electorate(survey);
    if (survey.hasEarlierRelease()) {
      throw refused(
          "a controller runs an earlier release, which can't follow a restore; upgrade it");
    } else if (works(electorate)) {
      throw refused(
          "%s has a majority: most of its voters %s answer, so it needs no restore"
              .formatted(subject.name(), electorate.members()));
    }
    NodeId restorer = electorate.restorer().orElseThrow();
    if (!restorer.equals(roster.self())) {
      throw roster.redirectTo(restorer).asException();
    }
    return findLost(survey)
        .orElseThrow(() -> later("no copy of " + subject.name() + " is known; start the nodes"));
  }

  /**
   * Returns what is known of the directory if a survey shows it without a working majority, and
   * keeps the times for {@code lostFor} and the wait for an election up to date.
   *
   * <p>While a controller runs an earlier release, which can't follow a new generation, the
   * directory does not count as lost. The exception is a controller that is alone in an empty
   * group, because it can restore into that group.
   */
  private Optional<Known<S>> findLost(Survey survey) {
    Electorate electorate = subject.electorate(survey);
    if (electorate.hasLeader() || !electorate.hasMajority()) {
      electionNanos = ticker.nanos();
    }
    Optional<Known<S>> lost =
        works(electorate) || (survey.hasEarlierRelease() && !isAloneAndEmpty())
            ? Optional.empty()
            : subject.find();
    if (lost.isEmpty()) {
      lostNanos = Optional.empty();
      lastLogged = "";
    } else if (lostNanos.isEmpty()) {
      lostNanos = Optional.of(ticker.nanos());
    }
    return lost;
  }

  /**
   * Whether the group needs no restore: a majority answers, the directory has not gone back in
   * time, and there is a leader or still time to elect one.
   */
  private boolean works(Electorate electorate) {
    return electorate.hasMajority()
        && !electorate.isReverted()
        && (electorate.hasLeader() || ticker.nanos() - electionNanos < ELECTED_WITHIN.toNanos());
  }

  /**
   * Whether a restore needs no operator, as the class comment describes, and this controller is the
   * restorer.
   */
  private boolean isRestorable(Survey survey) {
    Electorate electorate = subject.electorate(survey);
    return electorate.isRestorable() && electorate.restorer().equals(Optional.of(roster.self()));
  }

  /** Whether this controller is the only member of a group that has no directory. */
  private boolean isAloneAndEmpty() {
    return seat.leadsEmptyGroup() && seat.directory().group().members().size() == 1;
  }

  private boolean haveLeasesEnded(Gathered<S> gathered) {
    return lostFor().compareTo(gathered.known().leaseWait()) >= 0;
  }

  /**
   * Reads the copies of the nodes, and takes the newest directory. That may name further nodes, so
   * it repeats until the nodes stay the same.
   */
  private Gathered<S> gather(Known<S> known) {
    NodeCopies copies = NodeCopies.read(nodes::read, known.cluster(), known.regions());
    Known<S> newest = subject.update(known, copies);
    return newest.regions().equals(known.regions())
        ? new Gathered<>(newest, copies)
        : gather(newest);
  }

  /**
   * Restores the directory into the present, empty group, for a cluster whose format level has no
   * generations. That works only if this controller is the group's single member.
   */
  private void restoreInPlace(Gathered<S> gathered) {
    S newest = gathered.known().state();
    if (isAloneAndEmpty()
        && seat.directory().propose(subject.restoreInPlace(newest)).join()
            instanceof Outcome.Done<S>) {
      announce(
          gathered,
          gathered.copies().report(subject.version(newest), /* isComplete= */ false),
          InternalCaller.NONE);
    }
  }

  /**
   * Founds the next generation.
   *
   * @param remaining the newest copy without the losses
   */
  private RestoreReport restore(
      Gathered<S> gathered, Survey survey, S remaining, RestoreLosses losses, InternalCaller caller)
      throws IOException {
    audit(
        gathered,
        caller,
        "is restored by %s, without %s, dropping %s"
            .formatted(roster.self(), losses.named(), losses.tables()),
        /* isDone= */ false);
    S newest = gathered.known().state();
    S restored = remaining;
    boolean isComplete = false;
    if (isComplete(survey)) {
      S logged = seat.leaveWithWholeLog();
      // The log is preferred only if it is at least as new as the copies. If a node has a newer
      // copy, this controller has an older disk, and its log lacks commits after all.
      if (subject.newer(logged, newest).equals(logged)) {
        try {
          restored = subject.giveUp(logged, losses);
          newest = logged;
          isComplete = true;
        } catch (RefusedException e) {
          log("takes the nodes' copy, because in the newer log " + e.refusal().message());
        }
      }
    }
    found(restored, survey);
    lostNanos = Optional.empty();
    RestoreReport report = gathered.copies().report(subject.version(newest), isComplete);
    announce(gathered, report, caller);
    return report;
  }

  /**
   * Writes an event of the restore to the audit logs of the nodes. A restore is the last resort,
   * and must also work with full disks, so it goes on even if no node can write the record.
   */
  private void audit(Gathered<S> gathered, InternalCaller caller, String event, boolean isDone) {
    Known<S> known = gathered.known();
    String detail = subject.name() + " " + event;
    List<CompletableFuture<Boolean>> records =
        known.regions().values().stream()
            .flatMap(region -> region.nodes().values().stream())
            .filter(node -> gathered.copies().copies().containsKey(node.id()))
            .map(node -> nodes.audit(node.internal(), known.cluster(), caller, detail, isDone))
            .toList();
    if (!records.stream().map(CompletableFuture::join).toList().contains(true)) {
      LOG.warn("no node could write this to its audit log: {} ({})", detail, caller);
    }
  }

  private void found(S state, Survey survey) throws IOException {
    seat.found(subject.restore(state, survey), subject::version);
  }

  /**
   * Whether this controller's log is known to have every committed command. It must be the only
   * voter that answers, in a group of one or two, so that every majority has included it. The
   * directory must also not have gone back in time, and the log must have lost no entries through
   * damage, which is what "cut" means here.
   */
  private boolean isComplete(Survey survey) throws IOException {
    Electorate electorate = subject.electorate(survey);
    return electorate.hasCompleteLog() && !electorate.isReverted() && !seat.isLogCut();
  }

  private void announce(Gathered<S> gathered, RestoreReport report, InternalCaller caller) {
    String event =
        "was restored from version %s, with the copies of %s%s. %s"
            .formatted(
                report.version(),
                report.nodes(),
                report.missingNodes().isEmpty() ? "" : " and without " + report.missingNodes(),
                report.isComplete() ? "No change is missing" : "Later changes are lost");
    log(event);
    audit(gathered, caller, event, /* isDone= */ true);
  }

  private void log(String event) {
    if (!event.equals(lastLogged)) {
      lastLogged = event;
      LOG.warn("{} {}", subject.name(), event);
    }
  }

  private static RefusedException refused(String message) {
    return Refusal.of(RefusalCode.INVALID_REQUEST, message).asException();
  }

  private static RefusedException later(String message) {
    return Refusal.later(RefusalCode.NOT_READY, message, RETRY_DELAY).asException();
  }
}
