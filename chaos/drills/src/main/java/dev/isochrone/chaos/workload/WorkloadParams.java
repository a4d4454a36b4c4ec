package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.recording.Recorder;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.model.Region;
import java.util.List;

/**
 * Parameters of a workload, which sends requests to a cluster while a drill injects faults.
 *
 * @param client must know all nodes; each worker adds its region
 * @param regions those that the drill calls A, B, C and so on, in that order; most faults affect A
 * @param recorder records the operations for the checkers; shared by all workloads of the run
 * @param seed seed of all random decisions
 * @param keepsTables whether to keep tables when the workload is closed, for a later check of the
 *     disks
 */
public record WorkloadParams(
    ClientConfig client, List<Region> regions, Recorder recorder, long seed, boolean keepsTables) {
  public WorkloadParams {
    regions = List.copyOf(regions);
    if (regions.isEmpty()) {
      throw new IllegalArgumentException("a workload needs at least one region");
    }
  }
}
