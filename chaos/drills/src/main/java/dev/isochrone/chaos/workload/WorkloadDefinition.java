package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import java.util.List;

/**
 * The table, workers and checks of a workload, which puts load on the cluster while a drill injects
 * faults. The workers record their operations in a <b>history</b>, each under a key, and the checks
 * judge that history afterwards.
 */
interface WorkloadDefinition {
  /**
   * Returns the table to create. If {@link #statements} create it instead, only its kind is used.
   */
  TableSpec table();

  /**
   * Returns the SQL that creates and fills the tables, in a new schema. Empty for a workload that
   * uses gRPC instead of SQL.
   */
  default List<String> statements() {
    return List.of();
  }

  /**
   * Returns the SQL that stops background writers, such as continuous views, if the tables are
   * kept. Without it, the last such write may reach only some regions before the servers stop.
   */
  default List<String> closingStatements() {
    return List.of();
  }

  /**
   * Returns whether the table's rule for homes gives this region the rows that the history has
   * under this key. The check that rows have one home at a time uses it.
   */
  default boolean hasHome(String key, Region region) {
    return false;
  }

  /** Returns the key under which the history has a row's operations. */
  default String historyKeyOf(String row) {
    return row;
  }

  /**
   * Returns the keys of the history that stand for kinds of requests, such as {@code order} and
   * {@code transfer}. Each kind must be answered within the drill's limit. If there are none, any
   * answer of the workload counts.
   */
  default List<String> kinds() {
    return List.of();
  }

  /** Removes what the workload has made beside its tables, once its workers have ended. */
  default void cleanUp() throws RefusedException {}

  /** Creates the workers. Called once. */
  List<WorkerPool.Worker> workers();

  /**
   * Checks the answers and the final state.
   *
   * @param history all operations of this workload
   * @throws RefusedException if the final state can't be read
   */
  List<CheckResult> check(History history) throws RefusedException;
}
