package dev.isochrone.chaos.run;

import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.workload.DrillWorkload;
import dev.isochrone.chaos.workload.DrillWorkloads;
import dev.isochrone.chaos.workload.WorkloadParams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.RegionEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts, stops and checks all workloads of a drill together. Not thread-safe. */
public final class WorkloadGroup implements AutoCloseable {
  private final List<DrillWorkload> workloads;

  public WorkloadGroup(List<DrillWorkload> workloads) {
    this.workloads = List.copyOf(workloads);
  }

  /**
   * Creates the workloads with these names.
   *
   * @throws IllegalArgumentException if a name is unknown
   */
  static WorkloadGroup of(List<String> names, WorkloadParams params) {
    return new WorkloadGroup(
        names.stream()
            .map(name ->
                DrillWorkloads.create(name, params)
                    .orElseThrow(() ->
                        new IllegalArgumentException(
                            "unknown workload '"
                                + name
                                + "'; use one of "
                                + DrillWorkloads.names())))
            .toList());
  }

  public void prepare() throws RefusedException, InterruptedException {
    for (DrillWorkload workload : workloads) {
      workload.prepare();
    }
  }

  public void start() {
    workloads.forEach(DrillWorkload::start);
  }

  void setIntensity(int factor) {
    workloads.forEach(workload -> workload.setIntensity(factor));
  }

  void onRemoved(RegionEntry region, Map<TableName, HlcTimestamp> lostAfter) {
    workloads.forEach(workload -> workload.onRemoved(region, lostAfter));
  }

  /**
   * Returns the workloads whose rows have homes and are written without transactions. Workloads
   * with transactions have their own checks.
   */
  List<DrillWorkload> homed() {
    return workloads.stream()
        .filter(workload -> workload.table().placement().locality().isHomed())
        .filter(workload -> !workload.table().attributes().isTransactional())
        .toList();
  }

  /** Returns the kinds of requests that a workload distinguishes. */
  List<String> kindsOf(String name) {
    return workloads.stream()
        .filter(workload -> workload.name().equals(name))
        .flatMap(workload -> workload.kinds().stream())
        .toList();
  }

  /** Finds clients of any workload that still wait for an answer. */
  Optional<String> findWaiting(WaitTimeChecker waits) {
    return workloads.stream()
        .flatMap(workload -> waits.findWaiting(workload.name(), workload.kinds()).stream())
        .findFirst();
  }

  public void stop() throws InterruptedException {
    for (DrillWorkload workload : workloads) {
      workload.stop();
    }
  }

  public List<CheckResult> check() throws InterruptedException {
    List<CheckResult> all = new ArrayList<>();
    for (DrillWorkload workload : workloads) {
      all.addAll(workload.check());
    }
    return all;
  }

  @Override
  public void close() {
    workloads.forEach(DrillWorkload::close);
  }
}
