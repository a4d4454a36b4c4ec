package dev.isochrone.wire.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.table.TableName;
import java.util.Optional;

/**
 * A request to move a home, as the controllers get it.
 *
 * @param homeVersion the version that the decision is based on; empty for the present one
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
