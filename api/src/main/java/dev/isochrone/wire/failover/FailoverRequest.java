package dev.isochrone.wire.failover;

import java.util.OptionalInt;

/**
 * An order on its way to the controllers.
 *
 * @param plannedAt the home version of an earlier dry run. If the region was failed over since,
 *     nothing happens
 */
public record FailoverRequest(FailoverOrder order, boolean isDryRun, OptionalInt plannedAt) {}
