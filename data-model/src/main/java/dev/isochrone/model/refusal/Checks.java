package dev.isochrone.model.refusal;

import java.util.Optional;

/** A check returns a refusal, or nothing if it passes. */
public final class Checks {
  private Checks() {}

  /** Throws the refusal of a check that has failed. */
  public static void require(Optional<Refusal> check) throws RefusedException {
    if (check.isPresent()) {
      throw check.get().asException();
    }
  }
}
