package dev.isochrone.replication;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.ChangeBatch;

/**
 * Describes the partition at the sending end of a link to the receiver.
 *
 * @param region the sender's region, for messages only; {@code source} identifies the origin
 * @param source the sending partition with its origin, and the version of its region's layout
 * @param levels the range of versions of the link protocol that the sender supports
 */
public record LinkSource(
    ClusterId cluster, Region region, ChangeBatch.Source source, FeatureLevels levels) {}
