package dev.isochrone.wire.access;

import java.time.Duration;

/**
 * The result of a login.
 *
 * @param validFor from the time of the login
 */
public record IssuedToken(String text, Duration validFor) {
  /** Omits the token. */
  @Override
  public String toString() {
    return "IssuedToken[valid for " + validFor + "]";
  }
}
