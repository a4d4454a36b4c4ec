package dev.isochrone.wire.failover;

import java.util.OptionalInt;

/**
 * An operator's order for a failover, on its way to the controllers.
 *
 * @param isDryRun whether the controllers only plan the failover, and change nothing
 * @param plannedAt the home version of an earlier dry run. If the region was failed over since,
 *     nothing happens
 */
public record FailoverRequest(FailoverOrder order, boolean isDryRun, OptionalInt plannedAt) {}
