package dev.isochrone.client.routing;

import dev.isochrone.model.Zone;
import java.util.Optional;

/**
 * How a client chooses among the replicas of the nearest region, for reads that any of them may
 * serve.
 *
 * @param zone the client's zone, whose replicas it prefers while they answer
 * @param hedges whether a get that takes unusually long is also sent to a second replica
 */
public record Balancing(Policy policy, Optional<Zone> zone, boolean hedges) {
  public static final Balancing DEFAULT =
      new Balancing(Policy.LEAST_RESPONSE_TIME, Optional.empty(), /* hedges= */ true);

  /** Which replica gets a read. */
  public enum Policy {
    /** Each in turn. */
    ROUND_ROBIN,
    /** In turn, each as often as the weight of its node. */
    WEIGHTED,
    /** The one at which the fewest of this client's gets wait. */
    LEAST_CONNECTIONS,
    /** In turn, but without those that are expected to take twice as long as the best. */
    LEAST_RESPONSE_TIME,
    /** Always the same one for this client, so that its reads seldom go back in time. */
    CLIENT_HASH,
    /** Always the same one for a partition key, so that each row is in one cache. */
    KEY_HASH
  }

  public Balancing with(Policy other) {
    return new Balancing(other, zone, hedges);
  }

  public Balancing inZone(Zone own) {
    return new Balancing(policy, Optional.of(own), hedges);
  }

  public Balancing withoutHedges() {
    return new Balancing(policy, zone, /* hedges= */ false);
  }
}
