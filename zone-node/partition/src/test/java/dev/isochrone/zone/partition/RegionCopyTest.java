package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.HistoryCheck;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.outbox.PeerCopier;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.partition.replica.LinkedOutbox;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PeerProgress;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A peer region was away for too long, and gets a copy of all rows. */
class RegionCopyTest {
  private static final Origin PEER = Entries.REMOTE;
  private static final Origin OTHER = Entries.REMOTE_2;
  private static final OriginPartition HOME_PARTITION = new OriginPartition(Entries.LOCAL, 0);

  private LinkedRegions regions;

  /** The peer has rows 1 and 2, and misses rows 3 to 5. The other peer has all. */
  @BeforeEach
  void leaveBehind() throws IOException {
    regions = new LinkedRegions(PEER, OTHER);
    regions.write(1, 2);
    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SHARED);
    regions.write(3, 4, 5);
    regions.home.recordAck(OTHER, 5);
  }

  @AfterEach
  void close() {
    regions.close();
  }

  @Test
  void peerBehind_outboxKeepsNothingForPeer() {
    assertThat(trimmed()).isEqualTo(2);

    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));

    assertThat(trimmed()).isEqualTo(5);
  }

  @Test
  void peerBehind_allPeersAway_outboxKeepsOnlyLastEntry() {
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(OTHER));

    regions.write(6, 7);

    assertThat(trimmed()).isEqualTo(6);
  }

  /** An open link with nothing more to read would never begin the copy. */
  @Test
  void link_regionThatLogDoesNotKnowYet_doesNotOpen() throws IOException {
    regions.home = regions.open(Entries.LOCAL, OTHER);
    Outbox outbox = new LinkedOutbox(regions.home, () -> true, Optional::empty).forPeer(PEER);

    assertThat(HistoryCheck.compare(outbox, 0, HlcTimestamp.MIN, 1))
        .isEqualTo(HistoryCheck.PEER_LOST_CHANGES);
  }

  @Test
  void copy_peerGetsAllRowsAndLaterChanges() {
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));
    regions.write(6);

    assertThat(regions.replicate()).isEqualTo(HistoryCheck.PEER_LOST_CHANGES);
    regions.write(7);
    copy();
    regions.write(8);

    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SHARED);
    assertThat(List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L)).allMatch(regions::peerHas);
    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SHARED);
  }

  @Test
  void copy_incomplete_frontierStays() {
    HlcTimestamp before = frontier();
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));
    regions.replicate();
    regions.write(6);

    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SHARED);
    assertThat(regions.peerHas(6)).isTrue();
    assertThat(regions.peerHas(5)).isFalse();
    assertThat(frontier()).isEqualTo(before);

    copy();
    regions.write(7);
    regions.replicate();

    assertThat(regions.peerHas(5)).isTrue();
    assertThat(frontier()).isGreaterThan(before);
    assertThat(regions.home.metadata().lineage().loss()).isEmpty();
  }

  /** Otherwise the frontier would pass the home's own version of the row, which the peer lacks. */
  @Test
  void copy_nextHomeHasReplacedRow_peerGetsThatVersion() {
    Version moved = new Version(3, Entries.version(regions.wallMillis, OTHER).stamp());
    regions
        .home
        .receive(
            Entries.from(OTHER, 0, regions.wallMillis, Entries.change(1, 4, moved, 44)).batch())
        .join();
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));
    regions.replicate();

    copy();
    regions.replicate();

    assertThat(regions.peer.store().newest(Entries.key(4)).map(row -> row.version()))
        .contains(moved);
  }

  /** Another leader may have begun the copy again, after rows that the step does not contain. */
  @Test
  void copy_stepOfFormerCopy_isIgnored() {
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));
    regions.replicate();
    PeerProgress progress = progress();

    regions.home.proposeAndForget(
        new OutboxCommand.Copy(
            PEER,
            progress.copyBegin() - 1,
            new RowStep(Bytes.EMPTY, Bytes.EMPTY, /* isLast= */ true, List.of())));

    assertThat(progress()).isEqualTo(progress);
  }

  @Test
  void copy_otherPeersSkipCopiedRows() {
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));
    regions.replicate();
    copy();

    LinkedOutbox outbox = new LinkedOutbox(regions.home, () -> true, Optional::empty);
    assertThat(outbox.forPeer(OTHER).read(5, 1 << 20).changes()).isEmpty();
    assertThat(outbox.forPeer(PEER).read(5, 1 << 20).changes()).hasSize(5);
  }

  /** The peer's disks went back in time while it received the copy. */
  @Test
  void copy_peerLostPartOfIt_beginsAgain() throws IOException {
    regions.home.proposeAndForget(new OutboxCommand.PeerBehind(PEER));
    regions.replicate();
    copy();
    regions.replicate();
    regions.home.recordAck(OTHER, 10);
    regions.peer = regions.open(PEER, Entries.LOCAL);

    assertThat(regions.replicate()).isEqualTo(HistoryCheck.PEER_LOST_CHANGES);
    copy();
    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SHARED);

    assertThat(List.of(1L, 2L, 3L, 4L, 5L)).allMatch(regions::peerHas);
  }

  private void copy() {
    PeerCopier copier =
        new PeerCopier(
            regions.home,
            new Peer(new Region("peer"), PEER),
            Residency.ANYWHERE,
            (key, writer) -> Optional.of(writer));
    Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> step = copier.next();
    while (step.isPresent()) {
      assertThat(step.get()).isCompleted();
      step = copier.next();
    }
    assertThat(progress().isCopying()).isFalse();
  }

  private PeerProgress progress() {
    return Objects.requireNonNull(regions.home.metadata().parts().peers().get(PEER));
  }

  private long trimmed() {
    return regions.home.metadata().outbox().trimmed();
  }

  private HlcTimestamp frontier() {
    return regions
        .peer
        .metadata()
        .parts()
        .cursors()
        .getOrDefault(HOME_PARTITION, Cursor.NONE)
        .frontier();
  }

  @Test
  void oldestTime_entryWithSeveralChanges_isItsTime() {
    long before = regions.home.metadata().outbox().last();
    regions
        .home
        .write(Entries.write(Entries.put(1, 1), Entries.put(2, 2)), LinkedRegions.NO_DEADLINE)
        .join();

    assertThat(regions.home.store().outbox().oldestTime(before).millis())
        .isEqualTo(regions.wallMillis);
  }
}
