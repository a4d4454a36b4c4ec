package dev.isochrone.wire.conflict;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import java.util.Optional;

/**
 * Asks for a page of a table's conflict records.
 *
 * @param from {@link ConflictPage#next} of the previous page; empty: start at the beginning
 * @param max maximum number of records; 0: the server's maximum
 * @param domain in a table with residency by home, the domain whose records to list
 */
public record ConflictListQuery(
    RequestHeader header, TableName table, Bytes from, int max, Optional<DomainName> domain) {
  public ConflictListQuery {
    if (max < 0) {
      throw new IllegalArgumentException("max must not be negative: " + max);
    }
  }
}
