package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.TwoBanks.Fate;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ann in Europe pays Chen in Asia, and the regions lose each other during the commit. */
@Tag("ci")
class DoubtTracesTest extends BankFixture {
  private static final Duration DOUBT_MAX = Duration.ofSeconds(15);

  @AfterEach
  void noRulingIsLeft() {
    reunite();
    assertThat(banks.rulings).isEmpty();
  }

  /** The calls between the regions are the other PREPARE, an INTENT, and the deputy's COMMIT. */
  @ParameterizedTest
  @CsvSource({
    "true, true, 0", "true, true, 1", "true, true, 2", "true, true, 3",
    "true, false, 0", "true, false, 1", "true, false, 2", "true, false, 3",
    "false, true, 2", "false, false, 2"
  })
  void region_losesTheOtherAfterSoManyCalls_endsItsDoubt(
      boolean isPrimaryInEurope, boolean survivesEurope, int delivered) {
    TwoBanks.Node survivor = survivesEurope ? banks.eu : banks.asia;
    var commit = commitUntil(isPrimaryInEurope ? banks.eu : banks.asia, delivered, Fate.REFUSE);
    onlyReachesControllers(survivor);

    banks.pass(DOUBT_MAX);

    assertThat(survivor.replicas).noneMatch(each -> each.transactions().hasPrepares());
    boolean isCommitted = balanceAt(survivor, survivesEurope ? ann : chen) != 10;
    reunite();
    assertThat(balances(ann, chen)).isEqualTo(isCommitted ? List.of(9L, 11L) : List.of(10L, 10L));
    assertNoWrongAnswer(commit, isCommitted);
  }

  /** With a plain timeout, the primary would commit alone, because its deputy is failed over. */
  @Test
  void primary_returnsAfterItsDeputyHasAbortedAndWasFailedOver_abortsToo() {
    var commit = commitUntil(banks.asia, 2, Fate.REFUSE);
    onlyReachesControllers(banks.eu);
    banks.pass(DOUBT_MAX);
    done(commit(transfer(banks.eu, ann, amy)));
    banks.pass(Duration.ofSeconds(1));

    banks.failOverEurope();
    onlyReachesControllers(banks.asia);
    assertThat(banks.advanceCut()).isEmpty();
    banks.pass(Duration.ofSeconds(4));
    assertThat(banks.advanceCut()).isEmpty();

    assertThat(List.of(ann, amy, chen))
        .map(each -> balanceAt(banks.asia, each))
        .containsExactly(9L, 11L, 10L);
    assertNoWrongAnswer(commit, /* isCommitted= */ false);
  }

  @Test
  void heir_primaryHasCommittedWithoutItsDeputy_completesTheTransaction() {
    var commit = commitUntil(banks.eu, 2, Fate.REFUSE);
    banks.unlinked.addAll(banks.eu.replicas);
    onlyReachesControllers(banks.eu);
    banks.pass(DOUBT_MAX);
    assertThat(balanceAt(banks.eu, ann)).isEqualTo(9);

    banks.failOverEurope();
    onlyReachesControllers(banks.asia);
    assertThat(banks.advanceCut()).isEmpty();
    banks.pass(Duration.ofSeconds(4));
    assertThat(banks.advanceCut()).isEmpty();

    assertThat(List.of(ann, chen))
        .map(each -> balanceAt(banks.asia, each))
        .containsExactly(9L, 11L);
    assertNoWrongAnswer(commit, /* isCommitted= */ true);
  }

  /** The deputy has promised, but has yet to reach the controllers. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_meetsAPromise_followsTheRuling(boolean hasPrimaryAppealed) {
    var commit = commitUntil(banks.eu, 2, Fate.HOLD);
    banks.network = call -> Fate.REFUSE;
    banks.controllers =
        (node, call) -> {
          if (hasPrimaryAppealed && node == banks.eu) {
            call.run();
          }
        };
    banks.pass(DOUBT_MAX);
    assertThat(banks.asia.replicas.get(0).transactions().promises()).hasSize(1);

    banks.heal();
    banks.pass(Duration.ofSeconds(2));
    assertThat(banks.asia.replicas.get(0).transactions().verdicts()).isEmpty();
    onlyReachesControllers(banks.asia);
    banks.pass(Duration.ofSeconds(2));
    reunite();

    assertThat(balances(ann, chen))
        .isEqualTo(hasPrimaryAppealed ? List.of(9L, 11L) : List.of(10L, 10L));
    assertNoWrongAnswer(commit, hasPrimaryAppealed);
  }

  @Test
  void participant_hasAbortedBeforeTheDeputysPrepareArrives_keepsTheDeputyFromCommitting() {
    String dai = banks.account(TwoRegions.ASIA, 1, 0);
    Transaction transfer = transfer(banks.eu, ann, chen);
    put(transfer, dai, 7);
    AtomicInteger prepares = new AtomicInteger();
    banks.network =
        call -> {
          if (call instanceof Call.Prepare) {
            return prepares.getAndIncrement() == 0 ? Fate.HOLD : Fate.DELIVER;
          }
          return call instanceof Call.Inquire ? Fate.REFUSE : Fate.DELIVER;
        };
    var commit =
        transfer.commit(WriteConcern.HOME, TimeLimit.in(Duration.ofMinutes(1), banks.ticker()));
    banks.pass(DOUBT_MAX);
    assertThat(banks.rulings).containsValue(Ruling.ABORT);

    reunite();

    assertThat(balances(ann, chen)).containsExactly(10L, 10L);
    assertNoWrongAnswer(commit, /* isCommitted= */ false);
  }

  @Test
  void proposal_arrivesAfterItsTransactionsRulingWasDropped_isIgnored() {
    var _ = commitUntil(banks.eu, 2, Fate.REFUSE);
    List<Runnable> late = new ArrayList<>();
    banks.controllers =
        (node, call) -> {
          if (node == banks.eu) {
            late.add(call);
          } else {
            call.run();
          }
        };
    banks.pass(DOUBT_MAX);
    reunite();
    assertThat(late).isNotEmpty();

    late.forEach(Runnable::run);

    assertThat(banks.rulings).isEmpty();
    assertThat(balances(ann, chen)).containsExactly(10L, 10L);
  }

  /** A conflict would make the client pay a second time. */
  @Test
  void commit_repeatedAtAFailedDeputyAfterItsHeirHasCompleted_isNoConflict() {
    Transaction transfer = transfer(banks.asia, ann, chen);
    banks.network =
        call ->
            call instanceof Call.Prepare || call instanceof Call.Intend
                ? Fate.DELIVER
                : Fate.REFUSE;
    var commit =
        transfer.commit(WriteConcern.HOME, TimeLimit.in(Duration.ofMinutes(1), banks.ticker()));
    onlyReachesControllers(banks.asia);
    banks.pass(DOUBT_MAX);
    banks.failOverEurope();
    assertThat(banks.advanceCut()).isEmpty();
    assertThat(banks.advanceCut()).isEmpty();
    banks.pass(Duration.ofSeconds(5));

    reunite();

    assertThat(List.of(ann, chen))
        .map(each -> balanceAt(banks.asia, each))
        .containsExactly(9L, 11L);
    assertNoWrongAnswer(commit, /* isCommitted= */ true);
  }

  @Test
  void commit_duringAnUpgrade_staysInDoubtWithoutAPromise() {
    banks.formatLevel = 4;
    var _ = commitUntil(banks.eu, 2, Fate.REFUSE);
    banks.formatLevel = 5;

    banks.pass(DOUBT_MAX);

    assertThat(List.of(banks.eu, banks.asia))
        .allMatch(node -> node.replicas.get(0).transactions().hasPrepares());
    reunite();
    assertThat(balances(ann, chen)).containsExactly(9L, 11L);
  }

  /** Commits the payment. After so many logged calls, all calls between the regions fail. */
  private CompletableFuture<Outcome<Transaction.Committed>> commitUntil(
      TwoBanks.Node coordinator, int delivered, Fate rest) {
    Transaction transfer = transfer(coordinator, ann, chen);
    AtomicInteger calls = new AtomicInteger();
    banks.network =
        call ->
            (call.isLogged() ? calls.getAndIncrement() : calls.get()) < delivered
                ? Fate.DELIVER
                : rest;
    return commit(transfer);
  }

  private void onlyReachesControllers(TwoBanks.Node survivor) {
    banks.controllers =
        (node, call) -> {
          if (node == survivor) {
            call.run();
          }
        };
  }

  private void reunite() {
    banks.controllers = (node, call) -> call.run();
    banks.unlinked.clear();
    banks.heal();
    banks.pass(Duration.ofSeconds(6));
  }

  private long balanceAt(TwoBanks.Node node, String account) {
    Transaction reader = node.begin();
    long balance = done(get(reader, false, account)).get(0);
    done(commit(reader));
    return balance;
  }

  private void assertNoWrongAnswer(
      CompletableFuture<Outcome<Transaction.Committed>> commit, boolean isCommitted) {
    if (!(banks.await(commit) instanceof Outcome.Refused<?> refused)) {
      assertThat(isCommitted).isTrue();
    } else if (refused.refusal().code() != RefusalCode.OUTCOME_UNKNOWN) {
      assertThat(isCommitted).isEqualTo(refused.refusal().kind() == RefusalKind.UNKNOWN);
    }
  }
}
