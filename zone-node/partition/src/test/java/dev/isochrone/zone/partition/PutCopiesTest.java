package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** Counts how often an overwrite copies its value, which is far larger than all else. */
class PutCopiesTest {
  private static final int VALUE_BYTES = 200_000;

  private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
  private final Command put = Entries.write(Entries.putBytes(1, VALUE_BYTES));
  private int index;

  @Test
  void encode_copiesTheValueTwice() {
    assertThat(copies(() -> assertThat(put.encode().length()).isGreaterThan(VALUE_BYTES)))
        .isEqualTo(2);
  }

  @Test
  void apply_copiesTheValueIntoItsRecordAndItsMemtable() {
    try (PartitionStore store = Stores.inMemory()) {
      PartitionState state = new PartitionState(store);
      apply(state, Entries.INIT, Entries.RULE);
      apply(state, put);

      assertThat(copies(() -> apply(state, put))).isEqualTo(2);
    }
  }

  private void apply(PartitionState state, Command... commands) {
    index++;
    assertThat(state.apply(new LogPosition(1, index), Entries.entry(index, commands)))
        .noneMatch(ApplyResult.Refused.class::isInstance);
  }

  /** The least of some runs, because the first one loads classes. */
  private long copies(Runnable work) {
    long least = Long.MAX_VALUE;
    for (int run = 0; run < 5; run++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      work.run();
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
    }
    return least / VALUE_BYTES;
  }
}
