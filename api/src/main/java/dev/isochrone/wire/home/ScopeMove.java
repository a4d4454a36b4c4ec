package dev.isochrone.wire.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.table.TableName;
import java.util.Optional;

/**
 * A request to move a set of rows, a <b>scope</b>, to another home, as the controllers get it. A
 * scope is a partition key, all rows with one value of the home column, or all rows that the
 * table's home rule gives to one region.
 *
 * @param path names the scope, and the wider scopes that contain it
 * @param homeVersion the home version on which the decision to move is based; empty for the present
 *     one
 */
public record ScopeMove(
    String requestId,
    TableName table,
    int tableId,
    ScopePath path,
    Region to,
    MoveReason reason,
    Optional<Integer> homeVersion,
    boolean isDryRun) {}
