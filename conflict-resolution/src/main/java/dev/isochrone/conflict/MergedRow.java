package dev.isochrone.conflict;

import dev.isochrone.model.Origin;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import java.util.List;

/**
 * A multi-master row after a merge, with the versions that the merge has displaced.
 *
 * @param row the row after the merge
 * @param displaced under the policy {@code lww}, the versions that have lost against the row's
 *     version although its writer had not seen them, ascending; always empty under policies that
 *     keep siblings. Only the region where a version was written can tell whether it is lost: see
 *     {@link #lostVersions}.
 */
public record MergedRow(SiblingSet row, List<RowVersion> displaced)
    implements RemoteMergeResult, LocalWriteResult {
  public MergedRow {
    displaced = List.copyOf(displaced);
  }

  /**
   * The displaced versions that this origin has written itself. These are lost, and belong in the
   * conflict log.
   *
   * <p>Only the partition that wrote a version can tell that. If a local write had read the
   * version, it would have removed it from the row earlier, and later local writes can no longer
   * read it. In other regions, a write that had read it may still arrive.
   */
  public List<RowVersion> lostVersions(Origin origin) {
    return displaced.stream()
        .filter(version -> version.version().stamp().origin().equals(origin))
        .toList();
  }
}
