package dev.isochrone.chaos.sim;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.record.PartitionMetadata;

/**
 * Recovery points for a simulated disk, which never loses flushed data and needs no checkpoints.
 */
final class FlushedRecoveryPoints implements RecoveryPoints {
  private LogPosition logPosition = LogPosition.START;

  @Override
  public void onFlushed(PartitionMetadata metadata, long logBytes) {
    logPosition = metadata.applied();
  }

  @Override
  public void onInstalled(PartitionMetadata metadata) {
    logPosition = metadata.applied();
  }

  @Override
  public LogPosition checkpointed() {
    return logPosition;
  }

  @Override
  public void invalidate() {
    throw new AssertionError("a flush has failed, although the simulated disk never does");
  }

  @Override
  public void onClosed(boolean inOrder) {
    // Nothing to close.
  }
}
