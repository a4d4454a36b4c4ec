package dev.isochrone.zone.grpc;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.server.diagnostics.ServersService;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.wire.cluster.NodeStatus;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * A running node's link to the controllers of its region: {@link ConnectedControllers}, or {@link
 * #NONE}. Thread-safe; never blocks.
 */
public interface ControllerLink extends ServersService.Controllers {
  /** The link of a node whose directory never changes. */
  ControllerLink NONE = new NoControllers();

  /**
   * What a node regularly reports to its controllers.
   *
   * @param logs by partition, the last entry that is committed and on the node's disk
   * @param answering the other nodes that this node knows to be running, for example the followers
   *     that answer in the groups that it leads
   * @param logsMax how many logs the node's heap has room for
   */
  record Report(SortedMap<Integer, LogPosition> logs, Set<NodeId> answering, long logsMax) {}

  boolean hasControllers();

  /**
   * Sends a command to the controllers' leader.
   *
   * @param withoutControllers the message of the refusal in a cluster that has none
   */
  <Q, A> CompletableFuture<Outcome<A>> callLeader(
      MethodDescriptor<Q, A> method, Q request, String withoutControllers);

  /** The newest directory that this node received. Each put calls it, so it allocates nothing. */
  Optional<FetchedDirectory> newestCopy();

  /** Runs a task after each newer directory. The task must not block. */
  void onChange(Runnable task);

  /**
   * The format level up to which servers may write; {@link FormatLevel#UNKNOWN} until a controller
   * has named it.
   */
  int formatLevel();

  /**
   * Checks the node's region lease. Refuses a write or strong read that was routed at this home
   * version if a failover may have given its row to another region.
   */
  Optional<Refusal> checkLease(int homeVersion);

  /**
   * Refuses if clients should use another node, because this node has been without its region lease
   * for long.
   */
  Optional<Refusal> checkInService();

  /** Tells the controllers that the node runs, and how far its logs reach. */
  void report(Report report);

  /** Which controllers respond. */
  List<NodeStatus.Controller> status();

  /**
   * Why the controllers refuse changes of tables, domains and regions; empty if they accept them.
   */
  Optional<Refusal> changesRefused();
}
