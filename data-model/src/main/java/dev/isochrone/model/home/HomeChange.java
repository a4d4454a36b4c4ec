package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An entry in the directory's list of past changes of homes: a move of some rows, a failover or a
 * failback.
 *
 * @param version the home version that the change created
 * @param rows the rows that moved; empty for a failover or failback, which concerns all tables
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

  /**
   * The rows of a single move.
   *
   * @param scope which rows of the table: one partition key, all rows with one value such as the
   *     country NL, or all rows that the table's home rule gives to a region
   */
  public record Rows(TableName table, ScopeId scope) {}

  public HomeChange {
    from = List.copyOf(from);
    to = List.copyOf(to);
  }
}
