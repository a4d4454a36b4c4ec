package dev.isochrone.region.homes;

import static dev.isochrone.region.directory.Places.ARBITER;
import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static dev.isochrone.region.homes.HomeFixture.byCountry;
import static dev.isochrone.region.homes.HomeFixture.key;
import static dev.isochrone.region.homes.HomeFixture.placed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryCommand.AddRegion;
import dev.isochrone.region.directory.GlobalDirectoryCommand.Restore;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.HomeScopes;
import dev.isochrone.region.directory.MovedHomes;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.ReconcileSteps;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.homes.HomeCommand.CountRegion;
import dev.isochrone.region.homes.HomeCommand.EndFailover;
import dev.isochrone.region.homes.HomeCommand.FailOver;
import dev.isochrone.region.homes.HomeCommand.MoveHome;
import dev.isochrone.region.tables.TableCommand.CreateDomain;
import dev.isochrone.region.tables.TableCommand.DropTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class HomeChangesTest {
  private static final HomeScope NL = HomeScope.value("NL");

  private final HomeFixture homes = new HomeFixture();

  HomeChangesTest() {
    homes.create("users", byCountry());
  }

  @Test
  void lose_heirOfAllOtherRegions_endsTheirFailovers() {
    homes.apply(
        new GlobalDirectoryCommand.RaiseFormatLevel(FormatFeature.LOSS_ENDS_FAILOVERS.level()));
    homes.apply(homes.failOver(US, ASIA));
    homes.apply(homes.failOver(EU, ASIA));

    homes.apply(homes.lose(ASIA, Optional.of(EU)));
    homes.apply(homes.endDepartures());

    assertThat(homes.state.homes().versions().failovers()).isEmpty();
    assertThat(homes.home("users", key("NL", 1)).region()).isEqualTo(EU);
    assertThat(homes.home("users", key("NL", 1)).former()).containsKey(US);
  }

  @Test
  void move_narrowerScope_inheritsFormerHomesAndKeepsPrecedence() {
    homes.apply(homes.move("users", HomeScope.region(US), ASIA));
    homes.apply(homes.move("users", NL, EU));
    homes.apply(homes.move("users", HomeScope.key("NL/1"), US));
    homes.apply(homes.move("users", HomeScope.region(US), US));

    assertHome(key("NL", 1), US, 5, Map.of(ASIA, 4, EU, 5));
    assertHome(key("NL", 2), EU, 4, Map.of(US, 3, ASIA, 4));
    assertHome(key("US", 1), US, 6, Map.of(ASIA, 6));
    assertHome(key("IN", 1), ASIA, 1, Map.of());
    assertThat(homes.state.homes().history())
        .map(change -> change.rows().orElseThrow().scope().name())
        .containsExactly(
            Optional.of("us-east"), Optional.of("NL"), Optional.empty(), Optional.of("us-east"));
  }

  @Test
  void move_lateRepetition_neverUndoesANewerMove() {
    MoveHome needless = homes.move("users", NL, US);
    MoveHome ofKey = homes.move("users", HomeScope.key("NL/1"), ASIA);
    MoveHome ofOtherRows = homes.move("users", HomeScope.value("FR"), ASIA);
    MoveHome first = homes.move("users", NL, EU);
    homes.apply(needless);
    assertThat(homes.version()).isZero();
    homes.apply(first);
    homes.apply(homes.move("users", NL, ASIA));

    homes.apply(first);
    homes.assertRefused(needless, RefusalCode.CONDITION_FAILED, "moved to ap-south");
    homes.apply(ofOtherRows);
    for (int i = 0; i < MovedHomes.HISTORY_MAX; i++) {
      homes.state = homes.state.apply(homes.move("users", NL, i % 2 == 0 ? EU : US)).state();
    }

    assertThat(homes.state.homes().history()).hasSize(MovedHomes.HISTORY_MAX);
    homes.assertRefused(first, RefusalCode.CONDITION_FAILED, "moved to us-east");
    homes.assertRefused(ofKey, RefusalCode.CONDITION_FAILED, "moved to us-east");
  }

  @Test
  void move_targetCantTakeTheRows_isRefused() {
    DomainName west = new DomainName("west");
    homes.apply(new CreateDomain(new ResidencyDomain(west, new TreeSet<>(Set.of(EU, US)))));
    homes.create("bound", placed(new HomeRule.Pinned(US)).withResidency(west));
    homes.create("few", byCountry().with(new Copies(1)));

    homes.assertRefused(
        homes.move("bound", HomeScope.region(US), ASIA),
        RefusalCode.NOT_RESIDENT,
        "[eu-west, us-east]");
    homes.assertRefused(
        homes.move("bound", HomeScope.region(EU), US), RefusalCode.NO_HOME, "[us-east]");
    homes.assertRefused(
        homes.move("users", NL, ARBITER), RefusalCode.INVALID_REQUEST, "holds data");
    homes.assertRefused(homes.move("few", NL, EU), RefusalCode.NOT_SUPPORTED, "same regions");
    homes.apply(homes.move("few", HomeScope.value("FR"), ASIA));
  }

  @Test
  void move_clusterIsChanging_isRefused() {
    GlobalDirectoryState before = homes.state;
    MoveHome move = homes.move("users", NL, EU);

    homes.apply(new AddRegion(Places.spec(new Region("af-south"), RegionRole.DATA)));
    homes.assertRefused(move, RefusalCode.REGION_BUSY, "af-south is joining");
    homes.state = before;
    homes.apply(homes.lose(ASIA, Optional.empty()));
    homes.assertRefused(move, RefusalCode.REGION_BUSY, "being removed");
    homes.assertRefused(homes.failOver(US, EU), RefusalCode.REGION_BUSY, "being removed");
    homes.state = before.copy(next -> next.formatLevel = 1);
    homes.assertRefused(move, RefusalCode.NOT_SUPPORTED, "upgrade finalize");
    homes.assertRefused(homes.failOver(US, EU), RefusalCode.NOT_SUPPORTED, "upgrade finalize");
  }

  @Test
  void move_beyondTheLimit_isRefusedButNoFailover() {
    homes.apply(homes.move("users", NL, EU));
    MovedScope moved = homes.state.homes().all().get(0);
    List<MovedScope> many = new ArrayList<>(List.of(moved));
    while (many.size() < DirectoryLimits.FIRST.scopes()) {
      ScopeId id = new HomeScopes(homes.state).value(homes.table("users"), "v" + many.size());
      many.add(
          new MovedScope(
              moved.table(), id, EU, 3, moved.former(), moved.reason(), moved.time(), List.of()));
    }
    MovedHomes full = MovedHomes.of(homes.state.homes().versions(), many, List.of());
    homes.state = homes.state.copy(next -> next.homes = full);

    homes.assertRefused(
        homes.move("users", HomeScope.value("FR"), US), RefusalCode.TOO_LARGE, "4096");
    homes.apply(homes.move("users", NL, ASIA));
    homes.apply(homes.failOver(EU, US));

    homes.apply(new DropTable(moved.table(), homes.table("users").id()));
    assertThat(homes.state.homes().all()).isEmpty();
    assertThat(homes.state.directory().overrides().versions().current()).isEqualTo(5);
  }

  @Test
  void failOver_whileOpen_onlyAnotherFailoverMovesItsRows() {
    homes.apply(homes.move("users", HomeScope.value("FR"), US));
    homes.apply(homes.failOver(US, EU));

    assertThat(homes.state.directory().overrides().versions().failovers()).isEqualTo(Map.of(US, 4));
    assertHome(key("NL", 1), EU, 4, Map.of(US, 4));
    assertHome(key("FR", 1), EU, 4, Map.of(US, 4));
    homes.assertRefused(
        homes.move("users", NL, ASIA), RefusalCode.REGION_BUSY, "us-east is failed over");
    homes.assertRefused(
        homes.move("users", HomeScope.value("IN"), US),
        RefusalCode.REGION_BUSY,
        "us-east is failed over");
    homes.assertRefused(homes.failBack(US), RefusalCode.REGION_BUSY, "us-east is failed over");
    homes.assertRefused(homes.failOver(EU, US), RefusalCode.INVALID_REQUEST, "[ap-south]");
    homes.apply(homes.failOver(US, ASIA));
    homes.apply(new EndFailover(US, 3));
    assertThat(homes.state.homes().versions().failovers()).isEqualTo(Map.of(US, 4));

    homes.apply(new FailOver(homes.request(), EU, Optional.empty(), /* keepsAll= */ false));
    assertHome(key("NL", 1), ASIA, 5, Map.of(US, 4, EU, 5));
    homes.assertRefused(homes.failOver(ASIA, EU), RefusalCode.INVALID_REQUEST, "no other region");
  }

  @Test
  void countRegion_raisesTheHomeVersion_untilTheRegionFallsBehindOrFailsAgain() {
    homes.apply(homes.failOver(US, EU));
    homes.apply(new CountRegion(US, 3, /* counts= */ true));
    assertThat(homes.state.homes().versions().counts(US)).isTrue();
    assertThat(homes.version()).isEqualTo(4);

    homes.apply(new CountRegion(US, 3, /* counts= */ false));
    assertThat(homes.state.homes().versions().counts(US)).isFalse();

    homes.apply(new CountRegion(US, 3, /* counts= */ true));
    homes.apply(new EndFailover(US, 3));
    homes.apply(homes.failBack(US));
    homes.apply(homes.failOver(US, EU));
    homes.apply(new CountRegion(US, 3, /* counts= */ true)); // A late one of the first failover.
    assertThat(homes.state.homes().versions().counts(US)).isFalse();
  }

  @Test
  void failOver_nearestRegionJoinedLater_takesItOnlyIfNamed() {
    Region young = new Region("af-south");
    homes.apply(new AddRegion(Places.spec(young, RegionRole.DATA)));
    homes.apply(
        ReconcileSteps.next(young, homes.state, Places.placed(homes.state, young))
            .globalCommand()
            .orElseThrow());
    GlobalDirectoryState joined = homes.state;

    homes.apply(new FailOver(homes.request(), US, Optional.empty(), /* keepsAll= */ false));
    assertThat(homes.home("users", key("NL", 1)).region()).isEqualTo(ASIA);

    homes.state = joined;
    homes.apply(homes.failOver(US, young));
    assertThat(homes.home("users", key("NL", 1)).region()).isEqualTo(young);
  }

  @Test
  void failOver_tableWithoutHeir_stays() {
    DomainName only = new DomainName("only");
    homes.apply(new CreateDomain(new ResidencyDomain(only, new TreeSet<>(Set.of(US)))));
    homes.create("bound", placed(new HomeRule.Pinned(US)).withResidency(only));
    homes.create("few", byCountry().with(new Copies(1)));

    homes.apply(homes.failOver(US, EU));
    homes.apply(homes.failOver(ASIA, EU));

    assertThat(homes.home("bound", key("NL", 1)).region()).isEqualTo(US);
    assertThat(homes.home("few", key("NL", 1)).region()).as("other copies").isEqualTo(US);
    assertThat(homes.home("few", key("IN", 1)).region()).as("same copies").isEqualTo(EU);
  }

  @Test
  void failBack_afterAFailoverOfTheHeir_returnsWhatEachRegionHad() {
    homes.apply(homes.move("users", NL, ASIA));
    homes.apply(homes.move("users", HomeScope.key("IN/1"), US));
    homes.apply(homes.move("users", HomeScope.key("IN/2"), US));
    FailOver first = homes.failOver(US, EU);
    homes.apply(first);
    homes.apply(homes.failOver(EU, ASIA));
    homes.apply(homes.endFailover(US));
    homes.assertRefused(homes.failBack(US), RefusalCode.REGION_BUSY, "eu-west is failed over");
    homes.apply(homes.endFailover(EU));
    homes.apply(homes.move("users", HomeScope.key("IN/2"), EU));

    homes.apply(homes.failBack(US));
    homes.apply(homes.failBack(EU));

    assertHome(key("US", 1), US, 9, Map.of(EU, 7, ASIA, 9));
    assertHome(key("IN", 1), US, 9, Map.of(EU, 7, ASIA, 9));
    assertHome(key("IN", 2), EU, 8, Map.of(US, 6, ASIA, 8));
    assertHome(key("FR", 1), EU, 10, Map.of(ASIA, 10));
    assertHome(key("NL", 1), ASIA, 3, Map.of(US, 3));
    HomeRequest forgotten = new HomeRequest("old", first.request().homeVersion(), Instant.EPOCH);
    homes.assertRefused(
        new FailOver(forgotten, US, first.heir(), /* keepsAll= */ false),
        RefusalCode.CONDITION_FAILED,
        "version 9");
  }

  @Test
  void endDepartures_failedOverRegion_leavesItsRowsWhereTheyAre() {
    homes.apply(homes.failOver(US, EU));

    homes.apply(homes.lose(US, Optional.of(ASIA)));
    homes.apply(homes.endDepartures());

    assertHome(key("NL", 1), EU, 4, Map.of());
    assertThat(homes.table("users").placement().rule().homes()).containsExactly(ASIA, EU);
    assertThat(homes.state.homes().versions().failovers()).isEmpty();
  }

  @Test
  void restore_keepsMovedHomesAndSkipsVersionsThatItMayLack() {
    homes.apply(homes.move("users", NL, EU));

    homes.state = GlobalDirectoryState.EMPTY.apply(new Restore(homes.state)).state();

    assertHome(key("NL", 1), EU, 3, Map.of(US, 3));
    assertThat(homes.version()).isEqualTo(1_003);
  }

  @Test
  void restore_nextGeneration_isEvidentToNodesWithLostMoves() {
    GlobalDirectoryState copy = homes.state;
    homes.apply(homes.move("users", NL, EU));
    HomeVersions lost = homes.state.homes().versions();

    homes.state = GlobalDirectoryState.EMPTY.apply(new Restore(copy.forNextGeneration())).state();

    assertThat(lost.isRestoredBefore(homes.version())).isTrue();
    assertThat(copy.homes().versions().isRestoredBefore(lost.current())).isFalse();
  }

  private void assertHome(Key key, Region region, int epoch, Map<Region, Integer> former) {
    assertThat(homes.home("users", key))
        .isEqualTo(new Home(region, 1, epoch, new TreeMap<>(former)));
  }
}
