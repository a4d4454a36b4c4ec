package dev.isochrone.wire;

import java.time.Duration;

/**
 * A transaction that a node coordinates, or that has a prepare at one of the node's leaders.
 *
 * @param state for people, such as {@code open} or {@code prepared}
 * @param isInDoubt whether its rows are locked because the node can't learn its outcome
 * @param reason what it waits for; may be empty
 */
public record TransactionStatus(
    String id, Duration age, String state, boolean isInDoubt, String reason) {}
