package dev.isochrone.zone.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.zone.store.StoreConfig;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {
  private static final MemoryBudget BUDGET = MemoryBudget.DEFAULT;

  @Test
  void defaultHeap_onePartition_lowersNoDefaultLimit() {
    assertThat(BUDGET.memtableBytes(1, 0)).isGreaterThan(StoreConfig.DEFAULT.memoryBytesMax());

    assertThat(BUDGET.logEntries(1)).isGreaterThan(GroupConfig.DEFAULT.keptEntriesMax());
  }

  /** Counts what sizing.md says that each part causes. */
  @ParameterizedTest
  @CsvSource({"256, 128, 1", "1024, 128, 1", "1024, 128, 16", "1024, 4096, 4", "8192, 128, 128"})
  void parts_allAtTheirLimits_fitIntoTheHeap(long heap, long cache, int logs) {
    MemoryBudget budget = new MemoryBudget(heap << 20, cache << 20);

    long all =
        budget.xodusCacheBytes()
            + 2 * budget.memtableBytes(logs, 0)
            + budget.rowCacheBytes()
            + 2 * (3 * budget.writeBytes() + budget.linkBytes())
            + 3 * budget.segmentBytes()
            + 280L * logs * budget.logEntries(logs);

    assertThat(all).isLessThan(budget.heapBytes());
  }

  @Test
  void memtableBytes_scansAndManyLogs_takeUpToThreeQuarters() {
    long all = BUDGET.memtableBytes(1, 0);

    assertThat(BUDGET.memtableBytes(1, 1_000)).isEqualTo(all - 1_000);
    assertThat(BUDGET.memtableBytes(40, 0)).isBetween(all / 2, all - 1);
    assertThat(BUDGET.memtableBytes(1_000, BUDGET.scanBytes())).isEqualTo(all / 4);
  }

  @Test
  void divide_givesHalfEquallyAndHalfByUse() {
    assertThat(MemoryBudget.divide(800, new long[] {0, 0, 0, 0})).containsOnly(200);
    assertThat(MemoryBudget.divide(800, new long[] {7, 0, 0, 0}))
        .containsExactly(500, 100, 100, 100);
    assertThat(Arrays.stream(MemoryBudget.divide(800, new long[] {900, 5, 70})).sum())
        .isBetween(797L, 800L);
    assertThat(MemoryBudget.divide(800, new long[0])).isEmpty();
  }
}
