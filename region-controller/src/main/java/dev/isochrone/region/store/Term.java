package dev.isochrone.region.store;

import dev.isochrone.consensus.GroupId;

/**
 * A Raft term of a directory, in which at most one controller leads. It names the group too,
 * because a restored directory has another group, whose terms begin again.
 */
public record Term(GroupId group, long number) {}
