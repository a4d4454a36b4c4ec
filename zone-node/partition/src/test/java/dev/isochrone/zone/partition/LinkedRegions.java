package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.HistoryCheck;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.SenderEvent;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.partition.loss.TimeGaps;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A partition and its copies in two partitions of a peer region, which are linked step by step and
 * stay in memory. Time passes with each write.
 */
public final class LinkedRegions {
  private static final Origin HOME = Entries.LOCAL;
  private static final Origin PEER = Entries.REMOTE;
  public static final TimeLimit NO_DEADLINE = new TimeLimit(() -> 0, 1);
  private static final OriginPartition HOME_PARTITION = new OriginPartition(HOME, 0);

  /** The peer region has rows below 100 in its first partition, and the others in its second. */
  private static final Layout PEER_LAYOUT =
      new Layout(
          1,
          List.of(
              new PartitionEntry(0, List.of(new SlotRange(0, 99)), List.of(new NodeId("a"))),
              new PartitionEntry(
                  1, List.of(new SlotRange(100, Slot.COUNT - 1)), List.of(new NodeId("a")))));

  final List<PartitionReplica> opened = new ArrayList<>();
  public long wallMillis = 1_000_000;
  public HlcTimestamp clockFloor = HlcTimestamp.MIN;

  /** Empty: each replica is opened by a node that has just started. */
  public Optional<HlcTimestamp> nodeStart = Optional.empty();

  public PartitionReplica home;
  public PartitionReplica peer;
  public PartitionReplica secondPeer;

  /** Whether a peer that lacks trimmed changes gets a copy of all rows. */
  boolean copies = true;

  /** As for {@link LinkedOutbox}. */
  public Optional<Duration> deletionsKept = Optional.empty();

  /** Of the logs of all partitions. */
  public final SingleMemberGroup.Settings logs = new SingleMemberGroup.Settings();

  /** Of all partitions. Commands that are submitted during a batch are proposed at its end. */
  public final ResponseBatch responses = new ResponseBatch();

  /** Opens the home with these peers, and the two partitions of the first one. */
  public LinkedRegions(Origin... peers) throws IOException {
    home = open(HOME, peers);
    peer = open(PEER, HOME);
    secondPeer = open(PEER, HOME);
  }

  public void close() {
    opened.forEach(PartitionReplica::close);
  }

  public void write(long... rows) {
    for (long row : rows) {
      wallMillis += 10;
      assertThat(home.write(Entries.write(Entries.put(row, row)), NO_DEADLINE).join())
          .isInstanceOf(Outcome.Done.class);
    }
  }

  boolean peerHas(long row) {
    return peer.store().newest(Entries.key(row)).isPresent();
  }

  /** Sends everything that the peer region lacks, as a link does. */
  public HistoryCheck replicate() {
    LinkedOutbox reports = new LinkedOutbox(home, () -> copies, () -> deletionsKept);
    Outbox outbox = reports.forPeer(PEER);
    Inbox inbox = DirectInbox.open(HOME_PARTITION, PEER_LAYOUT, this::deliver);
    Inbox.Applied applied = value(inbox.progress());
    SenderEvent.OnStream checked =
        HistoryCheck.check(
            new SenderEvent.Welcomed(1, applied, 1), outbox, LinkConfig.DEFAULT.batchBytesMax());
    if (checked instanceof SenderEvent.Diverged diverged) {
      if (diverged.result() == HistoryCheck.PEER_LOST_CHANGES) {
        reports.onPeerBehind(PEER);
      } else {
        reports.onChangesLost(PEER, diverged.applied());
      }
      return diverged.result();
    } else if (checked instanceof SenderEvent.Broken) {
      return HistoryCheck.SENDER_LOST_CHANGES;
    }
    while (applied.cursor() < outbox.announced().sequence()) {
      OutboxSlice slice = outbox.read(applied.cursor(), 1);
      long missing = slice.to() - slice.from() - slice.changes().size();
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(HOME_PARTITION, 1, 1),
              new ChangeBatch.Interval(slice.from(), slice.to(), missing, 0),
              slice.endsInsideEntry(),
              slice.closed(),
              0,
              slice.changes(),
              Freeze.NONE);
      applied = value(inbox.propose(batch));
      reports.onApplied(PEER, applied.cursor());
    }
    return HistoryCheck.SHARED;
  }

  private CompletableFuture<Outcome<Inbox.Applied>> deliver(
      int partition, OriginPartition origin, Optional<ChangeBatch> part) {
    PartitionReplica replica = partition == 0 ? peer : secondPeer;
    part.ifPresent(
        batch -> assertThat(replica.receive(batch).join()).isInstanceOf(Outcome.Done.class));
    Cursor cursor = replica.metadata().parts().cursors().getOrDefault(origin, Cursor.NONE);
    return CompletableFuture.completedFuture(
        Outcome.done(new Inbox.Applied(cursor.sequence(), cursor.frontier())));
  }

  private static Inbox.Applied value(CompletableFuture<Outcome<Inbox.Applied>> answer) {
    return ((Outcome.Done<Inbox.Applied>) answer.join()).value();
  }

  public final PartitionReplica open(Origin self, Origin... others) throws IOException {
    return open(
        Stores.inMemory(),
        new LogPreamble(
            new PartitionIdentity(new OriginPartition(self, 0), 1, List.of(SlotRange.ALL)),
            List.of(others),
            List.of(Entries.RULE.rule()),
            0,
            List.of(),
            HomeVersions.NONE,
            0,
            SplitPlan.NONE,
            List.of(),
            /* checksStart= */ false));
  }

  public final PartitionReplica open(PartitionStore store, LogPreamble preamble)
      throws IOException {
    HybridClock clock = HybridClock.unbounded(() -> wallMillis, HybridClock.OFFSET_MAX);
    clock.ratchet(clockFloor);
    return open(
        store,
        preamble,
        clock,
        new PartitionReplica.GroupFactory() {
          @Override
          public <P extends Proposal> Group<P> join(ReplicatedStateMachine<P> state) {
            return new SingleMemberGroup<>(state, new MemberId("a"), logs);
          }
        });
  }

  final PartitionReplica open(
      PartitionStore store,
      LogPreamble preamble,
      HybridClock clock,
      PartitionReplica.GroupFactory groups)
      throws IOException {
    PartitionReplica replica =
        PartitionReplica.open(
            store,
            new PartitionReplica.Context(
                clock,
                () -> 0,
                responses,
                Keyring.of(),
                nodeStart.orElseGet(() -> TimeGaps.now(clock))),
            preamble,
            groups,
            () -> false,
            _ ->
                new PartitionReplica.Listener() {
                  @Override
                  public void onAnnounced() {}

                  @Override
                  public void onLeadershipChange(boolean isLeader) {}
                });
    opened.add(replica);
    replica.tick();
    return replica;
  }
}
