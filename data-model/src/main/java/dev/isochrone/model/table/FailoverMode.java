package dev.isochrone.model.table;

import java.util.Optional;

/** Who fails a lost region over: the setting {@code failover} of commands and deployments. */
public enum FailoverMode {
  /** The controllers, after the region's lease has run out. */
  AUTOMATIC(LeasePolicy.Settings.AUTOMATIC),
  /** An operator, who must isolate the region first, because there are no leases. */
  MANUAL(LeasePolicy.Settings.OFF);

  @SuppressWarnings("ImmutableEnumChecker") // A record of durations.
  private final LeasePolicy.Settings settings;

  FailoverMode(LeasePolicy.Settings settings) {
    this.settings = settings;
  }

  public LeasePolicy.Settings settings() {
    return settings;
  }

  /**
   * Why a cluster can't have this mode; empty if it can.
   *
   * @param votingRegions the regions with a vote, witnesses included
   */
  public Optional<String> check(long votingRegions, long dataRegions) {
    if (this == MANUAL) {
      return Optional.empty();
    } else if (dataRegions < 2) {
      return Optional.of(
          "automatic failover needs two regions with data, so that one can inherit the rows of the other; add a region");
    }
    return votingRegions < 3
        ? Optional.of(
            "automatic failover needs votes in three regions, because with %s the loss of one would stop all; add a region, if need be with 'witness: true'"
                .formatted(votingRegions))
        : Optional.empty();
  }
}
