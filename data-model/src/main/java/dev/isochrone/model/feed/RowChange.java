package dev.isochrone.model.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import java.util.Optional;

/**
 * A new version of a row.
 *
 * @param before empty if the row did not exist, also before a deletion
 * @param after empty if the row is deleted
 * @param time reads as of this time see the version. All changes of a transaction have one time
 * @param region wrote the version
 */
public record RowChange(
    Key key,
    Optional<Document> before,
    Optional<Document> after,
    Version version,
    HlcTimestamp time,
    Region region) {}
