package dev.isochrone.zone.partition.loss;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.REMOTE_2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.HistoryCheck;
import dev.isochrone.replication.Inbox;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.SenderEvent;
import dev.isochrone.zone.idle.IdleAnnouncer;
import dev.isochrone.zone.idle.IdleNotice;
import dev.isochrone.zone.links.LocalPartitionDelivery;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.DirectInbox;
import dev.isochrone.zone.partition.Entries;
import dev.isochrone.zone.partition.LinkedRegions;
import dev.isochrone.zone.partition.Stores;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.preamble.LogPreamble;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.split.SlotCommand;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.partition.split.SplitStep;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A partition with two peers starts again from its disk. */
class StartCheckTest {
  private static final Duration DELETIONS_KEPT = Duration.ofDays(7);
  private static final SplitStep.Give GIVE =
      new SplitStep.Give(
          identity(0, new SlotRange(0, 99)), identity(1, new SlotRange(100, Slot.COUNT - 1)));
  private static final SplitPlan SPLIT =
      new SplitPlan(/* isChild= */ false, Optional.of(GIVE), new SplitPlan.Ended(0, List.of()));

  private LinkedRegions regions;
  private MemoryEngine disk = new MemoryEngine();
  private PartitionReplica home;
  private SplitPlan plan = SplitPlan.NONE;
  private boolean isLevelThree = true;
  private List<Origin> witnesses = List.of(REMOTE, REMOTE_2);

  /** The last time that the first disk has closed. */
  private HlcTimestamp onDisk;

  @BeforeEach
  void open() throws IOException {
    regions = new LinkedRegions();
    home = regions.open(Stores.on(disk), preamble(SplitPlan.NONE));
    pass(Duration.ofSeconds(1));
    onDisk = home.metadata().time().closed();
  }

  @AfterEach
  void close() {
    regions.close();
  }

  @Test
  void start_allPeersVerify_servesAtOnce() throws IOException {
    restartAfter(Duration.ofHours(1));
    assertThat(refusals()).containsExactly(RefusalCode.NOT_READY, RefusalCode.NOT_READY);
    pass(Duration.ofMillis(200));

    link(REMOTE, onDisk);
    assertThat(refusals()).containsExactly(RefusalCode.NOT_READY, RefusalCode.NOT_READY);
    link(REMOTE_2, onDisk);
    assertThat(refusals()).isEmpty();

    home.tick();
    assertThat(home.metadata().lineage()).isEqualTo(Lineage.INTACT);
  }

  @Test
  void start_peerIsFailedOver_waitsOnlyForTheOther() throws IOException {
    witnesses = List.of(REMOTE);
    plan = SPLIT;
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));
    assertThat(home.mayLackOwnWrites()).isTrue();

    link(REMOTE, onDisk);
    home.tick();

    assertThat(refusals()).isEmpty();
    assertThat(home.mayLackOwnWrites()).isFalse();
    assertThat(home.metadata().parts().split().transfer()).isPresent();
  }

  @Test
  void link_failedPeerReturnsWithTheOnlyEvidence_findsTheLoss() throws IOException {
    startWithoutFailedPeer();

    link(REMOTE_2, Entries.at(onDisk.millis() + 60_000));

    assertThat(home.metadata().lineage().loss().orElseThrow().skipped().after()).isEqualTo(onDisk);
  }

  @Test
  void link_failedPeerReturnsAfterASecondStart_stillShowsItsChanges() throws IOException {
    startWithoutFailedPeer();
    restartAfter(Duration.ofMinutes(1));
    pass(Duration.ofMillis(200));

    var applied = new Inbox.Applied(1, Entries.at(onDisk.millis() + 60_000));

    assertThat(HistoryCheck.check(new SenderEvent.Welcomed(1, applied, 1), outbox(REMOTE_2), 1))
        .isEqualTo(new SenderEvent.Diverged(1, 1, HistoryCheck.SENDER_LOST_CHANGES));
  }

  private void startWithoutFailedPeer() throws IOException {
    restartAfter(Duration.ofHours(1));
    link(REMOTE, onDisk);
    pass(Duration.ofMinutes(1));
    witnesses = List.of(REMOTE);
    home.follow(preamble(plan));
    home.tick();
    assertThat(home.metadata().lineage()).isEqualTo(Lineage.INTACT);
  }

  @Test
  void start_linksOpenBeforeTheUpgradeEnds_isVerified() throws IOException {
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));
    LinkedOutbox belowLevelThree = new LinkedOutbox(home, () -> true, Optional::empty);

    belowLevelThree.forPeer(REMOTE).verifyFrontier(new Inbox.Applied(0, onDisk));
    assertThat(home.mayLackOwnWrites()).isTrue();
    belowLevelThree.forPeer(REMOTE_2).verifyFrontier(new Inbox.Applied(0, onDisk));

    assertThat(home.mayLackOwnWrites()).isFalse();
  }

  @Test
  void start_clockStillWaitsForItsBound_asksThePeersToo() throws IOException {
    regions.clockFloor = Entries.at(regions.wallMillis + 3_000);
    restartAfter(Duration.ofSeconds(1));

    pass(Duration.ofSeconds(2));

    assertThat(refusals()).containsExactly(RefusalCode.NOT_READY, RefusalCode.NOT_READY);
  }

  @Test
  void start_noPeerAnswers_servesAfterTheWait() throws IOException {
    restartAfter(Duration.ofHours(1));

    pass(StartCheck.WAIT_MAX.minusMillis(100));
    assertThat(refusals()).hasSize(2);
    pass(Duration.ofMillis(200));
    assertThat(refusals()).isEmpty();
  }

  @Test
  void start_onePeerNotHeard_promisesTheOtherNoTimeDuringTheWait() throws IOException {
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));
    assertThat(newLink(REMOTE)).isInstanceOf(SenderEvent.Broken.class);
    assertThat(idleNotices()).isEmpty();

    pass(StartCheck.WAIT_MAX);
    assertThat(newLink(REMOTE)).isInstanceOf(SenderEvent.Welcomed.class);
    assertThat(idleNotices()).hasSize(1);
  }

  @Test
  void start_onePeerShowsALoss_promisesTheOtherNoTime() throws IOException {
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));

    link(REMOTE_2, Entries.at(onDisk.millis() + 60_000));

    assertThat(newLink(REMOTE)).isInstanceOf(SenderEvent.Broken.class);
  }

  @Test
  void receive_whilePeersGetNoTime_takesNoChanges() throws IOException {
    RowCommand.Remote remote =
        Entries.from(REMOTE, 0, 20, Entries.change(1, 1, Entries.version(10, REMOTE), 1));
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));
    assertThat(home.receive(remote).join()).isInstanceOf(Outcome.Refused.class);

    pass(StartCheck.WAIT_MAX);
    assertThat(home.receive(remote).join()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void receive_lateChange_waitsForAllPeersWithoutALimit() throws IOException {
    restartAfter(Duration.ofHours(1));
    link(REMOTE, onDisk);
    pass(Duration.ofMinutes(1));
    assertThat(receiveLateChange()).isEqualTo(Outcome.refused(StartCheck.UNVERIFIED));

    link(REMOTE_2, onDisk);
    assertThat(receiveLateChange()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void receive_lateChangeWhileRowsAreLost_rewritesNoRow() throws IOException {
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));
    link(REMOTE_2, Entries.at(onDisk.millis() + 60_000));

    assertThat(receiveLateChange()).isInstanceOf(Outcome.Refused.class);
    assertThat(home.store().newest(Entries.key(1))).isEmpty();
  }

  @Test
  void start_belowLevelThree_neitherWaitsNorLogs() throws IOException {
    isLevelThree = false;
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));

    assertThat(refusals()).isEmpty();
    assertThat(home.metadata().lineage()).isEqualTo(Lineage.INTACT);
  }

  @Test
  void election_replicaKeptRunning_servesAndSplitsWithoutPeers() {
    regions.logs.term++;
    pass(Duration.ofSeconds(2));
    assertThat(refusals()).isEmpty();

    home.follow(preamble(SPLIT));
    home.tick();
    assertThat(home.metadata().parts().split().transfer()).isPresent();
  }

  @Test
  void split_onePeerNotHeardSinceStart_waitsForItAndSaysSo() throws IOException {
    plan = SPLIT;
    restartAfter(Duration.ofHours(1));
    link(REMOTE, onDisk);
    pass(Duration.ofMinutes(1));
    assertThat(home.metadata().parts().split().transfer()).isEmpty();
    assertThat(home.checkGive().orElseThrow().message()).contains("link to " + REMOTE_2);
    assertThat(home.checkSplittable()).isPresent();

    link(REMOTE_2, onDisk);
    home.tick();
    assertThat(home.metadata().parts().split().transfer()).isPresent();
    assertThat(home.checkSplittable()).isEmpty();
  }

  /** Otherwise two regions that start during their splits would wait for each other for ever. */
  @Test
  void split_waitsForPeers_bothHalvesStillAnswerTheirLinks() throws IOException {
    Change change = Entries.change(1, 1, Entries.version(10, REMOTE), 1);
    home.receive(Entries.from(REMOTE, 0, 20, change)).join();
    plan = SPLIT;
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));
    PartitionReplica child =
        regions.open(
            Stores.inMemory(),
            preamble(
                new SplitPlan(
                    /* isChild= */ true, Optional.empty(), new SplitPlan.Ended(0, List.of()))));
    List<NodeId> node = List.of(new NodeId("a"));
    Layout halves =
        new Layout(
            2,
            List.of(
                new PartitionEntry(0, GIVE.kept().slots(), node),
                new PartitionEntry(1, GIVE.taker().slots(), node, 1, 0)));
    var delivery =
        new LocalPartitionDelivery(
            TwoRegions.EU,
            halves,
            TwoRegions::directory,
            partition -> Optional.of(partition == 0 ? home : child),
            partition -> Optional.empty());

    assertThat(DirectInbox.open(new OriginPartition(REMOTE, 0), halves, delivery).progress().join())
        .isEqualTo(Outcome.done(new Inbox.Applied(1, Entries.at(20)).withRestart(true)));
  }

  /** A new leader can propose before it has applied its whole log. */
  @Test
  void give_logHasUnverifiedStart_isIgnored() throws IOException {
    restartAfter(Duration.ofHours(1));
    pass(Duration.ofMillis(200));

    home.propose(new SlotCommand.Split(GIVE)).join();

    assertThat(home.metadata().parts().split().transfer()).isEmpty();
  }

  @Test
  void link_afterSecondStart_findsAgeOfDisks() throws IOException {
    restartAfter(DELETIONS_KEPT.plusDays(1));
    pass(Duration.ofMillis(200));
    restartAfter(Duration.ofMinutes(1));
    pass(Duration.ofMillis(200));

    link(REMOTE, Entries.at(onDisk.millis() + 60_000));

    Lineage.Loss loss = home.metadata().lineage().loss().orElseThrow();
    assertThat(loss.isTooOld()).isTrue();
    assertThat(loss.skipped().after()).isEqualTo(onDisk);
  }

  @Test
  void link_secondStopRightAfterTheFirstEntry_findsAgeOfDisks() throws IOException {
    restartAfter(DELETIONS_KEPT.plusDays(1));
    restartAfter(Duration.ofMinutes(1));
    pass(Duration.ofMillis(200));

    link(REMOTE, Entries.at(onDisk.millis() + 60_000));

    assertThat(home.metadata().lineage().loss().orElseThrow().isTooOld()).isTrue();
  }

  @Test
  void link_childOfDisksThatWereCopiedDuringItsSplit_findsAgeOfDisks() throws IOException {
    home.propose(new SlotCommand.Split(GIVE)).join();
    restartAfter(DELETIONS_KEPT.plusDays(1));
    beginChild();
    assertThat(refusals()).containsExactly(RefusalCode.NOT_READY, RefusalCode.NOT_READY);

    link(REMOTE, Entries.at(onDisk.millis() + 60_000));

    assertThat(home.metadata().lineage().loss().orElseThrow().isTooOld()).isTrue();
  }

  @Test
  void split_nodeKeptRunning_childServesWithoutPeers() throws IOException {
    regions.nodeStart = Optional.of(Entries.at(onDisk.millis() - 1_000));
    home.propose(new SlotCommand.Split(GIVE)).join();
    regions.wallMillis += 500;

    beginChild();

    assertThat(refusals()).isEmpty();
  }

  /** Opens the child of the home's transfer, which takes the home's place in the test. */
  private void beginChild() throws IOException {
    var begin =
        new SplitStep.Begin(Bytes.EMPTY, home.metadata().parts().split().transfer().orElseThrow());
    home =
        regions.open(
            Stores.inMemory(),
            preamble(
                new SplitPlan(
                    /* isChild= */ true, Optional.empty(), new SplitPlan.Ended(0, List.of()))));
    regions.wallMillis += 100;
    home.propose(new SlotCommand.Split(begin)).join();
    pass(Duration.ofMillis(200));
  }

  private void restartAfter(Duration down) throws IOException {
    home.close();
    disk = disk.reopened();
    regions.wallMillis += down.toMillis();
    regions.logs.isLeader = false;
    home = regions.open(Stores.on(disk), preamble(plan));
    regions.wallMillis += 300;
    regions.logs.term++;
    regions.logs.isLeader = true;
    home.tick();
  }

  private void pass(Duration time) {
    regions.wallMillis += time.toMillis();
    home.closeTimestamp();
    home.tick();
  }

  private void link(Origin peer, HlcTimestamp frontier) {
    outbox(peer).verifyFrontier(new Inbox.Applied(0, frontier));
  }

  /** What becomes of a new link to a peer that has nothing newer than the disk. */
  private SenderEvent newLink(Origin peer) {
    return HistoryCheck.check(
        new SenderEvent.Welcomed(1, new Inbox.Applied(0, onDisk), 1), outbox(peer), 1);
  }

  private Outcome<ApplyResult.Received> receiveLateChange() {
    int failover = HomeVersions.FIRST;
    home.proposeAndForget(
        new OwnershipCommand.FreezeHomes(failover, /* hasFailovers= */ false, 0, List.of()));
    Change write = Entries.change(1, 1, Entries.version(10, REMOTE), 1);
    var late = new LateChanges.Candidate(1, failover, failover, new TreeMap<>());
    return home.receive(
            new RowCommand.Remote(
                Entries.from(REMOTE, 0, 20, write).batch(),
                new LateChanges(failover, List.of(late)),
                0))
        .join();
  }

  private Outbox outbox(Origin peer) {
    return new LinkedOutbox(home, () -> true, () -> Optional.of(DELETIONS_KEPT)).forPeer(peer);
  }

  private List<IdleNotice> idleNotices() {
    List<IdleNotice> notices = new ArrayList<>();
    HybridClock clock = HybridClock.unbounded(() -> regions.wallMillis, HybridClock.OFFSET_MAX);
    new IdleAnnouncer(LOCAL, clock, Duration.ZERO, notices::add).announce(List.of(home));
    return notices;
  }

  /** Those of a write and of a strong read. */
  private List<RefusalCode> refusals() {
    return Stream.of(home.checkWritable(), home.confirmLeadership(Consistency.STRONG).join())
        .flatMap(Optional::stream)
        .map(Refusal::code)
        .toList();
  }

  private LogPreamble preamble(SplitPlan split) {
    return new LogPreamble(
        Entries.IDENTITY,
        List.of(REMOTE, REMOTE_2),
        List.of(Entries.RULE.rule()),
        0,
        List.of(),
        HomeVersions.NONE,
        0,
        split,
        List.of(),
        isLevelThree,
        witnesses);
  }

  private static PartitionIdentity identity(int partition, SlotRange slots) {
    return new PartitionIdentity(new OriginPartition(LOCAL, partition), 2, List.of(slots));
  }
}
