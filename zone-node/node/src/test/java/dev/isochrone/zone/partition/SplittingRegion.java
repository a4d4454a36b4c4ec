package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.Residency;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.HistoryCheck;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.SenderEvent;
import dev.isochrone.server.directory.SlotChanges;
import dev.isochrone.zone.links.LocalPartitionDelivery;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.loss.LossRestorer;
import dev.isochrone.zone.partition.loss.LossRestorerTest;
import dev.isochrone.zone.partition.loss.RestorePage;
import dev.isochrone.zone.partition.outbox.PeerCopier;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.replicas.SplitRunner;
import dev.isochrone.zone.store.record.Lineage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A region with one node, and its directory. A split gives the rows from 100 to a child. */
final class SplittingRegion {
  private static final List<SlotRange> LOWER = List.of(new SlotRange(0, Slot.COUNT / 2 - 1));
  private static final List<SlotRange> UPPER =
      List.of(new SlotRange(Slot.COUNT / 2, Slot.COUNT - 1));
  private static final List<SlotRange> ALL = List.of(SlotRange.ALL);

  private final LinkedRegions regions;
  private final Origin other;
  private final SortedMap<Integer, PartitionReplica> replicas = new TreeMap<>();
  private SplitRunner splits = newRunner();
  private final List<NodeId> nodes;
  private RegionEntry region;
  boolean isDiskFull;

  SplittingRegion(LinkedRegions regions, Origin origin, Origin other) throws IOException {
    this.regions = regions;
    this.other = other;
    this.region = LossRestorerTest.DIRECTORY.origin(origin).orElseThrow();
    this.nodes = region.layout().partition(0).replicas();
    follow(region.layout(), /* isUnderWay= */ false);
  }

  Layout halves() {
    return new Layout(
        2, List.of(new PartitionEntry(0, LOWER, nodes), new PartitionEntry(1, UPPER, nodes, 1, 0)));
  }

  Layout whole(List<NodeId> ofChild) {
    return new Layout(
        3,
        List.of(
            new PartitionEntry(0, ALL, nodes), new PartitionEntry(1, List.of(), ofChild, 1, 0)));
  }

  void beginSplit() throws IOException {
    follow(halves(), /* isUnderWay= */ true);
  }

  void beginMerge() throws IOException {
    follow(whole(nodes), /* isUnderWay= */ true);
  }

  void split() throws IOException {
    beginSplit();
    finish();
    follow(halves(), /* isUnderWay= */ false);
  }

  /** Begins a split or merge that copies first. */
  void beginCopy(Move.Transfer transfer) throws IOException {
    Move move = new Move(1, nodes, nodes, /* isForMerge= */ false, Optional.of(transfer));
    region = region.moving(new TreeMap<>(Map.of(0, move)));
    if (!transfer.isMerge()) {
      replicas.put(
          1, regions.open(Stores.inMemory(), preamble(SlotChanges.withPlannedChild(region), 1)));
    }
  }

  /** Takes steps until the slots may change hands. */
  void catchUp() {
    for (int steps = 0; !mayHandOver(); steps++) {
      assertThat(steps).isLessThan(100);
      step();
    }
  }

  boolean mayHandOver() {
    return splits.findHandOver(region).isPresent();
  }

  /** The next step, which is not proposed yet. */
  Optional<SplitRunner.Step> next() {
    return splits.next(region);
  }

  /** Forgets what only the leader knows, as a new one would. */
  void changeLeader() {
    splits = newRunner();
    regions.logs.term++;
  }

  private SplitRunner newRunner() {
    return new SplitRunner(this::find, () -> isDiskFull, () -> 0);
  }

  void flush() {
    replicas.values().forEach(replica -> replica.store().flush().join());
  }

  private void step() {
    tick();
    flush();
    next().ifPresent(step -> step.propose().join());
  }

  /** Takes all steps of the split or merge. */
  void finish() {
    for (int steps = 0; steps < 40; steps++) {
      step();
    }
    assertThat(splits.mustKeepMembers(region, 0)).as("is under way").isFalse();
  }

  boolean mayDeleteChild() {
    return splits.mayDelete(region.layout(), region.layout().partition(1));
  }

  void follow(Layout layout, boolean isUnderWay) throws IOException {
    Move move = new Move(1, nodes, nodes);
    region =
        new RegionEntry(region.region(), region.origin(), layout, region.nodes())
            .moving(new TreeMap<>(isUnderWay ? Map.of(0, move, 1, move) : Map.of()));
    regions.wallMillis += 100;
    for (PartitionEntry partition : layout.partitions()) {
      LogPreamble preamble = preamble(region, partition.id());
      if (!replicas.containsKey(partition.id())) {
        replicas.put(partition.id(), regions.open(Stores.inMemory(), preamble));
      }
      replica(partition.id()).follow(preamble);
    }
    tick();
  }

  private LogPreamble preamble(RegionEntry region, int partition) {
    return new LogPreamble(
        SplitPlan.identity(region.origin(), region.layout(), partition),
        List.of(other),
        List.of(Entries.RULE.rule()),
        0,
        List.of(),
        HomeVersions.NONE,
        0,
        SplitPlan.of(region, partition),
        List.of(),
        /* checksStart= */ false);
  }

  private void tick() {
    regions.wallMillis += 100;
    replicas.values().forEach(PartitionReplica::tick);
    replicas.values().forEach(PartitionReplica::closeTimestamp);
  }

  /** The key of a row, which is also its slot. */
  static int id(int row) {
    return row < 100 ? row : Slot.COUNT / 2 + row;
  }

  void write(int... rows) {
    for (int row : rows) {
      regions.wallMillis += 10;
      assertThat(
              owner(row)
                  .write(Entries.write(Entries.put(id(row), row)), LinkedRegions.NO_DEADLINE)
                  .join())
          .isInstanceOf(Outcome.Done.class);
    }
  }

  boolean has(int row) {
    return owner(row).store().newest(Entries.key(id(row))).isPresent();
  }

  void lose(int partition) {
    replica(partition).proposeAndForget(new LossCommand.RolledBack(new Lineage.Loss(other, 1_000)));
  }

  void restore(int partition, SplittingRegion from) {
    Directory first = LossRestorerTest.DIRECTORY;
    Directory directory =
        new Directory(
            1,
            first.cluster(),
            new TreeMap<>(Map.of(region.region(), region, from.region.region(), from.region)),
            first.tables());
    LossRestorer restorer =
        new LossRestorer(
            replica(partition),
            () -> directory,
            (any, asked, asker, query) ->
                RestorePage.read(
                    from.replica(asked),
                    directory,
                    query,
                    task -> CompletableFuture.completedFuture(task.get())),
            LossRestorer.Reporter.NONE);
    restorer.advance();
    restorer.advance();
  }

  /** Does what a new link does, with a copy of all rows if the other region needs one. */
  void send(int partition, SplittingRegion to) {
    PartitionReplica sender = replica(partition);
    OriginPartition self = new OriginPartition(region.origin(), partition);
    LinkedOutbox reports = new LinkedOutbox(sender, () -> true, () -> Optional.of(Duration.ZERO));
    Outbox outbox = reports.forPeer(other);
    Inbox inbox = to.inbox(self);
    var welcome = new SenderEvent.Welcomed(1, value(inbox.progress()), 1);
    if (HistoryCheck.check(welcome, outbox, 1 << 20) instanceof SenderEvent.Diverged) {
      reports.onPeerBehind(other);
      new PeerCopier(
              sender,
              new Peer(to.region.region(), other),
              Residency.of(() -> LossRestorerTest.DIRECTORY),
              (key, writer) -> Optional.of(writer))
          .next()
          .orElseThrow()
          .join();
    }
    assertThat(HistoryCheck.check(welcome, outbox, 1 << 20))
        .isInstanceOf(SenderEvent.Welcomed.class);
    OutboxSlice slice = outbox.read(welcome.applied().cursor(), 1 << 20);
    long skipped = slice.to() - slice.from() - slice.changes().size();
    ChangeBatch batch =
        new ChangeBatch(
            outbox.current(new ChangeBatch.Source(self, 1, partition + 1)),
            new ChangeBatch.Interval(slice.from(), slice.to(), skipped, 0),
            false,
            outbox.announced().closed(),
            0,
            slice.changes(),
            Freeze.NONE);
    reports.onApplied(other, value(inbox.propose(batch)).cursor());
  }

  private Inbox inbox(OriginPartition sender) {
    return DirectInbox.open(
        sender,
        region.layout(),
        new LocalPartitionDelivery(
            region.region(),
            region.layout(),
            () -> LossRestorerTest.DIRECTORY,
            this::find,
            partition -> Optional.empty()));
  }

  PartitionReplica owner(int row) {
    return replica(region.layout().owner(new Slot(id(row))).id());
  }

  private Optional<PartitionReplica> find(int partition) {
    return Optional.ofNullable(replicas.get(partition));
  }

  PartitionReplica replica(int partition) {
    return Objects.requireNonNull(replicas.get(partition));
  }

  private static <T> T value(CompletableFuture<Outcome<T>> answer) {
    return ((Outcome.Done<T>) answer.join()).value();
  }
}
