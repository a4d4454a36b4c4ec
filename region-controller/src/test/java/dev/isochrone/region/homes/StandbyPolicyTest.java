package dev.isochrone.region.homes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.departures.RemovalSurveyTest;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.failover.Standbys;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Asia is the home of a transactional table. Times are in seconds. */
class StandbyPolicyTest {
  private static final Region HOME = Places.ASIA;
  private static final Region FIRST = Places.EU;
  private static final Region SECOND = Places.US;

  private GlobalDirectoryState state = Places.allPlaced();
  private Duration now = Duration.ZERO;
  private boolean hasDdl;
  private final StandbyPolicy policy =
      new StandbyPolicy(HOME, StandbyDriver.PATIENCE, () -> now.toNanos());

  @BeforeEach
  void createTable() {
    apply(new GlobalDirectoryCommand.RaiseFormatLevel(FormatLevel.NEWEST));
    TableSpec table = Places.pinned("accounts", HOME).with(TableAttributes.DEFAULT.transactional());
    apply(new TableCommand.CreateTable("create", table));
  }

  @Test
  void choose_standbyIsSilent_replacesItOnceTheNextHasResolvedWhatCameWithTheFreeze() {
    NodeStatus withoutFreeze = node(SECOND, 100, 100);
    survey(withoutFreeze);
    assertStandbys(FIRST);
    survey(withoutFreeze);
    survey(withoutFreeze);
    assertStandbys(FIRST, SECOND);
    survey(node(SECOND, 130, 105));
    survey(node(SECOND, 140, 129));
    assertStandbys(FIRST, SECOND);

    survey(node(SECOND, 150, 130));

    assertStandbys(SECOND);
  }

  @Test
  void choose_standbyIsBackButBehind_waitsAndThenTakesTwoSteps() {
    replaceFirst();
    survey(node(FIRST, 100, 100), node(SECOND, 200, 200));
    assertStandbys(SECOND);

    survey(node(FIRST, 199, 199), node(SECOND, 200, 200));
    assertStandbys(SECOND, FIRST);
    survey(node(FIRST, 210, 210), node(SECOND, 210, 210));

    assertStandbys(FIRST);
  }

  @Test
  void choose_nextStandbyFails_givesTheChangeUp() {
    replaceFirst();
    survey(node(FIRST, 200, 200), node(SECOND, 200, 200));

    survey(node(SECOND, 210, 210));
    survey(node(SECOND, 220, 220));

    assertStandbys(SECOND);
  }

  @Test
  void choose_ddlWaitsForTheStandby_barsItOnlyAfterItsReplacement() {
    hasDdl = true;
    replaceFirst();
    assertThat(choice().barred()).isEmpty();

    survey(node(SECOND, 100, 100));

    assertThat(choice().skips(FIRST)).isTrue();
    assertStandbys(SECOND);
  }

  @Test
  void choose_otherRegionIsAway_barsItOnlyForDdl() {
    survey(node(FIRST, 100, 100));
    survey(node(FIRST, 100, 100));
    assertThat(choice()).isEqualTo(StandbyChoice.NONE);

    barSecond();

    assertStandbys(FIRST);
  }

  @Test
  void choose_barredRegionIsBack_waitsForItAgain_andLiftsTheBarOnceItHasEverything() {
    barSecond();

    survey(node(FIRST, 200, 200), node(SECOND, 200, 200));
    assertThat(choice().skips(SECOND)).isFalse();
    survey(node(FIRST, 210, 210), node(SECOND, 210, 209));
    assertThat(choice().barred()).containsExactly(SECOND);
    survey(node(FIRST, 220, 220), node(SECOND, 220, 220));

    assertThat(choice()).isEqualTo(StandbyChoice.NONE);
  }

  @Test
  void choose_barredRegionFailsWhileItReturns_staysBarred() {
    barSecond();
    survey(node(FIRST, 200, 200), node(SECOND, 200, 200));

    survey(node(FIRST, 210, 210));
    survey(node(FIRST, 220, 220));

    assertThat(choice().skips(SECOND)).isTrue();
  }

  @Test
  void choose_anotherRegionBarsTheStandby_replacesIt() {
    var bar = new TreeMap<>(Map.of(SECOND, StandbyChoice.NONE.alsoBarring(FIRST)));
    apply(new HomeCommand.ChooseStandbys(state.version(), bar));

    survey(node(FIRST, 100, 100), node(SECOND, 100, 100));

    assertStandbys(FIRST, SECOND);
  }

  @Test
  void canBar_belowItsFormatLevel_isFalse() {
    assertThat(StandbyPolicy.canBar(state)).isTrue();
    assertThat(StandbyPolicy.canBar(state.copy(next -> next.formatLevel = 4))).isFalse();
  }

  private void barSecond() {
    hasDdl = true;
    survey(node(FIRST, 100, 100));
    survey(node(FIRST, 100, 100));
    hasDdl = false;
    assertThat(choice().skips(SECOND)).isTrue();
  }

  private StandbyChoice choice() {
    return versions().standbysOf(HOME);
  }

  @Test
  void choose_noOtherRegionAnswers_changesNothing() {
    survey();
    survey();

    assertThat(versions().standbysOf(HOME)).isEqualTo(StandbyChoice.NONE);
  }

  @Test
  void endFailover_ofTheStandby_doesNotBringItBack() {
    apply(
        new HomeCommand.FailOver(
            new HomeRequest("r", versions().current(), Instant.EPOCH),
            FIRST,
            Optional.empty(),
            /* keepsAll= */ false));
    endFailover(FIRST);

    assertThat(versions().failovers()).isEmpty();
    assertStandbys(SECOND);
  }

  @Test
  void endFailover_anotherRegionGotRowsMeanwhile_isAvoidedThereToo() {
    apply(
        new HomeCommand.FailOver(
            new HomeRequest("r", versions().current(), Instant.EPOCH),
            FIRST,
            Optional.empty(),
            /* keepsAll= */ false));
    TableSpec table = Places.pinned("later", SECOND).with(TableAttributes.DEFAULT.transactional());
    apply(new TableCommand.CreateTable("later", table));
    endFailover(FIRST);

    assertThat(versions().failovers()).isEmpty();
    assertThat(versions().standbysOf(SECOND).avoided()).containsExactly(FIRST);
  }

  @Test
  void chooseStandbys_comesLate_changesNothing() {
    long version = state.version();
    replaceFirst();

    apply(new HomeCommand.ChooseStandbys(version, new TreeMap<>()));

    assertStandbys(SECOND);
  }

  private void replaceFirst() {
    for (int round = 0; round < 3; round++) {
      survey(node(SECOND, 100, 100));
    }
    assertStandbys(SECOND);
  }

  /** A failover chooses the first of them. */
  private void assertStandbys(Region... expected) {
    assertThat(new Standbys(state.directory()).of(HOME))
        .map(RegionEntry::region)
        .containsExactly(expected);
    assertThat(FailoverHeirs.of(state, HOME, Optional.empty()).get(0).heir()).contains(expected[0]);
  }

  private void survey(NodeStatus... others) {
    now = now.plusSeconds(11);
    List<NodeStatus> nodes =
        Stream.concat(Stream.of(RemovalSurveyTest.node(HOME)), Stream.of(others)).toList();
    StandbyChoice choice = policy.choose(state.directory(), nodes, hasDdl);
    apply(new HomeCommand.ChooseStandbys(state.version(), new TreeMap<>(Map.of(HOME, choice))));
  }

  /** It has all partitions of its region, and the freeze of the present home version. */
  private NodeStatus node(Region region, long frontier, long resolved) {
    var arrived =
        new ReplicaStatus.Arrived(
            HOME,
            new OriginPartition(state.origin(HOME).orElseThrow(), 0),
            1,
            HlcTimestamp.endOf(frontier * 1_000),
            Duration.ZERO,
            versions().current(),
            /* isFreezeWithheld= */ false,
            HlcTimestamp.endOf(resolved * 1_000));
    ReplicaStatus any = RemovalSurveyTest.replica(0, 0, new long[] {1, 1});
    return RemovalSurveyTest.node(
        region,
        state.directory().region(region).orElseThrow().layout().partitions().stream()
            .map(partition ->
                new ReplicaStatus(
                    partition.id(),
                    any.leadership(),
                    any.progress(),
                    any.closed(),
                    any.outbox(),
                    List.of(arrived),
                    any.rows(),
                    any.storage(),
                    any.rowCache(),
                    any.queue(),
                    any.digest()))
            .toArray(ReplicaStatus[]::new));
  }

  private void endFailover(Region region) {
    int version = versions().failovers().getOrDefault(region, 0);
    apply(new HomeCommand.CountRegion(region, version, /* counts= */ true));
    apply(new HomeCommand.EndFailover(region, version));
  }

  private HomeVersions versions() {
    return state.homes().versions();
  }

  private void apply(GlobalDirectoryCommand command) {
    var result = state.apply(command);
    assertThat(result.refusal()).isEmpty();
    state = result.state();
  }
}
