package dev.isochrone.zone.transaction;

import com.google.common.util.concurrent.AtomicLongMap;
import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.failover.CutAnswer;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.ClockRefusal;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The transactions of a node: it coordinates some, and its leaders take part in any. Thread-safe;
 * never blocks.
 */
public final class Transactions {
  /** The transactions that a node coordinates at once. */
  public static final int OPEN_MAX = 4_096;

  /** Small transactions always have room. A large one of SQL needs them, as for its sequences. */
  private static final long SMALL_BYTES_MAX = 8 << 10;

  private static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /** The network, timers and threads. No future completes exceptionally. */
  public interface Environment {
    /**
     * Sends a call to the leader of a partition, which is not this node. If a {@linkplain
     * Call#isLogged logged} call was sent and not answered, the refusal has the kind UNKNOWN, and
     * the call is not sent again.
     */
    CompletableFuture<Outcome<Reply>> toLeader(
        RegionEntry region, int partition, Call call, TimeLimit deadline);

    CompletableFuture<Outcome<Reply>> toNode(
        RegionEntry region, NodeEntry node, Call call, TimeLimit deadline);

    /** Completes after the pause. */
    CompletableFuture<?> after(Duration pause);

    /** Runs reads that may block on the disk. It may reject them. */
    Executor disk();

    /** Runs the pages of fragments. It may reject them. */
    default Executor fragments() {
      return disk();
    }

    default int fragmentThreads() {
      return 1;
    }
  }

  /** How a transaction has ended. */
  public enum Ending {
    COMMITTED,
    ROLLED_BACK,
    CONFLICT,
    DEADLOCK,
    EXPIRED,
    /** Its commit was refused for another reason, without effect. */
    REFUSED,
    UNKNOWN;

    static Ending of(Refusal refusal) {
      return switch (refusal.code()) {
        case TRANSACTION_CONFLICT -> CONFLICT;
        case DEADLOCK -> DEADLOCK;
        case OUTCOME_UNKNOWN -> UNKNOWN;
        case TOO_FEW_REGIONS, COMMITTED_NOT_APPLIED -> COMMITTED;
        default -> REFUSED;
      };
    }
  }

  private final Homes homes;
  private final HybridClock clock;
  private final long bytesMax;
  private final Calls calls;
  private final Participant participant;
  private final Fragments fragments;
  private final Recovery recovery;
  private final Cuts cuts;
  private final WriteSessions sessions;
  private final Map<TransactionId, Transaction> open = new ConcurrentHashMap<>();
  private final AtomicLongMap<Ending> endings = AtomicLongMap.create();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong latestSeen = new AtomicLong();

  /**
   * Starts no threads.
   *
   * @param random supplies the ids of write sessions
   * @param bytesMax a large transaction grows only while all others together use less memory
   */
  public Transactions(
      LocalNode self,
      Gateway gateway,
      LocalReplicas replicas,
      HybridClock clock,
      Environment environment,
      LongSupplier random,
      long bytesMax) {
    this.homes = new Homes(self, gateway);
    this.clock = clock;
    this.bytesMax = bytesMax;
    this.calls = new Calls(self, gateway, replicas, environment, this::answer);
    this.participant = new Participant(homes, replicas, environment);
    this.fragments = new Fragments(homes, replicas, calls, environment, bytesMax);
    this.recovery = new Recovery(calls, self, replicas, gateway.writes().locks());
    this.cuts = new Cuts(homes, replicas, new Verdicts(calls), environment);
    this.sessions = new WriteSessions(clock, random);
  }

  /** Begins a transaction. The caller must commit it or roll it back. */
  public Outcome<Transaction> begin(Transaction.Options options) {
    TickResult tick = clock.tick();
    if (tick instanceof TickResult.Stalled stalled) {
      return Outcome.refused(ClockRefusal.of(stalled));
    } else if (open.size() >= OPEN_MAX) {
      return Outcome.refused(
          Refusal.later(
              RefusalCode.OVERLOADED,
              "this node has " + OPEN_MAX + " open transactions",
              RETRY_AFTER));
    }
    TransactionId id =
        new TransactionId(
            ((TickResult.Issued) tick).reading().at(),
            homes.self().region().origin(),
            homes.self().node());
    Transaction transaction = new Transaction(this, id, options);
    open.put(id, transaction);
    return Outcome.done(transaction);
  }

  /**
   * Serves a call of another node to the leader of a partition, or to this node as a coordinator.
   */
  public CompletableFuture<Outcome<Reply>> serve(int partition, Call call, TimeLimit deadline) {
    return answer(partition, call, deadline).future();
  }

  /** Answers the controllers about an open cut, whose directory has this home version. */
  public CompletableFuture<Outcome<CutAnswer>> serve(int partition, Cut cut, int homeVersion) {
    return Step.run(() -> cuts.answer(partition, cut, homeVersion)).future();
  }

  /**
   * Adds rows to the hidden table of a load, with one transaction for each batch of a partition.
   * After a refusal, any of the batches may be written.
   *
   * @return the keys of the batches that were not written, because the table has one of them
   */
  public CompletableFuture<Outcome<List<StoredKey>>> load(
      Map<StoredKey, Document> rows, TimeLimit deadline) {
    return Step.run(
            () ->
                Step.all(
                    calls.routes().batches(new TreeSet<>(rows.keySet())).stream()
                        .map(batch -> Step.run(() -> load(batch.keys(), rows, deadline)))))
        .map(batches -> batches.stream().flatMap(List::stream).toList())
        .future();
  }

  private Step<List<StoredKey>> load(
      List<StoredKey> keys, Map<StoredKey, Document> rows, TimeLimit deadline)
      throws RefusedException {
    Transaction transaction =
        begin(new Transaction.Options(Optional.empty(), /* locksAll= */ false)).orThrow();
    return Step.run(
            () -> {
              transaction.insertAll(keys, rows);
              return new Step<>(transaction.commit(WriteConcern.HOME, deadline));
            })
        .always(transaction::rollBack)
        .handle(
            committed -> Step.done(List.of()),
            refusal -> refusal.equals(Refusals.CHANGED) ? Step.done(keys) : Step.refused(refusal));
  }

  private Step<Reply> answer(int partition, Call call, TimeLimit deadline) {
    if (call instanceof Call.Status status) {
      Transaction transaction = open.get(status.id());
      return Step.done(
          transaction == null ? new Reply.Unknown() : new Reply.Waiting(transaction.awaited()));
    } else if (call instanceof Call.Compute compute) {
      return fragments.serve(partition, compute, deadline);
    } else if (call instanceof Call.Cancel cancel) {
      return fragments.cancel(partition, cancel.id());
    }
    return participant.serve(partition, call, deadline);
  }

  /**
   * Ends transactions that are too old or were left by their coordinators. Call it about every 200
   * ms, from one thread.
   */
  public void tick() {
    open.values().forEach(Transaction::rollBackIfExpired);
    recovery.tick();
    fragments.tick();
  }

  /**
   * The transactions that this node coordinates, and those in the partitions that it leads; the
   * oldest first.
   */
  public List<OpenTransaction> list() {
    return Stream.concat(open.values().stream().map(Transactions::describe), recovery.list())
        .sorted(Comparator.comparing(OpenTransaction::id))
        .toList();
  }

  /** The transactions whose locks on this node hold writers up. */
  public List<Stall> findBlockers() {
    return recovery.findBlockers(homes.gateway().directory());
  }

  private static OpenTransaction describe(Transaction transaction) {
    Optional<TransactionId> holder = transaction.awaited();
    OpenTransaction.State state =
        !transaction.isOpen()
            ? OpenTransaction.State.COMMITTING
            : holder.isPresent() ? OpenTransaction.State.WAITING : OpenTransaction.State.OPEN;
    return new OpenTransaction(
        transaction.id(),
        transaction.age(),
        state,
        OptionalInt.empty(),
        holder.map(id -> "it waits for a lock of " + id).orElse(""));
  }

  /** The number of this node's transactions that have ended so. */
  public long count(Ending ending) {
    return endings.get(ending);
  }

  /** The number of prepares that this node has ended in place of their coordinators. */
  public long recovered() {
    return recovery.settled();
  }

  Homes homes() {
    return homes;
  }

  Calls calls() {
    return calls;
  }

  WriteSessions sessions() {
    return sessions;
  }

  /**
   * No snapshot of this node is below a version that it has read or committed, so a connection
   * never goes back.
   */
  HlcTimestamp latestSeen() {
    return new HlcTimestamp(latestSeen.get());
  }

  /** Ignores the time of a clock that is far ahead, which no leader of this region could close. */
  void onSeen(HlcTimestamp time) {
    if (time.isAfter(latestSeen())
        && clock.observe(new ClockReading(time)) instanceof ObserveResult.Accepted) {
      latestSeen.accumulateAndGet(time.packed(), Math::max);
    }
  }

  Optional<Refusal> checkMemory(long own) {
    return own < SMALL_BYTES_MAX || bytes.get() - own < bytesMax
        ? Optional.empty()
        : Optional.of(
            Refusal.later(
                RefusalCode.OVERLOADED,
                "other transactions use this node's memory for transactions",
                RETRY_AFTER));
  }

  void onMemory(long more) {
    bytes.addAndGet(more);
  }

  void onEnd(TransactionId id, Ending ending) {
    open.remove(id);
    endings.incrementAndGet(ending);
  }
}
