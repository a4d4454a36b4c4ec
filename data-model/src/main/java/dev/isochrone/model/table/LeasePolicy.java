package dev.isochrone.model.table;

import java.time.Duration;
import java.util.Optional;

/**
 * Whether regions need leases to serve their rows. A node serves writes and strong reads only while
 * its lease lasts. So if a failover waits until the lease has run out, two regions never write one
 * row.
 *
 * @param version raised by each change of the settings
 * @param isInForce whether every node is known to obey this version, so that a failover may rely on
 *     it
 */
public record LeasePolicy(int version, Settings settings, boolean isInForce) {
  public static final LeasePolicy NONE = new LeasePolicy(0, Settings.OFF, /* isInForce= */ false);

  /**
   * What an operator chooses.
   *
   * @param length of a lease; zero: there are none
   * @param automaticAfter the silence after which a region is failed over; zero: never
   */
  public record Settings(Duration length, Duration automaticAfter) {
    public static final Settings OFF = new Settings(Duration.ZERO, Duration.ZERO);

    private static final Duration LENGTH_MIN = Duration.ofSeconds(1);
    private static final Duration LENGTH_MAX = Duration.ofMinutes(5);
    private static final Duration AUTOMATIC_MAX = Duration.ofDays(1);

    /**
     * The settings for automatic failover: the shortest lease that outlasts an election of the
     * controllers, and the shortest silence that is allowed for it, two leases.
     */
    public static final Settings AUTOMATIC =
        new Settings(Duration.ofSeconds(8), Duration.ofSeconds(16));

    public Settings {
      if (!length.isZero() && !isWithin(length, LENGTH_MIN, LENGTH_MAX)) {
        throw new IllegalArgumentException("a lease must last 1 s to 5 min");
      } else if (!automaticAfter.isZero()
          && (length.isZero()
              || !isWithin(automaticAfter, length.multipliedBy(2), AUTOMATIC_MAX))) {
        throw new IllegalArgumentException(
            "an automatic failover needs leases, and a silence between two leases and a day");
      }
    }

    private static boolean isWithin(Duration value, Duration min, Duration max) {
      return value.compareTo(min) >= 0 && value.compareTo(max) <= 0;
    }
  }

  public LeasePolicy {
    if (version < 0 || (isInForce && settings.length().isZero())) {
      throw new IllegalArgumentException("invalid lease policy of version " + version);
    }
  }

  /** Whether nodes need leases. */
  public boolean isOn() {
    return !settings.length().isZero();
  }

  /** Whether the controllers fail a silent region over by themselves. */
  public boolean isAutomatic() {
    return isInForce && !settings.automaticAfter().isZero();
  }

  /** The length of the leases on which a failover may rely. */
  public Optional<Duration> fence() {
    return isInForce ? Optional.of(settings.length()) : Optional.empty();
  }

  /** The policy with these settings. */
  public LeasePolicy with(Settings next) {
    return next.equals(settings)
        ? this
        : new LeasePolicy(version + 1, next, /* isInForce= */ false);
  }

  /** The policy once every node obeys this version of it. */
  public LeasePolicy obeyed(int obeyedVersion) {
    return obeyedVersion == version && isOn()
        ? new LeasePolicy(version, settings, /* isInForce= */ true)
        : this;
  }
}
