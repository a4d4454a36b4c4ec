package dev.isochrone.chaos.world.jvm;

import dev.isochrone.chaos.world.kernel.SimulatedProcess;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * States that the seeds must reach, or their passing says little. A state counts as reached when
 * the product, or a check, enters a method; the {@link Agent} adds the call that notes it.
 */
public enum RareState {
  HEIR_COMPLETES(
      "an heir completes a commit from its intents",
      "zone/transaction/recovery/CutRevert.complete"),
  HEIR_REVERTS(
      "an heir reverts writes after the cut", "zone/transaction/recovery/CutRevert.revert"),
  RULING("the directory rules on a commit in doubt", "zone/transaction/recovery/Appeals.onAnswer"),
  PATCH("a large transaction commits by patches", "zone/sql/NodeCommit.applyPatches"),
  PATCH_RECOVERED("another node finishes a decided commit", "zone/sql/PatchRecovery.apply"),
  FAILOVER_BEFORE_PUBLICATION(
      "a failover comes between a decision and its publication",
      "region/tables/CommitChanges.unseal"),
  STATE_FETCHED("a replica fetches a whole state", "zone/replicas/grpc/StateFetcher.fetch"),
  STORE_REBUILT(
      "a store is rebuilt from its checkpoint", "zone/store/checkpoint/CheckpointFiles.restore"),
  RESTORED(
      "a restore is compared with its moment", "chaos/world/application/Diary.compareRestored"),
  SPLIT("a partition splits", "zone/replicas/SplitRunner.fork"),
  MERGE("a partition takes slots back", "zone/replicas/SplitRunner.adopt"),
  OLDER_DISKS(
      "servers start from older disks", "chaos/world/cluster/SimulatedDeployment.revertDisk"),
  REGION_JOINED("a new region becomes a home", "chaos/world/application/Promises.checkJoined"),
  LOST_REPLAYED("a lost transaction is replayed", "sql/ddl/RowReplay.run");

  private static final Set<RareState> REACHED = EnumSet.noneOf(RareState.class);
  private static final Map<RareState, CompletableFuture<SimulatedProcess>> AWAITED =
      new EnumMap<>(RareState.class);

  private final String description;
  private final String method;

  RareState(String description, String method) {
    this.description = description;
    this.method = "dev/isochrone/" + method;
  }

  static Optional<RareState> at(String className, String methodName) {
    return Stream.of(values())
        .filter(state ->
            state.method.startsWith(className) && state.method.equals(className + "." + methodName))
        .findAny();
  }

  /** Called by the rewritten method. */
  public static void reach(String state) {
    if (SimulatedProcess.current().isAlive()) {
      REACHED.add(valueOf(state));
      Optional.ofNullable(AWAITED.remove(valueOf(state)))
          .ifPresent(next -> next.complete(SimulatedProcess.current()));
    }
  }

  /** Completes with the next process that reaches this state, so that a fault can hit it there. */
  public CompletableFuture<SimulatedProcess> next() {
    return AWAITED.computeIfAbsent(this, any -> new CompletableFuture<>());
  }

  /** Ends a seed, and returns the states that it has reached. */
  public static List<RareState> takeReached() {
    List<RareState> reached = List.copyOf(REACHED);
    REACHED.clear();
    AWAITED.clear();
    return reached;
  }

  /** The method that is entered, as {@code dev/isochrone/Class.method}. */
  public String method() {
    return method;
  }

  public String description() {
    return description;
  }
}
