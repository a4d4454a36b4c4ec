package dev.isochrone.zone.partition;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A replica of a partition, as the background work of its leader uses it. Thread-safe. */
public interface Replica {

  /** The metadata after the last applied entry. */
  PartitionMetadata metadata();

  PartitionStore store();

  boolean isLeader();

  /**
   * Whether this node believes that it is the leader, and the log contains the whole
   * <b>preamble</b>: the facts from the directory, such as the partition's identity and its tables,
   * that a leader must log before any write.
   */
  boolean isReadyForWrites();

  /** Whether the partition is the child of a split, and has not copied all its rows yet. */
  boolean isAdopting();

  /**
   * Returns a refusal while the partition may have started from older disks, so that other regions
   * may have rows that it has lost. During that time the partition must not correct late writes,
   * because it could take its own lost rows for such writes.
   */
  Optional<Refusal> checkVerified();

  /** Writes a command to the log. Completes when it is applied. */
  CompletableFuture<Outcome<ApplyResult.Acknowledged>> propose(Command command);

  /** Proposes a command whose result is ignored. */
  void proposeAndForget(Command command);

  /**
   * Returns the peers that have applied the outbox up to the quorum's sequence: at least as many as
   * required, or fewer if the deadline has passed or this node no longer leads.
   */
  CompletableFuture<List<Origin>> awaitPeers(PeerQuorum quorum, TimeLimit deadline);
}
