package dev.isochrone.zone.transaction.recovery;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.zone.partition.transaction.OpenTransactions;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.OpenTransaction;
import dev.isochrone.zone.transaction.protocol.OpenTransaction.State;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.write.LockQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ends the transactions that their coordinators have abandoned on this node, for example by a
 * crash.
 *
 * <p>A two-phase commit leaves records in the partitions that take part. A <b>prepare</b> keeps a
 * partition's share of the writes until the outcome is known. The <b>primary</b> is the participant
 * that keeps the <b>verdict</b>, the record that a transaction has committed. Over regions, the
 * <b>deputy</b> in another region keeps it too, and standbys keep the writes as <b>intents</b>. A
 * <b>hold</b> is a prepare that keeps writers from an empty table until the next freeze.
 *
 * <p>If a primary or deputy is silent for ten seconds, {@link Verdicts} <b>appeals</b>: it asks the
 * global directory for a <b>ruling</b> on the transaction. A primary or deputy logs a
 * <b>promise</b> before it appeals, and a deputy with a promise ignores a later COMMIT.
 *
 * <p>Every half second, this class checks each lock and record that has lasted so long:
 *
 * <pre>
 *   what                       asks             then
 *   a lock                     the coordinator  releases it if that is silent, or has ended it
 *   a prepare at the primary   the coordinator  aborts it in the same cases, and after a minute
 *   the same with a verdict    the deputy       follows its answer
 *   any other prepare          the primary      follows the verdict
 *   a hold                     the directory    raises the home version after two seconds
 *   a verdict                  the others       forgets it once none can need it
 *   an intent                  the primary      forgets it once that knows no verdict
 *   a promise                  the primary      releases it in the same case
 * </pre>
 *
 * <p>Wrongly taking a coordinator for dead costs only the transaction, because the primary's log
 * orders the abort and the commit. Call {@link #tick} from one thread; it never blocks.
 */
public final class Recovery {
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);
  private static final Duration PREPARED_MAX = Duration.ofMinutes(1);

  /** Longer than an election or the restart of a node. */
  private static final Duration DOUBT_MAX = Duration.ofSeconds(10);

  private static final Duration CALL_MAX = Duration.ofSeconds(2);

  /**
   * The locks of a transaction on this node, or its records in a partition. Locks and promises have
   * the state OPEN.
   */
  private record Subject(TransactionId id, OptionalInt partition, State state) {}

  /** What is known of a subject since this node first saw it. */
  private final class Watch {
    /** After this, the primary aborts its prepare even if the coordinator still answers. */
    final TimeLimit preparedLimit = calls.in(PREPARED_MAX);

    final long begunNanos = preparedLimit.ticker().nanos();

    /** When the next attempt is due. */
    volatile TimeLimit next = calls.in(PAUSE);

    /**
     * After this, a silent coordinator counts as dead, and a hold as stuck. Each answer of the
     * coordinator restarts it.
     */
    volatile TimeLimit silenceLimit = calls.in(SILENCE_MAX);

    /** After this, an attempt may appeal. Each attempt that is not refused restarts it. */
    volatile TimeLimit doubtLimit = calls.in(DOUBT_MAX);

    volatile boolean isAsking;

    /** Why the last attempt failed; empty if it did not. */
    volatile String obstacle = "";

    void runIfDue(Function<Watch, Step<?>> step) {
      if (!isAsking && next.isExpired()) {
        isAsking = true;
        var _ = step.apply(this).future().whenComplete(this::onEnd);
      }
    }

    private void onEnd(@Nullable Outcome<?> outcome, @Nullable Throwable failure) {
      if (outcome instanceof Outcome.Refused<?> refused) {
        obstacle = refused.refusal().message();
      } else {
        obstacle = failure == null ? "" : Stalls.Cause.of(failure).text();
        doubtLimit = calls.in(DOUBT_MAX);
      }
      next = calls.in(PAUSE);
      isAsking = false;
    }

    Duration age() {
      return Duration.ofNanos(preparedLimit.ticker().nanos() - begunNanos);
    }

    OpenTransaction describe(Subject subject) {
      String reason = obstacle;
      return new OpenTransaction(
          subject.id(),
          age(),
          reason.isEmpty() ? subject.state() : State.IN_DOUBT,
          subject.partition(),
          reason);
    }
  }

  private final Calls calls;
  private final Verdicts verdicts;
  private final LocalNode self;
  private final LocalReplicas replicas;
  private final LockQueue locks;
  private final Map<Subject, Watch> watches = new ConcurrentHashMap<>();
  private final LongAdder settled = new LongAdder();

  public Recovery(Verdicts verdicts, LocalNode self, LocalReplicas replicas, LockQueue locks) {
    this.calls = verdicts.calls();
    this.verdicts = verdicts;
    this.self = self;
    this.replicas = replicas;
    this.locks = locks;
  }

  /** The prepares that recovery has ended. */
  public long settled() {
    return settled.sum();
  }

  /** The prepares and verdicts of this node's leaders, as of the last tick. */
  public Stream<OpenTransaction> list() {
    return watches.entrySet().stream()
        .filter(entry -> entry.getKey().state() != State.OPEN)
        .map(entry -> entry.getValue().describe(entry.getKey()));
  }

  /** The transactions that have had locks here for long, and have kept writers waiting. */
  public List<Stall> findBlockers(Directory directory) {
    List<Stall> blockers = new ArrayList<>();
    watches.forEach((subject, watch) -> {
      if (subject.partition().isEmpty() && watch.age().compareTo(Stalls.PATIENCE) >= 0) {
        locks
            .findBlockedTable(subject.id())
            .flatMap(directory::table)
            .ifPresent(table -> blockers.add(describe(subject.id(), table, watch.age())));
      }
    });
    return blockers;
  }

  private static Stall describe(TransactionId blocker, TableSpec table, Duration age) {
    return new Stall(
        blocker.toString(),
        "transaction %s holds locks that have kept writers of %s waiting"
            .formatted(blocker, table.label()),
        age,
        "let its client at %s commit or disconnect. In SQL, pg_blocking_pids finds its session, and pg_terminate_backend ends it, as does the console's page Activity. A transaction of gRPC is rolled back five minutes after its begin. 'isochrone transactions' lists who waits"
            .formatted(blocker.node()),
        /* isFailure= */ false);
  }

  public void tick() {
    Map<Subject, Function<Watch, Step<?>>> present = new LinkedHashMap<>();
    for (TransactionId id : locks.owners()) {
      present.put(new Subject(id, OptionalInt.empty(), State.OPEN), watch -> release(id, watch));
    }
    for (PartitionEntry partition : self.region().layout().partitions()) {
      replicas
          .findLeader(partition.id())
          .filter(leader -> !leader.transactions().isEmpty())
          .ifPresent(leader -> addRecords(partition.id(), leader.transactions(), present));
    }
    watches.keySet().retainAll(present.keySet());
    present.forEach(
        (subject, step) -> watches.computeIfAbsent(subject, any -> new Watch()).runIfDue(step));
  }

  /**
   * Chooses what to do about each record of a partition, as in the table of the class comment. A
   * transaction can have several records here, and its prepare comes first. Its verdict and its
   * promise get a step of their own only once it has no prepare, and its intent only if it has
   * neither a prepare nor a verdict.
   */
  private void addRecords(
      int partition, OpenTransactions open, Map<Subject, Function<Watch, Step<?>>> present) {
    OriginPartition own = new OriginPartition(self.region().origin(), partition);
    for (OpenTransactions.Prepared prepared : open.prepares()) {
      Subject subject = new Subject(prepared.id(), OptionalInt.of(partition), State.PREPARED);
      Optional<OpenTransactions.Verdict> verdict = open.unconfirmed(own, prepared.id());
      boolean hasPromised = open.hasPromise(prepared.id());
      present.put(
          subject,
          watch ->
              verdict.isPresent()
                  ? confirm(own, verdict.get(), watch)
                  : settle(own, prepared.command(), hasPromised, watch));
    }
    for (TransactionCommand.Intent intent : open.intents()) {
      Subject subject = new Subject(intent.id(), OptionalInt.of(partition), State.PREPARED);
      if (open.verdict(subject.id()).isEmpty()) {
        present.putIfAbsent(subject, watch -> dropIfEnded(own, intent, watch));
      }
    }
    for (OpenTransactions.Verdict verdict : open.verdicts()) {
      Subject subject =
          new Subject(verdict.command().id(), OptionalInt.of(partition), State.COMMITTED);
      if (open.prepares(subject.id()).isEmpty()) {
        present.put(
            subject, watch -> verdicts.spread(own, verdict).then(any -> forget(own, subject.id())));
      }
    }
    for (TransactionCommand.Promise promise : open.promises()) {
      if (open.prepares(promise.id()).isEmpty()) {
        present.put(
            new Subject(promise.id(), OptionalInt.of(partition), State.OPEN),
            watch -> verdicts.releaseIfEnded(own, promise));
      }
    }
  }

  private Step<?> release(TransactionId id, Watch watch) {
    return isAbandoned(id, watch)
        .then(yes -> yes ? Step.OK.always(() -> locks.release(id)) : Step.OK);
  }

  /** Whether the coordinator no longer knows the transaction, or has been silent for too long. */
  private Step<Boolean> isAbandoned(TransactionId id, Watch watch) {
    return calls
        .status(id, calls.in(CALL_MAX))
        .handle(
            reply -> {
              watch.silenceLimit = calls.in(SILENCE_MAX);
              return Step.done(reply instanceof Reply.Unknown);
            },
            unreachable -> Step.done(watch.silenceLimit.isExpired()));
  }

  /**
   * Tries to end a prepare. A hold waits for a later home version, the primary asks the
   * coordinator, and any other participant asks the primary. A deputy that has promised needs a
   * ruling, even if its primary answers again.
   */
  private Step<?> settle(
      OriginPartition own, TransactionCommand.Prepare prepare, boolean hasPromised, Watch watch) {
    TransactionId id = prepare.id();
    if (prepare.isHold()) {
      // A hold ends with the freeze of a later home version than its own. If none has come within
      // two seconds, the home version is raised for it.
      boolean isStuck =
          watch.silenceLimit.isExpired()
              && calls.routes().homeVersion() <= prepare.deciders().homeVersion();
      return isStuck ? calls.raiseHomeVersion(id) : Step.OK;
    } else if (!prepare.deciders().primary().equals(own)) {
      return verdicts
          .ask(own, prepare, hasPromised || watch.doubtLimit.isExpired())
          .then(verdict -> follow(own, id, verdict));
    }
    // This is the primary. Abort if a cut has opened since the prepare was routed, that is, at a
    // later home version. The cut waits for this verdict, and the coordinator may be waiting for
    // the failed region.
    if (calls.routes().versions().openCuts().stream()
        .anyMatch(cut -> cut.since() > prepare.deciders().homeVersion())) {
      return follow(own, id, new Reply.Aborted());
    }
    Reply open = new Reply.Waiting(List.of());
    return isAbandoned(id, watch)
        .map(yes -> yes || watch.preparedLimit.isExpired() ? new Reply.Aborted() : open)
        .then(verdict -> follow(own, id, verdict));
  }

  /**
   * Commits or aborts the partition's prepare, as the reply says. {@code Waiting} means that the
   * outcome is still open, and changes nothing.
   */
  private Step<Reply> follow(OriginPartition own, TransactionId id, Reply verdict) {
    if (verdict instanceof Reply.Waiting) {
      return Step.done(verdict);
    }
    Optional<HlcTimestamp> committedAt =
        verdict instanceof Reply.Done done ? Optional.of(done.at()) : Optional.empty();
    return verdicts
        .send(own, new Call.Conclude(new TransactionCommand.Decide(id, committedAt)))
        .then(reply -> Step.done(reply).always(settled::increment));
  }

  /**
   * Ends the prepare of a primary that has logged COMMIT, but writes its rows only once its deputy
   * has committed too. It asks for the deputy's answer, and follows it. For an abort it first
   * forgets the verdict, because a primary ignores an abort while it has a verdict.
   */
  private Step<?> confirm(OriginPartition own, OpenTransactions.Verdict ofPrimary, Watch watch) {
    TransactionId id = ofPrimary.command().id();
    return verdicts
        .confirm(ofPrimary, watch.doubtLimit.isExpired())
        .then(verdict ->
            verdict instanceof Reply.Aborted
                ? forget(own, id).then(any -> follow(own, id, verdict))
                : follow(own, id, verdict));
  }

  /**
   * Forgets an intent once its transaction has aborted, or its primary knows no verdict any more.
   * Both give the answer {@code Aborted}.
   */
  private Step<?> dropIfEnded(OriginPartition own, TransactionCommand.Intent intent, Watch watch) {
    return verdicts
        .ask(own, intent, watch.doubtLimit.isExpired())
        .then(verdict ->
            verdict instanceof Reply.Aborted ? forget(own, intent.id()) : Step.done(verdict));
  }

  private Step<Reply> forget(OriginPartition own, TransactionId id) {
    return verdicts.send(own, new Call.Conclude(new TransactionCommand.Forget(id)));
  }
}
