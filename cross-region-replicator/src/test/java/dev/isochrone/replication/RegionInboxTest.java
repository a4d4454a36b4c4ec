package dev.isochrone.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.driver.PartitionDelivery;
import dev.isochrone.replication.driver.RegionInbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts what an inbox delivers; {@code RegionSimulationTest} tests it under faults. */
class RegionInboxTest implements PartitionDelivery {
  private static final Origin ORIGIN = new Origin(1);
  private static final OriginPartition SENDER = new OriginPartition(ORIGIN, 0);
  private static final Duration MOMENT = Duration.ofMillis(1);

  private final LinkTestScheduler scheduler = new LinkTestScheduler(1);
  private final ModelOutbox outbox = new ModelOutbox(ORIGIN, 1);
  private Layout layout = layout(1, 0, Slot.COUNT / 2);
  private final RegionInbox region =
      new RegionInbox(() -> new RegionInbox.Route(layout, this), scheduler);
  private final Inbox inbox = region.open(SENDER);

  /** By the slots of the partition, so that a new layout begins with nothing. */
  private final Map<List<SlotRange>, ModelInbox> partitions = new HashMap<>();

  private final Map<Integer, Refusal> refusals = new HashMap<>();
  private final List<ChangeBatch> parts = new ArrayList<>();
  private final List<List<Advance>> advances = new ArrayList<>();
  private Duration commitTime = Duration.ZERO;
  private boolean isCopying;
  private Freeze freeze = Freeze.NONE;

  @Test
  void propose_idleLinks_shareOneAdvance() {
    layout = manyPartitions();
    outbox.append(0, scheduler.random());
    var answers =
        IntStream.range(0, 128)
            .mapToObj(id -> new OriginPartition(ORIGIN, id))
            .map(sender -> region.open(sender).propose(batch(sender, 0)))
            .toList();
    scheduler.runFor(MOMENT);

    assertThat(answers).allMatch(RegionInboxTest::isApplied);
    assertThat(parts).isEmpty();
    assertThat(advances).hasSize(1);
  }

  @Test
  void propose_busyLink_touchesOnlyPartitionsWithRows() {
    layout = manyPartitions();
    var answers = IntStream.range(0, 60).mapToObj(i -> write(1)).toList();
    assertThat(parts).hasSize(60).allMatch(part -> part.changes().size() == 1);
    scheduler.runFor(Duration.ofMillis(32));

    assertThat(answers).allMatch(RegionInboxTest::isApplied);
    assertThat(advances).hasSize(3);
    assertThat(partitions.values()).hasSize(128).allMatch(this::hasAll);
  }

  @Test
  void propose_slowPartitions_lagDoesNotGrowWithTheBatches() {
    commitTime = Duration.ofMillis(100);
    var answers = IntStream.range(0, 60).mapToObj(i -> write(i % 3)).toList();
    scheduler.runFor(commitTime.multipliedBy(2));

    assertThat(answers).allMatch(RegionInboxTest::isApplied);
    assertThat(parts).hasSize(4);
    assertThat(partitions.values()).hasSize(2).allMatch(this::hasAll);
  }

  @Test
  void propose_joinedBatches_eachAnswerFreesOnlyItsOwnCredit() {
    commitTime = Duration.ofMillis(100);
    var answers = List.of(write(40), write(40), write(1), write(40));
    scheduler.runFor(Duration.ofSeconds(1));

    var applied = answers.stream().map(answer -> answer.join().toOptional().orElseThrow()).toList();
    assertThat(applied).extracting(Inbox.Applied::cursor).containsExactly(40L, 80L, 81L, 121L);
    assertThat(applied).extracting(Inbox.Applied::frontier).doesNotHaveDuplicates();
  }

  @Test
  void propose_freezeAmongWaitingBatches_keepsEarlierRowsApart() {
    layout = layout(2, 0);
    commitTime = Duration.ofMillis(100);
    var before = List.of(write(1), write(1), write(1));
    freeze = new Freeze(2, outbox.announced().closed(), /* hasFailovers= */ false, List.of());
    var after = write(1);
    scheduler.runFor(Duration.ofSeconds(1));

    assertThat(before).allMatch(RegionInboxTest::isApplied);
    assertThat(after).matches(RegionInboxTest::isApplied);
    assertThat(parts)
        .extracting(ChangeBatch::freeze)
        .containsExactly(Freeze.NONE, Freeze.NONE, freeze);
  }

  @Test
  void propose_manyRowsWait_partsStayBounded() {
    commitTime = Duration.ofMillis(100);
    var answers = IntStream.range(0, 20).mapToObj(i -> write(1_000)).toList();
    scheduler.runFor(Duration.ofSeconds(2));

    assertThat(answers).allMatch(RegionInboxTest::isApplied);
    assertThat(parts)
        .hasSizeBetween(5, 30)
        .allMatch(part -> part.changes().stream().mapToInt(Change::bytesMax).sum() <= 256 << 10);
  }

  @Test
  void propose_copyEndsAmongWaitingBatches_keepsItsRowsApart() {
    layout = layout(2, 0);
    commitTime = Duration.ofMillis(100);
    for (int i = 0; i < 5; i++) {
      isCopying = i < 3;
      var _ = write(1);
    }
    scheduler.runFor(Duration.ofSeconds(1));

    assertThat(parts)
        .extracting(part -> part.changes().size() + " " + part.interval().isPartOfCopy())
        .containsExactly("1 true", "2 true", "2 false");
  }

  @Test
  void propose_rowsForEveryPartition_needsNoAdvance() {
    assertThat(write(40)).matches(RegionInboxTest::isApplied);
    assertThat(advances).isEmpty();
  }

  @Test
  void propose_duringHandOver_othersContinueAndLinkStaysOpen() {
    refusals.put(1, RegionReceiver.HANDING_OVER);
    var answers = IntStream.range(0, 40).mapToObj(i -> write(i % 3)).skip(1).toList();
    assertThat(partition(0)).matches(this::hasAll);
    assertThat(answers).noneMatch(CompletableFuture::isDone);

    layout = layout(2, 0, Slot.COUNT / 2, Slot.COUNT * 3 / 4);
    refusals.clear();
    scheduler.runFor(Duration.ofMillis(100));

    assertThat(answers).allMatch(RegionInboxTest::isApplied);
    assertThat(List.of(partition(1), partition(2))).allMatch(this::hasAll);
  }

  @Test
  void propose_handOverDoesNotEnd_isRefused() {
    refusals.put(1, RegionReceiver.HANDING_OVER);
    var answer = write(0);
    scheduler.runFor(Duration.ofSeconds(6));

    assertThat(answer).isCompletedWithValue(Outcome.refused(RegionReceiver.HANDING_OVER));
  }

  @Test
  void propose_partitionLostRowsBeforeAdvance_findsGap() {
    layout = manyPartitions();
    var answers = List.of(write(0), write(1), write(0));
    partitions.clear();
    scheduler.runFor(Duration.ofMillis(100));

    assertThat(answers.get(2)).isCompletedWithValueMatching(Outcome.Refused.class::isInstance);
  }

  @Test
  void propose_afterRefusal_deliversNothing() {
    Refusal election = Refusal.of(RefusalCode.NO_LEADER, "an election");
    refusals.put(1, election);
    var first = write(40);
    refusals.clear();
    parts.clear();

    assertThat(List.of(first, write(40)))
        .extracting(CompletableFuture::join)
        .containsOnly(Outcome.refused(election));
    assertThat(parts).isEmpty();
  }

  @Test
  void endStream_dropsQueuedParts() {
    refusals.put(1, RegionReceiver.HANDING_OVER);
    var answer = write(40);
    parts.clear();
    inbox.endStream();
    scheduler.runFor(Duration.ofSeconds(1));

    assertThat(answer).isCompletedWithValueMatching(Outcome.Refused.class::isInstance);
    assertThat(parts).isEmpty();
  }

  @Test
  void propose_partInsteadOfBatch_isRefused() {
    outbox.append(2, scheduler.random());
    var answer = inbox.propose(BatchSplitter.part(batch(SENDER, 0), 0, List.of()));
    scheduler.runFor(MOMENT);

    assertThat(answer).isCompletedWithValueMatching(Outcome.Refused.class::isInstance);
  }

  @Test
  void progress_partitionsDiffer_namesLeastAndGreatest() {
    refusals.put(1, RegionReceiver.HANDING_OVER);
    var _ = write(40);
    refusals.clear();
    var answer = region.open(SENDER).progress();
    scheduler.runFor(MOMENT);

    assertThat(answer)
        .isCompletedWithValue(
            Outcome.done(
                new Inbox.Applied(0, HlcTimestamp.MIN, 40, outbox.announced().closed(), false)));
  }

  @Override
  public CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> part) {
    parts.add(part.orElseThrow());
    CompletableFuture<Optional<ChangeBatch>> committed = new CompletableFuture<>();
    scheduler.executeAfter(commitTime, () -> committed.complete(part));
    return committed.thenCompose(each -> apply(partition, each));
  }

  @Override
  public CompletableFuture<List<Outcome<Inbox.Applied>>> advance(
      List<Integer> ids, List<Advance> all) {
    advances.add(all);
    PartitionDelivery each = (partition, origin, part) -> apply(partition, part);
    return each.advance(ids, all);
  }

  private CompletableFuture<Outcome<Inbox.Applied>> apply(int id, Optional<ChangeBatch> part) {
    Refusal refusal = refusals.get(id);
    return CompletableFuture.completedFuture(
        refusal != null
            ? Outcome.refused(refusal)
            : Outcome.done(part.map(partition(id)::apply).orElseGet(partition(id)::applied)));
  }

  private ModelInbox partition(int id) {
    return partitions.computeIfAbsent(
        layout.partition(id).slots(),
        slots ->
            new ModelInbox(
                outbox, change -> slots.get(0).contains(change.key().slot().orElseThrow())));
  }

  private boolean hasAll(ModelInbox partition) {
    return partition
        .applied()
        .equals(new Inbox.Applied(outbox.announced().sequence(), outbox.announced().closed()));
  }

  private static boolean isApplied(CompletableFuture<Outcome<Inbox.Applied>> answer) {
    return answer.isDone() && answer.join().toOptional().isPresent();
  }

  private CompletableFuture<Outcome<Inbox.Applied>> write(int changes) {
    long from = outbox.announced().sequence();
    outbox.append(changes, scheduler.random());
    var answer = inbox.propose(batch(SENDER, from));
    scheduler.runFor(MOMENT);
    return answer;
  }

  private ChangeBatch batch(OriginPartition sender, long from) {
    long to = outbox.announced().sequence();
    return new ChangeBatch(
        new ChangeBatch.Source(sender, 1, 128),
        new ChangeBatch.Interval(from, to, 0, 0, isCopying),
        false,
        outbox.announced().closed(),
        0,
        outbox.upTo(to).stream().skip(from).toList(),
        freeze);
  }

  private static Layout manyPartitions() {
    return layout(2, IntStream.range(0, 128).map(id -> id * Slot.COUNT / 128).toArray());
  }

  private static Layout layout(long version, int... firstSlots) {
    List<PartitionEntry> entries = new ArrayList<>();
    for (int id = 0; id < firstSlots.length; id++) {
      int end = id + 1 < firstSlots.length ? firstSlots[id + 1] : Slot.COUNT;
      entries.add(
          new PartitionEntry(
              id, List.of(new SlotRange(firstSlots[id], end - 1)), List.of(new NodeId("a"))));
    }
    return new Layout(version, entries);
  }
}
