package dev.isochrone.zone.transaction.recovery;

import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Learns and spreads the verdicts of transactions without their coordinators, also when a region is
 * silent or failed over. Thread-safe; never blocks.
 *
 * <p>A partition needs the verdict if it has a <b>prepare</b>, a transaction's writes to its own
 * rows, or an <b>intent</b>: the writes to another region, kept in case this region becomes the
 * heir.
 *
 * <p>The <b>primary</b> is the participant that commits first, and keeps the <b>verdict</b>. A
 * commit over regions is final only once the <b>deputy</b>, a participant in another region, has
 * logged it too. If one of the two is silent or <b>lost</b> (gone, or failed over), the global
 * directory decides through {@link Appeals}: the primary proposes to commit, and any other
 * partition proposes to abort, unless the deputy has committed. The first proposal becomes the
 * <b>ruling</b>. Before a proposal, the primary or deputy logs a <b>promise</b> to leave the
 * outcome to the directory. Transactions from below format level 5 can't appeal, so there the
 * survivor decides alone.
 */
public record Verdicts(Calls calls, Appeals appeals) {
  private static final Duration CALL_MAX = Duration.ofSeconds(2);
  private static final Step<Reply> ABORTED = Step.done(new Reply.Aborted());

  /**
   * Learns the verdict for a prepare or an intent. Answers as {@link Call.Inquire} does: {@code
   * Done} if the transaction has committed, {@code Aborted}, or {@code Waiting} while it is
   * undecided.
   *
   * <p>While the primary is not lost, this asks the primary. If the primary is overdue, and the
   * transaction can appeal and its deputy is not lost, it appeals first, and asks the primary only
   * if the appeal is refused. If the primary is lost, it appeals at once.
   *
   * <p>An appeal names a home version, and the directory ignores the appeal if it was restored
   * since that version, because it may have forgotten a ruling. An appeal for mere silence names
   * the transaction's own version, so it decides no transaction from before a restore. An appeal
   * for a lost partition names the present version, so it also decides those transactions.
   *
   * @param isOverdue whether the primary has been silent for long enough to appeal
   */
  Step<Reply> ask(OriginPartition asker, TransactionCommand.Part part, boolean isOverdue) {
    Routes routes = calls.routes();
    Deciders deciders = part.deciders();
    // The successor of a partition is the partition itself, or the one into which it has merged.
    OriginPartition primary = routes.successor(deciders.primary());
    Optional<OriginPartition> deputy =
        deciders.deputy().map(routes::successor).filter(each -> !isLost(routes, each, deciders));
    if (!isLost(routes, primary, deciders)) {
      Call inquire = new Call.Inquire(part.id(), 0);
      return isOverdue && deciders.canAppeal() && deputy.isPresent()
          ? appealAt(deputy, part, deciders.homeVersion()).orElse(any -> send(primary, inquire))
          : send(primary, inquire);
    } else if (deciders.canAppeal()) {
      return appealAt(deputy, part, routes.homeVersion());
    }
    // The primary is lost, and the transaction can't appeal. The deputy decides: it aborts if it is
    // itself the asker and is still only prepared. Without a deputy that could have committed, the
    // transaction aborts too. Other askers follow the deputy. It answers only once its log has
    // frozen the present home version, so that no PREPARE can arrive after its answer.
    boolean isDeputy =
        deciders.deputy().equals(Optional.of(asker)) && part instanceof TransactionCommand.Prepare;
    return isDeputy || deputy.isEmpty()
        ? ABORTED
        : send(deputy.get(), new Call.Inquire(part.id(), routes.homeVersion()));
  }

  /**
   * Has the deputy promise not to commit, and then proposes to abort. If the deputy has already
   * committed, that is the verdict. Without a deputy, which is then lost, it proposes at once.
   */
  private Step<Reply> appealAt(
      Optional<OriginPartition> deputy, TransactionCommand.Part part, int homeVersion) {
    Supplier<Step<Optional<Reply>>> promise =
        () ->
            deputy
                .map(each -> promise(each, part.id(), part.deciders()))
                .orElse(ABORTED)
                .map(reply -> Optional.of(reply).filter(Reply.Done.class::isInstance));
    return appeals.run(new Appeals.Appeal(part.id(), Ruling.ABORT, homeVersion, promise));
  }

  private Step<Reply> promise(OriginPartition decider, TransactionId id, Deciders deciders) {
    return send(decider, new Call.Conclude(new TransactionCommand.Promise(id, deciders)));
  }

  /**
   * Takes a primary's commit to its deputy, and returns the verdict. If the deputy is lost, the
   * primary appeals for a commit instead. If the deputy is only overdue, the primary appeals first,
   * and turns to the deputy if the appeal is refused. The appeals name their home versions as in
   * {@code ask}.
   *
   * @param isOverdue whether the deputy has been silent for long enough to appeal
   */
  Step<Reply> confirm(OpenTransactions.Verdict ofPrimary, boolean isOverdue) {
    Routes routes = calls.routes();
    Deciders deciders = ofPrimary.command().deciders();
    OriginPartition deputy = routes.successor(deciders.deputy().orElseThrow());
    Ruling commit = new Ruling(ofPrimary.committedAt());
    if (deciders.canAppeal()) {
      if (isLost(routes, deputy, deciders)) {
        return appeal(ofPrimary, commit, routes.homeVersion());
      }
      return isOverdue
          ? appeal(ofPrimary, commit, deciders.homeVersion())
              .orElse(any -> commitAt(deputy, ofPrimary))
          : commitAt(deputy, ofPrimary);
    }
    // Without appeals, the primary commits alone if the deputy is lost. Only one of the two may go
    // on alone, so a primary whose own region is failed over does not: the deputy may have aborted
    // meanwhile. That primary needs the deputy's answer, and aborts if the deputy is gone.
    if (routes.isFailedOverAfter(deciders.primary().origin(), deciders.homeVersion())) {
      return routes.isGone(deputy) ? ABORTED : commitAt(deputy, ofPrimary);
    }
    return isLost(routes, deputy, deciders)
        ? Step.done(new Reply.Done(ofPrimary.committedAt()))
        : commitAt(deputy, ofPrimary);
  }

  private Step<Reply> commitAt(OriginPartition deputy, OpenTransactions.Verdict ofPrimary) {
    return send(deputy, new Call.Conclude(ofPrimary.command().forDeputy(ofPrimary.committedAt())))
        .then(reply -> {
          if (reply instanceof Reply.Done) {
            return Step.done(new Reply.Done(ofPrimary.committedAt()));
          }
          // The deputy will never commit, but an earlier ruling to commit would still win.
          return ofPrimary.command().deciders().canAppeal()
              ? appeal(ofPrimary, Ruling.ABORT, calls.routes().homeVersion())
              : ABORTED;
        });
  }

  /**
   * Appeals for the primary. Logging its promise also shows whether another leader has ended the
   * transaction meanwhile, in which case no ruling is needed. The primary answers the promise with
   * {@code Waiting} while it is still prepared, and any other answer is the verdict.
   */
  private Step<Reply> appeal(OpenTransactions.Verdict ofPrimary, Ruling wanted, int homeVersion) {
    TransactionId id = ofPrimary.command().id();
    Deciders deciders = ofPrimary.command().deciders();
    Supplier<Step<Optional<Reply>>> promise =
        () ->
            promise(deciders.primary(), id, deciders)
                .map(own -> Optional.of(own).filter(any -> !(own instanceof Reply.Waiting)));
    return appeals.run(new Appeals.Appeal(id, wanted, homeVersion, promise));
  }

  /**
   * Drops the ruling and releases the promise, if the primary has ended the transaction or is gone.
   * Until then the primary could appeal again, and must get the same ruling. A primary that keeps
   * nothing of a transaction answers {@code Aborted}, also if it has committed it and then
   * forgotten the verdict. So here that answer only means "ended".
   */
  Step<?> releaseIfEnded(OriginPartition own, TransactionCommand.Promise promise) {
    Routes routes = calls.routes();
    OriginPartition primary = routes.successor(promise.deciders().primary());
    if (!routes.versions().openCuts().isEmpty()) {
      return Step.OK; // An heir may have yet to ask.
    }
    Call release = new Call.Conclude(new TransactionCommand.Release(promise.id()));
    return (routes.isGone(primary) ? ABORTED : send(primary, new Call.Inquire(promise.id(), 0)))
        .then(verdict ->
            verdict instanceof Reply.Aborted
                ? appeals.drop(promise.id()).then(any -> send(own, release))
                : Step.done(verdict));
  }

  /**
   * Tells the other participants of a commit. Ends when no participant and no heir can need the
   * verdict any more.
   */
  Step<?> spread(OriginPartition own, OpenTransactions.Verdict verdict) {
    Routes routes = calls.routes();
    TransactionCommand.Commit commit = verdict.command();
    Deciders deciders = commit.deciders();
    // `hasAllIntents` says that heirs could complete all writes. Otherwise some rows have no
    // intent, and may stay with their failed region, which writes them when it returns. Then the
    // verdict must also reach the participants that are failed over, and only those that are gone
    // are skipped.
    boolean awaitsReturn = deciders.deputy().isPresent() && !commit.hasAllIntents();
    Call decide =
        new Call.Conclude(
            new TransactionCommand.Decide(commit.id(), Optional.of(verdict.committedAt())));
    Step<?> followed =
        Step.all(
            commit.others().stream()
                .filter(other ->
                    awaitsReturn ? !routes.isGone(other) : !isLost(routes, other, deciders))
                .map(other -> send(other, decide)));
    return deciders.deputy().isEmpty()
        ? followed
        : followed.then(any ->
            Step.all(
                Stream.concat(Stream.of(own), commit.others().stream())
                    .map(OriginPartition::origin)
                    .distinct()
                    .map(region -> awaitSafe(routes, region, verdict))));
  }

  /**
   * Waits until the region's standbys or heirs have the transaction's writes for good. If the
   * region was failed over after the transaction was routed, that is so once the failover's cut has
   * ended. Before that, the heirs may still revert writes, and this step is refused. A region that
   * is leaving or has left has no partition to ask, and counts as safe.
   */
  private Step<Reply> awaitSafe(Routes routes, Origin region, OpenTransactions.Verdict verdict) {
    Step<Reply> safe = Step.done(new Reply.Done(verdict.committedAt()));
    if (routes.isFailedOverAfter(region, verdict.command().deciders().homeVersion())) {
      return routes.hasOpenCut(region) ? Step.refused(HomeRefusals.REVERTING) : safe;
    }
    return routes
        .anyPartition(region)
        .map(partition -> send(partition, new Call.AwaitStandbys(verdict.committedAt())))
        .orElse(safe);
  }

  /**
   * Whether a partition is gone, or its region was failed over after the transaction was routed.
   * The partitions of a failed region don't count each other as lost.
   */
  private boolean isLost(Routes routes, OriginPartition partition, Deciders deciders) {
    return routes.isGone(partition)
        || (!calls.isLocal(partition.origin())
            && routes.isFailedOverAfter(partition.origin(), deciders.homeVersion()));
  }

  Step<Reply> send(OriginPartition to, Call call) {
    String need = "it needs " + calls.routes().describe(to) + ": ";
    return calls
        .toLeader(to, call, calls.in(CALL_MAX))
        .mapRefusal(refusal -> Refusal.of(refusal.code(), need + refusal.message()));
  }
}
