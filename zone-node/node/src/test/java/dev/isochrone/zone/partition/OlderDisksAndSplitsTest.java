package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two regions with one node each. A split gives the rows from 100 to a child. */
class OlderDisksAndSplitsTest {
  private LinkedRegions regions;
  private SplittingRegion here;
  private SplittingRegion there;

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

  @Test
  void restore_bothRegionsHaveALossAndAWaitingSplit_bothGetTheirRowsAndSplit() throws IOException {
    here.write(1, 101);
    there.write(2, 102);
    for (SplittingRegion site : List.of(here, there)) {
      site.lose(0);
      site.beginSplit();
    }

    here.restore(0, there);
    there.restore(0, here);

    for (SplittingRegion site : List.of(here, there)) {
      site.finish();
      assertThat(List.of(1, 2, 101, 102)).allMatch(site::has);
    }
  }

  @Test
  void restore_allSlotsAreThoseOfAWaitingChild_takesTheRowsFromItsParent() throws IOException {
    here.split();
    here.lose(1);
    there.write(102);
    there.lose(0);
    there.beginSplit();

    here.restore(1, there);

    assertThat(here.replica(1).checkWritable()).isEmpty();
    assertThat(here.has(102)).isTrue();
  }

  @Test
  void restore_mergeOfTheOtherRegionWaitsForItsLoss_takesTheRowsOfBothPartitions()
      throws IOException {
    there.write(2, 102);
    there.split();
    there.lose(1);
    there.beginMerge();
    here.lose(0);

    here.restore(0, there);

    assertThat(here.replica(0).checkWritable()).isEmpty();
    assertThat(List.of(2, 102)).allMatch(here::has);
  }

  @Test
  void start_disksOlderThanASplitThatHasEnded_refusesAndNamesTheWayOut() throws IOException {
    here.follow(here.halves(), /* isUnderWay= */ false);

    assertRefusesForItsDisks(here.replica(0));
    assertRefusesForItsDisks(here.replica(1));
    assertThat(here.replica(0).metadata().parts().split().transfer()).isEmpty();
  }

  @Test
  void start_disksOlderThanAMergeThatHasEnded_refusesAndKeepsTheChild() throws IOException {
    here.split();

    here.follow(here.whole(List.of()), /* isUnderWay= */ false);

    assertRefusesForItsDisks(here.replica(0));
    assertThat(here.mayDeleteChild()).isFalse();
  }

  @Test
  void start_disksOlderThanASplitAndItsMerge_refuses() throws IOException {
    here.follow(here.whole(List.of()), /* isUnderWay= */ false);

    assertRefusesForItsDisks(here.replica(0));
  }

  @Test
  void write_logHasTheSplitAndItsMerge_isAccepted() throws IOException {
    here.split();
    here.beginMerge();
    here.finish();
    here.follow(here.whole(List.of()), /* isUnderWay= */ false);

    here.write(1, 101);
    assertThat(here.mayDeleteChild()).isTrue();
  }

  /** The receiver has sent nothing, so no frontier shows that its disks went back. */
  @Test
  void link_receiverWentBackToBeforeTheSplit_getsTheRowsOfTheChild() throws IOException {
    there.write(2, 102);
    there.send(0, here);
    there.split();
    here = new SplittingRegion(regions, LOCAL, REMOTE);

    there.send(0, here);
    there.send(1, here);

    assertThat(List.of(2, 102)).allMatch(here::has);
  }

  @Test
  void link_receiverKeptRunning_getsNoCopyOfTheChild() throws IOException {
    there.write(2, 102);
    there.send(0, here);
    there.split();

    there.send(1, here);

    assertThat(there.replica(1).metadata().outbox().last()).isZero();
  }

  private static void assertRefusesForItsDisks(PartitionReplica leader) {
    assertThat(leader.checkWritable().map(Refusal::message).orElse("accepted"))
        .contains("older than a split or merge", "region forget");
    assertThat(leader.isInDoubt()).isTrue();
  }
}
