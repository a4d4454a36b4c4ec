package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.SplittingRegion.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.placement.Move;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.replicas.SplitRunner;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Splits and merges whose rows change while they are copied. */
@Tag("ci")
class RowSyncTest {
  private static final Move.Transfer SPLIT = new Move.Transfer(0, 1);
  private static final Move.Transfer MERGE = new Move.Transfer(1, 0);
  private static final int ROWS = 200;

  private LinkedRegions regions;
  private SplittingRegion here;
  private SplittingRegion there;

  /** What the last write of each row has left. */
  private final Map<Integer, Optional<StoredRow>> model = new HashMap<>();

  @BeforeEach
  void open() throws IOException {
    regions = new LinkedRegions();
    here = new SplittingRegion(regions, LOCAL, REMOTE);
    there = new SplittingRegion(regions, REMOTE, LOCAL);
  }

  @AfterEach
  void close() {
    regions.close();
  }

  @ForSeeds(40)
  void splitAndMerge_randomWritesLeadersAndLateSteps_keepEveryRow(long seed) throws IOException {
    Random random = new Random(seed);
    IntStream.range(0, ROWS).forEach(row -> change(random, row));

    here.beginCopy(SPLIT);
    copy(random);
    here.beginSplit();
    finish(random);
    here.follow(here.halves(), /* isUnderWay= */ false);
    assertThat(here.replica(0).store().newest(Entries.key(id(150)))).isEmpty();

    here.beginCopy(MERGE);
    copy(random);
    here.beginMerge();
    finish(random);
  }

  @Test
  void split_diskFillsDuringTheCopy_waitsWhileTheParentServes() throws IOException {
    Random random = new Random(1);
    IntStream.range(0, ROWS).forEach(row -> change(random, row));
    here.beginCopy(SPLIT);
    here.catchUp();

    here.isDiskFull = true;
    IntStream.range(0, ROWS).forEach(row -> change(random, row));
    here.flush();
    assertThat(here.next()).isEmpty();
    assertThat(here.mayHandOver()).isFalse();

    here.isDiskFull = false;
    here.catchUp();
    here.beginSplit();
    finish(random);
  }

  @Test
  void merge_peerKeptRunning_sendsItNoRowsAgain() throws IOException {
    splitAndSend(2, 102);
    long sent = here.replica(0).metadata().outbox().last();

    merge();
    here.send(0, there);

    assertThat(here.replica(0).metadata().outbox().last()).isEqualTo(sent);
  }

  /** The parent has trimmed nothing, so no position shows what the peer has lost. */
  @Test
  void merge_peerWentBackToBeforeTheChildsChanges_sendsItAllRows() throws IOException {
    splitAndSend(102);
    there = new SplittingRegion(regions, REMOTE, LOCAL);

    merge();
    here.send(0, there);

    assertThat(there.has(102)).isTrue();
  }

  @Test
  void merge_childHasGivenUpThePeersChanges_sendsItAllRows() throws IOException {
    splitAndSend(2);
    here.write(102);
    here.replica(1).proposeAndForget(new OutboxCommand.PeerBehind(REMOTE));

    merge();
    here.send(0, there);

    assertThat(there.has(102)).isTrue();
  }

  private void splitAndSend(int... rows) throws IOException {
    here.split();
    here.write(rows);
    here.send(0, there);
    here.send(1, there);
  }

  private void merge() throws IOException {
    here.beginCopy(MERGE);
    here.catchUp();
    here.beginMerge();
    here.finish();
    here.follow(here.whole(List.of()), /* isUnderWay= */ false);
  }

  /** Stops at a random moment, because a new leader may find the slots handed over at any. */
  private void copy(Random random) {
    here.catchUp();
    List<SplitRunner.Step> made = new ArrayList<>();
    for (int events = random.nextInt(150); events > 0; events--) {
      switch (random.nextInt(12)) {
        case 0 -> here.changeLeader();
        case 1 -> here.next().ifPresent(made::add); // Its proposal is delayed.
        case 2 -> made.forEach(step -> step.propose().join());
        case 3, 4 -> here.flush();
        case 5, 6, 7 -> change(random, random.nextInt(ROWS));
        default -> here.next().ifPresent(step -> step.propose().join());
      }
    }
  }

  private void finish(Random random) {
    if (random.nextBoolean()) {
      here.changeLeader();
    }
    here.finish();
    model.forEach((row, last) ->
        assertThat(here.owner(row).store().newest(Entries.key(id(row))))
            .as("row %s", row)
            .isEqualTo(last));
  }

  /** Writes a row so large that the copy has many steps, or removes it without a trace. */
  private void change(Random random, int row) {
    regions.wallMillis += 10;
    PartitionReplica owner = here.owner(row);
    StoredKey key = Entries.key(id(row));
    boolean isRemoved = random.nextInt(3) == 0;
    Mutation mutation = isRemoved ? Entries.delete(id(row)) : Entries.putBytes(id(row), 40_000);
    Version version =
        owner
            .write(Entries.write(mutation), LinkedRegions.NO_DEADLINE)
            .join()
            .toOptional()
            .orElseThrow();
    if (isRemoved) {
      owner.proposeAndForget(
          new RetentionCommand.Remove(List.of(new RowKey(key, version)), List.of()));
      assertThat(owner.store().newest(key)).isEmpty();
    }
    model.put(row, owner.store().newest(key));
  }
}
