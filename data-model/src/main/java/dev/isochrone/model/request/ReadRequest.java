package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/**
 * A read of one row.
 *
 * @param level the consistency; empty for the table's default
 */
public record ReadRequest(
    RequestHeader header, TableName table, KeyForm key, Optional<ReadLevel> level) {

  /** A read with this consistency. */
  public ReadRequest(RequestHeader header, TableName table, KeyForm key, Consistency consistency) {
    this(header, table, key, Optional.of(ReadLevel.of(consistency)));
  }

  /** A copy with the row's key in another form. */
  public ReadRequest of(KeyForm other) {
    return new ReadRequest(header, table, other, level);
  }

  /** A copy with another header. */
  public ReadRequest withHeader(RequestHeader other) {
    return new ReadRequest(other, table, key, level);
  }

  /** The time as of which it reads, if it names one. */
  public Optional<HlcTimestamp> moment() {
    return level.flatMap(ReadLevel::moment);
  }

  /** The requested level, or the table's default. */
  public ReadLevel levelFor(TableSpec spec) {
    return level.orElseGet(() -> spec.placement().reads());
  }
}
