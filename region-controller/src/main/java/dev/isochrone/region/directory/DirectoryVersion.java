package dev.isochrone.region.directory;

/**
 * How far a copy of the global directory has got. Controllers compare it with what other servers
 * have seen, to notice that their directory has gone back in time, for example after a start with
 * older disks.
 *
 * <p>Both numbers only rise. The version alone could hide that a table is missing: it also rises
 * whenever a region publishes its nodes and layout, so a directory that went back can reach the
 * same version again without the table. So the table id is compared too.
 *
 * @param version of the global directory; 0 if unknown
 * @param lastTableId the greatest table id ever assigned; 0 if unknown
 */
public record DirectoryVersion(long version, int lastTableId) {
  /** Every directory has reached this version. */
  public static final DirectoryVersion UNKNOWN = new DirectoryVersion(0, 0);

  /** The version of this state. */
  public static DirectoryVersion of(GlobalDirectoryState state) {
    return new DirectoryVersion(state.version(), state.numbers().table() - 1);
  }

  /** The higher one of each number. */
  public DirectoryVersion max(DirectoryVersion other) {
    return new DirectoryVersion(
        Math.max(version, other.version), Math.max(lastTableId, other.lastTableId));
  }

  /** Whether a copy with this version lacks nothing that one with the other version has. */
  public boolean hasReached(DirectoryVersion other) {
    return version >= other.version && lastTableId >= other.lastTableId;
  }

  @Override
  public String toString() {
    String table = "table id " + lastTableId;
    return version == 0 ? table : "version " + version + " with " + table;
  }
}
