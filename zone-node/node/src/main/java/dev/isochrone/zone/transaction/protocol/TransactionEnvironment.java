package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The network, timers and threads. No future completes exceptionally. */
public interface TransactionEnvironment {
  /**
   * Sends a call to the leader of a partition, which is not this node. If a {@linkplain
   * Call#isLogged logged} call was sent and not answered, the refusal has the kind UNKNOWN, and the
   * call is not sent again.
   */
  CompletableFuture<Outcome<Reply>> toLeader(
      RegionEntry region, int partition, Call call, TimeLimit deadline);

  CompletableFuture<Outcome<Reply>> toNode(
      RegionEntry region, NodeEntry node, Call call, TimeLimit deadline);

  /** Runs work whose calls to one node should leave in one message. */
  default void inOneMessage(Runnable work) {
    work.run();
  }

  /** Sends a proposal to the global directory. */
  CompletableFuture<Outcome<Ruling.Answer>> proposeRuling(Ruling.Proposal proposal);

  CompletableFuture<Outcome<Ruling.Answer>> dropRuling(TransactionId id);

  /**
   * Has the global directory raise the home version. That ends the holds of this transaction, which
   * keep writers from a table until the next freeze.
   */
  CompletableFuture<Outcome<Step.Ok>> raiseHomeVersion(TransactionId id);

  /** Whether a region has been silent for so long that calls to its leaders are refused. */
  default boolean isAway(Region region) {
    return false;
  }

  /** Completes after the pause. */
  CompletableFuture<?> after(Duration pause);

  /** Runs reads that may block on the disk. It may reject them. */
  Executor disk();

  /**
   * Runs the file operations of large transactions, for which the reads of others must not wait.
   */
  default Executor spills() {
    return disk();
  }

  /** The level that all nodes have reached. */
  int formatLevel();
}
