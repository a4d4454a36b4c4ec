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

/**
 * What the protocols of transactions need from their node: the network, timers and threads. No
 * future completes exceptionally.
 */
public interface TransactionEnvironment {
  /**
   * Sends a call to the leader of a partition, which is not this node. A {@linkplain Call#isLogged
   * logged} call is one that can change a log. If such a call was sent and not answered, the
   * refusal has the kind UNKNOWN, and the call is not sent again.
   */
  CompletableFuture<Outcome<Reply>> toLeader(
      RegionEntry region, int partition, Call call, TimeLimit deadline);

  CompletableFuture<Outcome<Reply>> toNode(
      RegionEntry region, NodeEntry node, Call call, TimeLimit deadline);

  /** Runs work whose calls to one node should leave in one message. */
  default void inOneMessage(Runnable work) {
    work.run();
  }

  /**
   * Proposes to the global directory that a transaction in doubt commits or aborts. The first
   * proposal for a transaction becomes its outcome, the <b>ruling</b>.
   */
  CompletableFuture<Outcome<Ruling.Answer>> proposeRuling(Ruling.Proposal proposal);

  /** Has the global directory forget the ruling of a transaction. */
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

  /** The format level that all nodes have reached. */
  int formatLevel();
}
