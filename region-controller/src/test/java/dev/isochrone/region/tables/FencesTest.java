package dev.isochrone.region.tables;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.HomeFixture;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Asia is away. It is a home of the table "spread", but not of "near". */
class FencesTest {
  private static final StandbyChoice WITHOUT_ASIA = StandbyChoice.NONE.alsoBarring(ASIA);

  private final HomeFixture directory = new HomeFixture();
  private final ModelRegions regions = new ModelRegions(List.of(EU, US, ASIA));

  FencesTest() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(FormatLevel.NEWEST));
    directory.create("near", HomeFixture.placed(new HomeRule.Pinned(EU)));
    directory.create("spread", HomeFixture.byCountry());
    directory.state = directory.state.copy(next -> next.homes = next.homes.withNextVersion());
  }

  @Test
  void check_regionIsOnlyAvoidedOrBarredByAnotherHome_waitsForIt() {
    choose(Map.of(EU, StandbyChoice.avoiding(Set.of(ASIA)), US, WITHOUT_ASIA));

    assertThat(obstacle("near")).contains(ASIA.name());
  }

  @Test
  void check_regionIsBarred_goesOnUnlessItIsAHome() {
    choose(Map.of(EU, WITHOUT_ASIA, US, WITHOUT_ASIA));

    assertThat(obstacle("near")).isEmpty();
    assertThat(obstacle("spread")).contains(ASIA.name());
  }

  @Test
  void check_barredRegionReturns_waitsForIt_butARestoreDoesNotRelyOnThat() {
    choose(Map.of(EU, WITHOUT_ASIA.changingTo(Set.of(), versions().next().current())));

    assertThat(obstacle("near")).contains(ASIA.name());
    assertThat(
            fences().alwaysAwaited(directory.state.directory(), List.of(directory.table("near"))))
        .containsExactlyInAnyOrder(EU, US);
  }

  @Test
  void check_rowsAreLeavingTheBarredRegion_waitsForItsLastWrites() {
    choose(Map.of(EU, WITHOUT_ASIA, US, WITHOUT_ASIA));
    directory.apply(directory.move("spread", HomeScope.region(ASIA), EU));
    assertThat(obstacle("spread")).isNotEmpty();

    send(ASIA);
    directory.state = directory.state.copy(next -> next.homes = next.homes.withNextVersion());

    assertThat(obstacle("spread")).isEmpty();
  }

  @Test
  void failOver_toABarredRegion_isRefused_alsoAfterTheRowsHaveMoved_unlessAllIsKept() {
    choose(Map.of(EU, WITHOUT_ASIA));
    directory.assertRefused(
        directory.failOver(EU, ASIA), RefusalCode.INVALID_REQUEST, "catch up with " + EU);

    directory.apply(directory.failOver(EU, US));
    HomeCommand.FailOver second = directory.failOver(US, ASIA);
    directory.assertRefused(second, RefusalCode.INVALID_REQUEST, "catch up with " + EU);

    directory.apply(
        new HomeCommand.FailOver(second.request(), US, second.heir(), /* keepsAll= */ true));
  }

  private void choose(Map<Region, StandbyChoice> choices) {
    directory.apply(
        new HomeCommand.ChooseStandbys(directory.state.version(), new TreeMap<>(choices)));
  }

  private String obstacle(String table) {
    send(EU);
    send(US);
    return fences()
        .checkDurable(List.of(directory.table(table)), versions().current())
        .join()
        .fold(time -> "", Refusal::message);
  }

  /** Lets a region log the present freeze, and send it to the regions that are not away. */
  private void send(Region from) {
    regions.freeze(from, versions().current());
    regions.replicate(from, EU);
    regions.replicate(from, US);
  }

  private Fences fences() {
    return new Fences(regions, directory.state);
  }

  private HomeVersions versions() {
    return directory.state.homes().versions();
  }
}
