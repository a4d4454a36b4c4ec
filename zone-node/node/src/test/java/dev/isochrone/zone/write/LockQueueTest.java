package dev.isochrone.zone.write;

import static dev.isochrone.zone.partition.Entries.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.Entries;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The locks of a large commit, which are one block. */
class LockQueueTest {
  private static final TransactionId LARGE = id(1);
  private static final TransactionId OTHER = id(2);

  private final LockQueue locks = new LockQueue(1 << 20, () -> id(3));

  @BeforeEach
  void lockEvenRows() {
    var writes = IntStream.range(0, 2_000).mapToObj(half -> Entries.put(2L * half, 0)).toList();
    assertThat(locks.tryAcquire(LARGE, writes)).isTrue();
  }

  @Test
  void acquire_rowOfTheBlock_waitsUntilItsRelease() {
    assertThat(locks.owners()).containsExactly(LARGE);
    assertThat(locks.tryAcquire(OTHER, List.of(Entries.put(3_998, 0)))).isFalse();
    var turn = locks.acquire(OTHER, List.of(key(7), key(8)), RowLockMode.WRITE).orElseThrow();
    assertThat(turn.key()).isEqualTo(key(8));
    assertThat(turn.isGranted()).isNotDone();

    locks.release(LARGE);

    assertThat(turn.isGranted()).isCompletedWithValue(true);
    assertThat(locks.isLocked(key(10))).isFalse();
    assertThat(locks.owners()).containsExactly(OTHER);
  }

  @Test
  void acquire_waitingSinceBeforeTheBlock_waitsUntilItsRelease() {
    locks.release(LARGE);
    TransactionId child = id(4);
    locks.restore(child, key(8), RowLockMode.KEY_SHARE);
    var turn = locks.acquire(OTHER, List.of(key(8)), RowLockMode.KEY_WRITE).orElseThrow();
    lockEvenRows();

    locks.release(child);
    assertThat(turn.isGranted()).isNotDone();

    locks.release(LARGE);
    assertThat(turn.isGranted()).isCompletedWithValue(true);
  }

  @Test
  void clear_someRowsOfTheBlock_keepsTheOthers() {
    locks.clear(key(8)::equals);

    assertThat(locks.isLocked(key(8))).isFalse();
    assertThat(locks.isLocked(key(10))).isTrue();
  }

  private static TransactionId id(long millis) {
    return new TransactionId(Entries.at(millis), Entries.LOCAL, new NodeId("a"));
  }
}
