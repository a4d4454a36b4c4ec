package dev.isochrone.zone.conflicts.grpc;

import dev.isochrone.server.access.Caller;
import dev.isochrone.zone.conflicts.ConflictSettler;
import dev.isochrone.zone.feature.NodeFeature;

/**
 * Replays a lost version of a row in a transactional table. A plain write would bypass the table's
 * constraints and indexes, so the replay runs as a transaction, which maintains them.
 */
public interface DefinedReplays extends NodeFeature {
  /** Returns what replays rows for this caller. */
  ConflictSettler.Replay of(Caller caller);
}
