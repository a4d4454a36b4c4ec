package dev.isochrone.wire.failover;

/**
 * The number and the latest time of one commit's writes to one table. The preview of a failover
 * uses them to show which writes of the failed region would be lost. A plain write is a commit,
 * too.
 *
 * @param commit a hash that identifies the commit, and is the same in all partitions and regions
 */
public record CommitWrites(long commit, int tableId, UnreceivedWrites.Writes writes) {}
