package dev.isochrone.consensus.simulation;

/**
 * Message delay, loss and duplication rates and disk sync times of a simulation.
 *
 * @param delayMaxMillis each message takes 1 to this many milliseconds, so later ones can overtake
 *     earlier ones
 * @param dropPercent the percentage of messages that are lost
 * @param duplicatePercent the percentage of messages that arrive twice
 * @param syncMaxMillis a sync of the log takes 1 to this many milliseconds
 */
public record FaultProfile(
    int delayMaxMillis, int dropPercent, int duplicatePercent, int syncMaxMillis) {
  /** Reliable: no message is lost, and delays are short. */
  public static final FaultProfile FAIR = new FaultProfile(3, 0, 0, 2);

  /**
   * Unreliable: one in twenty messages is lost and one duplicated, and some take as long as a short
   * election timeout.
   */
  public static final FaultProfile STORM = new FaultProfile(120, 5, 5, 40);

  public FaultProfile {
    if (delayMaxMillis < 1 || syncMaxMillis < 1) {
      throw new IllegalArgumentException(
          "delays must be positive: %s, %s".formatted(delayMaxMillis, syncMaxMillis));
    }
    if (dropPercent < 0 || dropPercent > 99 || duplicatePercent < 0 || duplicatePercent > 99) {
      throw new IllegalArgumentException(
          "percentages must be from 0 to 99: %s, %s".formatted(dropPercent, duplicatePercent));
    }
  }
}
