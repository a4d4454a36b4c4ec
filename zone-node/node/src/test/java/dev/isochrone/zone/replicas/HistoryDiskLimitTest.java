package dev.isochrone.zone.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.zone.store.history.Histories;
import dev.isochrone.zone.store.history.HistoryLog;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryDiskLimitTest {
  private final HistoryLog small = Histories.withChanges(20);
  private final HistoryLog large = Histories.withChanges(100);
  private final List<HistoryLog> logs = List.of(small, large);
  private final long smallBytes = small.bytes();
  private final long allBytes = smallBytes + large.bytes();

  @Test
  void enforce_aQuarterOfTheDisk_deletesNothing() {
    assertThat(new HistoryDiskLimit(4 * allBytes, 0.9).enforce(logs, 0.9)).isZero();
  }

  @Test
  void enforce_halfOfTheDisk_shortensTheLargestSeriesUntilItIsAQuarter() {
    long freed = new HistoryDiskLimit(2 * allBytes, 0.9).enforce(logs, 0.5);

    assertThat(small.bytes()).isEqualTo(smallBytes);
    assertThat(smallBytes + large.bytes())
        .isEqualTo(allBytes - freed)
        .isBetween(allBytes * 2 / 5, allBytes / 2);
  }

  @Test
  void enforce_diskAlmostFull_leavesOnlyTheNewestSegments() {
    var _ = new HistoryDiskLimit(1_000 * allBytes, 0.9).enforce(logs, 0.91);

    assertThat(logs).allMatch(log -> log.evictable().isEmpty() && log.bytes() > 0);
  }
}
