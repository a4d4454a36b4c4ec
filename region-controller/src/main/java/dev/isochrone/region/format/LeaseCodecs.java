package dev.isochrone.region.format;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.LeasePolicy;
import java.time.Duration;

/**
 * Encodes the policy of region leases, for the log and the state of the global directory. The
 * constants are the first bytes of the commands {@code SetLeases} and {@code EnforceLeases}.
 */
final class LeaseCodecs {
  static final int SET_LEASES = 30;
  static final int ENFORCE_LEASES = 31;

  private LeaseCodecs() {}

  static void policy(ByteWriter out, LeasePolicy policy) {
    settings(out.u32(policy.version()), policy.settings());
    out.u8(policy.isInForce() ? 1 : 0);
  }

  static LeasePolicy policy(ByteReader in) throws FormatException {
    int version = in.nonNegativeInt("lease policy");
    LeasePolicy.Settings settings = settings(in);
    int isInForce = in.u8();
    if (isInForce > 1) {
      throw FormatException.malformed("leases are neither in force nor not: " + isInForce);
    }
    return new LeasePolicy(version, settings, isInForce == 1);
  }

  static void settings(ByteWriter out, LeasePolicy.Settings settings) {
    out.u32(Math.toIntExact(settings.length().toMillis()))
        .u32(Math.toIntExact(settings.automaticAfter().toMillis()));
  }

  static LeasePolicy.Settings settings(ByteReader in) throws FormatException {
    return new LeasePolicy.Settings(
        Duration.ofMillis(in.nonNegativeInt("lease")),
        Duration.ofMillis(in.nonNegativeInt("silence")));
  }
}
