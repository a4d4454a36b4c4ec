package dev.isochrone.zone.conflicts.grpc;

import dev.isochrone.server.access.Caller;
import dev.isochrone.zone.conflicts.ConflictSettler;
import dev.isochrone.zone.feature.NodeFeature;

/** Replays lost versions through the constraints and indexes of transactional tables. */
public interface DefinedReplays extends NodeFeature {
  ConflictSettler.Replay of(Caller caller);
}
