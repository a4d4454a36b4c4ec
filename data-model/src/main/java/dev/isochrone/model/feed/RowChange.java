package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.Sibling;
import java.util.List;
import java.util.Optional;

/**
 * A new version of a row.
 *
 * @param before empty if the row did not exist, also before a deletion
 * @param after empty if the row is deleted
 * @param time reads as of this time see the version. All changes of a transaction have one time
 * @param region wrote the version
 * @param siblings the concurrent versions after the change: none, or at least two. Of a row with
 *     siblings, {@code before} and {@code after} have the newest one that is no deletion
 */
public record RowChange(
    Key key,
    Optional<Document> before,
    Optional<Document> after,
    Version version,
    HlcTimestamp time,
    Region region,
    List<Sibling> siblings) {

  /** A change without siblings. */
  public RowChange(
      Key key,
      Optional<Document> before,
      Optional<Document> after,
      Version version,
      HlcTimestamp time,
      Region region) {
    this(key, before, after, version, time, region, List.of());
  }

  /** The row after the change: no document if it is deleted, and several if it has siblings. */
  public List<Document> documents() {
    return siblings.isEmpty()
        ? after.stream().toList()
        : siblings.stream().flatMap(sibling -> sibling.document().stream()).toList();
  }
}
