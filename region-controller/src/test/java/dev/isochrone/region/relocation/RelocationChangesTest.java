package dev.isochrone.region.relocation;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static dev.isochrone.region.homes.HomeFixture.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.Relocation.Stage;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.Recipients;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RelocationRecord;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.relocation.RelocationCommand.Begin;
import dev.isochrone.region.relocation.RelocationCommand.Cancel;
import dev.isochrone.region.tables.DefinitionCommand;
import dev.isochrone.region.tables.LoadCommand;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RelocationChangesTest {
  private static final TableName USERS = TableName.parse("users");
  private static final DomainName EAST = new DomainName("east");
  private static final DomainName WEST = new DomainName("west");

  private final HomeFixture directory = new HomeFixture();

  RelocationChangesTest() {
    assertThat(remap("FR", US).checkSupported(directory.state))
        .map(Refusal::code)
        .contains(RefusalCode.NOT_SUPPORTED);
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(3));
    directory.apply(new TableCommand.CreateDomain(domain(EAST, EU, ASIA)));
    directory.apply(new TableCommand.CreateDomain(domain(WEST, US)));
    directory.create("users", HomeFixture.byCountry().withResidencyByHome(Set.of(EAST, WEST)));
  }

  @Test
  void stages_ofAnotherMapping_sendRowsToBothDomainsUntilTheOldOneForgets() {
    directory.apply(remap("FR", US));
    assertThat(directory.home("users", key("FR", 1)).region()).isEqualTo(EU);
    assertThat(recipients(key("FR", 1))).containsExactlyInAnyOrder(EU, ASIA, US);
    assertThat(recipients(key("IN", 1))).containsExactlyInAnyOrder(EU, ASIA);

    advanceTo(Stage.SWITCH);
    assertThat(directory.home("users", key("FR", 1)).former()).containsOnlyKeys(EU);
    advanceTo(Stage.DRAIN);
    assertThat(recipients(key("FR", 1))).containsExactlyInAnyOrder(EU, ASIA, US);
    advanceTo(Stage.FORGET);
    assertThat(recipients(key("FR", 1))).containsExactly(US);
    advanceTo(Stage.ENDED);
    assertThat(directory.state.directory().relocation()).isEmpty();
  }

  @Test
  void advance_surveyKeepsFailing_isAStall() {
    AtomicLong nanos = new AtomicLong();
    Stalls stalls = new Stalls(new NodeId("leader"), nanos::get);
    var driver =
        new RelocationDriver(
            directory.controlPlane(stalls),
            (cluster, regions, version) ->
                CompletableFuture.failedFuture(new IllegalStateException()),
            () -> 0);
    directory.apply(remap("FR", US));

    for (int round = 0; round < 3; round++) {
      nanos.addAndGet(Stalls.PATIENCE.toNanos());
      driver.advance(/* isLeader= */ true);
    }

    assertThat(stalls.list())
        .map(Stall::says)
        .singleElement()
        .asString()
        .containsPattern("relocation \\d+ does not advance on leader .IllegalStateException");
  }

  @Test
  void begin_valueWithAKeyThatMovedByItself_leavesThatKeyInItsDomain() {
    directory.apply(directory.move("users", HomeScope.key(key("FR", 1)), ASIA));

    directory.apply(remap("FR", US));

    assertThat(recipients(key("FR", 1))).containsExactlyInAnyOrder(EU, ASIA);
    assertThat(recipients(key("FR", 2))).contains(US);
  }

  @Test
  void failover_beforeTheSwitch_givesTheRelocationUp_andAfterItDoesNot() {
    directory.apply(remap("FR", US));
    GlobalDirectoryState copying = directory.state;
    directory.apply(directory.failOver(EU, ASIA));
    advanceTo(Stage.FORGET);
    assertThat(recipients(key("FR", 1))).containsExactlyInAnyOrder(EU, ASIA);

    directory.state = copying;
    advanceTo(Stage.SWITCH);
    directory.apply(directory.failOver(EU, ASIA));
    directory.assertRefused(
        new Cancel(open().id()), RefusalCode.INVALID_REQUEST, "change the placement back");
    advanceTo(Stage.DRAIN);
  }

  @Test
  void lossOfARegion_whileOthersForget_raisesTheHomeVersion_andHoldsTheStage() {
    directory.apply(remap("FR", US));
    directory.apply(new Cancel(open().id()));
    advanceTo(Stage.FORGET);

    directory.apply(directory.lose(ASIA, Optional.empty()));

    assertThat(directory.state.homes().versions().current())
        .isGreaterThan(open().shared().homeVersion());
    advanceTo(Stage.FORGET);
    directory.apply(directory.endDepartures());
    advanceTo(Stage.ENDED);
  }

  @Test
  void switch_tableWasDroppedAndCreatedAgain_givesUp() {
    directory.apply(remap("FR", US));
    TableSpec old = directory.table("users");
    directory.apply(new TableCommand.DropTable(USERS, old.id()));
    directory.create("users", old.placement());

    advanceTo(Stage.FORGET);

    assertThat(directory.home("users", key("FR", 1)).region()).isEqualTo(EU);
  }

  @Test
  void otherChanges_duringARelocation_waitIfTheyConcernItsTables() {
    directory.create("free", HomeFixture.byCountry());
    directory.apply(new TableCommand.CreateDomain(domain(new DomainName("lone"), EU)));
    TableSpec.Placement bound =
        HomeFixture.placed(new HomeRule.Pinned(EU)).withResidency(new DomainName("lone"));
    directory.create("bound", bound);
    directory.apply(
        new Begin(new RelocationOrder.OfDomain(domain(new DomainName("lone"), EU, US))));

    directory.apply(directory.move("free", HomeScope.value("FR"), US));
    directory.assertRefused(remap("FR", US), RefusalCode.REGION_BUSY, "relocates rows");
    directory.assertRefused(
        new TableCommand.CreateTable(
            "late", directory.table("bound").as(1, TableName.parse("late"), LoadState.NONE)),
        RefusalCode.REGION_BUSY,
        "domain lone");
    directory.assertRefused(
        new GlobalDirectoryCommand.AddRegion(Places.spec(new Region("me-south"), RegionRole.DATA)),
        RefusalCode.REGION_BUSY,
        "relocates rows");
  }

  @Test
  void lossOfTheOldDomain_whileRowsAreCopied_makesThemForeignEverywhere() {
    StoredKey row =
        Placement.place(directory.state.directory(), directory.table("users"), key("US", 1))
            .toOptional()
            .orElseThrow()
            .key();
    directory.apply(remap("US", EU));

    directory.apply(directory.lose(US, Optional.empty()));

    assertThat(directory.state.directory().isForeign(directory.table("users"), row, EU)).isTrue();
  }

  @Test
  void lossOfARegion_whoseDomainHasOnlyAFailedOverOneLeft_givesItTheRows() {
    directory.apply(directory.failOver(EU, ASIA));

    directory.apply(directory.lose(ASIA, Optional.empty()));
    directory.apply(directory.endDepartures());

    assertThat(directory.home("users", key("IN", 1)).region()).isEqualTo(EU);
    assertThat(directory.home("users", key("FR", 1)).region()).isEqualTo(EU);
  }

  @Test
  void load_afterAKeyHasLeftItsDomain_isRefused_butNotAfterAnotherMapping() {
    var load =
        new LoadCommand(
            LoadCommand.Step.BEGIN, "load", List.of(new LoadCommand.OldTable(1, USERS)));
    complete(remap("FR", US));
    assertThat(directory.state.apply(load).refusal()).isEmpty();

    var move = directory.move("users", HomeScope.key(key("IN", 1)), US);
    complete(new Begin(new RelocationOrder.OfScope(USERS, move.id(), move.path(), US, true)));

    directory.assertRefused(load, RefusalCode.NOT_SUPPORTED, "not in their domain");
  }

  @Test
  void relocation_tableWithAnIndexAndASequence_movesTheEntriesOfItsValue() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    define("emails", Links.index(USERS), directory.table("users").placement());
    define("ids", Links.sequence(Optional.of(USERS)), HomeFixture.placed(new HomeRule.Pinned(EU)));

    complete(remap("FR", US));
    directory.apply(directory.move("users", HomeScope.value("IN"), EU));
    define("later", Links.index(USERS), directory.table("users").placement());

    for (String index : List.of("emails", "later")) {
      assertThat(directory.home(index, key("FR", 1)).region()).isEqualTo(US);
      assertThat(directory.home(index, key("IN", 1)).region()).isEqualTo(EU);
    }
    assertThat(directory.home("ids", key("FR", 1)).region()).isEqualTo(EU);
  }

  @Test
  void begin_movedKeyOrViewWouldStayInTheDomain_isRefused() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    define("emails", Links.index(USERS), directory.table("users").placement());

    directory.apply(directory.move("users", HomeScope.key(key("FR", 1)), ASIA));
    directory.assertRefused(remap("FR", US), RefusalCode.NOT_SUPPORTED, "single keys");
    define(
        "report",
        Links.table(List.of(USERS)),
        HomeFixture.placed(new HomeRule.Pinned(EU)).withResidency(EAST));
    directory.assertRefused(remap("FR", US), RefusalCode.NOT_SUPPORTED, "report can't follow");
  }

  private void define(String name, Links links, TableSpec.Placement placement) {
    TableSpec table =
        directory
            .table("users")
            .as(1, TableName.parse(name), LoadState.NONE)
            .with(placement)
            .with(
                TableAttributes.DEFAULT
                    .transactional()
                    .withDefinition(Bytes.wrap(new byte[] {1}))
                    .with(links));
    directory.apply(
        new DefinitionCommand(
            name,
            directory.state.sqlTables().digest(),
            List.of(table),
            List.of(),
            List.of(),
            HlcTimestamp.MIN));
  }

  private void complete(Begin begin) {
    directory.apply(begin);
    List.of(Stage.SWITCH, Stage.DRAIN, Stage.FORGET, Stage.ENDED).forEach(this::advanceTo);
  }

  @Test
  void begin_impossibleOrders_areRefusedWithTheirCause() {
    assertInvalid(new RelocationOrder.OfDomain(domain(EAST, EU)), "has homes in " + ASIA);
    assertInvalid(new RelocationOrder.OfDomain(domain(WEST, US, EU)), "don't overlap");
    assertInvalid(
        new RelocationOrder.OfDomain(domain(new DomainName("north"), EU)), "there is no domain");
    assertInvalid(remap("FR", new Region("moon")).order(), "unknown region");
    assertInvalid(
        new RelocationOrder.OfTable(
            USERS, new TreeMap<>(), Optional.of(US), Optional.empty(), true),
        "several homes");
    directory.create("carts", TableSpec.Placement.multiMaster(ConflictPolicy.LWW));
    assertInvalid(
        new RelocationOrder.OfTable(
            TableName.parse("carts"),
            new TreeMap<>(),
            Optional.empty(),
            Optional.of(Copies.NONE),
            true),
        "all have copies");
    var whole = directory.move("users", HomeScope.region(EU), US);
    assertInvalid(
        new RelocationOrder.OfScope(USERS, whole.id(), whole.path(), US, true),
        "only values and keys");
  }

  private void assertInvalid(RelocationOrder order, String why) {
    directory.assertRefused(new Begin(order), RefusalCode.INVALID_REQUEST, why);
  }

  private static Begin remap(String value, Region home) {
    return new Begin(
        new RelocationOrder.OfTable(
            USERS,
            new TreeMap<>(Map.of(value, home)),
            Optional.empty(),
            Optional.empty(),
            /* mayLeaveDomain= */ true));
  }

  private static ResidencyDomain domain(DomainName name, Region... regions) {
    return new ResidencyDomain(name, new TreeSet<>(List.of(regions)));
  }

  private RelocationRecord open() {
    return directory.state.relocation().orElseThrow();
  }

  private void advanceTo(Stage expected) {
    directory.apply(new RelocationCommand.Advance(open().shared().homeVersion(), Instant.EPOCH));
    assertThat(open().shared().stage()).isEqualTo(expected);
  }

  /** The regions to which the row's home sends it, as nodes get the directory. */
  private List<Region> recipients(Key key) {
    Directory sent =
        DirectoryWire.fromProto(DirectoryWire.toProto(directory.state.directory()))
            .toOptional()
            .orElseThrow();
    RowPlace place =
        Placement.place(sent, directory.table("users"), key).toOptional().orElseThrow();
    Recipients recipients = new Recipients(() -> sent, place.home().region());
    return sent.regions().keySet().stream()
        .filter(region -> recipients.isRecipient(place.key(), region))
        .toList();
  }
}
