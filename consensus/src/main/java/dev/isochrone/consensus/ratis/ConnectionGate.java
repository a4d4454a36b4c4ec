package dev.isochrone.consensus.ratis;

import java.util.concurrent.CompletionStage;

/** Decides which connections the Raft port keeps. Thread-safe; must not block. */
@FunctionalInterface
public interface ConnectionGate {
  /** Keeps all connections. */
  ConnectionGate OPEN = (spoken, closed, close) -> true;

  /**
   * Whether to keep a new connection.
   *
   * @param spoken completes when the connection's first byte arrives
   * @param closed completes when a connection that was kept has ended
   * @param close lets the gate close the connection later
   */
  boolean admit(CompletionStage<?> spoken, CompletionStage<?> closed, Runnable close);
}
