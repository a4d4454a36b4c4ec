package dev.isochrone.chaos.operator;

import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.local.deployment.ProxyNetwork;
import dev.isochrone.model.Region;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The servers, disks and network on which the random operator works: processes of this machine, or
 * those of a simulation. The random operator is a test that runs random administrative commands
 * under random faults. One thread at a time calls this interface.
 */
public interface Deployment {

  /** All servers, running or not. */
  List<Server> servers();

  boolean isRunning(String server) throws IOException;

  /** Whether the drills' workload of this name may run here. */
  boolean takes(String workload);

  /** Returns the path of the key file for {@code encryption enable}. All servers can read it. */
  Path wrappingKey();

  /** Starts those of the servers that don't run. */
  void start(List<String> servers) throws IOException;

  void kill(List<String> servers) throws IOException, InterruptedException;

  /** Stops the servers cleanly. All later starts run the build of the upgrade. */
  void stopForUpgrade(List<String> servers) throws IOException, InterruptedException;

  void suspend(List<String> servers) throws IOException;

  void resume(List<String> servers) throws IOException;

  /** Drops the traffic in both directions, until the result is closed. */
  ProxyNetwork.InjectedFault cut(List<String> servers, List<String> peers) throws IOException;

  /** Copies the disk of a suspended server. */
  void copyDisk(String server) throws IOException;

  /** Gives a stopped server the last copy of its disk, for good. */
  void revertDisk(String server) throws IOException;

  /** Gives a stopped server an empty disk, for good. */
  void emptyDisk(String server) throws IOException;

  /** Starts a new node in the zone of this one. */
  void addNodeLike(Server node) throws IOException;

  /** Ends a node for good. */
  void discard(Server node) throws IOException, InterruptedException;

  /** Adds a controller and a node, which don't run yet. */
  void addRegion(Region region) throws IOException;

  /**
   * Asks the controllers once to let the added regions join. Returns why the regions have not
   * joined; empty if they have.
   */
  Optional<String> announceRegions() throws IOException;

  /** Ends the servers of the regions whose removal a node has learned of. */
  void dropRemovedRegions() throws IOException, InterruptedException;
}
