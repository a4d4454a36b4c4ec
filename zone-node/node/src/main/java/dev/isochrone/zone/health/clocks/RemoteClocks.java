package dev.isochrone.zone.health.clocks;

import dev.isochrone.placement.NodeEntry;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the physical clocks of other nodes. */
@FunctionalInterface
public interface RemoteClocks {
  /**
   * The answer of a node.
   *
   * @param millis its wall-clock time when the request arrived, in Unix milliseconds
   * @param heldNanos the time from the arrival of the request to the answer
   */
  record Reading(long millis, long heldNanos) {}

  /**
   * Reads the clock of one node; never blocks.
   *
   * @param callback called once, on any thread, before the next periodic measurement of the clocks
   *     starts; empty if no answer arrived
   */
  void read(NodeEntry node, Consumer<Optional<Reading>> callback);
}
