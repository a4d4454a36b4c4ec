package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a snapshot stays, and when it must move. */
class PinnedSnapshotsTest extends BankFixture {
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void get_afterDdlOnAnotherTable_keepsItsSnapshot(int formatLevel) {
    banks.formatLevel = formatLevel;
    Transaction reader = banks.eu.begin();
    done(get(reader, false, ann));
    done(commit(transfer(banks.eu, ann, amy)));

    banks.raiseHomeVersion();
    banks.pass(Duration.ofSeconds(1));

    assertThat(done(get(reader, false, ann, amy))).containsExactly(10L, 10L);
  }

  @ParameterizedTest
  @CsvSource({"3, STRONG", "4, LEASED"})
  void get_trustingLeases_asksForOneOnlyAfterTheUpgrade(int level, Consistency expected) {
    banks.formatLevel = level;
    Transaction reader = banks.eu.begin();
    reader.newView().trustLeases();

    assertThat(done(get(reader, false, chen))).containsExactly(10L);

    assertThat(((Call.Get) banks.sent.get(0)).moment().confirmation()).isEqualTo(expected);
    reader.rollBack();
  }

  @Test
  void get_pinnedInAnotherRegion_seesEarlierWritesOfAFastClockAndNoLaterOnes() {
    banks.asia.offsetMillis = 400;
    Transaction writer = banks.asia.begin();
    put(writer, chen, 99);
    done(commit(writer));
    Transaction reader = pinned();
    done(get(reader, false, ann));

    done(commit(transfer(banks.eu, ann, chen)));

    assertThat(done(get(reader, false, ann, chen))).containsExactly(10L, 99L);
  }

  @Test
  void get_regionWasSilentAtThePin_stillSeesItsWrites() {
    Transaction writer = banks.asia.begin();
    put(writer, chen, 99);
    done(commit(writer));
    banks.network = call -> TwoBanks.Fate.REFUSE;
    Transaction reader = pinned();
    banks.heal();

    done(get(reader, false, ann));

    assertThat(done(get(reader, false, chen))).containsExactly(99L);
  }

  @Test
  void get_historyNoLongerReachesTheSnapshot_saysSo() {
    Transaction reader = pinned();
    done(get(reader, false, ann));
    HlcTimestamp changed = done(commit(transfer(banks.eu, ann, amy))).time();

    banks.eu.replicas.get(0).store().historyLog().raiseFloor(1, changed);

    assertThat(banks.await(get(reader, false, amy)))
        .isEqualTo(Outcome.refused(Refusals.SNAPSHOT_TOO_OLD));
  }

  @Test
  void commit_afterADayWithoutAnAgeLimit_succeeds() {
    Transaction old = transfer(banks.eu, ann, bob);
    old.liftAgeLimit();

    banks.skip(Duration.ofDays(1));
    banks.pass(Duration.ofSeconds(1));
    done(commit(old));

    assertThat(balances(ann, bob)).containsExactly(9L, 11L);
  }

  @Test
  void get_viewGivesUpOnTheRefusal_asksOnce() {
    Transaction reader = banks.eu.begin();
    reader.newView().giveUpOn(Refusals::isTransient);
    banks.network = call -> TwoBanks.Fate.REFUSE;
    banks.sent.clear();

    assertThat(banks.await(get(reader, false, chen))).isInstanceOf(Outcome.Refused.class);
    assertThat(banks.sent).filteredOn(Call.Get.class::isInstance).hasSize(1);
  }
}
