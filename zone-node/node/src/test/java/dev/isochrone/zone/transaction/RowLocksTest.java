package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.server.WaitingThread;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.coordinator.LockRequest;
import dev.isochrone.zone.transaction.coordinator.LockedRows;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The locks of READ COMMITTED, and what protects a commit that has lost them. */
class RowLocksTest extends BankFixture {
  @Test
  void lock_cycleThroughOneOfTwoSharers_failsOnlyTheYoungestStatement() {
    Transaction bystander = begin(banks.eu);
    Transaction older = begin(banks.asia);
    banks.pass(Duration.ofMillis(50));
    Transaction younger = begin(banks.eu);
    done(lock(bystander, ann, RowLockMode.SHARE));
    done(lock(older, ann, RowLockMode.SHARE));
    int mark = younger.locking().mark();
    done(lock(younger, bob, RowLockMode.WRITE));
    var waiting = lock(older, bob, RowLockMode.WRITE);

    assertThat(codeOf(lock(younger, ann, RowLockMode.WRITE))).isEqualTo(RefusalCode.DEADLOCK);
    assertThat(waiting).isNotDone();
    done(younger.locking().unlockSince(mark));
    done(waiting);
    put(older, bob, 11);

    List.of(older, younger, bystander).forEach(each -> done(commit(each)));
  }

  @Test
  void lock_ifPresent_waitsForARowButNotForANewKey() {
    String absent = banks.account(TwoRegions.EU, 0, 77);
    Transaction holder = begin(banks.eu);
    Transaction other = begin(banks.asia);
    done(lock(holder, ann, RowLockMode.WRITE));
    done(lock(holder, absent, RowLockMode.WRITE));

    assertThat(done(lock(other, absent, RowLockMode.WRITE, LockWait.WAIT_IF_PRESENT)).skipped())
        .hasSize(1);
    var waiting = lock(other, ann, RowLockMode.WRITE, LockWait.WAIT_IF_PRESENT);
    assertThat(waiting).isNotDone();
    holder.rollBack();

    assertThat(done(waiting).granted()).hasSize(1);
    Transaction third = begin(banks.eu);
    assertThat(done(lock(third, absent, RowLockMode.WRITE, LockWait.SKIP_LOCKED)).skipped())
        .isEmpty();
    List.of(other, third).forEach(Transaction::rollBack);
  }

  @Test
  void tryCommit_prepareIsRefused_keepsTheLocksForTheNextAttempt() {
    Transaction transfer = transfer(begin(banks.eu), ann, chen);
    banks.network =
        call -> call instanceof Call.Prepare ? TwoBanks.Fate.LOSE_REPLY : TwoBanks.Fate.DELIVER;
    assertThat(codeOf(tryCommit(transfer))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    banks.heal();
    Transaction other = begin(banks.eu);
    var waiting = lock(other, ann, RowLockMode.WRITE);
    banks.pass(Duration.ofSeconds(3));
    assertThat(waiting).isNotDone();

    done(tryCommit(transfer));

    assertThat(amounts(done(waiting).rows())).containsExactly(9L);
    assertThat(balances(ann, chen)).containsExactly(9L, 11L);
    other.rollBack();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tryCommit_ofARemovedParent_failsOnlyIfThatParentGotAChild(boolean isSameParent) {
    Transaction removal = begin(banks.eu);
    done(lock(removal, ann, RowLockMode.KEY_WRITE));
    done(removal.write(name(ann), Optional.empty(), banks.deadline()));
    var _ = removal.locking().searchChildren(List.of(place(ann)), place(bob).table());
    if (isSameParent) {
      banks.eu.gateway.writes().locks().release(removal.id());
    }
    Transaction child = begin(banks.eu);
    done(lock(child, isSameParent ? ann : amy, RowLockMode.KEY_SHARE));
    put(child, bob, 1);
    done(commit(child));

    assertThat(banks.await(tryCommit(removal)).fold(any -> "", Refusal::message))
        .isEqualTo(isSameParent ? Refusals.CHECKED.message() : "");
    removal.rollBack();
  }

  @Test
  void commit_ofAnUpdatedParent_doesNotWaitForAPreparedChild() {
    Transaction child = begin(banks.asia);
    done(lock(child, ann, RowLockMode.KEY_SHARE));
    put(child, bob, 1);
    banks.network =
        call -> call instanceof Call.Conclude ? TwoBanks.Fate.HOLD : TwoBanks.Fate.DELIVER;
    var prepared = tryCommit(child);

    done(commit(transfer(begin(banks.eu), ann, amy)));

    assertThat(prepared).isNotDone();
    banks.heal();
    done(prepared);
  }

  @Test
  void unlock_onAWaitingThread_doesNotLendItToTheNextHolder() {
    Transaction holder = begin(banks.eu);
    Transaction next = begin(banks.eu);
    done(lock(holder, ann, RowLockMode.WRITE));
    var mayBlock = lock(next, ann, RowLockMode.WRITE).thenApply(any -> WaitingThread.admitRead());

    done(
        WaitingThread.run(
            TimeLimit.in(Duration.ZERO, Ticker.system()), () -> holder.locking().unlockSince(0)));

    assertThat(mayBlock).isCompletedWithValue(false);
    holder.rollBack();
    next.rollBack();
  }

  @Test
  void lock_againAfterItWasLost_returnsNoOutdatedRow() {
    Transaction holder = begin(banks.asia);
    done(lock(holder, ann, RowLockMode.UPDATE));
    banks.eu.gateway.writes().locks().release(holder.id());
    done(commit(transfer(banks.eu, ann, amy)));

    assertThat(codeOf(lock(holder, ann, RowLockMode.WRITE)))
        .isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    holder.rollBack();
  }

  @Test
  void unlock_lockOfAnEarlierStatement_stays() {
    Transaction holder = begin(banks.eu);
    done(lock(holder, ann, RowLockMode.WRITE));

    done(holder.locking().unlock(List.of(place(ann)), holder.locking().mark()));

    assertThat(banks.eu.gateway.writes().locks().owners()).containsExactly(holder.id());
    holder.rollBack();
  }

  @Test
  void lock_afterAChangeOfTheKey_namesItsTime() {
    Transaction mover = begin(banks.asia);
    LockedRows before = done(lock(mover, ann, RowLockMode.KEY_WRITE));
    done(mover.write(name(ann), Optional.empty(), banks.deadline()));
    mover.locking().onKeysChanged(List.of(place(ann)));
    done(commit(mover));

    Transaction next = begin(banks.asia);
    assertThat(before.keyChangedAt()).isLessThanOrEqualTo(before.at());
    assertThat(done(lock(next, ann, RowLockMode.WRITE)).keyChangedAt()).isGreaterThan(before.at());
    next.rollBack();
  }

  @Test
  void commit_beforeLockModes_sendsOnlyReleasedCalls() {
    banks.formatLevel = 3;

    done(commit(transfer(banks.eu, ann, chen)));

    assertThat(banks.sent)
        .anyMatch(Call.Lock.class::isInstance)
        .allMatch(call -> CallCodec.encode(call).at(0) <= 15);
  }

  private static Transaction begin(TwoBanks.Node node) {
    var options =
        new Transaction.Options(
            Optional.empty(),
            /* locksAll= */ false,
            /* waivesStandbys= */ false,
            /* isReadCommitted= */ true,
            /* failsAlone= */ true);
    return node.transactions.coordinator().begin(options).toOptional().orElseThrow();
  }

  private CompletableFuture<Outcome<LockedRows>> lock(
      Transaction transaction, String account, RowLockMode mode) {
    return lock(transaction, account, mode, LockWait.WAIT);
  }

  private CompletableFuture<Outcome<LockedRows>> lock(
      Transaction transaction, String account, RowLockMode mode, LockWait onLocked) {
    return transaction
        .locking()
        .lock(
            List.of(place(account)),
            new LockRequest(mode, onLocked, Duration.ZERO, banks::deadline));
  }

  private CompletableFuture<Outcome<Transaction.Committed>> tryCommit(Transaction transaction) {
    return transaction.tryCommit(WriteConcern.HOME, banks.deadline());
  }
}
