package dev.isochrone.zone.disk;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.server.disk.DurableFile;
import dev.isochrone.server.disk.IdentityFile;
import dev.isochrone.server.disk.MemberDisks;
import dev.isochrone.zone.store.checkpoint.BootId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node's data directory. Its identity file binds it to the node and, once known, to the cluster.
 * Thread-safe.
 */
public final class DataDirectory {
  private static final String RAFT = "raft";
  private static final String NODE_ID = "node.id";

  private final Path root;
  private final IdentityFile identity;
  private final MemberDisks members;
  private final LogNotes logNotes;
  private final String location;

  private DataDirectory(Path root, IdentityFile identity) throws IOException {
    this.root = root;
    this.identity = identity;
    this.members = new MemberDisks(root);
    this.logNotes = new LogNotes(root.resolve("logs.properties"));
    this.location =
        BootId.ofThisMachine().get()
            + " "
            + Files.readAttributes(root, BasicFileAttributes.class).fileKey();
  }

  /**
   * Opens the directory, or initialises an empty one for this node.
   *
   * @throws IOException it belongs to another node, or can't be read or written
   */
  public static DataDirectory open(Path root, NodeId node, Region region) throws IOException {
    IdentityFile identity =
        IdentityFile.open(
            root,
            "node",
            Map.of(NODE_ID, node.name(), "region", region.name()),
            root.resolve(RAFT));
    DataDirectory data = new DataDirectory(root, identity);
    if (identity.hasLogs() && !data.hasLogs()) {
      throw new IOException(
          "the Raft logs of node %s are missing in %s. Without them it has lost its votes and must not start. Put the files back as they were when it stopped, never an older copy. If they are lost, see 'A lost disk' in docs/recovery/failures.md."
              .formatted(node, data.raft()));
    }
    Files.createDirectories(root.resolve("clock"));
    DurableFile.sync(root);
    return data;
  }

  /**
   * Opens the directory of any node that is not running, for reading only.
   *
   * @throws IOException it is not the data directory of a node
   */
  public static DataDirectory openOffline(Path root) throws IOException {
    Path logs = root.resolve(RAFT);
    if (!Files.isDirectory(logs)) {
      throw new IOException(
          root + " is not a node's data directory: it has no directory '" + RAFT + "'");
    }
    return new DataDirectory(root, IdentityFile.open(root, "node", Map.of(), logs));
  }

  /**
   * Binds the directory to this cluster.
   *
   * @throws IOException it belongs to another cluster, or can't be written
   */
  public void bind(ClusterId cluster) throws IOException {
    identity.bind(cluster);
  }

  /**
   * The id of the node. It differs from the configured id if the server's disk was replaced: the
   * configured id stays with the earlier disk, and the cluster gives the new disk another id.
   */
  public NodeId node() {
    return new NodeId(identity.property(NODE_ID));
  }

  /** Notes durably that the cluster gave the node another id. */
  public void rename(NodeId node) throws IOException {
    identity.change(NODE_ID, node.name());
  }

  /**
   * Whether no node has ever run with this directory. If so, the directory can't have lost any
   * votes or rows.
   */
  public boolean isNew() throws IOException {
    return identity.acceptance() != IdentityFile.Acceptance.ACCEPTED
        && !identity.hasLogs()
        && !hasLogs();
  }

  /**
   * Notes durably that the cluster accepted this directory for its node, and binds the directory to
   * the cluster. From then on the node may join Raft groups without asking.
   *
   * @throws IOException it belongs to another cluster, or can't be written
   */
  public void accept(ClusterId cluster) throws IOException {
    identity.accept(cluster);
  }

  /** Notes durably that the cluster refused this directory. A later acceptance overrules it. */
  public void refuse() throws IOException {
    identity.refuse();
  }

  /** Whether the cluster accepted this directory. */
  public boolean isAccepted() {
    return identity.acceptance() == IdentityFile.Acceptance.ACCEPTED;
  }

  /**
   * Whether the directory has logs, but no note that the cluster accepted or refused it. Only an
   * older release leaves that state. Such a release also let refused directories join, so the
   * caller should ask the cluster.
   */
  public boolean isOfOlderRelease() throws IOException {
    return identity.acceptance() == IdentityFile.Acceptance.UNKNOWN && hasLogs();
  }

  /**
   * Notes durably that the directory may contain data of this format level, so that a release that
   * can't read it does not start here; see {@link IdentityFile#raiseFormatLevel}.
   */
  public void raiseFormatLevel(int level) throws IOException {
    identity.raiseFormatLevel(level);
  }

  /** The highest format level that a controller has named to this disk. */
  public int formatLevel() {
    return identity.formatLevel();
  }

  /**
   * If the directory has Raft logs, notes that durably. A later start without the logs then fails.
   */
  public void noteLogs() throws IOException {
    if (hasLogs()) {
      identity.noteLogs();
    }
  }

  /** Whether this directory ever was a member of a Raft group. */
  public boolean hasLogs() throws IOException {
    Path groups = raft().resolve("groups");
    if (!Files.isDirectory(groups)) {
      return false;
    }
    try (Stream<Path> members = Files.list(groups)) {
      return members.findAny().isPresent();
    }
  }

  /** The cluster that the directory is bound to, if any. */
  public Optional<ClusterId> cluster() {
    return identity.cluster();
  }

  /** The random id of this directory: 32 lower-case hexadecimal digits. */
  public String instanceId() {
    return identity.instance();
  }

  /**
   * The machine's boot id and the directory's inode. Unlike {@code instanceId}, this differs in a
   * copy of the directory.
   */
  public String location() {
    return location;
  }

  /**
   * In a region without controllers: the record of each other node's first data directory, by which
   * a node that returns with another disk is recognised.
   */
  public MemberDisks members() {
    return members;
  }

  /** The path of the data directory. */
  public Path root() {
    return root;
  }

  /** The file with the last cluster directory fetched from the controllers. */
  public Path fetchedDirectoryFile() {
    return root.resolve("directory");
  }

  /** The region of the node. */
  public Region region() {
    return new Region(identity.configured("region"));
  }

  /**
   * The notes of which Raft log each replica on this node follows. Partitions can share a log, and
   * can change to another one.
   */
  public LogNotes logNotes() {
    return logNotes;
  }

  /**
   * The note of where the Raft logs ended when the node started without an answer from the
   * controllers. With it, a controller can still recognise an older disk later.
   */
  public StartNote startNote() {
    return new StartNote(root);
  }

  /** The directory of the clock bound. */
  public Path clock() {
    return root.resolve("clock");
  }

  /** The directory of the Raft logs and votes. */
  public Path raft() {
    return root.resolve(RAFT);
  }

  /** The directory of this node's replica of a partition. */
  public Path partition(int partition) {
    return root.resolve("partition-" + partition);
  }

  /** The partitions that have a directory, ascending. */
  public List<Integer> partitions() throws IOException {
    try (Stream<Path> files = Files.list(root)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("partition-\\d{1,9}"))
          .map(name -> Integer.valueOf(name.substring(name.indexOf('-') + 1)))
          .sorted()
          .toList();
    }
  }
}
