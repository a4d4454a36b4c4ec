package dev.isochrone.server.directory;

import dev.isochrone.model.Region;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.encryption.RegionKeys;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * A cluster directory as a controller returned it to a node. It is made of the global directory and
 * the region directory, so it has two versions.
 *
 * @param region region of the controller; only its nodes have Raft endpoints
 * @param globalVersion version of the global directory it is based on
 * @param regionVersion version of the region directory it is based on
 * @param states both directories as controllers store them; controllers that have lost their disks
 *     are restored from these
 * @param access the users, roles and grants; only servers get them
 * @param history the last changes of the tables' definitions, for backups
 * @param keys the region's encryption keys, wrapped by a key outside the cluster; empty if it has
 *     none
 */
public record FetchedDirectory(
    Directory directory,
    Region region,
    long globalVersion,
    long regionVersion,
    States states,
    AccessPolicy access,
    Subjects subjects,
    TableHistory history,
    Optional<RegionKeys> keys) {
  /**
   * Encoded directories; empty in copies from the first release, and if they are very large.
   *
   * @param annex the parts of the global directory that can be large and seldom change: moved
   *     homes, the access policy and subjects. They are sent and stored only when they change
   */
  public record States(Bytes global, Bytes annex, Bytes region) {
    public static final States NONE = new States(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);
  }

  public FetchedDirectory {
    subjects = subjects.in(directory.tables().values());
    if (globalVersion < 1 || regionVersion < 1) {
      throw new IllegalArgumentException(
          "directory versions must be positive: " + globalVersion + " and " + regionVersion);
    }
  }

  TableSet tableSet() {
    return new TableSet(globalVersion, SharedMap.copyOf(directory.tables()), history);
  }

  DirectoryAnnex annex() {
    return new DirectoryAnnex(directory.overrides().byTable(), access, subjects, states.annex());
  }

  /** The same versions with another policy. */
  FetchedDirectory with(AccessPolicy other) {
    return new FetchedDirectory(
        directory, region, globalVersion, regionVersion, states, other, subjects, history, keys);
  }

  /**
   * Whether this directory is newer in one version and not older in the other. Directories of two
   * controllers may each be newer in one version. Then neither replaces the other, and the caller
   * waits for one that is newer than both. With the same versions, another state of the region
   * counts as newer: it knows more about the nodes' logs.
   */
  public boolean supersedes(FetchedDirectory other) {
    boolean older = globalVersion < other.globalVersion || regionVersion < other.regionVersion;
    boolean newer =
        globalVersion > other.globalVersion
            || regionVersion > other.regionVersion
            || !(states.region().isEmpty() || states.equals(other.states));
    return isSameRegion(other) && newer && !older;
  }

  /** Like {@link #supersedes}, but by the versions alone: another node's states may be older. */
  boolean hasNewerVersionThan(FetchedDirectory other) {
    return supersedes(other)
        && (globalVersion > other.globalVersion || regionVersion > other.regionVersion);
  }

  /**
   * Whether a node still has the encryption keys that it needs after it replaces the other
   * directory by this one.
   */
  boolean keepsKeysOf(FetchedDirectory other, IntSupplier oldestNeeded) {
    return other.keys.isEmpty()
        || keys.filter(own -> own.canReplace(other.keys.get(), oldestNeeded)).isPresent();
  }

  /** Whether both belong to the same cluster and region. */
  public boolean isSameRegion(FetchedDirectory other) {
    return directory.cluster().id().equals(other.directory.cluster().id())
        && region.equals(other.region);
  }
}
