package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.TwoBanks.Fate;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits in both partitions of Europe, which share a log. */
class JointWritesTest extends BankFixture {
  /** The steps of Europe's log that a test holds back. */
  private final Queue<Runnable> held = new ArrayDeque<>();

  JointWritesTest() {
    super(new TwoBanks(/* sharesLogs= */ true));
  }

  @Test
  void commit_twoPartitions_takesOneCallAndOneEntry() {
    Transaction transfer = transfer(banks.asia, ann, bob);
    banks.sent.clear();
    long before = entries();

    Transaction.Committed committed = done(commit(transfer));

    assertThat(entries() - before).isEqualTo(1);
    assertThat(banks.sent).singleElement().isInstanceOf(Call.Joint.class);
    assertThat(committed.versions())
        .hasSize(2)
        .allMatch(each -> each.stamp().at().equals(committed.time()));
    assertThat(balances(ann, bob)).containsExactly(9L, 11L);
  }

  @Test
  void commit_severalWaitForTheLog_shareAnEntry() {
    long before = entries();
    banks.eu.logs.appends = held::add;
    List<CompletableFuture<Outcome<Transaction.Committed>>> commits = new ArrayList<>();
    for (int n = 2; n < 12; n++) {
      Transaction opening = banks.eu.begin();
      put(opening, banks.account(TwoRegions.EU, 0, n), n);
      put(opening, banks.account(TwoRegions.EU, 1, n), n);
      commits.add(commit(opening));
    }

    release();

    commits.forEach(this::done);
    assertThat(entries() - before).isEqualTo(3);
  }

  @Test
  void commit_readOfSecondPartitionIsOutdated_writesNothing() {
    Transaction copy = copy(bob, ann);
    done(commit(blindPut(bob, 3)));

    assertThat(codeOf(commit(copy))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);

    assertThat(balances(ann, bob)).containsExactly(10L, 3L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_readIsOverwrittenByUnappliedEntry_writesNothing(boolean isAppended) {
    Transaction copy = copy(bob, ann);
    Transaction other = blindPut(bob, 3);
    banks.eu.logs.appends = isAppended ? Runnable::run : held::add;
    banks.eu.logs.applies = held::add;
    var first = commit(other);
    var second = commit(copy);

    release();

    done(first);
    assertThat(codeOf(second)).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    assertThat(balances(ann, bob)).containsExactly(10L, 3L);
  }

  @Test
  void commit_twoReadWhatTheOtherWrites_onlyOneSucceeds() {
    Transaction there = copy(ann, bob);
    Transaction back = copy(bob, ann);
    banks.eu.logs.appends = held::add;
    var first = commit(there);
    var second = commit(back);

    release();

    done(first);
    assertThat(codeOf(second)).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    assertThat(balances(ann, bob)).containsExactly(10L, 11L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_electionOrFreezeBeforeItsAppend_takesTwoPhases(boolean isElection) {
    Transaction transfer = transfer(banks.asia, ann, bob);
    banks.eu.logs.appends = held::add;
    if (!isElection) {
      banks.raiseHomeVersion();
    }
    var committed = commit(transfer);
    if (isElection) {
      banks.eu.reelect();
    }

    release();

    done(committed);
    assertThat(banks.sent).hasAtLeastOneElementOfType(Call.Prepare.class);
    assertThat(balances(ann, bob)).containsExactly(9L, 11L);
  }

  @Test
  void commit_answerIsLost_isConfirmedByItsProbe() {
    Transaction transfer = transfer(banks.asia, ann, bob);
    banks.network = call -> call instanceof Call.Joint ? Fate.LOSE_REPLY : Fate.DELAY;

    done(commit(transfer));

    assertThat(banks.sent).doesNotHaveAnyElementsOfTypes(Call.Prepare.class);
    assertThat(balances(ann, bob)).containsExactly(9L, 11L);
  }

  @Test
  void commit_arrivesAfterItsProbe_hasNoEffect() {
    Transaction blind = banks.asia.begin();
    put(blind, ann, 1);
    put(blind, bob, 1);
    banks.network = call -> call instanceof Call.Joint ? Fate.HOLD_UNANSWERED : Fate.DELIVER;
    done(commit(blind));
    done(commit(transfer(banks.eu, ann, bob)));

    banks.heal();

    assertThat(balances(ann, bob)).containsExactly(0L, 2L);
  }

  @Test
  void get_betweenThePartitionsOfAnEntry_waitsForBoth() {
    Transaction transfer = transfer(banks.eu, ann, bob);
    List<CompletableFuture<Outcome<List<Long>>>> reads = new ArrayList<>();
    banks.eu.onWritten =
        () -> {
          banks.eu.onWritten = () -> {};
          reads.add(get(banks.eu.begin(), /* lock= */ false, ann, bob));
        };

    done(commit(transfer));

    assertThat(done(reads.get(0))).containsExactly(9L, 11L);
  }

  /** Sets an account to one more than another, without locks. The caller commits. */
  private Transaction copy(String from, String to) {
    Transaction copy = banks.eu.begin();
    put(copy, to, done(get(copy, /* lock= */ false, from)).get(0) + 1);
    return copy;
  }

  private Transaction blindPut(String account, long amount) {
    Transaction blind = banks.eu.begin();
    put(blind, account, amount);
    return blind;
  }

  private long entries() {
    return banks.eu.replicas.get(0).group().commitIndex();
  }

  @AfterEach
  void release() {
    while (!held.isEmpty()) {
      held.remove().run();
    }
    banks.eu.logs.appends = Runnable::run;
    banks.eu.logs.applies = Runnable::run;
  }
}
