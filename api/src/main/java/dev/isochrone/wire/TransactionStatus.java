package dev.isochrone.wire;

import java.time.Duration;

/**
 * An open transaction as a node reports it: one that the node coordinates, or that is prepared (in
 * the first phase of its commit) at a partition that the node leads.
 *
 * @param state for people, such as {@code open} or {@code prepared}
 * @param isInDoubt whether its rows are locked because the node can't learn its outcome
 * @param reason what it waits for; may be empty
 */
public record TransactionStatus(
    String id, Duration age, String state, boolean isInDoubt, String reason) {}
