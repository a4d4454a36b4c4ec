package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.LogPosition;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An entry of a simulated log.
 *
 * @param content the proposed bytes; empty for the first entry of a term, which the state machine
 *     does not see
 */
record SimulatedLogEntry(LogPosition position, Optional<ByteBuffer> content) {
  static SimulatedLogEntry first(LogPosition position) {
    return new SimulatedLogEntry(position, Optional.empty());
  }

  static SimulatedLogEntry of(LogPosition position, byte[] bytes) {
    return new SimulatedLogEntry(
        position, Optional.of(ByteBuffer.wrap(bytes.clone()).asReadOnlyBuffer()));
  }

  @Override
  public String toString() {
    return position + content.map(bytes -> "(" + bytes.remaining() + ")").orElse("(first)");
  }
}
