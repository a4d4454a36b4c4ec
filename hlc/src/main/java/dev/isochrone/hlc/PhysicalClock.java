package dev.isochrone.hlc;

/** The wall clock of the operating system. It may stand still, jump or run backwards. */
@FunctionalInterface
public interface PhysicalClock {
  /** Unix milliseconds. Thread-safe. */
  long millis();

  /**
   * The latest time that it may be now, for computing how old something is. Usually that is {@link
   * #millis}. It can be later for a clock that has seen the system's clock jump, and does not know
   * yet whether the jump was right.
   */
  default long latestMillis() {
    return millis();
  }

  static PhysicalClock system() {
    return System::currentTimeMillis; // an ArchUnit rule forbids other calls
  }
}
