package dev.isochrone.chaos.workload;

import dev.isochrone.chaos.check.FailedRegion;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RegionEntry;
import java.util.List;
import java.util.Map;

/**
 * Client activity during a drill, and the checks of its results. One thread must call these methods
 * in the order of their declaration; the workers have their own threads.
 *
 * <p>The tables are in the namespace {@code drill}. Keys in the history begin with the workload's
 * name and a slash.
 */
public interface DrillWorkload extends AutoCloseable {
  /** Returns the name, such as {@code registers}. */
  String name();

  /**
   * Creates the tables, and waits until every node knows them.
   *
   * @throws RefusedException if the cluster refuses to create them
   */
  void prepare() throws RefusedException, InterruptedException;

  /** Starts the workers. */
  void start();

  /**
   * Lets the workers send this many times the normal number of requests.
   *
   * @param factor 1 to 10
   */
  void setIntensity(int factor);

  /**
   * Notes that a region has left the cluster.
   *
   * @param lostAfter by table, the time after which its writes may be lost
   */
  void onRemoved(RegionEntry region, Map<TableName, HlcTimestamp> lostAfter);

  /** Returns the workload's table, without the id that the cluster gave it. */
  TableSpec table();

  /** Notes that the rows which the table's rule gives to a region have a new home epoch. */
  void onMoved(Region ruleHome, int epoch);

  /** Notes that a region was failed over, and has handed in its late writes. */
  void onFailoverEnded(FailedRegion region);

  /** Stops the workers, and returns when all operations have ended. */
  void stop() throws InterruptedException;

  /**
   * Reads the final state and runs the checks. The cluster must be healthy and its regions must
   * have converged.
   */
  List<CheckResult> check() throws InterruptedException;

  /** Drops the tables if the cluster responds, and closes the clients. */
  @Override
  void close();
}
