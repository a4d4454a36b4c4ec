package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.driver.RegionInbox;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A receiving region with several partitions. Each has its own log, whose leader changes at random.
 * Deliveries to an old leader may be refused, applied without an answer, applied long after their
 * stream has ended, or applied twice.
 *
 * <p>After every apply it checks that the partition has exactly its own changes up to its cursor,
 * and that the region never reports more progress than its slowest partition.
 */
final class MultiPartitionReceiver implements LinkSimulation.ReceivingRegion {
  private static final Refusal LOST =
      Refusal.of(RefusalCode.HOME_UNREACHABLE, "no answer from the partition's leader");

  private final LinkTestScheduler scheduler;
  private final Layout layout;
  private final Map<OriginPartition, List<ModelInbox>> inboxes = new HashMap<>();
  private final int[] moves;
  private final RegionInbox region;
  private boolean hasFaults = true;

  /** Creates a region whose slots are assigned to the partitions in ranges of random size. */
  MultiPartitionReceiver(LinkTestScheduler scheduler, int partitions) {
    this.scheduler = scheduler;
    this.layout = layout(scheduler, partitions);
    this.moves = new int[partitions];
    this.region = new RegionInbox(() -> new RegionInbox.Route(layout, this::deliver), scheduler);
  }

  private static Layout layout(LinkTestScheduler scheduler, int partitions) {
    List<List<SlotRange>> slots = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      slots.add(new ArrayList<>());
    }
    int first = 0;
    for (int index = 0; first < Slot.COUNT; index++) {
      int last = (int) Math.min(Slot.COUNT - 1, first + scheduler.between(100, 4_000));
      slots.get(index % partitions).add(new SlotRange(first, last));
      first = last + 1;
    }
    List<PartitionEntry> entries = new ArrayList<>();
    for (int i = 0; i < partitions; i++) {
      entries.add(new PartitionEntry(i, slots.get(i), List.of(new NodeId("a"))));
    }
    return new Layout(1, entries);
  }

  /**
   * Expects changes of this outbox.
   *
   * @param resident selects the changes that this region may hold
   */
  void expect(OriginPartition origin, ModelOutbox outbox, Predicate<Change> resident) {
    List<ModelInbox> partitions = new ArrayList<>();
    for (PartitionEntry partition : layout.partitions()) {
      partitions.add(
          new ModelInbox(
              outbox,
              change ->
                  resident.test(change)
                      && layout.owner(change.key().slot().orElseThrow()).equals(partition)));
    }
    inboxes.put(origin, partitions);
  }

  @Override
  public StreamReceiver stream(OriginPartition origin) {
    return new Stream(origin);
  }

  private List<ModelInbox> partitionsOf(OriginPartition origin) {
    return Optional.ofNullable(inboxes.get(origin)).orElseThrow();
  }

  @Override
  public void crash() {
    moves[scheduler.random().nextInt(moves.length)]++;
  }

  @Override
  public void stopFaults() {
    hasFaults = false;
  }

  @Override
  public boolean has(OriginPartition origin, OutboxWatermark all) {
    return partitionsOf(origin).stream()
        .allMatch(partition ->
            partition.cursor() == all.sequence() && partition.frontier().equals(all.closed()));
  }

  private CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> part) {
    CompletableFuture<Outcome<Inbox.Applied>> answer = new CompletableFuture<>();
    ModelInbox inbox = partitionsOf(origin).get(partition);
    Supplier<Inbox.Applied> apply =
        () -> {
          Inbox.Applied applied = part.map(inbox::apply).orElseGet(inbox::applied);
          scheduler.log(partition + " " + applied);
          return applied;
        };
    int moved = moves[partition];
    scheduler.after(
        scheduler.between(100, 5_000),
        () ->
            arrives(
                apply,
                moves[partition] != moved,
                outcome ->
                    scheduler.after(
                        scheduler.between(100, 5_000), () -> answer.complete(outcome))));
    return answer;
  }

  private void arrives(
      Supplier<Inbox.Applied> apply, boolean hasMoved, Consumer<Outcome<Inbox.Applied>> answer) {
    if (hasMoved) {
      answer.accept(Outcome.refused(Refusal.of(RefusalCode.NO_LEADER, "an election")));
    } else if (hasFaults && scheduler.chance(3)) {
      scheduler.after(50_000, () -> answer.accept(Outcome.refused(LOST)));
    } else if (hasFaults && scheduler.chance(10)) {
      answer.accept(Outcome.refused(RegionReceiver.HANDING_OVER));
    } else {
      scheduler.after(
          scheduler.between(500, 10_000), () -> answer.accept(Outcome.done(apply.get())));
    }
    if (hasFaults && scheduler.chance(25)) {
      scheduler.after(scheduler.between(0, 300_000), () -> scheduler.log("late " + apply.get()));
    }
  }

  private final class Stream implements StreamReceiver {
    private final Inbox inbox;
    private final List<ModelInbox> partitions;
    private boolean gone;

    Stream(OriginPartition origin) {
      this.inbox = region.open(origin);
      this.partitions = partitionsOf(origin);
    }

    @Override
    public void requestProgress(Consumer<Outcome<Inbox.Applied>> answer) {
      whenDone(inbox.progress(), answer);
    }

    @Override
    public void propose(ChangeBatch batch, Consumer<Outcome<Inbox.Applied>> answer) {
      whenDone(inbox.propose(batch), answer);
    }

    @Override
    public void abandon() {
      inbox.endStream();
    }

    @Override
    public void onCrash() {
      gone = true;
      inbox.endStream();
    }

    /** Continues outside of the future, which would swallow a failed check. */
    private void whenDone(
        CompletableFuture<Outcome<Inbox.Applied>> result, Consumer<Outcome<Inbox.Applied>> answer) {
      var _ =
          result.thenAccept(outcome ->
              scheduler.execute(() -> {
                outcome.toOptional().ifPresent(this::requireTrue);
                if (!gone) {
                  answer.accept(outcome);
                }
              }));
    }

    private void requireTrue(Inbox.Applied applied) {
      for (ModelInbox partition : partitions) {
        HlcTimestamp frontier = partition.frontier();
        if (applied.cursor() > partition.cursor() || applied.frontier().isAfter(frontier)) {
          throw new AssertionError(applied + ", but a partition has " + partition.cursor());
        }
      }
    }
  }
}
