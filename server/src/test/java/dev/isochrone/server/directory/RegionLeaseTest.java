package dev.isochrone.server.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.table.LeasePolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RegionLeaseTest {
  private static final Duration LENGTH = Duration.ofSeconds(10);
  private static final LeasePolicy ON =
      LeasePolicy.NONE.with(new LeasePolicy.Settings(LENGTH, Duration.ZERO));

  private long now;

  @Test
  void check_startWithoutLeases_refusesUntilTheWaitEnds_thenNeedsNoGrants() {
    RegionLease lease = start(LeasePolicy.NONE);
    assertThat(lease.check(0)).isPresent();

    lease.endStartWait();

    assertThat(lease.check(0)).isEmpty();
    assertThat(lease.isActive()).isFalse();
  }

  @Test
  void check_grantNamesAFailover_refusesOlderDirectories_alsoAfterTheWait() {
    RegionLease lease = start(LeasePolicy.NONE);

    lease.onGrant(now, /* lastFailover= */ 4);
    lease.endStartWait();

    assertThat(lease.check(3)).isPresent();
    assertThat(lease.check(4)).isEmpty();
  }

  @Test
  void check_anotherRegionNamesAFailover_refusesOlderDirectories_butItsSilenceEndsNoWait() {
    RegionLease lease = start(LeasePolicy.NONE);
    lease.onFailover(0);
    assertThat(lease.check(0)).isPresent();

    lease.onFailover(4);
    lease.onFailover(0);
    lease.endStartWait();

    assertThat(lease.check(3)).isPresent();
    assertThat(lease.check(4)).isEmpty();
  }

  @Test
  void check_leasesTurnedOn_servesUntilTheFirstGrantRunsOut() {
    RegionLease lease = start(LeasePolicy.NONE);
    lease.endStartWait();
    lease.onPolicy(ON);
    assertThat(lease.check(0)).isEmpty();
    assertThat(lease.obeyedVersion()).isZero();

    now = LENGTH.toNanos() - 1;
    lease.onGrant(/* askedNanos= */ 0, /* lastFailover= */ 0);
    assertThat(lease.check(0)).isEmpty();
    assertThat(lease.obeyedVersion()).isEqualTo(ON.version());
    now++;
    assertThat(lease.check(0)).isPresent();

    lease.onPolicy(ON.with(LeasePolicy.Settings.OFF));
    assertThat(lease.check(0)).isEmpty();
  }

  @Test
  void checkInService_withLeases_waitsOutAnElection_butNotAStartOrAnUnknownFailover() {
    RegionLease lease = start(ON);
    assertThat(lease.checkInService(0)).isPresent();

    lease.onGrant(now, /* lastFailover= */ 0);
    now = RegionLease.PATIENCE.toNanos() - 1;
    assertThat(lease.check(0)).isPresent();
    assertThat(lease.checkInService(0)).isEmpty();
    now++;
    assertThat(lease.checkInService(0)).isPresent();

    lease.onGrant(now, /* lastFailover= */ 4);
    assertThat(lease.checkInService(3)).isPresent();
    assertThat(lease.checkInService(4)).isEmpty();
  }

  @Test
  void checkInService_withoutLeases_neverRefuses() {
    assertThat(start(LeasePolicy.NONE).checkInService(0)).isEmpty();
  }

  private RegionLease start(LeasePolicy policy) {
    return new RegionLease(policy, /* mayBeFailedOver= */ true, () -> now);
  }
}
