package dev.isochrone.zone.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.SplitProgress.SlotTransfer;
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
  private final List<Long> rests = new ArrayList<>();
  private final LongWork work = new LongWork(nanos::get, rests::add);
  private final HistoryFetch fetch = new HistoryFetch(partition -> others, nanos::get, work);

  @BeforeEach
  void install() {
    log.onInstalled(Histories.metadata(20));
  }

  @Test
  void run_sourcesLagOrHaveGaps_waitsForACompleteOne() {
    HistoryLog alsoNew = Histories.withChanges(0);
    alsoNew.onInstalled(Histories.metadata(30));
    others.add(fetch.candidate("lagging", Histories.withChanges(19)));
    others.add(fetch.candidate("new", alsoNew));
    run();
    assertThat(log.gap()).isPresent();

    others.add(fetch.candidate("complete", Histories.withChanges(20)));
    run();

    assertHasThePast(log);
  }

  @Test
  void run_besideRequests_showsItsProgressAndRestsBetweenPages() {
    HistoryLog source = Histories.withChanges(20);
    List<String> shown = new ArrayList<>();
    work.giveWayTo(nanos::get);
    others.add(
        new HistoryFetch.Candidate(
            "slow",
            fetch.status(source),
            start -> {
              work.list().forEach(status -> shown.add(status.what() + ": " + status.progress()));
              nanos.addAndGet(1_000);
              return HistoryPage.read(source, start);
            }));

    run();

    assertHasThePast(log);
    assertThat(rests).isNotEmpty().containsOnly(1_000L);
    assertThat(shown).endsWith("copy of the history of partition 0: 20 versions");
    assertThat(work.list()).isEmpty();
  }

  @Test
  void copy_purgeWhileItEncodesWithoutTheLock_leavesNoFile() throws IOException {
    var files = new MemoryHistoryFiles();
    List<Runnable> onEncoding = new ArrayList<>();
    var config =
        new HistoryConfig(
            files,
            new Keyring(key -> onEncoding.forEach(Runnable::run)),
            table -> Duration.ofSeconds(40),
            new IndexCache(1 << 20),
            () -> 0,
            () -> {},
            300);
    HistoryLog taker = new HistoryLog(config, PartitionMetadata.EMPTY);
    taker.onInstalled(Histories.metadata(20));
    onEncoding.add(() -> {
      assertThat(Thread.holdsLock(taker)).isFalse();
      taker.purge(Histories.KEY.tableId());
    });
    HistoryLog source = Histories.withChanges(20);

    assertThat(
            new HistoryCopy(
                    taker, taker.gap().orElseThrow(), start -> HistoryPage.read(source, start))
                .step())
        .isTrue();

    assertThat(files.list()).containsOnlyKeys(Manifest.FILE_NAME);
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
            fetch.status(Histories.withChanges(20)),
            start -> {
              throw new IOException("call " + calls.incrementAndGet());
            }));

    IntStream.range(0, 5).forEach(turn -> run());

    assertThat(calls).hasValue(3);
    assertThat(log.gap()).isEmpty();
  }

  @Test
  void run_parentCopiesForMinutes_childrenAndOtherNodesWaitForIt() {
    HistoryFetch.Candidate complete = fetch.candidate("complete", Histories.withChanges(20));
    others.add(
        new HistoryFetch.Candidate(
            "slow",
            complete.status(),
            start -> {
              nanos.addAndGet(Duration.ofSeconds(25).toNanos());
              return complete.source().read(start);
            }));
    HistoryLog child = splitFrom(0);
    HistoryLog grandchild = splitFrom(1);
    HistoryLog moved = Histories.withChanges(0);
    moved.onInstalled(Histories.metadata(20));
    HistoryFetch otherNode =
        new HistoryFetch(
            partition -> List.of(fetch.candidate("first", grandchild)), nanos::get, work);

    boolean hasMore = true;
    while (hasMore) {
      hasMore = fetch.run(new TreeMap<>(Map.of(0, log, 1, child, 2, grandchild)));
      hasMore |= otherNode.run(new TreeMap<>(Map.of(2, moved)));
    }

    assertThat(Duration.ofNanos(nanos.get())).isGreaterThan(Duration.ofSeconds(90));
    assertThat(List.of(child, grandchild, moved)).allSatisfy(HistoryFetchTest::assertHasThePast);
  }

  @Test
  void run_onlySourceWaitsToo_givesUpAfterAMinute() {
    HistoryLog alsoNew = Histories.withChanges(0);
    alsoNew.onInstalled(Histories.metadata(20));
    others.add(fetch.candidate("new", alsoNew));

    for (int second = 0; second <= 61; second++) {
      nanos.set(Duration.ofSeconds(second).toNanos());
      run();
    }

    assertThat(log.gap()).isEmpty();
  }

  @Test
  void run_secondMergeBeforeTheFirstCopy_copiesBoth() {
    HistoryLog parent = Histories.withChanges(0);
    takeSlots(parent, 1, 20);
    takeSlots(parent, 2, 30);
    HistoryLog empty = Histories.withChanges(0);
    empty.endEntry(Histories.metadata(30));
    assertThat(List.of(1, 2)).allMatch(giver -> HistoryFetch.needs(List.of(parent), giver));

    runTwice(Map.of(0, parent, 1, Histories.withChanges(20), 2, empty));

    assertHasThePast(parent);
  }

  @Test
  void run_childMergesBackBeforeItsCopy_parentKeepsThePast() {
    HistoryLog parent = Histories.withChanges(20);
    HistoryLog child = splitFrom(0);
    child.endEntry(Histories.metadata(30));
    takeSlots(parent, 1, 30);

    runTwice(Map.of(0, parent, 1, child));

    assertHasThePast(parent);
  }

  @Test
  void run_giverIsNotOnThisNode_copiesFromAReplicaThatHasTakenTheSlots() {
    HistoryLog child = splitFrom(0);
    others.add(fetch.candidate("before the split", Histories.withChanges(20)));
    runTwice(Map.of(1, child));
    assertThat(child.gap()).isPresent();

    others.add(fetch.candidate("after the split", Histories.withChanges(21)));
    runTwice(Map.of(1, child));

    assertHasThePast(child);
  }

  @Test
  void run_parentWaitsForAnotherNodesCopy_childWaitsWithIt() {
    HistoryFetch.Candidate complete = fetch.candidate("complete", Histories.withChanges(20));
    HistoryFetch.Status copying =
        new HistoryFetch.Status(
            Histories.time(20), /* hasGap= */ true, 0, /* isNodeCopying= */ true);
    others.add(new HistoryFetch.Candidate("copying", copying, complete.source()));
    HistoryLog child = splitFrom(0);
    for (int second = 0; second <= 90; second++) {
      nanos.set(Duration.ofSeconds(second).toNanos());
      runTwice(Map.of(0, log, 1, child));
    }

    others.set(0, complete);
    runTwice(Map.of(0, log, 1, child));

    assertHasThePast(child);
  }

  @Test
  void run_otherChildHasGivenUp_childWaitsForItsParent() {
    HistoryLog givenUp = splitFrom(0);
    givenUp.endEntry(Histories.metadata(21));
    givenUp.abandonGap(givenUp.gap().orElseThrow());
    List<HistoryFetch.Candidate> otherChildren = List.of(fetch.candidate("given up", givenUp));
    var node =
        new HistoryFetch(partition -> partition == 0 ? others : otherChildren, nanos::get, work);
    HistoryLog child = splitFrom(0);
    var logs = new TreeMap<>(Map.of(0, log, 1, child));
    assertThat(node.run(logs)).isFalse();

    others.add(fetch.candidate("complete", Histories.withChanges(20)));
    assertThat(node.run(logs)).isFalse();

    assertHasThePast(child);
  }

  @Test
  void run_giverOnThisNodeStaysBehind_copiesFromAnotherNode() {
    HistoryLog parent = Histories.withChanges(0);
    takeSlots(parent, 1, 20);
    others.add(fetch.candidate("after the merge", Histories.withChanges(21)));

    runTwice(Map.of(0, parent, 1, Histories.withChanges(10)));

    assertHasThePast(parent);
  }

  private void runTwice(Map<Integer, HistoryLog> logs) {
    IntStream.range(0, 2).forEach(turn -> assertThat(fetch.run(new TreeMap<>(logs))).isFalse());
  }

  private static HistoryLog splitFrom(int parent) {
    HistoryLog child = Histories.withChanges(0);
    takeSlots(child, parent, 20);
    return child;
  }

  private static void takeSlots(HistoryLog taker, int giver, int second) {
    taker.endEntry(Histories.metadata(second));
    taker.onSlotsTaken(
        new SlotTransfer(
            identity(giver + 1), Histories.metadata(second, Optional.of(identity(giver)))),
        Histories.time(second));
  }

  private static PartitionIdentity identity(int partition) {
    return new PartitionIdentity(
        new OriginPartition(Samples.ORIGIN, partition), 1, List.of(SlotRange.ALL));
  }

  private static void assertHasThePast(HistoryLog copy) {
    RowHistory reader = new RowHistory(copy, key -> Optional.empty());
    assertThat(reader.asOf(Histories.KEY, Optional.of(Histories.row(20)), Histories.time(3)))
        .isEqualTo(Outcome.done(Optional.of(Histories.row(3))));
  }

  private void run() {
    assertThat(fetch.run(new TreeMap<>(Map.of(0, log)))).isFalse();
  }
}
