package dev.isochrone.region.departures;

import static dev.isochrone.region.directory.Places.ARBITER;
import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.departures.DepartureCommand.BeginDeparture;
import dev.isochrone.region.departures.DepartureCommand.EndDepartures;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryCommand.AddRegion;
import dev.isochrone.region.directory.GlobalDirectoryCommand.Publish;
import dev.isochrone.region.directory.GlobalDirectoryCommand.RaiseFormatLevel;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.region.tables.TableCommand.CreateDomain;
import dev.isochrone.region.tables.TableCommand.CreateTable;
import dev.isochrone.region.tables.TableCommand.DropTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DepartureChangesTest {
  private static final Region LATER = new Region("af-south");
  private static final List<Region> VOTERS = List.of(EU, US, ASIA, ARBITER);
  private static final DomainName DOMAIN = new DomainName("some");
  private static final TableSpec.Placement BY_COLUMN =
      placed(new HomeRule.ByRegionColumn("region"));

  private GlobalDirectoryState state = Places.allPlaced().apply(new RaiseFormatLevel(2)).state();

  @Test
  void end_rewritesRulesAndDomains() {
    apply(domain(ASIA, EU));
    apply(
        new CreateDomain(
            new ResidencyDomain(new DomainName("unused"), new TreeSet<>(Set.of(ASIA)))));
    apply(table("free", byValue(ASIA)));
    apply(table("bound", byValue(ASIA).withResidency(DOMAIN)));

    apply(leave(ASIA, US));
    assertThat(state.directory().regions()).containsKey(ASIA);
    end();

    assertThat(state.directory().regions()).containsOnlyKeys(EU, US);
    assertThat(find("free").placement()).isEqualTo(byValue(US));
    assertThat(find("bound").placement().rule().homes()).containsExactly(EU);
    assertThat(find("free").versions()).isEqualTo(TableSpec.Versions.FIRST);
    assertThat(state.domains().values()).containsExactly(domain(EU).domain());
  }

  @Test
  void end_regionColumn_followsTheHeirsOfExistingTables() {
    apply(table("old", BY_COLUMN));
    apply(leave(ASIA, US));
    end();
    apply(table("young", BY_COLUMN));
    assertThat(movedHome("old", ASIA)).contains(US);

    apply(leave(US, EU));
    end();
    assertThat(movedHome("old", ASIA)).contains(EU);
    assertThat(movedHome("young", US)).contains(EU);
    assertThat(movedHome("young", ASIA)).isEmpty();

    apply(new DropTable(find("old").name(), find("old").id()));
    apply(new DropTable(find("young").name(), find("young").id()));
    assertThat(state.directory().overrides()).isEqualTo(HomeOverrides.NONE);
  }

  @Test
  void residencyByHome_heirsStayInTheDomain_andALostDomainTakesOnlyItsOwnRows() {
    DomainName other = new DomainName("other");
    HomeRule byValue = new HomeRule.ByValue("region", new TreeMap<>(Map.of("x", ASIA, "y", US)));
    apply(domain(ASIA, EU));
    apply(new CreateDomain(new ResidencyDomain(other, new TreeSet<>(Set.of(US)))));
    CreateTable columns = table("columns", BY_COLUMN.withResidencyByHome(List.of(DOMAIN, other)));
    assertThat(columns.checkSupported(state).orElseThrow().message()).contains("upgrade finalize");
    apply(new RaiseFormatLevel(3));
    apply(columns);
    apply(table("values", placed(byValue).withResidencyByHome(List.of(DOMAIN, other))));

    apply(leave(ASIA, US));
    end();
    assertThat(movedHome("columns", ASIA)).contains(EU);
    assertThat(find("values").placement().rule().homes()).containsExactly(EU, US);
    assertRefused(leave(EU, US), "no region left");

    apply(lose(EU));
    end();
    assertThat(movedHome("columns", ASIA)).isEmpty();
    assertThat(movedHome("columns", EU)).isEmpty();
    assertThat(find("values").placement())
        .isEqualTo(
            placed(new HomeRule.ByValue("region", new TreeMap<>(Map.of("y", US))))
                .withResidencyByHome(List.of(other)));
  }

  @Test
  void end_otherDeparturesArePending_changesNothing() {
    apply(table("rows", byValue(ASIA)));
    BeginDeparture leaving = leave(ASIA, US);
    apply(leaving);
    apply(lose(ASIA));
    assertUnchanged(leaving);
    assertUnchanged(new EndDepartures(List.of(leaving.departure())));
    assertThat(state.departures().preferredHeir(ASIA)).contains(US);
    EndDepartures ofOne = new EndDepartures(state.departures().pending());
    apply(lose(US));
    assertUnchanged(ofOne);

    end();
    assertThat(find("rows").placement()).isEqualTo(byValue(EU));
    assertUnchanged(leaving);
  }

  @Test
  void begin_wouldStrandRowsOrVotes_isRefused() {
    assertThat(Places.allPlaced().apply(lose(US)).refusal().orElseThrow().message())
        .contains("upgrade finalize");
    assertRefused(leave(US, US), "can't take over");
    assertRefused(leave(US, ARBITER), "can't take over");
    assertRefused(
        new BeginDeparture(lose(US).departure(), Optional.empty(), List.of(US)), "last vote");
    apply(domain(ASIA, EU));
    apply(table("bound", BY_COLUMN.withResidency(DOMAIN)));
    apply(lose(ASIA));
    assertRefused(leave(ASIA, US), "heir can't change");
    assertRefused(lose(EU), "no region left");
    apply(lose(US));
    assertRefused(lose(EU), "last region with data");
  }

  @Test
  void restoreLosses_silentRegionsBeforeTheEndOfAnUpgrade_areSealed() throws RefusedException {
    state = Places.allPlaced();
    apply(table("rows", byValue(ASIA)));

    state = losses(List.of(ASIA, US)).applyTo(state);

    assertThat(state.departures().pending())
        .containsExactly(lose(ASIA).departure(), lose(US).departure());
    end();
    assertThat(find("rows").placement()).isEqualTo(byValue(EU));
  }

  @Test
  void restoreLosses_departureIsNotAllowed_needsTheOperatorsWord() throws RefusedException {
    apply(domain(ASIA));
    apply(table("bound", byValue(ASIA).withResidency(DOMAIN)));
    apply(new AddRegion(Places.spec(LATER, RegionRole.DATA)));
    List<Region> silent = List.of(ASIA);

    assertThat(refusal(losses(silent))).contains("is joining");
    assertThat(refusal(losses(silent, LATER))).contains("no region left");
    assertThat(refusal(losses(List.of(), US))).contains("a node of us-east answers");
    state =
        new RestoreLosses(silent, Set.of(LATER.name()), Set.of(TableName.parse("bound")))
            .applyTo(state);

    assertThat(state.tables()).isEmpty();
    assertThat(state.departures().isRemoved(LATER)).isTrue();
    assertThat(state.departures().pending()).containsExactly(lose(ASIA).departure());
  }

  private String refusal(RestoreLosses losses) {
    return catchThrowableOfType(RefusedException.class, () -> losses.applyTo(state))
        .refusal()
        .message();
  }

  private static RestoreLosses losses(List<Region> silent, Region... named) {
    return new RestoreLosses(
        silent, Stream.of(named).map(Region::name).collect(Collectors.toSet()), Set.of());
  }

  @Test
  void departure_fewerCopiesThanRegions_learnersCountOnlyAfterItsEnd() {
    apply(table("some", byValue(EU).with(new Copies(1))));

    apply(lose(EU));
    assertThat(state.directory().holds(find("some"), EU, US)).isFalse();
    end();

    assertThat(find("some").placement().rule().homes()).as("its holder").containsExactly(ASIA);
    assertThat(state.directory().holds(find("some"), ASIA, US)).isTrue();
    apply(new DropTable(find("some").name(), find("some").id()));
    assertThat(state.copyPlan().byTable()).isEmpty();
  }

  @Test
  void begin_regionWithoutPartitions_removesItAtOnce() {
    apply(table("rows", BY_COLUMN));
    apply(new AddRegion(Places.spec(LATER, RegionRole.DATA)));
    assertRefused(lose(US), "af-south is joining");

    apply(leave(LATER, EU));
    apply(lose(ARBITER));

    assertThat(state.regions()).containsOnlyKeys(EU, US, ASIA);
    assertThat(state.departures().pending()).isEmpty();
    assertThat(state.directory().overrides()).isEqualTo(HomeOverrides.NONE);
  }

  @Test
  void apply_departureIsPending_refusesAdditions() {
    apply(table("old", BY_COLUMN));
    apply(lose(US));

    assertUnchanged(table("old", BY_COLUMN));
    assertRefused(table("young", BY_COLUMN), "REGION_BUSY");
    assertRefused(domain(US), "REGION_BUSY");
    assertRefused(new AddRegion(Places.spec(LATER, RegionRole.DATA)), "REGION_BUSY");
  }

  @Test
  void removedRegion_withUnpublishedChanges_seesANewerDirectoryAndStaysOut()
      throws RefusedException {
    RegionDirectoryState own = Places.placed(state, US);
    for (int node = 3; node < 9; node++) {
      own = own.apply(new LayoutCommand.Register(Places.node(US, node))).state();
    }
    long before = DirectoryView.of(state, own).orThrow().directory().version();
    Publish publish =
        new Publish(US, state.origin(US).orElseThrow(), own.published().orElseThrow());
    apply(lose(US));
    end();

    Directory after = DirectoryView.of(state, own).orThrow().directory();
    assertThat(after.regions()).doesNotContainKey(US);
    assertThat(after.version()).isGreaterThan(before);
    assertRefused(publish, "REGION_REMOVED");
    assertRefused(new AddRegion(Places.spec(US, RegionRole.DATA)), "REGION_REMOVED");
  }

  /** Also checks that the command can be repeated, and that the state can be stored. */
  private void apply(GlobalDirectoryCommand command) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    assertThat(result.refusal().map(Refusal::message)).isEmpty();
    assertThat(result.state().directory().version()).isGreaterThan(state.version());
    state = result.state();
    assertUnchanged(command);
    GlobalStateCodec codec = new GlobalStateCodec();
    try {
      assertThat(codec.decode(codec.encode(state))).isEqualTo(state);
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private void end() {
    apply(new EndDepartures(state.departures().pending()));
  }

  private void assertUnchanged(GlobalDirectoryCommand command) {
    assertThat(state.apply(command)).isEqualTo(CommandResult.done(state));
  }

  private void assertRefused(GlobalDirectoryCommand command, String why) {
    CommandResult<GlobalDirectoryState> result = state.apply(command);
    assertThat(result.refusal().map(refusal -> refusal.code() + refusal.message()).orElse(""))
        .contains(why);
    assertThat(result.state()).isSameAs(state);
  }

  private BeginDeparture leave(Region region, Region heir) {
    return new BeginDeparture(
        Departure.leaving(region, state.origin(region).orElseThrow()), Optional.of(heir), VOTERS);
  }

  private BeginDeparture lose(Region region) {
    return new BeginDeparture(
        new Departure(
            region, state.origin(region).orElseThrow(), Departure.Stage.LOST, HlcTimestamp.MIN),
        Optional.empty(),
        VOTERS);
  }

  private TableSpec find(String table) {
    return state.directory().table(TableName.parse(table)).orElseThrow();
  }

  private Optional<Region> movedHome(String table, Region region) {
    return state
        .directory()
        .overrides()
        .find(find(table), Key.of(new KeyPart.Text(region.name())))
        .map(HomeOverrides.MovedHome::home);
  }

  private static CreateDomain domain(Region... regions) {
    return new CreateDomain(new ResidencyDomain(DOMAIN, new TreeSet<>(List.of(regions))));
  }

  private static TableSpec.Placement byValue(Region home) {
    return placed(new HomeRule.ByValue("region", new TreeMap<>(Map.of("x", home))));
  }

  private static TableSpec.Placement placed(HomeRule rule) {
    return new TableSpec.Placement(TableLocality.REGIONAL_BY_ROW, rule, Partitioning.HASH);
  }

  private static CreateTable table(String name, TableSpec.Placement placement) {
    return new CreateTable(
        name,
        new TableSpec(
            1,
            TableName.parse(name),
            List.of(new KeyColumn("region", KeyType.STRING)),
            1,
            List.of(),
            placement,
            TableSpec.Versions.FIRST));
  }
}
