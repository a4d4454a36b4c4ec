package dev.isochrone.consensus;

/**
 * A state machine has left an entry unapplied because its server stops. This is no failure: the
 * member applies nothing more, and the next start replays the entry.
 */
public final class ApplyAbandonedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ApplyAbandonedException(String message) {
    super(message);
  }
}
