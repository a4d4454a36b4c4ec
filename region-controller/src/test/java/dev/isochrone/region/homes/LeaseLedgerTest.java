package dev.isochrone.region.homes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.testing.ForSeeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a leader fails a region over by itself. Times are in seconds. */
class LeaseLedgerTest {
  private static final Region AP = new Region("ap-south");
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final List<Region> ALL = List.of(AP, EU, US);
  private static final int LEASE = 10;
  private static final int AUTOMATIC_AFTER = 30;
  private static final LeasePolicy POLICY =
      new LeasePolicy(
          1,
          new LeasePolicy.Settings(Duration.ofSeconds(LEASE), Duration.ofSeconds(AUTOMATIC_AFTER)),
          /* isInForce= */ true);

  private LeaseLedger ledger = new LeaseLedger(0, /* electionNanos= */ 0);

  @Test
  void findSilent_oneRegionStopsRenewing_namesItAfterTheConfiguredTime() {
    renew(0, 20, AP, EU, US);
    renew(20, 49, AP, EU);
    assertThat(ledger.findSilent(POLICY, ALL, nanos(49))).isEmpty();

    assertThat(ledger.findSilent(POLICY, ALL, nanos(50))).contains(US);
    assertThat(ledger.findSilent(new LeasePolicy(1, POLICY.settings(), false), ALL, nanos(50)))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 600})
  void findSilent_regionOfTheFormerLeader_countsAShortElection(int election) {
    ledger = new LeaseLedger(0, nanos(election));
    int due = AUTOMATIC_AFTER - (election <= LEASE ? election : 0);
    renew(2, due - 1, AP, EU);
    assertThat(ledger.findSilent(POLICY, ALL, nanos(due - 1))).isEmpty();

    renew(due, due, AP, EU);
    assertThat(ledger.findSilent(POLICY, ALL, nanos(due))).contains(US);
    assertThat(ledger.mayHoldLease(US, POLICY, nanos(LEASE))).isTrue();
  }

  @Test
  void findSilent_regionHasJustJoined_givesItTheWholeTime() {
    renew(0, 100, AP, EU);
    assertThat(ledger.findSilent(POLICY, List.of(AP, EU), nanos(100))).isEmpty();
    assertThat(ledger.findSilent(POLICY, ALL, nanos(100))).isEmpty();

    renew(101, 100 + AUTOMATIC_AFTER, AP, EU);
    assertThat(ledger.findSilent(POLICY, ALL, nanos(100 + AUTOMATIC_AFTER))).contains(US);
  }

  @Test
  void findSilent_leaderWasPaused_givesTheSlowestRegionTheWholeTimeAgain() {
    renew(0, 60, AP, EU, US);
    renew(200, 229, AP, EU);

    assertThat(ledger.findSilent(POLICY, ALL, nanos(229))).isEmpty();
  }

  @Test
  void isUnreachable_allOtherRegionsLoseTheirLeases_onlyForALeaderThatIsNotSilentItself() {
    renew(0, 20, AP, EU, US);
    renew(20, 40, AP, EU);
    assertThat(ledger.isUnreachable(POLICY, AP, ALL, nanos(40))).isFalse();
    assertThat(ledger.isUnreachable(POLICY, AP, List.of(AP, US), nanos(40))).isFalse();

    renew(40, 50, AP);
    assertThat(ledger.isUnreachable(POLICY, AP, ALL, nanos(49))).isFalse();
    assertThat(ledger.isUnreachable(POLICY, AP, ALL, nanos(50))).isTrue();
    assertThat(ledger.isUnreachable(POLICY, EU, ALL, nanos(50))).isFalse();
    assertThat(ledger.isUnreachable(POLICY, new Region("witness"), ALL, nanos(60))).isTrue();
  }

  @ForSeeds(100)
  void findSilent_anyOutages_agreesWithTheRecordOfRenewals(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Map<Region, NavigableSet<Integer>> renewals = new HashMap<>();
    Map<Region, Integer> silentUntil = new HashMap<>();
    for (int now = 0; now < 1_000; now++) {
      int until = now + random.nextInt(80);
      boolean isLeaderCutOff = random.nextInt(200) == 0;
      for (Region region : ALL) {
        if (isLeaderCutOff || random.nextInt(200) == 0) {
          silentUntil.put(region, until + random.nextInt(LEASE));
        } else if (now >= silentUntil.getOrDefault(region, 0)
            && ledger.grant(region, POLICY, nanos(now))) {
          renewals.computeIfAbsent(region, first -> new TreeSet<>()).add(now);
        }
      }
      Optional<Region> silent = ledger.findSilent(POLICY, ALL, nanos(now));
      for (Region region : silent.isPresent() ? ALL : List.<Region>of()) {
        NavigableSet<Integer> times = renewals.getOrDefault(region, new TreeSet<>());
        if (region.equals(silent.orElseThrow())) {
          assertThat(times.tailSet(now - AUTOMATIC_AFTER, false)).isEmpty();
        } else {
          for (int end = now - AUTOMATIC_AFTER; end <= now; end++) {
            assertThat(times.subSet(end - LEASE, false, end, true)).isNotEmpty();
          }
        }
      }
    }
  }

  private void renew(int from, int to, Region... regions) {
    for (int second = from; second <= to; second++) {
      for (Region region : regions) {
        assertThat(ledger.grant(region, POLICY, nanos(second))).isTrue();
      }
    }
  }

  private static long nanos(int seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}
