package dev.isochrone.wire.backup;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.placement.Directory;
import java.util.List;

/**
 * The definitions of a cluster that a backup saves besides the rows, as one node knows them:
 * tables, domains, users with their grants, and subjects.
 *
 * @param directory with the dropped tables that are kept
 * @param at the time of this answer, by the node's clock
 * @param version that of the global directory
 * @param history the recent changes of table definitions, after the version that the caller knew
 */
public record Catalog(
    Directory directory,
    AccessPolicy access,
    Subjects subjects,
    HlcTimestamp at,
    long version,
    TableHistory history) {
  /** A catalog without a history. */
  public Catalog(
      Directory directory, AccessPolicy access, Subjects subjects, HlcTimestamp at, long version) {
    this(directory, access, subjects, at, version, TableHistory.NONE);
  }

  /**
   * Whether a restore would find the same in both. Nodes, partitions and moved homes don't count.
   */
  public boolean hasSameDefinitions(Catalog other) {
    return definitions().equals(other.definitions());
  }

  private List<Object> definitions() {
    return List.of(
        access,
        subjects,
        directory.tables(),
        directory.domains(),
        directory.overrides().versions().cuts());
  }
}
