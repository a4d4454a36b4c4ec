package dev.isochrone.consensus.ratis;

import java.io.IOException;

/** A member's log is torn or damaged. It can join after {@link RatisNode#repair}. */
public final class LogDamagedException extends IOException {
  private static final long serialVersionUID = 1;

  LogDamagedException(String message) {
    super(message);
  }
}
