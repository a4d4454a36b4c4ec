package dev.isochrone.consensus.ratis;

import java.io.IOException;

/**
 * The Raft log of a group's member is torn (a power loss has interrupted its last write) or
 * otherwise damaged. The member can join its group after {@link RatisNode#repair}.
 */
public final class LogDamagedException extends IOException {
  private static final long serialVersionUID = 1;

  LogDamagedException(String message) {
    super(message);
  }
}
