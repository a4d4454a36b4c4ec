package dev.isochrone.model.request;

import dev.isochrone.model.Version;
import dev.isochrone.model.table.TableName;
import java.util.Optional;

/**
 * A request for a page of a row's versions, the newest first.
 *
 * @param before only versions below this one; empty for the first page
 * @param limit the maximum number of versions; 0 for the server's
 */
public record VersionsRequest(
    RequestHeader header, TableName table, KeyForm key, Optional<Version> before, int limit) {
  public VersionsRequest {
    if (limit < 0) {
      throw new IllegalArgumentException("the limit must not be negative: " + limit);
    }
  }

  /** A strong read of the row, which only the node that gets it may serve. */
  public ReadRequest asStrongRead() {
    return new ReadRequest(header.withoutForwarding(), table, key, Consistency.STRONG);
  }
}
