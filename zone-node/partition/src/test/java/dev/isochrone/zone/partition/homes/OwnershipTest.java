package dev.isochrone.zone.partition.homes;

import static dev.isochrone.zone.partition.FailoverHarness.FAILED_OVER;
import static dev.isochrone.zone.partition.FailoverHarness.HEIR;
import static dev.isochrone.zone.partition.FailoverHarness.OLD;
import static dev.isochrone.zone.partition.FailoverHarness.THIRD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.zone.partition.FailoverHarness;
import dev.isochrone.zone.partition.FailoverHarness.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first home gets no directory, and hears of changes of homes from its links alone. */
class OwnershipTest {
  private final FailoverHarness regions = new FailoverHarness();
  private final Member old = regions.old;
  private final Member heir = regions.heir;

  @AfterEach
  void close() {
    regions.close();
  }

  @Test
  void check_linkNamesOwnFailover_refuses() {
    heir.follow(FAILED_OVER);
    old.receive(heir);

    assertThat(old.isServing()).isFalse();
  }

  @Test
  void check_linkNamesFailoverWithoutItsRegion_refuses() {
    heir.apply(new OwnershipCommand.FreezeHomes(3, /* hasFailovers= */ true, 0, List.of()));
    old.receive(heir);

    assertThat(old.isServing()).isFalse();
  }

  @Test
  void check_linkNamesMoveAndFailoverOfAnotherRegion_serves() {
    heir.follow(FailoverHarness.moved(HEIR, 3, Map.of(OLD, 3), Map.of()));
    old.receive(heir);
    heir.follow(FailoverHarness.moved(HEIR, 4, Map.of(OLD, 3), Map.of(THIRD, 4)));
    old.receive(heir);

    assertThat(old.isServing()).isTrue();
    assertThat(heir.isServing()).isFalse();
  }

  @Test
  void mayHaveLostVersions_regionFailsASecondTime_onlyForTheRowsThatItLosesThen() {
    HlcTimestamp time = HlcTimestamp.of(1, 0);
    HomeVersions back =
        new HomeVersions(4, new TreeMap<>()).with(Cut.begin(HEIR, 3).withTime(time).withEnd(time));
    regions.converge(FailoverHarness.at(back));
    regions.third.receive(heir);
    Directory failed =
        FailoverHarness.at(
            back.next()
                .withFailovers(new TreeMap<>(Map.of(HEIR, 5)))
                .with(Cut.begin(HEIR, 5).withTime(time).withEnd(time)));
    old.follow(failed);
    regions.third.follow(failed);
    regions.third.receive(old);
    var third = new Ownership(THIRD, failed, regions.third.metadata());
    TableSpec table = FailoverHarness.TABLE.with(TableAttributes.DEFAULT.transactional());

    assertThat(third.mayHaveLostVersions(table, leftHeirAt(3))).isFalse();
    assertThat(third.mayHaveLostVersions(table, leftHeirAt(4))).isFalse();
    assertThat(third.mayHaveLostVersions(table, leftHeirAt(5))).isTrue();
  }

  private static Home leftHeirAt(int version) {
    return new Home(OLD, 1, version, new TreeMap<>(Map.of(HEIR, version)));
  }

  @Test
  void check_rowsOfForgottenHeir_waitForTheFreezeOfTheirEpoch() {
    Directory passedOn = FailoverHarness.moved(THIRD, 4, Map.of(OLD, 3), Map.of(OLD, 3));
    regions.third.follow(FAILED_OVER);
    regions.third.directory = passedOn;
    assertThat(regions.third.isServing()).isFalse();

    regions.third.follow(passedOn);
    assertThat(regions.third.isServing()).isTrue();
  }
}
