package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The accounts have {@code survive = 'region'}, so no failover may lose an acknowledged commit. */
class SurvivalTracesTest extends BankFixture {
  @BeforeEach
  void surviveRegions() {
    TableSpec accounts = banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow();
    banks.directory = banks.with(accounts.with(accounts.attributes().withSurvival(true)));
  }

  /** All partitions share the cut, so Bob's holds back a transfer in which he has no part. */
  @Test
  void commit_anotherPartitionLags_isAcknowledgedOnlyWhenItSurvives() {
    banks.unlinked.add(banks.eu.replicas.get(1));
    var outcome = commit(transfer(beginAsSql(), ann, amy));
    banks.pass(Duration.ofSeconds(20));
    assertThat(outcome).isNotDone();

    banks.unlinked.clear();
    done(outcome);
    loseEurope();

    assertThat(inAsia(ann, amy)).containsExactly(9L, 11L);
  }

  @Test
  void commit_anotherPartitionIsIdle_closesItsTimeWithoutATimer() {
    var outcome = commit(transfer(beginAsSql(), ann, amy));

    HlcTimestamp written = banks.eu.replicas.get(0).lastChange();
    assertThat(banks.eu.replicas.get(1).metadata().time().closed()).isGreaterThanOrEqualTo(written);
    done(outcome);
  }

  @Test
  void commit_waitsForTheStandby_holdsNoLocks() {
    banks.unlinked.addAll(banks.eu.replicas);
    var outcome = commit(transfer(banks.eu, ann, bob));

    Transaction next = banks.eu.begin();
    assertThat(done(get(next, true, ann, bob))).containsExactly(9L, 11L);
    next.rollBack();

    assertThat(outcome).isNotDone();
  }

  @Test
  void commit_regionIsFailedOverMeanwhile_isNeverAcknowledged() {
    cutOffEurope();
    var outcome = commit(transfer(banks.eu, ann, amy));

    loseEurope();
    returnEurope();

    assertThat(codeOf(outcome)).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
    assertThat(inAsia(ann, amy)).containsExactly(10L, 10L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_standbyStaysAway_endsAtTheLimitOrWhenTheCallerGivesUp(boolean givesUp) {
    banks.unlinked.addAll(banks.eu.replicas);
    Transaction transfer = transfer(beginAsSql(), ann, amy);
    var outcome = commit(transfer);
    if (givesUp) {
      transfer.stopRepeats();
    }

    banks.pass(Duration.ofSeconds(givesUp ? 3 : 33));

    assertThat(outcome).isDone();
    assertThat(codeOf(outcome)).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
  }

  @Test
  void commit_ofARequestByKey_endsAtItsDeadline() {
    banks.unlinked.addAll(banks.eu.replicas);
    var outcome = commit(transfer(banks.eu, ann, amy));

    banks.pass(Duration.ofSeconds(12));

    assertThat(outcome).isDone();
    assertThat(codeOf(outcome)).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_overRegions_waitsOnlyIfItHasLeftNoIntents(boolean waivesStandbys) {
    done(commit(transfer(banks.eu.begin(waivesStandbys), ann, chen)));

    assertThat(banks.sent.stream().anyMatch(Call.AwaitSurvival.class::isInstance))
        .isEqualTo(waivesStandbys);
  }

  @Test
  void commit_standbyIsFailedOver_goesOn() {
    loseEurope();

    done(commit(transfer(banks.asia, chen, ann)));

    assertThat(inAsia(chen, ann)).containsExactly(9L, 11L);
  }

  @Test
  void awaitSurvival_routedBeforeAFailover_isRefusedForGood() {
    banks.failOverEurope();

    var reply =
        banks.eu.transactions.serve(
            0, new Call.AwaitSurvival(HlcTimestamp.MIN, 0), banks.deadline());

    assertThat(codeOf(reply)).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
  }

  private Transaction beginAsSql() {
    var options =
        new Transaction.Options(
            Optional.empty(),
            /* locksAll= */ false,
            /* waivesStandbys= */ false,
            /* isReadCommitted= */ false,
            /* failsAlone= */ true);
    return banks.eu.transactions.coordinator().begin(options).toOptional().orElseThrow();
  }
}
