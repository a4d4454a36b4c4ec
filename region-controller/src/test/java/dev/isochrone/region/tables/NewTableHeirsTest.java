package dev.isochrone.region.tables;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.GlobalDirectoryCommand.RaiseFormatLevel;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.tables.LoadCommand.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NewTableHeirsTest {
  private static final TableSpec.Placement BY_REGION =
      HomeFixture.placed(new HomeRule.ByRegionColumn("place"));
  private static final TableName USERS = TableName.parse("users");

  private final HomeFixture directory = new HomeFixture();

  NewTableHeirsTest() {
    directory.apply(new RaiseFormatLevel(3));
    directory.create("users", BY_REGION);
  }

  @Test
  void create_duringFailover_beginsAtTheChosenHeirOnceTheUpgradeIsFinal() {
    directory.apply(directory.failOver(US, EU));
    directory.create("early", BY_REGION);
    finalizeUpgrade();
    directory.create("orders", BY_REGION);

    assertThat(home("early")).contains(US);
    assertThat(home("orders")).contains(EU);
    failBack();
    assertThat(home("orders")).contains(US);
  }

  @Test
  void create_afterRemoval_followsTheHeirButNotIntoAnotherDomain() {
    finalizeUpgrade();
    directory.apply(directory.lose(US, Optional.of(EU)));
    directory.apply(directory.endDepartures());
    DomainName europe = new DomainName("europe");
    directory.apply(
        new TableCommand.CreateDomain(new ResidencyDomain(europe, new TreeSet<>(List.of(EU)))));
    directory.create("orders", BY_REGION);
    directory.create("bound", BY_REGION.withResidency(europe));
    assertThat(home("orders")).contains(EU);
    assertThat(home("bound")).isEmpty();

    directory.apply(directory.failOver(EU, ASIA));
    directory.create("later", BY_REGION);
    assertThat(home("later")).contains(ASIA);
  }

  @Test
  void load_duringFailover_keepsTheOldTableUntilAWindowAfterTheFailback() {
    finalizeUpgrade();
    directory.apply(directory.failOver(US, EU));
    directory.assertRefused(load(Step.BEGIN), RefusalCode.REGION_BUSY, "failed over");
    keepHistory();

    List.of(Step.BEGIN, Step.PREPARE, Step.COMMIT).forEach(step -> directory.apply(load(step)));

    assertThat(home("users")).contains(EU);
    Instant now = directory.failBack(US).request().time();
    Instant later = now.plus(Duration.ofDays(2));
    assertThat(new DropWindows(directory.state).expired(later)).isEmpty();
    assertThat(new DropWindows(directory.state).ends().values()).containsExactly(Dropped.NO_END);
    failBack();
    assertThat(new DropWindows(directory.state).ends().values())
        .containsExactly(now.plus(directory.table("users").attributes().history()));
    assertThat(new DropWindows(directory.state).expired(now)).isEmpty();
    assertThat(new DropWindows(directory.state).expired(later)).hasSize(1);
  }

  @Test
  void load_heirFailsInTurn_ends() {
    finalizeUpgrade();
    keepHistory();
    directory.apply(directory.failOver(US, EU));
    directory.apply(load(Step.BEGIN));

    directory.apply(directory.failOver(EU, ASIA));

    assertThat(directory.attempt(load(Step.PREPARE))).contains(LoadChanges.ENDED);
  }

  private void finalizeUpgrade() {
    directory.apply(new RaiseFormatLevel(FormatFeature.NEW_TABLES_INHERIT.level()));
  }

  private void keepHistory() {
    directory.apply(new TableCommand.SetAttributes(USERS, 1, TableAttributes.DEFAULT));
  }

  private void failBack() {
    directory.apply(directory.endFailover(US));
    directory.apply(directory.failBack(US));
  }

  private static LoadCommand load(Step step) {
    return new LoadCommand(step, "load", List.of(new LoadCommand.OldTable(1, USERS)));
  }

  /** The home of a row that names us-east. */
  private Optional<Region> home(String table) {
    return Placement.place(
            directory.state.directory(), directory.table(table), HomeFixture.key(US.name(), 1))
        .toOptional()
        .map(place -> place.home().region());
  }
}
