package dev.isochrone.zone.scan;

import dev.isochrone.zone.partition.replica.PartitionReplica;

/**
 * The local replica that serves a segment of a scan, which is the part of the scan that lies in one
 * partition.
 *
 * @param isConfirmationRequired whether a majority must first confirm that the replica still leads.
 *     A strong scan needs that, and so does a scan whose bound of staleness the replica meets only
 *     as a confirmed leader
 */
record ServingReplica(PartitionReplica replica, boolean isConfirmationRequired) {}
