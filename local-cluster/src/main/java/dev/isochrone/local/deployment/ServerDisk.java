package dev.isochrone.local.deployment;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Departure;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.zone.disk.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The data directory of a server, which a drill replaces for some time. The original is kept beside
 * it until it is put back. All methods require that the server does not run, except {@link #copy},
 * which requires that it is suspended. Not thread-safe.
 */
public final class ServerDisk {
  private static final String RAFT = "raft";
  private static final String GROUPS = "groups";
  private static final String PARTITION = "partition-";
  private static final String SHUTDOWN_MARKER = "mark";

  private final Path data;
  private final Path original;
  private final Path copy;

  ServerDisk(Path data) {
    this.data = data;
    this.original = data.resolveSibling(data.getFileName() + ".original");
    this.copy = data.resolveSibling(data.getFileName() + ".copy");
  }

  /** Copies the current files for {@link #replaceByCopy}. */
  public void copy() throws IOException {
    delete(copy);
    copy(data, copy, file -> true);
  }

  /** Gives the server an empty disk. */
  public void replaceByEmpty() throws IOException {
    if (isReplaced()) {
      throw new IOException(data + " is replaced already");
    }
    Files.move(data, original, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Leaves the server only its identity, as if the volume of its logs and rows were missing. */
  public void replaceByIdentity() throws IOException {
    replaceByEmpty();
    copy(
        original,
        data,
        file -> {
          String top = file.getName(0).toString();
          return !top.equals(RAFT) && !top.startsWith(PARTITION);
        });
  }

  /** Gives the server its disk as it was at the last {@link #copy}. */
  public void replaceByCopy() throws IOException {
    if (!Files.isDirectory(copy)) {
      throw new IOException("there is no copy of " + data);
    }
    replaceByEmpty();
    copy(copy, data, file -> true);
  }

  /**
   * Gives the server its disk as it was at the last {@link #copy}, for good: the present disk is
   * deleted.
   */
  public void revert() throws IOException {
    replaceByCopy();
    delete(original);
  }

  /** Returns whether the server has another disk than its own. */
  public boolean isReplaced() {
    return Files.exists(original);
  }

  /**
   * Returns the regions whose removal the node of a data directory has learned of. It may be
   * running.
   */
  public static List<Region> removedRegions(Path data) {
    try {
      return DirectoryCache.readSaved(DataDirectory.openOffline(data).fetchedDirectoryFile())
          .stream()
          .flatMap(saved -> saved.directory().departures().stream())
          .filter(departure -> !departure.isPending())
          .map(Departure::region)
          .toList();
    } catch (IOException e) {
      return List.of(); // The disk is empty or damaged, which the node itself reports.
    }
  }

  /** Returns whether the server is, or ever was, a member of a partition with this disk. */
  public boolean hasJoinedPartition() throws IOException {
    Path groups = data.resolve(RAFT).resolve(GROUPS);
    if (!Files.isDirectory(groups)) {
      return false;
    }
    try (Stream<Path> members = Files.list(groups)) {
      return members.findAny().isPresent();
    }
  }

  /** Puts the original disk back, if it was replaced, and deletes the other and the copy. */
  public void restore() throws IOException {
    if (isReplaced()) {
      delete(data);
      Files.move(original, data, StandardCopyOption.ATOMIC_MOVE);
    }
    delete(copy);
  }

  /** Deletes all files, as if the disk were broken. */
  public void destroy() throws IOException {
    restore();
    delete(data);
  }

  /**
   * Deletes the shutdown markers, as if the machine had lost its power: the server no longer trusts
   * files that may not have been synced.
   */
  public void loseShutdownMarkers() throws IOException {
    if (!Files.isDirectory(data)) {
      return;
    }
    try (Stream<Path> partitions = Files.list(data)) {
      for (Path partition : partitions.filter(Files::isDirectory).toList()) {
        Files.deleteIfExists(partition.resolve(SHUTDOWN_MARKER));
      }
    }
  }

  /**
   * Copies a directory.
   *
   * @param included decides by the path relative to the directory
   */
  private static void copy(Path from, Path to, Predicate<Path> included) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path relative = from.relativize(file);
        if (included.test(relative)) {
          Files.copy(file, to.resolve(relative), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
  }

  static void delete(Path dir) throws IOException {
    if (Files.exists(dir)) {
      MoreFiles.deleteRecursively(dir, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}
