package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.rows.JointWrite;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.write.ReplicatedWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The commit of one transaction that has written or locked. The overview of {@link
 * dev.isochrone.zone.transaction} explains why these steps are safe. Never blocks.
 *
 * <p>The <b>primary</b> is the participant whose log decides the commit. A commit over regions also
 * has a <b>deputy</b>, a participant in another region that logs the decision too. It also leaves
 * each region's writes with that region's standby as an <b>intent</b>, so that a failover can't
 * tear it. The caller can <b>waive</b> the standbys, and with them the deputy.
 *
 * <p>A small commit without scanned ranges takes one log entry: a WRITE in one partition, or a
 * JOINT WRITE in several partitions of one log. Everything else takes two phases, and so does a
 * JOINT WRITE that turned out to have no effect:
 *
 * <pre>
 *   step                      if it fails
 *   PREPARE at the primary    nothing is prepared: route it again
 *   other PREPAREs; INTENTs   abort
 *   COMMIT at the primary     repeat; then the outcome is unknown
 *   COMMIT at the deputy (1)  repeat; then the outcome is unknown
 *   DECIDE at the rest        repeat; then the transaction is committed, but not applied
 *   FORGET                    recovery repeats it; with a deputy, only recovery sends it
 *
 *   (1) like the intents, only over regions and without a waiver. Then each PREPARE first waits
 *       for its region's standbys, and the deputy sends the DECIDEs of its own region
 * </pre>
 *
 * <p>When COMMIT applies, all reads are current and locked. That moment orders the transaction. The
 * caller gets its answer only when all participants have the writes, so stated stalenesses and
 * session tokens hold.
 *
 * @param id names this attempt. If it differs from the owner of the locks, an abort keeps them
 * @param isWorthRepeating whether to begin again after a refusal without effect
 */
record Commit(
    TransactionId id,
    Calls calls,
    RoundTrips trips,
    HeldLocks locks,
    WriteSessions sessions,
    Survival survival,
    boolean waivesStandbys,
    Predicate<Refusal> isWorthRepeating,
    TimeLimit deadline) {
  /**
   * How long a refused prepare is repeated. The other prepares hold locks meanwhile, and may hold
   * up a split.
   */
  private static final Duration PREPARE_WAIT = Duration.ofMillis(300);

  /**
   * How long a participant may take to answer one part of its prepare. So however large the commit
   * is, a silent partition keeps the other participants prepared only this long.
   */
  private static final Duration PART_MAX = Duration.ofSeconds(10);

  private static final Refusal ABORTED =
      Refusals.conflict(
          "a partition aborted the transaction, because it did not reach the coordinator or met a failover");

  /**
   * A commit whose rows are written.
   *
   * @param time the commit time
   * @param stamps by participant, the time of the command that wrote its rows
   */
  private record Applied(
      CommitPlan plan, HlcTimestamp time, Map<OriginPartition, HlcTimestamp> stamps) {}

  /**
   * Commits, and then waits for the write concern. If a written table has {@code survive =
   * 'region'}, it also waits until no failover would lose the commit.
   */
  Step<Transaction.Committed> run(
      Reads reads, WriteBuffer writes, TransactionMemory memory, WriteConcern concern) {
    return calls
        .repeatUnlessAway(
            isWorthRepeating,
            deadline,
            () -> memory.committing(reads, writes, () -> attempt(reads, writes, concern)))
        .mapRefusal(refusal -> isOutdated(refusal) ? Refusals.CHANGED : refusal)
        .then(applied ->
            replicate(applied, concern)
                .then(done -> survival.await(applied.plan(), applied.stamps()).map(any -> done)));
  }

  /**
   * Plans the commit by the present directory, and runs it once. Ends with a transient refusal only
   * if its first call had no effect, so that another attempt is safe.
   */
  private Step<Applied> attempt(Reads reads, WriteBuffer writes, WriteConcern concern)
      throws RefusedException {
    Routes routes = calls.routes();
    writes.schemas().check(routes);
    for (TableSpec closed : writes.closedTables(routes.directory())) {
      Checks.require(closed.checkWritable());
    }
    reads.parents().checkChildren(routes);
    CommitPlan plan =
        CommitPlan.of(routes, reads, writes, calls::isLocal, waivesStandbys, calls::isOn);
    checkConcern(routes, plan, concern);
    for (Map.Entry<OriginPartition, CommitPlan.Share> share : plan.shares().entrySet()) {
      requireReachable(routes, share.getKey(), "a home", share.getValue().mutations());
    }
    for (Map.Entry<OriginPartition, List<Mutation>> intent : plan.standbys().entrySet()) {
      requireReachable(routes, intent.getKey(), "a standby", intent.getValue());
    }
    plan.shares().keySet().forEach(locks::add);
    Step<HlcTimestamp> safe =
        waivesStandbys || writes.isEmpty()
            ? Step.done(HlcTimestamp.MIN)
            : awaitStandbys(routes, plan, reads);
    return safe.then(awaited -> {
      Step.Start<Applied> twoPhases = () -> inTwoPhases(plan, reads.latest(), awaited);
      // The lease of a table or advisory lock is checked between the two phases, when all rows are
      // locked by their prepares. A check before a single write would not do: the process could
      // pause after the check, and send the write when the lease has run out.
      if (locks.needsLease()) {
        return twoPhases.run();
      } else if (plan.isOnePhase()) {
        return inOnePhase(plan, reads.latest());
      }
      return plan.isJoint(routes) && calls.isOn(FormatFeature.JOINT_WRITES)
          ? jointly(plan, reads.latest(), twoPhases)
          : twoPhases.run();
    });
  }

  /** Refuses a commit that needs a region which is away, before it waits or prepares elsewhere. */
  private void requireReachable(
      Routes routes, OriginPartition partition, String role, List<Mutation> rows)
      throws RefusedException {
    Optional<Refusal> away = calls.checkAway(partition.origin());
    if (away.isPresent()) {
      String what =
          rows.isEmpty()
              ? " of rows that it has scanned"
              : " of " + routes.table(rows.get(0).key().tableId()).visibleName();
      throw AwayRefusals.naming("the commit needs " + role + what, away.get()).asException();
    }
  }

  /**
   * Makes sure that no failover can keep this commit while it reverts what the transaction has
   * read. A read is safe once the standbys of its region have the versions that it has seen.
   *
   * <ul>
   *   <li>For regions that were read but take no part in the commit, this method waits for their
   *       standbys.
   *   <li>A commit within one region needs no wait there. It gets a later time than its reads, so a
   *       cut that keeps it keeps them too.
   *   <li>In a commit over regions, each prepare waits at its own region's standbys. Before the
   *       format level allows such prepares, this method waits for those standbys too.
   * </ul>
   *
   * @return the time for which each prepare must wait; MIN if none
   */
  private Step<HlcTimestamp> awaitStandbys(Routes routes, CommitPlan plan, Reads reads)
      throws RefusedException {
    Set<Origin> regions = plan.regions();
    HlcTimestamp read = regions.size() == 1 ? HlcTimestamp.MIN : reads.latest();
    Step<?> others = reads.sources().awaitSafe(routes, regions, deadline);
    if (read.equals(HlcTimestamp.MIN) || calls.isOn(FormatFeature.SHORT_COMMITS)) {
      return others.map(any -> read);
    }
    return others
        .then(any ->
            reads.sources().awaitStandbys(routes, Maps.toMap(regions, each -> read), deadline))
        .map(any -> HlcTimestamp.MIN);
  }

  private static void checkConcern(Routes routes, CommitPlan plan, WriteConcern concern)
      throws RefusedException {
    if (!concern.equals(WriteConcern.HOME)) {
      for (CommitPlan.Share share : plan.shares().values()) {
        for (Mutation sample : share.samples()) {
          LocatedRow row = routes.locate(sample.key());
          Checks.require(
              ReplicatedWrites.checkConcern(
                  routes.directory(), row.table(), row.home().region(), concern));
        }
      }
    }
  }

  /**
   * Commits with one write in the only participant. The partition remembers the result under the
   * write session's sequence, so the write can be repeated. Giving the session back lets the
   * partition forget that result, so a session whose outcome stays unknown is never given back.
   *
   * @param read the latest time of the transaction's reads; the write gets a later one
   */
  private Step<Applied> inOnePhase(CommitPlan plan, HlcTimestamp read) {
    SessionSequence session = sessions.take();
    RowCommand.Write write =
        new RowCommand.Write(Optional.of(session), plan.share(plan.primary()).mutations());
    HlcTimestamp after = calls.isOn(FormatFeature.WRITES_AFTER_READS) ? read : HlcTimestamp.MIN;
    Call.Write call = new Call.Write(locks.owner(), write, /* isRepeated= */ false, after);
    return trips
        .send(plan.primary(), call, calls.attempt(deadline))
        .orElse(refusal -> {
          if (refusal.kind() == RefusalKind.UNKNOWN) {
            return repeatWrite(plan.primary(), call, refusal);
          }
          sessions.giveBack(session);
          return Step.refused(refusal);
        })
        .map(reply -> {
          sessions.giveBack(session);
          locks.remove(plan.primary());
          return new Applied(plan, timeOf(reply), Map.of(plan.primary(), timeOf(reply)));
        });
  }

  /**
   * Repeats a write whose outcome is unknown. The partition remembers only two results of a write
   * session: that it has written, and that a condition has failed. So these two answers hold for
   * the first attempt too. Any other refusal says nothing about the first attempt, and the outcome
   * stays unknown.
   */
  private Step<Reply> repeatWrite(OriginPartition partition, Call.Write write, Refusal unknown) {
    return insist(partition, write.repeated())
        .mapRefusal(refusal -> isOutdated(refusal) ? refusal : unknown);
  }

  /**
   * Commits in one entry of the participants' shared log, or runs {@code otherwise} if that had no
   * effect.
   */
  private Step<Applied> jointly(CommitPlan plan, HlcTimestamp read, Step.Start<Applied> otherwise) {
    SessionSequence session = sessions.take();
    JointWrite write = plan.jointWrite(id, session);
    return trips
        .send(plan.primary(), new Call.Joint(locks.owner(), write, read), calls.attempt(deadline))
        .orElse(refusal -> {
          if (refusal.kind() == RefusalKind.UNKNOWN) {
            return probe(plan, write, refusal);
          }
          sessions.giveBack(session);
          return Step.refused(refusal);
        })
        .then(reply -> {
          sessions.giveBack(session);
          if (reply instanceof Reply.Aborted) {
            return otherwise.run();
          }
          Set<OriginPartition> all = plan.shares().keySet();
          all.forEach(locks::remove);
          return Step.done(new Applied(plan, timeOf(reply), Maps.toMap(all, any -> timeOf(reply))));
        });
  }

  /**
   * Finds out whether a JOINT WRITE without an answer was applied. If it was not, the probe's
   * condition fails, and the write can never be applied later.
   */
  private Step<Reply> probe(CommitPlan plan, JointWrite write, Refusal unknown) {
    var probe =
        new Call.Write(locks.owner(), write.probe(), /* isRepeated= */ true, HlcTimestamp.MIN);
    return repeatWrite(plan.primary(), probe, unknown)
        .orElse(refusal ->
            isOutdated(refusal) ? Step.done(new Reply.Aborted()) : Step.refused(refusal));
  }

  /**
   * Prepares at the primary, then everywhere else, and then commits. A large prepare is sent as
   * several calls, its <b>parts</b>. The primary's first part goes ahead of all others.
   *
   * @param read the latest time of the transaction's reads
   * @param awaited the result of {@code awaitStandbys}
   */
  private Step<Applied> inTwoPhases(CommitPlan plan, HlcTimestamp read, HlcTimestamp awaited) {
    List<Call.Prepare> parts = plan.prepares(id, locks.owner(), plan.primary(), awaited);
    // After a transient refusal nothing is prepared, so the caller may plan again. After any other,
    // the primary may have prepared, and is told to abort.
    return trips
        .send(plan.primary(), parts.get(0), deadline)
        .orElse(refusal ->
            Refusals.isTransient(refusal)
                ? Step.refused(refusal)
                : abort(List.of(plan.primary()), refusal))
        .then(first -> prepareRest(plan, parts.subList(1, parts.size()), timeOf(first), awaited))
        .then(prepared -> commit(plan, parts.size(), prepared.max(read)));
  }

  /**
   * Sends the remaining prepares and the intents in parallel, and aborts if one fails. Returns the
   * latest time of all prepares. The times of the intents don't count, so each stands in with
   * {@code first}, the time of the primary's first part.
   */
  private Step<HlcTimestamp> prepareRest(
      CommitPlan plan, List<Call.Prepare> ofPrimary, HlcTimestamp first, HlcTimestamp awaited) {
    Stream<Step<HlcTimestamp>> primary =
        Stream.of(plan.primary()).map(partition -> prepare(plan, partition, ofPrimary));
    Stream<Step<HlcTimestamp>> others =
        plan.others().stream()
            .map(other -> prepare(plan, other, plan.prepares(id, locks.owner(), other, awaited)));
    Stream<Step<HlcTimestamp>> standbys =
        plan.intents(id).entrySet().stream()
            .map(intents -> prepare(plan, intents.getKey(), intents.getValue()).map(any -> first));
    return trips
        .together(Streams.concat(primary, others, standbys))
        .orElse(refusal -> abort(plan.shares().keySet(), refusal))
        .map(times -> times.stream().reduce(first, HlcTimestamp::max));
  }

  /** Sends the parts of a participant one after another, and returns the time of the last. */
  private Step<HlcTimestamp> prepare(
      CommitPlan plan, OriginPartition partition, List<? extends Call> parts) {
    Step<HlcTimestamp> previous = Step.done(HlcTimestamp.MIN);
    for (Call part : parts) {
      previous = previous.then(any -> sendPart(plan, partition, part)).map(Commit::timeOf);
    }
    return previous;
  }

  private Step<Reply> sendPart(CommitPlan plan, OriginPartition to, Call part) {
    TimeLimit answerBy =
        deadline.remainingNanos() < PART_MAX.toNanos() ? deadline : calls.in(PART_MAX);
    return calls.repeat(
        refusal -> Refusals.isTransient(refusal) && !needsNewPlan(plan, refusal),
        calls.in(PREPARE_WAIT),
        () -> trips.send(to, part, answerBy));
  }

  /**
   * Whether repeating a refused part is useless. A part names the home version of its plan, so
   * every repetition is refused once homes have changed.
   */
  private boolean needsNewPlan(CommitPlan plan, Refusal refusal) {
    return Refusals.isOfOtherVersion(refusal)
        && calls.routes().homeVersion() > plan.deciders().homeVersion();
  }

  /** Repeats a call only while it certainly had no effect. */
  private Step<Reply> send(OriginPartition to, Call call) {
    return calls.repeat(Refusals::isTransient, deadline, () -> trips.send(to, call, deadline));
  }

  /** No COMMIT was sent, so the transaction certainly has no effect. */
  private <T> Step<T> abort(Collection<OriginPartition> participants, Refusal cause) {
    participants.forEach(
        partition -> calls.tell(partition, new Call.Conclude(TransactionCommand.Decide.abort(id))));
    return Step.refused(
        Refusals.isTransientOrUnknown(cause)
            ? Refusals.asConflict("a partition did not prepare the commit: ", cause)
            : cause);
  }

  private Step<Applied> commit(CommitPlan plan, int parts, HlcTimestamp prepared) {
    Optional<Refusal> expired = locks.checkLease();
    if (expired.isPresent()) {
      return abort(plan.shares().keySet(), expired.get());
    }
    TransactionCommand.Commit commit = plan.commit(id, parts, prepared);
    Optional<OriginPartition> deputy = plan.deciders().deputy();
    return commitAt(plan, plan.primary(), conclude(commit))
        .map(Commit::timeOf)
        .then(time ->
            deputy.isEmpty()
                ? decide(plan, time, List.of(plan.primary()), time)
                : commitAtDeputy(plan, deputy.get(), commit.forDeputy(time)));
  }

  /**
   * Logs the commit at the deputy, and then decides everywhere else. If the deputy's region has
   * further participants, the deputy is asked to send their DECIDEs itself, which saves a round
   * trip between regions. The reply {@code Decided} says that it has. After any other reply, only
   * the deputy has written its rows.
   */
  private Step<Applied> commitAtDeputy(
      CommitPlan plan, OriginPartition deputy, TransactionCommand.Commit commit) {
    List<OriginPartition> region = plan.in(deputy.origin());
    Call call =
        (region.size() > 1 && calls.isOn(FormatFeature.SHORT_COMMITS))
            ? new Call.Delegate(commit, locks.owner())
            : conclude(commit);
    return commitAt(plan, deputy, call)
        .then(reply ->
            reply instanceof Reply.Decided all
                ? decide(plan, commit.after(), region, all.at())
                : decide(plan, commit.after(), List.of(deputy), timeOf(reply)));
  }

  /** Refused unless the decider has committed. */
  private Step<Reply> commitAt(CommitPlan plan, OriginPartition decider, Call commit) {
    return insist(decider, commit)
        .mapRefusal(refusal -> unknown(refusal.message()))
        .then(verdict -> {
          if (verdict instanceof Reply.Done || verdict instanceof Reply.Decided) {
            return Step.done(verdict);
          }
          // An abort proves nothing if the decider's region was failed over since the plan was
          // made. Its heir may have completed the transaction, and the verdict may since be
          // forgotten. The failed region then answers with an abort, although the transaction has
          // committed. So the outcome is unknown.
          boolean isFailedOver =
              calls.routes().isFailedOverAfter(decider.origin(), plan.deciders().homeVersion());
          return verdict instanceof Reply.Aborted && !isFailedOver
              ? abort(plan.others(), ABORTED)
              : Step.refused(unknown("the transaction has ended there"));
        });
  }

  /** Sends DECIDE to all participants, except those that have already written their rows. */
  private Step<Applied> decide(
      CommitPlan plan, HlcTimestamp time, List<OriginPartition> written, HlcTimestamp writtenAt) {
    Call decide = conclude(new TransactionCommand.Decide(id, Optional.of(time)));
    List<OriginPartition> all = List.copyOf(plan.shares().keySet());
    Step<Reply> done = Step.done(new Reply.Done(writtenAt));
    return trips
        .together(all.stream().map(each -> written.contains(each) ? done : insist(each, decide)))
        .mapRefusal(refusal -> notApplied(refusal.message()))
        .then(replies -> finish(plan, time, all, replies));
  }

  /**
   * Ends a commit whose participants have all answered their DECIDE. It fails as committed but not
   * applied unless each has confirmed its writes. The primary keeps the verdict for the other
   * participants, and may now forget it. With a deputy, that is left to recovery.
   */
  private Step<Applied> finish(
      CommitPlan plan, HlcTimestamp time, List<OriginPartition> all, List<Reply> decisions) {
    if (all.size() > 1 && plan.deciders().deputy().isEmpty()) {
      calls.tell(plan.primary(), new Call.Conclude(new TransactionCommand.Forget(id)));
    }
    Map<OriginPartition, HlcTimestamp> stamps = new TreeMap<>();
    for (int i = 0; i < all.size(); i++) {
      if (!(decisions.get(i) instanceof Reply.Done done)) {
        String other = calls.routes().describe(all.get(i));
        return Step.refused(notApplied(other + " has restarted, or met a failover"));
      }
      stamps.put(all.get(i), done.at());
    }
    stamps.keySet().forEach(locks::remove);
    return Step.done(new Applied(plan, time, stamps));
  }

  /**
   * Wraps a command into a call. The call names the owner of the locks only if that differs from
   * this attempt's id.
   */
  private Call conclude(TransactionCommand command) {
    return new Call.Conclude(
        command, Optional.of(locks.owner()).filter(owner -> !owner.equals(id)));
  }

  /** Repeats a call that takes effect once, however often it arrives. */
  private Step<Reply> insist(OriginPartition to, Call call) {
    return calls.repeat(
        Refusals::isTransientOrUnknown,
        deadline,
        () -> trips.send(to, call, calls.attempt(deadline)));
  }

  /**
   * Waits until the written rows meet the write concern, which it checks by one row of each table
   * in each participant.
   */
  private Step<Transaction.Committed> replicate(Applied applied, WriteConcern concern) {
    List<Version> versions = new ArrayList<>();
    List<RoundTrips.Request> waits = new ArrayList<>();
    for (Map.Entry<OriginPartition, HlcTimestamp> written : applied.stamps().entrySet()) {
      CommitPlan.Share share = applied.plan().share(written.getKey());
      Version version =
          new Version(share.homeEpoch(), new Stamp(written.getValue(), written.getKey().origin()));
      versions.add(version);
      if (!concern.equals(WriteConcern.HOME)) {
        for (Mutation sample : share.samples()) {
          waits.add(
              new RoundTrips.Request(
                  written.getKey(), new Call.Replicate(sample.key(), version, concern)));
        }
      }
    }
    return trips
        .together(waits.stream().map(each -> send(each.to(), each.call())))
        .mapRefusal(Commit::unconfirmed)
        .map(any -> new Transaction.Committed(applied.time(), versions));
  }

  /**
   * Whether a row has changed since the transaction read it. The versions that were read are the
   * conditions of the commit.
   */
  private static boolean isOutdated(Refusal refusal) {
    return refusal.code() == RefusalCode.CONDITION_FAILED;
  }

  private static HlcTimestamp timeOf(Reply done) {
    return ((Reply.Done) done).at();
  }

  private static Refusal unknown(String cause) {
    return Refusal.of(
        RefusalCode.OUTCOME_UNKNOWN,
        "the partition that decides did not confirm the commit: " + cause);
  }

  private static Refusal unconfirmed(Refusal cause) {
    return cause.kind() == RefusalKind.UNKNOWN
        ? cause
        : Refusal.of(
            RefusalCode.TOO_FEW_REGIONS,
            "the transaction is committed, but its write concern is not confirmed: "
                + cause.message());
  }

  private static Refusal notApplied(String cause) {
    return Refusal.of(
        RefusalCode.COMMITTED_NOT_APPLIED,
        "the transaction is committed, but not all its writes are confirmed: " + cause);
  }
}
