package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An entry in the history of homes.
 *
 * @param version the home version that it created
 * @param rows empty for a failover or failback, which concerns all tables
 * @param from the homes before, ascending
 * @param to the homes afterwards, ascending
 */
public record HomeChange(
    int version,
    String requestId,
    Instant time,
    MoveReason reason,
    Optional<Rows> rows,
    List<Region> from,
    List<Region> to) {

  /** The rows of a single move. */
  public record Rows(TableName table, ScopeId scope) {}

  public HomeChange {
    from = List.copyOf(from);
    to = List.copyOf(to);
  }
}
