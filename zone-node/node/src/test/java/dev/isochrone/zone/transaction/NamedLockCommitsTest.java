package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.transaction.coordinator.TableWatch;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.NamedLocks;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** What table and advisory locks demand of a commit. */
class NamedLockCommitsTest extends BankFixture {
  @Test
  void commit_leaseEndsWhileItsFirstCallIsUnderWay_hasNoEffect() {
    Transaction late = transfer(banks.asia, ann, amy);
    AtomicBoolean isLost = new AtomicBoolean();
    late.locking().requireLease(() -> Optional.of(Refusals.ENDED).filter(any -> isLost.get()));
    banks.network = call -> TwoBanks.Fate.DELAY;
    var commit = commit(late);
    isLost.set(true);

    assertThat(codeOf(commit)).isEqualTo(RefusalCode.TRANSACTION_ENDED);
    assertThat(balances(ann, amy)).containsExactly(10L, 10L);
  }

  @Test
  void watch_writeThatNoNodeHasFenced_isSeenWhateverTheClocks() {
    int table = banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow().id();
    Set<Origin> homes = Set.of(banks.eu.region.origin(), banks.asia.region.origin());
    banks.asia.offsetMillis = 400;
    for (String to : List.of(amy, bob)) {
      TableWatch watch =
          done(
              TableWatch.begin(
                      banks.asia.transactions.coordinator(), table, homes, banks.deadline())
                  .future());
      Transaction locker = banks.eu.begin();
      done(get(locker, true, ann));
      done(commit(locker));
      assertThat(done(watch.isWritten(homes, /* hasSkipped= */ true, banks.deadline()).future()))
          .isFalse();

      done(commit(transfer(banks.eu, ann, to)));
      assertThat(done(watch.isWritten(homes, /* hasSkipped= */ false, banks.deadline()).future()))
          .isTrue();
    }
  }

  @Test
  void commit_afterTheHoldersLastQuestion_isRefusedByALeaderThatHadMissedTheLock() {
    int table = banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow().id();
    Set<Origin> homes = Set.of(banks.eu.region.origin());
    done(commit(transfer(banks.eu, ann, bob)));
    Transaction late = transfer(banks.eu, ann, amy);
    banks.eu.transactions.respect(new MissedFence());
    TableWatch watch =
        done(
            TableWatch.begin(banks.asia.transactions.coordinator(), table, homes, banks.deadline())
                .future());

    assertThat(done(watch.isWritten(homes, /* hasSkipped= */ true, banks.deadline()).future()))
        .isFalse();

    assertThat(codeOf(commit(late))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
  }

  private static final class MissedFence implements NamedLocks {
    private boolean isCollected;

    @Override
    public CompletableFuture<Boolean> collectFences() {
      isCollected = true;
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public boolean isFenced(TransactionId writer, int tableId) {
      return isCollected;
    }
  }

  @Test
  void commit_ofASkippedGateway_isRefusedByTheLeaders() {
    banks.eu.transactions.respect(
        new NamedLocks() {

          @Override
          public boolean isFenced(TransactionId writer, int tableId) {
            return writer.origin().equals(banks.asia.region.origin());
          }
        });

    for (String to : List.of(amy, bob)) {
      assertThat(codeOf(commit(transfer(banks.asia, ann, to))))
          .isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
    }
    done(commit(transfer(banks.eu, ann, bob)));
    assertThat(balances(ann, amy, bob)).containsExactly(9L, 10L, 11L);
  }
}
