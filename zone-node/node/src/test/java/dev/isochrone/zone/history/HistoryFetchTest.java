package dev.isochrone.zone.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.zone.replicas.Histories;
import dev.isochrone.zone.store.history.HistoryLog;
import dev.isochrone.zone.store.history.RowHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica has installed the state of second 20. */
class HistoryFetchTest {
  private final HistoryLog log = Histories.withChanges(0);
  private final RowHistory history = new RowHistory(log, key -> Optional.empty());
  private final List<HistoryFetch.Candidate> others = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final HistoryFetch fetch = new HistoryFetch(partition -> others, nanos::get);

  @BeforeEach
  void install() {
    log.onInstalled(Histories.metadata(20));
  }

  @Test
  void run_sourcesLagOrHaveGaps_waitsForACompleteOne() {
    HistoryLog alsoNew = Histories.withChanges(0);
    alsoNew.onInstalled(Histories.metadata(30));
    others.add(HistoryFetch.Candidate.of("lagging", Histories.withChanges(19)));
    others.add(HistoryFetch.Candidate.of("new", alsoNew));
    run();
    assertThat(log.gap()).isPresent();

    others.add(HistoryFetch.Candidate.of("complete", Histories.withChanges(20)));
    run();

    assertThat(history.asOf(Histories.KEY, Optional.of(Histories.row(20)), Histories.time(3)))
        .isEqualTo(Outcome.done(Optional.of(Histories.row(3))));
  }

  @Test
  void run_noSourceForAMinute_leavesAFloor() {
    run();
    nanos.set(Duration.ofSeconds(61).toNanos());
    run();

    assertThat(log.gap()).isEmpty();
    assertThat(history.floor(Histories.KEY.tableId())).isEqualTo(Histories.time(20));
  }

  @Test
  void run_copiesFail_givesUpAfterThree() {
    AtomicInteger calls = new AtomicInteger();
    others.add(
        new HistoryFetch.Candidate(
            "failing",
            HistoryFetch.Status.of(Histories.withChanges(20)),
            start -> {
              throw new IOException("call " + calls.incrementAndGet());
            }));

    IntStream.range(0, 5).forEach(turn -> run());

    assertThat(calls).hasValue(3);
    assertThat(log.gap()).isEmpty();
  }

  private void run() {
    assertThat(fetch.run(new TreeMap<>(Map.of(0, log)))).isFalse();
  }
}
