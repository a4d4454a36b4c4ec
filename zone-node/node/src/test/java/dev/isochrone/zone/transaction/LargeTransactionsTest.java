package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Transactions that spill, or that use up a node's memory. */
@Tag("ci")
@Isolated // One test measures the heap.
class LargeTransactionsTest extends BankFixture {
  private static final int BATCH_ROWS = 500;
  private static final Optional<Document> LARGE =
      Optional.of(Document.of(Map.of("filler", "x".repeat(600_000))));

  private final List<Transaction> open = new ArrayList<>();
  private int nextAccount = 1_000;

  @AfterEach
  void rollBackAll() {
    open.forEach(Transaction::rollBack);
  }

  @Test
  void lock_largeTransactionsUseUpTheMemory_isRefusedOnlyToThem() {
    Transaction largest = begin(banks.eu);
    while (largest.heapBytes() < TwoBanks.MEMORY_BYTES) {
      done(lockMore(largest, BATCH_ROWS));
    }
    Transaction second = begin(banks.eu);
    assertThat(lockUntilRefused(second).message()).contains("too large for the memory");
    assertThat(lockUntilRefused(begin(banks.eu)).code()).isEqualTo(RefusalCode.OVERLOADED);

    Transaction medium = transfer(banks.eu, ann, bob);
    done(lockMore(medium, BATCH_ROWS));
    put(medium, amy, 1);
    done(commit(medium));
    done(lockMore(largest, BATCH_ROWS));
    largest.rollBack();
    done(lockMore(second, BATCH_ROWS));
  }

  @Test
  void lock_largestOfEachGatewayMeetAtOneLeader_waitsForMemoryThere() {
    Transaction first = begin(banks.eu);
    IntStream.range(0, 20).forEach(any -> done(lockMore(first, BATCH_ROWS)));
    Transaction second = begin(banks.asia);
    assertThat(lockUntilRefused(second).message()).contains(first.id().toString());
    done(commit(transfer(banks.asia, ann, bob)));

    var waiting = lockMore(second, BATCH_ROWS);
    banks.pass(Duration.ofMillis(500));
    assertThat(second.locking().waits().holders()).containsExactly(first.id());
    assertThat(waiting).isNotDone();
    first.rollBack();
    done(waiting);
  }

  @Test
  void commit_anotherLargeOneIsUnderWay_waitsWhileSmallOnesPass() {
    Transaction first = spilled(TwoRegions.ASIA + "/");
    Transaction second = spilled("eu-west/");
    banks.network = call -> TwoBanks.Fate.HOLD;
    var stuck = commit(first);

    assertThat(second.commitRows()).as("the measure of its deadline in SQL").isGreaterThan(1_700);
    var waiting = commit(second);
    done(commit(transfer(banks.eu, ann, bob)));
    banks.pass(Duration.ofMillis(500));
    assertThat(waiting).isNotDone();

    banks.heal();
    done(stuck);
    done(waiting);
  }

  @Test
  void write_diskIsFull_staysOnTheHeapAndCommits() {
    Transaction writer = transfer(spilled("eu-west/"), ann, bob);
    done(writer.write(name(amy), LARGE, banks.deadline()));
    banks.eu.files.isFull = true;

    done(writer.write(name(amy), LARGE, banks.deadline()));

    done(commit(writer));
    assertThat(balances(ann, bob)).containsExactly(9L, 11L);
    var rows = List.of(name("eu-west/1000"), name(amy));
    assertThat(done(begin(banks.eu).getUnlocked(rows, banks.deadline())))
        .allMatch(row -> row.document().equals(LARGE));
  }

  @Test
  void scan_asOfAMark_seesOnlyEarlierWritesAlsoFromTheFile() {
    Transaction writer = begin(banks.eu);
    put(writer, ann, 1);
    Transaction.View view = writer.newView().asOf(writer.markWrites());
    for (String account : List.of(ann, amy, banks.account(TwoRegions.EU, 0, 2))) {
      done(writer.write(name(account), LARGE, banks.deadline()));
    }
    assertThat(banks.eu.files.open).hasSize(1);

    var table = banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow();
    ScanRange europe = ScanRange.of(Key.of("eu-west"));
    var page = done(writer.scan(view, table, europe, Bytes.EMPTY, 0, banks.deadline()));

    assertThat(amounts(page.rows())).containsExactlyInAnyOrder(1L, 10L);
  }

  @Test
  void write_replacesRowsThatSavepointsKeep_countsThemOnce() {
    Transaction writer = transfer(begin(banks.eu), ann, bob);
    for (int i = 0; i < 60; i++) {
      assertThat(writer.savepoint("s" + i)).isEmpty();
      done(writer.write(name(ann), LARGE, banks.deadline()));
    }

    assertThat(writer.rollBackTo("s0")).isEmpty();
    done(commit(writer));
    assertThat(balances(ann)).containsExactly(9L);
  }

  @Test
  void savepoint_asManyAsSqlAllowsAndOneForAStatement_areAccepted() {
    Transaction writer = begin(banks.eu);

    long accepted =
        Stream.generate(() -> writer.savepoint("s")).takeWhile(Optional::isEmpty).count();

    assertThat(accepted - TransactionLimits.SAVEPOINTS_MAX).isBetween(1L, 100L);
  }

  /** Europe leads the rows, so it has copies of the keys. */
  @Test
  @Tag("full")
  void heapBytes_updatedRows_isNearTheRealHeap() {
    int rows = 40_000;
    done(commit(update(rows)));
    banks.pass(Duration.ofSeconds(5));
    long before = usedHeap();

    Transaction writer = update(rows);
    long withLeader = usedHeap() - before;
    banks.eu.gateway.writes().locks().release(writer.id());
    long real = usedHeap() - before;

    System.out.printf(
        "bytes per row: gateway %s, estimated %s; leader %s%n",
        real / rows, writer.heapBytes() / rows, (withLeader - real) / rows);
    assertThat(writer.heapBytes()).isBetween(real, real * 3 / 2);
    assertThat((withLeader - real) / rows).isLessThan(280);
  }

  private Transaction update(int rows) {
    Transaction writer = begin(banks.asia);
    Optional<Document> document = Optional.of(Document.of(Map.of("filler", "x".repeat(200))));
    for (nextAccount = 1_000; nextAccount < 1_000 + rows; ) {
      done(lockMore(writer, BATCH_ROWS));
      IntStream.range(nextAccount - BATCH_ROWS, nextAccount)
          .forEach(i -> done(writer.write(name("eu-west/" + i), document, banks.deadline())));
    }
    return writer;
  }

  private long usedHeap() {
    banks.sent.clear();
    banks.pass(Duration.ofMillis(300));
    banks.asia.files.forgetContents();
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  private Transaction begin(TwoBanks.Node node) {
    Transaction transaction = node.begin();
    open.add(transaction);
    return transaction;
  }

  /** Has two rows in its file, and one on the heap. */
  private Transaction spilled(String prefix) {
    Transaction writer = begin(banks.eu);
    for (int i = 0; i < 3; i++) {
      done(writer.write(name(prefix + nextAccount++), LARGE, banks.deadline()));
    }
    assertThat(writer.heapBytes()).isLessThan(700_000);
    return writer;
  }

  private CompletableFuture<Outcome<List<Transaction.Row>>> lockMore(Transaction owner, int count) {
    var rows = Stream.generate(() -> name("eu-west/" + nextAccount++)).limit(count).toList();
    return owner.get(rows, /* lock= */ true, banks.deadline());
  }

  private Refusal lockUntilRefused(Transaction owner) {
    while (true) {
      if (banks.await(lockMore(owner, BATCH_ROWS)) instanceof Outcome.Refused<?> refused) {
        return refused.refusal();
      }
    }
  }
}
