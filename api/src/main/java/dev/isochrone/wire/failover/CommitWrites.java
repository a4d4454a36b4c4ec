package dev.isochrone.wire.failover;

/**
 * The writes of one commit to one table. A plain write is a commit, too.
 *
 * @param commit a hash that is the same in all partitions and regions
 */
public record CommitWrites(long commit, int tableId, UnreceivedWrites.Writes writes) {}
