package dev.isochrone.region.store;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.server.disk.IdentityFile;
import dev.isochrone.server.disk.MemberDisks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A controller's data directory on its disk. Its identity file binds it to the controller, and to
 * the cluster once that is known. Thread-safe.
 *
 * <p>A new disk is first <b>accepted</b>: the other controllers confirm that it does not pass for a
 * former disk, whose Raft votes it lacks. Only then does the controller join its Raft groups, after
 * which it <b>has logs</b>. In an identity file of 0.1.0, the property {@code cluster.id} implies
 * {@code accepted} and {@code has.logs}.
 *
 * <p>The controller is in one Raft group for the global directory, and in one for its region's. A
 * restore after a lost majority founds a new group, the next <b>generation</b>. The properties
 * {@code generation.global} and {@code generation.region} name the group that the disk has joined,
 * unless it was a founder of the first group. The value is 0 for the first group. From format level
 * 3 on, it can be the {@code VERSION-INSTANCE} of a group that a restore has founded.
 */
public final class ControllerDataDirectory {
  private static final String RAFT = "raft";
  private static final String CONTROLLER_ID = "controller.id";
  private static final String GENERATION = "generation.";

  private final Path root;
  private final IdentityFile identity;
  private final MemberDisks members;

  private ControllerDataDirectory(Path root, IdentityFile identity) {
    this.root = root;
    this.identity = identity;
    this.members = new MemberDisks(root);
  }

  /** The controller that owns the directory. */
  public record Owner(String clusterName, NodeId controller, Region region) {}

  /**
   * Opens the directory, or binds a new one to this controller.
   *
   * @throws IOException if the directory belongs to another controller, or can't be read or written
   */
  public static ControllerDataDirectory open(Path root, Owner owner) throws IOException {
    Map<String, String> properties =
        Map.of(
            "cluster.name",
            owner.clusterName(),
            CONTROLLER_ID,
            owner.controller().name(),
            "region",
            owner.region().name());
    IdentityFile identity = IdentityFile.open(root, "controller", properties, root.resolve(RAFT));
    ControllerDataDirectory directory = new ControllerDataDirectory(root, identity);
    if (!directory.isAccepted()) {
      directory.members.create();
      if (identity.cluster().isPresent()) {
        // Earlier releases stored only the cluster id, after the cluster had registered this disk.
        identity.accept();
      }
    }
    return directory;
  }

  /** The id of this disk, which is that of the controller unless it had an earlier disk. */
  public NodeId member() {
    return new NodeId(identity.property(CONTROLLER_ID));
  }

  /** Notes durably that this is a later disk of the controller. */
  public void rename(NodeId member) throws IOException {
    identity.change(CONTROLLER_ID, member.name());
  }

  /** The cluster that the directory is bound to; empty before {@link #bind}. */
  public Optional<ClusterId> cluster() {
    return identity.cluster();
  }

  /**
   * Binds the directory to this cluster.
   *
   * @throws IOException if it is bound to another cluster or can't be written
   */
  public void bind(ClusterId cluster) throws IOException {
    identity.bind(cluster);
  }

  /** Whether this controller may join Raft groups. */
  public boolean isAccepted() {
    return identity.acceptance() == IdentityFile.Acceptance.ACCEPTED;
  }

  /** Notes durably that the other controllers accepted this directory. */
  public void accept() throws IOException {
    identity.accept();
  }

  /** Whether this controller has joined its Raft groups, so that their logs must exist. */
  public boolean hasLogs() {
    return identity.hasLogs() || identity.cluster().isPresent();
  }

  /**
   * Notes durably that the disk may have formats of this level, so that earlier releases refuse to
   * start on it.
   */
  public void raiseFormatLevel(int level) throws IOException {
    identity.raiseFormatLevel(level);
  }

  /** Notes durably that this controller has joined its Raft groups. */
  public void noteLogs() throws IOException {
    identity.noteLogs();
  }

  /**
   * The generation whose group this disk has joined; empty if it is a founder of the first one, or
   * has joined none.
   *
   * @param directory {@code global} or {@code region}
   */
  public Optional<Generation> generation(String directory) throws IOException {
    String noted = identity.property(GENERATION + directory);
    try {
      return noted.isEmpty() ? Optional.empty() : Optional.of(Generation.parse(noted));
    } catch (IllegalArgumentException e) {
      throw new IOException("the identity of " + root + " names no generation: " + noted, e);
    }
  }

  /** Notes durably that this disk has joined the generation's group. */
  public void noteGeneration(String directory, Generation generation) throws IOException {
    if (!generation.equals(Generation.FIRST)) {
      identity.raiseFormatLevel(
          FormatFeature.DIRECTORY_GENERATIONS
              .level()); // An earlier release would open the first one.
    }
    identity.note(GENERATION + directory, generation.toString());
  }

  /** The disks of the other controllers. */
  public MemberDisks members() {
    return members;
  }

  /** Random id, created with the directory. A controller that lost its disk has a new one. */
  public InstanceId instance() {
    return new InstanceId(identity.instance());
  }

  /** The path of the directory, which also contains the checkpoints. */
  public Path root() {
    return root;
  }

  /** The directory of Raft logs and votes. */
  public Path raft() {
    return root.resolve(RAFT);
  }
}
