package dev.isochrone.region.directory;

import dev.isochrone.model.NodeId;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a disk as a member of Raft groups. A server's first disk has the server's name; the
 * second one of {@code eu-west-a} is {@code eu-west-a-disk2}. It is a member of its own, because it
 * lacks the votes of the first one.
 *
 * @param number counts the server's disks from 1
 */
public record DiskName(NodeId server, int number) {
  private static final Pattern LATER = Pattern.compile("(.+)-disk([1-9][0-9]{0,8})");

  /** The name of a server's first disk. */
  public static DiskName first(NodeId server) {
    return new DiskName(server, 1);
  }

  /**
   * Reads the name of a disk of one of these servers; empty if it is none. A server's own name
   * wins, because a server may itself be called {@code eu-west-a-disk2}.
   */
  public static Optional<DiskName> of(NodeId disk, Collection<NodeId> servers) {
    if (servers.contains(disk)) {
      return Optional.of(first(disk));
    }
    Matcher later = LATER.matcher(disk.name());
    return later.matches() && servers.contains(new NodeId(later.group(1)))
        ? Optional.of(new DiskName(new NodeId(later.group(1)), Integer.parseInt(later.group(2))))
        : Optional.empty();
  }

  /** The name of the server's next disk. */
  public DiskName next() {
    return new DiskName(server, number + 1);
  }

  /**
   * The name as an id.
   *
   * @throws IllegalArgumentException it is too long
   */
  public NodeId id() {
    return number == 1 ? server : new NodeId(server + "-disk" + number);
  }
}
