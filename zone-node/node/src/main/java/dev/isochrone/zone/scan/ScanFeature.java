package dev.isochrone.zone.scan;

import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeTasks;

/**
 * Hooks a node's open scans into the node's life cycle. At each tick it ends the scans that are too
 * old or keep too much memory. When the node stops, it ends all scans, because a store can't close
 * while they read from it.
 *
 * @param limitMemory ends the oldest scans if together they keep too many flushed memtables in
 *     memory, and divides the remaining memory among the replicas
 */
public record ScanFeature(ScanManager scans, Runnable limitMemory) implements NodeFeature {
  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(NodeTasks.TICK, scans::endExpired, limitMemory);
  }

  @Override
  public void closeReaders() {
    scans.close();
  }
}
