package dev.isochrone.zone.transaction;

import static java.util.Objects.requireNonNull;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.Cut;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.failover.CutAnswer;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.transaction.coordinator.Coordinator;
import dev.isochrone.zone.transaction.participant.Deputy;
import dev.isochrone.zone.transaction.participant.DirectReads;
import dev.isochrone.zone.transaction.participant.FragmentServer;
import dev.isochrone.zone.transaction.participant.Homes;
import dev.isochrone.zone.transaction.participant.LockRecovery;
import dev.isochrone.zone.transaction.participant.Participant;
import dev.isochrone.zone.transaction.participant.SnapshotReads;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.NamedLocks;
import dev.isochrone.zone.transaction.protocol.OpenTransaction;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import dev.isochrone.zone.transaction.recovery.Appeals;
import dev.isochrone.zone.transaction.recovery.Cuts;
import dev.isochrone.zone.transaction.recovery.Recovery;
import dev.isochrone.zone.transaction.recovery.Verdicts;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wires together a node's parts for transactions, and passes each incoming call to the part that
 * serves it. The node has two roles: it coordinates the transactions that begin here, and its
 * partition leaders take part in the transactions of any node. Thread-safe; never blocks.
 */
public final class Transactions {

  private final Homes homes;
  private final Calls calls;
  private final Participant participant;
  private final SnapshotReads reads;
  private final Coordinator coordinator;
  private final Recovery recovery;
  private final Cuts cuts;

  /**
   * Restores the row locks of a new leader from the transactions' nodes, because these locks are
   * only in memory.
   */
  private final LockRecovery lockRecovery;

  private final LongAdder rowGets = new LongAdder();
  private final LongAdder scans = new LongAdder();
  private volatile @Nullable FragmentServer fragments;
  private volatile @Nullable Function<Call.Query, Step<Reply>> queries;
  private volatile NamedLocks namedLocks = NamedLocks.NONE;

  /**
   * Starts no threads.
   *
   * @param random supplies the ids of write sessions, and of the pools of sequences
   * @param bytesMax the memory of all open transactions besides the largest
   */
  public Transactions(
      LocalNode self,
      Gateway gateway,
      LocalReplicas replicas,
      HybridClock clock,
      TransactionEnvironment environment,
      LongSupplier random,
      long bytesMax) {
    this.homes = new Homes(self, gateway);
    this.calls = new Calls(self, gateway, replicas, environment, this::answer);
    this.reads = new SnapshotReads(homes, replicas, environment);
    this.lockRecovery =
        new LockRecovery(calls, self, replicas, gateway.writes().locks(), () -> namedLocks);
    this.participant = new Participant(homes, replicas, clock, environment, lockRecovery, random);
    Verdicts verdicts = new Verdicts(calls, new Appeals(environment));
    this.recovery = new Recovery(verdicts, self, replicas, gateway.writes().locks());
    this.cuts = new Cuts(homes, replicas, verdicts, environment);
    this.coordinator =
        new Coordinator(
            self,
            gateway,
            calls,
            new DirectReads(reads, rowGets, scans),
            environment.spills(),
            clock,
            random,
            bytesMax);
  }

  public Coordinator coordinator() {
    return coordinator;
  }

  /**
   * Sets SQL's table and advisory locks, which transactions must take into account. Call it before
   * the node's ports open.
   */
  public void respect(NamedLocks locks) {
    namedLocks = locks;
  }

  /** Sets the server of whole queries. Call it before the node's ports open. */
  public void serveQueries(Function<Call.Query, Step<Reply>> server) {
    queries = server;
  }

  /** Sends a whole query to another node of this region. */
  public Step<Reply> send(NodeId to, Call.Query query, TimeLimit deadline) {
    return calls.toNode(calls.origin(), to, query, deadline);
  }

  /**
   * Creates the server of fragments, the parts of query plans that run at the partitions. Call it
   * before the node's ports open.
   */
  public <T extends FragmentServer> T serveFragments(BiFunction<Calls, SnapshotReads, T> create) {
    T server = create.apply(calls, reads);
    fragments = server;
    return server;
  }

  /**
   * Serves a call of another node to the leader of a partition, or to this node as a coordinator.
   */
  public CompletableFuture<Outcome<Reply>> serve(int partition, Call call, TimeLimit deadline) {
    return answer(partition, call, deadline).future();
  }

  /**
   * Answers the controllers about the cut of a failover that is still under way: what an heir's
   * partition has of the failed region, or whether it has reverted the later writes.
   *
   * @param homeVersion that of the directory which has the cut
   */
  public CompletableFuture<Outcome<CutAnswer>> serve(int partition, Cut cut, int homeVersion) {
    return Step.run(() -> cuts.answer(partition, cut, homeVersion)).future();
  }

  private Step<Reply> answer(int partition, Call call, TimeLimit deadline) {
    if (call instanceof Call.Scan || call instanceof Call.Compute) {
      scans.increment();
    }
    if (call instanceof Call.Status status) {
      return Step.done(status(status.id()));
    } else if (call instanceof Call.Collect collect) {
      return Step.done(coordinator.holdings(collect));
    } else if (call instanceof Call.Visit visit) {
      lockRecovery.onVisit(visit.id());
      return Step.done(new Reply.Done(HlcTimestamp.MIN));
    } else if (call instanceof Call.Delegate delegate) {
      return new Deputy(calls, participant).commit(partition, delegate, deadline);
    } else if (call instanceof Call.Compute compute) {
      return requireNonNull(fragments).compute(partition, compute, deadline);
    } else if (call instanceof Call.Cancel cancel) {
      return requireNonNull(fragments).cancel(partition, cancel.id());
    } else if (call instanceof Call.Query query) {
      return requireNonNull(queries).apply(query);
    } else if (call instanceof Call.Get get) {
      rowGets.add(get.keys().size());
    }
    return participant.serve(partition, call, deadline);
  }

  /**
   * Answers what a transaction is doing, for the search for deadlocks. The id may also be that of a
   * connection with table or advisory locks, which counts as waiting for its own transactions.
   */
  private Reply status(TransactionId id) {
    Reply reply = coordinator.status(id);
    return reply instanceof Reply.Unknown
        ? namedLocks.transactionsOf(id).<Reply>map(Reply.Waiting::new).orElse(reply)
        : reply;
  }

  /**
   * Ends transactions that are too old or were left by their coordinators. Call it about every 200
   * ms, from one thread.
   */
  public void tick() {
    coordinator.tick();
    lockRecovery.tick();
    recovery.tick();
  }

  /**
   * The transactions that this node coordinates, and those in the partitions that it leads; the
   * oldest first.
   */
  public List<OpenTransaction> list() {
    return Stream.concat(coordinator.list(), recovery.list())
        .sorted(Comparator.comparing(OpenTransaction::id))
        .toList();
  }

  /** The transactions whose locks on this node hold writers up. */
  public List<Stall> findBlockers() {
    return recovery.findBlockers(homes.gateway().directory());
  }

  /** The rows that transactions have asked this node for by their keys, without locks. */
  long rowGets() {
    return rowGets.sum();
  }

  /** The pages of ranges that transactions have asked this node for. */
  long scans() {
    return scans.sum();
  }

  /** The number of prepares that this node has ended in place of their coordinators. */
  public long recovered() {
    return recovery.settled();
  }
}
