package dev.isochrone.zone.partition.loss;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.REMOTE_2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Residency;
import dev.isochrone.replication.HistoryCheck;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.partition.Entries;
import dev.isochrone.zone.partition.FailoverHarness;
import dev.isochrone.zone.partition.LinkedRegions;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.outbox.PeerCopier;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.PartitionRows;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The home's disks go back to a state with the rows 1 and 2. It has two peers. */
public class LossRestorerTest {
  private static final long SNAPSHOT_MILLIS = 1_000_000;
  public static final Directory DIRECTORY = directory();

  private LinkedRegions regions;
  private PartitionReplica third;
  private Optional<LossRestorer> restorer = Optional.empty();
  private boolean isThirdAnswering = true;
  private boolean isReported = true;
  private int pages;
  private int reports;

  @BeforeEach
  void open() throws IOException {
    regions = new LinkedRegions(REMOTE, REMOTE_2);
    regions.deletionsKept = Optional.of(Duration.ofDays(7));
    third = regions.open(REMOTE_2, LOCAL, REMOTE);
    writeSnapshot();
  }

  @AfterEach
  void close() {
    regions.close();
  }

  @Test
  void advance_directoryLacksTheLoss_keepsIt() throws IOException {
    loseRow3(Duration.ofHours(1));
    isReported = false;
    restore();
    assertThat(regions.home.checkWritable()).isPresent();

    isReported = true;
    restore();
    assertThat(regions.home.checkWritable()).isEmpty();
  }

  @Test
  void advance_peersHaveLostWritesAndDeletion_takesThemBackAndSendsThemOn() throws IOException {
    regions.write(3);
    regions.home.write(Entries.write(Entries.delete(1)), LinkedRegions.NO_DEADLINE).join();
    regions.replicate();
    regions.write(4);
    send(regions.home, third);
    rollBack(Duration.ofHours(1));
    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SENDER_LOST_CHANGES);

    restore();

    assertThat(regions.home.checkWritable()).isEmpty();
    assertThat(liveRows(regions.home)).containsExactly(2L, 3L, 4L);
    PeerCopier copier =
        new PeerCopier(
            regions.home,
            new Peer(DIRECTORY.regionName(REMOTE).orElseThrow(), REMOTE),
            Residency.of(() -> DIRECTORY),
            (key, writer) -> Optional.of(writer));
    assertThat(copier.next()).isPresent();
    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SHARED);
    assertThat(liveRows(regions.peer)).containsExactly(2L, 3L, 4L);
  }

  @Test
  void advance_rowsWrittenBeforeTheLossWasNoticed_recordsOnlyVersionsThatTheDisksLacked()
      throws IOException {
    regions.wallMillis += 100;
    regions.write(3);
    regions.replicate();
    Version lost = regions.home.store().newest(Entries.key(3)).orElseThrow().version();
    rollBack(Duration.ofHours(1));
    regions.write(2, 3);
    regions.replicate();

    restore();

    PartitionRows rows = new PartitionRows(regions.home.store(), regions.home.metadata());
    assertThat(rows.conflicts(Entries.key(3)))
        .extracting(conflict -> conflict.loser().version())
        .containsExactly(lost);
    assertThat(rows.conflicts(Entries.key(2))).isEmpty();
  }

  @Test
  void advance_lostWriteStillWaitsForThePeersLog_takesItBack() throws IOException {
    regions.write(3);
    regions.replicate();
    regions.write(4);
    ChangeBatch last = batch(regions.home);
    rollBack(Duration.ofHours(1));
    regions.replicate();

    regions.responses.run(() -> {
      var _ = third.receive(last); // It is proposed after this block.
      restorer.orElseThrow().advance();
    });
    restore();

    assertThat(liveRows(regions.home)).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void advance_regionDoesNotAnswer_refusesWritesUntilItDoes() throws IOException {
    loseRow3(Duration.ofHours(1));
    isThirdAnswering = false;
    restore();
    assertThat(regions.home.checkWritable().orElseThrow().code())
        .isEqualTo(RefusalCode.CHANGES_LOST);

    isThirdAnswering = true;
    restore();
    assertThat(regions.home.checkWritable()).isEmpty();
  }

  /** The third region may be removed since, or its rows may have gone to a new partition. */
  @Test
  void advance_onlyRowsOfAnotherRegionAreLost_takesThemBackInPages() throws IOException {
    regions.wallMillis += 100;
    for (long row = 5; row < 9; row++) {
      third
          .write(Entries.write(Entries.putBytes(row, 200 << 10)), LinkedRegions.NO_DEADLINE)
          .join();
    }
    regions.home.closeTimestamp();
    send(regions.home, regions.peer);
    send(regions.home, regions.secondPeer);
    rollBack(Duration.ofHours(1));
    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SENDER_LOST_CHANGES);

    restore();

    assertThat(liveRows(regions.home)).containsExactly(1L, 2L, 5L, 6L, 7L, 8L);
    assertThat(pages).isEqualTo(3);
  }

  @Test
  void advance_deletionsMayBeForgotten_waitsForTheOperator() throws IOException {
    loseRow3(Duration.ofDays(8));
    restore();
    assertThat(reports).isPositive();
    assertThat(regions.home.checkWritable().orElseThrow().message()).contains("region forget");

    regions
        .home
        .propose(new LossCommand.AcceptLoss(regions.home.metadata().lineage().lossPosition()))
        .join();
    restore();
    assertThat(regions.home.checkWritable()).isEmpty();
    assertThat(liveRows(regions.home)).contains(3L);
  }

  @Test
  void advance_peerKnowsOfMoveThatTheDirectoryLacks_waits() throws IOException {
    loseRow3(Duration.ofHours(1));
    third
        .propose(new OwnershipCommand.FreezeHomes(3, /* hasFailovers= */ false, 0, List.of()))
        .join();

    restore();

    assertThat(regions.home.checkWritable()).isPresent();
  }

  @Test
  void replicate_electionWithoutRollback_findsNoLoss() {
    regions.replicate();
    regions.logs.term++;
    regions.wallMillis += 60_000;
    regions.write(3);

    assertThat(regions.replicate()).isEqualTo(HistoryCheck.SHARED);
    assertThat(regions.home.checkWritable()).isEmpty();
  }

  private void loseRow3(Duration age) throws IOException {
    regions.write(3);
    regions.replicate();
    rollBack(age);
    regions.replicate();
  }

  private void writeSnapshot() {
    regions.home.tick();
    regions.write(1, 2);
  }

  private void rollBack(Duration age) throws IOException {
    regions.wallMillis = SNAPSHOT_MILLIS;
    regions.home = regions.open(LOCAL, REMOTE, REMOTE_2);
    writeSnapshot();
    regions.wallMillis += age.toMillis();
    regions.logs.term++;
    regions.home.closeTimestamp();
    restorer =
        Optional.of(
            new LossRestorer(
                regions.home,
                () -> DIRECTORY,
                (region, partition, asker, query) -> {
                  boolean isThird = region.origin().equals(REMOTE_2);
                  pages++;
                  return isThird && !isThirdAnswering
                      ? CompletableFuture.completedFuture(
                          Outcome.refused(Refusal.of(RefusalCode.HOME_UNREACHABLE, "no answer")))
                      : read(isThird ? third : regions.peer, query);
                },
                (before, state) -> {
                  reports++;
                  return isReported;
                }));
  }

  private static CompletableFuture<Outcome<RestorePage>> read(
      PartitionReplica leader, RestorePage.Query query) {
    return RestorePage.read(
        leader, DIRECTORY, query, task -> CompletableFuture.completedFuture(task.get()));
  }

  /** The first call merges the rows, and the second one ends the loss. */
  private void restore() {
    restorer.orElseThrow().advance();
    restorer.orElseThrow().advance();
  }

  private static void send(PartitionReplica from, PartitionReplica to) {
    assertThat(to.receive(batch(from)).join()).isInstanceOf(Outcome.Done.class);
  }

  private static ChangeBatch batch(PartitionReplica from) {
    OutboxSlice slice = from.store().outbox().slice(0, 1 << 20, /* withCopies= */ false);
    return new ChangeBatch(
        new ChangeBatch.Source(from.metadata().identity().orElseThrow().self(), 1, 1),
        ChangeBatch.Interval.complete(slice.from(), slice.to()),
        false,
        from.metadata().time().closed(),
        0,
        slice.changes(),
        Freeze.NONE);
  }

  private static List<Long> liveRows(PartitionReplica replica) {
    return LongStream.range(0, 10)
        .filter(row ->
            replica
                .store()
                .newest(Entries.key(row))
                .filter(stored -> !RecordCodec.isTombstone(stored.record()))
                .isPresent())
        .boxed()
        .toList();
  }

  private static Directory directory() {
    Directory three = FailoverHarness.BEFORE;
    TableSpec table =
        new TableSpec(
            Entries.TABLE,
            TableName.parse("rows"),
            List.of(new KeyColumn("id", KeyType.INT64)),
            1,
            List.of(),
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_ROW,
                new HomeRule.Pinned(three.regionName(LOCAL).orElseThrow()),
                Partitioning.HASH),
            TableSpec.Versions.FIRST);
    return new Directory(
        1, three.cluster(), three.regions(), new TreeMap<>(Map.of(table.name(), table)));
  }
}
