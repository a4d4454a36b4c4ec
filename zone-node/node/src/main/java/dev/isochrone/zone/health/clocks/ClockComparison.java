package dev.isochrone.zone.health.clocks;

import dev.isochrone.wire.cluster.Measured;
import java.util.Optional;

/**
 * How this node's wall clock compares with the clocks of the other nodes.
 *
 * @param majority how far the time that most nodes agree on is ahead of this wall clock. "Most"
 *     means more than half of a total that counts all measured nodes and this node. Empty if there
 *     is no such majority
 * @param confirmed whether the wall clock agrees with at least one other clock, and with at least
 *     half of those that were read; also true if there is no other node
 * @param answered whether any other clock was read recently
 * @param alone whether the region has no other node
 */
record ClockComparison(
    Optional<Measured.Offset> majority, boolean confirmed, boolean answered, boolean alone) {}
