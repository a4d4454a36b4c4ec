package dev.isochrone.region.tables;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.CLUSTER;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static dev.isochrone.region.tables.LoadCommand.Step.BEGIN;
import static dev.isochrone.region.tables.LoadCommand.Step.COMMIT;
import static dev.isochrone.region.tables.LoadCommand.Step.PREPARE;
import static dev.isochrone.region.tables.LoadCommand.Step.ROLL_BACK;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.tables.FreezeSurvey.Frozen;
import dev.isochrone.region.tables.LoadCommand.OldTable;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.Stall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Loads in the global directory and on its leader. The fixture repeats and encodes each command.
 */
class LoadsTest {
  private static final OldTable USERS = new OldTable(1, TableName.parse("users"));
  private static final OldTable ORDERS = new OldTable(2, TableName.parse("orders"));
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final HomeFixture directory = new HomeFixture();
  private final List<Frozen> frozen = new ArrayList<>();
  private long nanos;
  private int surveyedVersion;
  private final Stalls stalls = new Stalls(new NodeId("leader"), () -> this.nanos);
  private final LoadDriver driver = newDriver();

  LoadsTest() {
    directory.create("users", HomeFixture.byCountry());
    directory.create("orders", HomeFixture.placed(new HomeRule.ByRegionColumn("place")));
    assertThat(step(BEGIN).checkSupported(directory.state))
        .map(Refusal::code)
        .contains(RefusalCode.NOT_SUPPORTED);
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(3));
  }

  @Test
  void commit_replacesAllTables_andLateStepsChangeNothing() {
    directory.apply(directory.move("users", HomeScope.value("NL"), EU));
    directory.apply(step(BEGIN));
    TableName hidden = hiddenUsers();
    assertThat(directory.table("users").checkWritable()).isPresent();
    assertThat(directory.table("users").checkReadable()).isEmpty();
    assertThat(directory.table(hidden.toString()).checkWritable()).isEmpty();
    directory.assertRefused(step(COMMIT), RefusalCode.INVALID_REQUEST, "prepare");
    directory.apply(step(PREPARE));
    assertThat(directory.table("users").checkReadable()).isPresent();
    assertThat(directory.table(hidden.toString()).checkWritable()).isPresent();

    directory.apply(step(COMMIT));

    GlobalDirectoryState committed = directory.state;
    assertThat(committed.tables().values()).map(TableSpec::id).containsExactly(4, 3);
    assertThat(committed.tables().values()).map(TableSpec::firstId).containsExactly(2, 1);
    assertThat(committed.homes().all()).isEmpty();
    assertThat(directory.table("users").checkWritable()).isEmpty();
    List.of(BEGIN, PREPARE, ROLL_BACK).forEach(late -> directory.apply(step(late)));
    assertThat(directory.state).isSameAs(committed);
    directory.apply(new TableCommand.DropTable(USERS.name(), USERS.id()));
    assertThat(directory.state.tables()).containsOnlyKeys(ORDERS.name());
  }

  @Test
  void rollBack_leavesTheOldTables_andRefusesLateSteps() {
    directory.apply(directory.move("users", HomeScope.value("NL"), EU));
    GlobalDirectoryState before = directory.state;
    directory.apply(step(BEGIN));
    directory.apply(step(PREPARE));

    directory.apply(step(ROLL_BACK));

    assertThat(directory.state.tables()).isEqualTo(before.tables());
    assertThat(directory.state.homes().all()).isEqualTo(before.homes().all());
    List.of(BEGIN, PREPARE, COMMIT).forEach(late -> assertEnded(step(late)));
  }

  @Test
  void openLoad_refusesChangesOfItsTables_andAnotherLoadWaitsForIt() {
    LoadCommand other = new LoadCommand(BEGIN, "other", List.of(ORDERS, USERS));
    directory.apply(new LoadCommand(BEGIN, "load", List.of(USERS)));

    directory.assertRefused(other, RefusalCode.LOCKED, "default.users");
    for (String name : List.of("users", hiddenUsers().toString())) {
      TableSpec table = directory.table(name);
      directory.assertRefused(
          new TableCommand.SetAttributes(table.name(), table.id(), TableAttributes.DEFAULT),
          RefusalCode.LOCKED,
          "load");
      directory.assertRefused(
          directory.move(name, HomeScope.value("NL"), EU), RefusalCode.LOCKED, "load");
    }
    directory.apply(new LoadCommand(ROLL_BACK, "other", List.of(USERS)));

    List.of(BEGIN, PREPARE, COMMIT).forEach(next -> directory.apply(step(next)));
    directory.apply(other);
  }

  @Test
  void drop_duringALoad_takesTheHiddenTableAlong_andNoTableCommits() {
    directory.apply(step(BEGIN));
    directory.apply(step(PREPARE));

    directory.apply(new TableCommand.DropTable(USERS.name(), USERS.id()));

    assertEnded(step(COMMIT));
    directory.apply(step(ROLL_BACK));
    assertThat(directory.state.tables().values()).map(TableSpec::id).containsExactly(ORDERS.id());
  }

  @Test
  void failover_duringALoad_endsItEvenAfterTheFailback() {
    directory.apply(step(BEGIN));
    directory.apply(step(PREPARE));

    directory.apply(directory.failOver(US, EU));
    assertEnded(step(COMMIT));
    directory.apply(directory.endFailover(US));
    directory.apply(directory.failBack(US));
    assertEnded(step(COMMIT));

    driver.advance(/* isLeader= */ true);
    assertThat(directory.state.tables()).hasSize(2);
    directory.apply(directory.failOver(US, EU));
    directory.assertRefused(
        new LoadCommand(BEGIN, "next", List.of(USERS)), RefusalCode.REGION_BUSY, "failed over");
  }

  @Test
  void lostRegion_endsALoad_andTheNextOneKeepsItsHeir() {
    directory.apply(step(BEGIN));
    directory.apply(step(PREPARE));
    directory.apply(directory.lose(ASIA, Optional.of(US)));
    directory.apply(directory.endDepartures());
    assertEnded(step(COMMIT));
    directory.apply(step(ROLL_BACK));

    List.of(BEGIN, PREPARE, COMMIT)
        .forEach(next -> directory.apply(new LoadCommand(next, "next", List.of(ORDERS))));

    assertThat(directory.home("orders", HomeFixture.key(ASIA.name(), 1)).region()).isEqualTo(US);
  }

  @Test
  void commit_waitsForEverySlotOfEveryRegion() throws Exception {
    directory.apply(step(BEGIN));
    int begun = directory.state.homes().versions().current();
    directory.apply(step(PREPARE));
    freeze(EU, SlotRange.ALL, 7);
    freeze(ASIA, SlotRange.ALL, 9);
    freeze(US, new SlotRange(1, SlotRange.ALL.last()), 8);

    assertThat(driver.renew(CLUSTER.id(), step(BEGIN)).join().orThrow().waitsFor())
        .contains("[us-east]");
    assertThat(driver.commit(CLUSTER.id(), step(COMMIT)).join().toOptional()).isEmpty();
    freeze(US, new SlotRange(0, 0), 8);

    assertThat(driver.commit(CLUSTER.id(), step(COMMIT)).join().orThrow().isCommitted()).isTrue();
    assertThat(surveyedVersion).isEqualTo(begun + 1);
    assertThat(directory.table("users").load().loadedAt()).isEqualTo(HlcTimestamp.of(9, 0));
    assertThat(driver.change(CLUSTER.id(), step(ROLL_BACK)).join().orThrow().isCommitted())
        .isTrue();
  }

  @Test
  void silence_ofAMinuteUnderOneLeader_rollsBack() throws Exception {
    var before = directory.state.tables();
    var unused = driver.change(CLUSTER.id(), step(BEGIN)).join().orThrow();
    pass(LoadDriver.SILENCE_MAX);
    unused = driver.renew(CLUSTER.id(), step(BEGIN)).join().orThrow();
    pass(LoadDriver.SILENCE_MAX);
    driver.advance(/* isLeader= */ false);
    pass(SECOND);
    pass(LoadDriver.SILENCE_MAX);
    assertThat(directory.state.tables()).hasSize(4);

    pass(SECOND);

    assertThat(directory.state.tables()).isEqualTo(before);
  }

  @Test
  void load_thatLasts_isReportedUntilItEnds() throws Exception {
    var _ = driver.change(CLUSTER.id(), step(BEGIN)).join().orThrow();
    pass(SECOND);
    assertThat(stalls.list()).isEmpty();

    pass(Stalls.PATIENCE);
    assertThat(stalls.list())
        .noneMatch(Stall::isFailure)
        .map(Stall::where)
        .containsExactlyInAnyOrder("default.users", "default.orders");

    pass(LoadDriver.SILENCE_MAX);
    assertThat(stalls.list()).isEmpty();
  }

  @Test
  void pause_ofTheLeader_isNoSilence() throws Exception {
    var _ = driver.change(CLUSTER.id(), step(BEGIN)).join().orThrow();
    pass(Duration.ofSeconds(20));
    nanos += Duration.ofSeconds(50).toNanos();
    pass(SECOND);

    assertThat(directory.table("users").isClosed()).isTrue();
  }

  private void pass(Duration time) {
    for (long i = 0; i < time.toSeconds(); i++) {
      nanos += SECOND.toNanos();
      driver.advance(/* isLeader= */ true);
    }
  }

  private void freeze(Region region, SlotRange slots, long millis) {
    frozen.add(
        new Frozen(
            directory.state.origin(region).orElseThrow(),
            List.of(slots),
            HlcTimestamp.of(millis, 0)));
  }

  private TableName hiddenUsers() {
    return directory.table("users").load().open().orElseThrow().hiddenName();
  }

  private void assertEnded(LoadCommand command) {
    directory.assertRefused(command, RefusalCode.TRANSACTION_ENDED, "rolled back");
  }

  private static LoadCommand step(LoadCommand.Step step) {
    return new LoadCommand(step, "load", List.of(USERS, ORDERS));
  }

  private LoadDriver newDriver() {
    return new LoadDriver(
        directory.controlPlane(stalls),
        (cluster, regions, version) -> {
          surveyedVersion = version;
          return completedFuture(frozen);
        },
        () -> nanos);
  }
}
