package dev.isochrone.region.tables;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.LoadState.Role;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.departures.RestoreLosses;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.OpenCommit;
import dev.isochrone.region.homes.HomeCommand;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.tables.CommitChanges.Phase;
import dev.isochrone.region.tables.CommitCommand.Decide;
import dev.isochrone.region.tables.CommitCommand.Hidden;
import dev.isochrone.region.tables.CommitCommand.Publish;
import dev.isochrone.region.tables.CommitCommand.RollBack;
import dev.isochrone.region.tables.CommitCommand.Seal;
import dev.isochrone.region.tables.CommitCommand.Stage;
import dev.isochrone.region.tables.FreezeSurvey.Frozen;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.TableWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Staged commits in the directory and on its leader. The fixture repeats and encodes each command.
 */
class CommitsTest {
  private static final String ID = "commit";
  private static final HlcTimestamp DECIDED = HlcTimestamp.of(1_000, 0);
  private static final HlcTimestamp SEALED = HlcTimestamp.of(2_000, 0);
  private static final HlcTimestamp PUBLISHED = HlcTimestamp.of(3_000, 0);

  private final HomeFixture directory = new HomeFixture();
  private long nanos;
  private int requests;
  private final Stalls stalls = new Stalls(new NodeId("leader"), () -> this.nanos);

  /** No region answers it. */
  private final CommitDriver driver =
      new CommitDriver(
          directory.controlPlane(stalls),
          (cluster, regions, version) -> CompletableFuture.completedFuture(List.of()),
          () -> this.nanos);

  CommitsTest() {
    assertThat(new RollBack(ID).checkSupported(directory.state)).isPresent();
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    directory.apply(new ReserveTableIds("ids"));
    directory.apply(create(table("a", 0), table("b", 0), index("of_a", 0, "a")));
  }

  @Test
  void publish_swapsAndReusesNames_andKeepsWhatItRemoves() throws Exception {
    TableSpec a = directory.table("a");
    TableSpec b = directory.table("b");
    TableSpec index = directory.table("of_a");
    TableSpec successor = index("of_a", 7, "a");
    hide(
        new Hidden(a, Role.PATCH),
        new Hidden(named(b, "a"), Role.REPLACEMENT),
        new Hidden(successor, Role.NEW));
    long basis = directory.state.sqlTables().digest();
    decide(
        change(
            ID,
            List.of(successor, table("empty", 8)),
            List.of(named(a, "b"), named(b, "a")),
            index.id()));
    assertThat(directory.state.sqlTables().digest()).isEqualTo(basis);
    assertThat(directory.table("a").patchedSince()).contains(DECIDED);
    assertThat(directory.state.tables().values())
        .filteredOn(table -> table.takesBulkRows(ID))
        .map(TableSpec::id)
        .containsExactly(a.id());

    finish();

    assertThat(directory.table("b").id()).isEqualTo(a.id());
    assertThat(directory.table("b").load().patches())
        .containsExactly(new LoadState.Span(DECIDED, SEALED, PUBLISHED));
    assertThat(directory.table("a").load())
        .isEqualTo(new LoadState(b.id(), PUBLISHED, Optional.empty()));
    assertThat(directory.table("of_a").visibleName().table()).isEqualTo("a");
    assertThat(directory.table("of_a").firstId()).isEqualTo(7);
    assertThat(directory.table("empty").firstId()).isEqualTo(8);
    assertThat(directory.state.tables())
        .hasSize(6)
        .containsKeys(Dropped.keptName(b.id()), Dropped.keptName(index.id()));
    assertThat(directory.state.history().changes())
        .map(TableHistory.Change::at)
        .containsOnly(PUBLISHED);
  }

  @Test
  void replacement_keepsMovedValuesAndRegions_unlessItHasAnotherPlacement() throws Exception {
    directory.apply(directory.move("a", HomeScope.value("NL"), ASIA));
    directory.apply(directory.move("a", HomeScope.region(EU), US));
    directory.apply(directory.move("b", HomeScope.region(EU), US));
    hide(
        new Hidden(directory.table("a"), Role.REPLACEMENT),
        new Hidden(directory.table("b").with(pinned(EU)), Role.REPLACEMENT));
    decide(change(ID, List.of(), List.of()));

    finish();

    HomeOverrides homes = directory.state.directory().overrides();
    assertThat(homes.find(directory.table("a"), Key.of("NL")).orElseThrow().home()).isEqualTo(ASIA);
    assertThat(homes.findRuleHome(directory.table("a"), EU).orElseThrow().home()).isEqualTo(US);
    assertThat(homes.findRuleHome(directory.table("b"), EU)).isEmpty();
  }

  @Test
  void inherit_givesAReplacementAMovedKey_andOthersAreMarked() throws Exception {
    directory.apply(directory.move("a", HomeScope.key("NL"), ASIA));
    directory.apply(directory.move("b", HomeScope.key("NL"), ASIA));
    TableSpec old = directory.table("a");
    hide(new Hidden(old, Role.REPLACEMENT), new Hidden(directory.table("b"), Role.REPLACEMENT));
    int id = directory.table("a").load().open().orElseThrow().hiddenId();
    HomeOverrides before = directory.state.directory().overrides();
    Key key = Key.of("NL");
    Bytes token = before.tokenOfPartitionKey(old.as(id, old.name(), old.load()), key);

    directory.apply(
        new CommitCommand.Inherit(
            ID, id, new TreeMap<>(Map.of(before.tokenOfPartitionKey(old, key), token))));
    decide(change(ID, List.of(), List.of()));
    finish();

    assertThat(directory.state.directory().overrides().find(directory.table("a"), key))
        .contains(new HomeOverrides.MovedHome(ASIA, before.find(old, key).orElseThrow().epoch()));
    assertThat(directory.table("a").load().hasLostMoves()).isFalse();
    assertThat(directory.table("b").load().hasLostMoves()).isTrue();
  }

  @Test
  void plainChange_swapsNamesWithLinksAndHomes_andKeepsFirstIds() {
    directory.apply(directory.move("a", HomeScope.value("NL"), EU));

    directory.apply(
        change(
            "swap",
            List.of(table("c", 9)),
            List.of(named(directory.table("a"), "b"), named(directory.table("b"), "a"))));

    assertThat(directory.table("of_a").visibleName().table()).isEqualTo("b");
    assertThat(directory.state.homes().byTable())
        .containsOnlyKeys(TableName.parse("b"), TableName.parse("of_a"));
    assertThat(directory.table("c").firstId()).isEqualTo(9);
    assertThat(directory.state.tables().values())
        .allMatch(table -> table.id() > ReserveTableIds.COUNT);
  }

  @Test
  void lateChange_ofAFormerNamesake_missesATableWithAnEarlierFirstId() {
    TableSpec old = directory.table("b");
    directory.apply(change("again", List.of(table("b", 1)), List.of(), old.id()));

    directory.assertRefused(
        new TableCommand.SetAttributes(old.name(), old.id(), old.attributes()),
        RefusalCode.NO_SUCH_TABLE,
        "with id");
  }

  @Test
  void close_takesAllTablesOrNone_andNoLateOrForeignCommandOpensThem() {
    TableSpec a = directory.table("a");
    close(a.id());
    Stage reopen = new Stage(ID, 1, 2, List.of(), List.of(a.id()), List.of());
    directory.apply(reopen);
    assertThat(directory.table("a")).isEqualTo(a);
    close(a.id());

    directory.assertRefused(reopen, RefusalCode.TRANSACTION_CONFLICT, "rolled back");
    assertWaits(
        new Stage("other", 0, 1, List.of(directory.table("b").id(), a.id()), List.of(), List.of()));
    directory.apply(
        new LoadCommand(
            LoadCommand.Step.ROLL_BACK, ID, List.of(new LoadCommand.OldTable(a.id(), a.name()))));

    assertThat(directory.state.tables().values())
        .filteredOn(TableSpec::isClosed)
        .map(TableSpec::id)
        .containsExactly(a.id());
  }

  @Test
  void decide_refusesWhatCannotBePublished_andThenHoldsOffWhatWouldBreakIt() throws Exception {
    hide(new Hidden(directory.table("a"), Role.PATCH));
    close();
    directory.assertRefused(
        new Decide(open().fence(), change(ID, List.of(table("b", 1)), List.of())),
        RefusalCode.INVALID_REQUEST,
        "exists");
    TableSpec b = directory.table("b");
    decide(change(ID, List.of(), List.of(named(b, "c"))));

    assertWaits(create(table("other", 0)));
    assertWaits(new TableCommand.CreateTable("namesake", table("c", 0)));
    assertWaits(
        new TableCommand.SetAttributes(
            b.name(), b.id(), b.attributes().withHistory(Duration.ofHours(1))));
    assertWaits(dropPatchOf("a"));
    directory.apply(new TableCommand.CreateTable("harmless", table("d", 0)));
    directory.apply(new RollBack(ID));

    finish();
    assertThat(directory.table("c").id()).isEqualTo(b.id());
  }

  @Test
  void restore_keepsADecision_andSkipsTheIdsOfALargeCommit() throws Exception {
    hide(new Hidden(directory.table("a"), Role.PATCH));
    decide(change(ID, List.of(table("c", 1).with(pinned(ASIA))), List.of()));
    int next = directory.state.numbers().table();
    GlobalDirectoryState copy =
        new RestoreLosses(List.of(ASIA), Set.of(), Set.of()).applyTo(directory.state);

    directory.state =
        GlobalDirectoryState.EMPTY.apply(new GlobalDirectoryCommand.Restore(copy)).state();
    directory.apply(directory.endDepartures());

    assertThat(directory.state.numbers().table())
        .isGreaterThan(next + DirectoryLimits.LARGE.tables());
    assertThat(directory.table("a").patchedSince()).isPresent();
    finish();
    assertThat(directory.table("c").placement().rule().homes()).doesNotContain(ASIA);
  }

  @Test
  void restore_afterTheSeal_patchesAgainOnlyIfNobodyCanHaveWrittenSince() throws Exception {
    hide(new Hidden(directory.table("a"), Role.PATCH));
    decide(change(ID, List.of(table("c", 1)), List.of()));
    directory.apply(new Seal(ID, open().step(), SEALED));

    assertThat(restoreWithoutAsia(List.of(EU, US), List.of(SlotRange.ALL)))
        .isEqualTo(Phase.PUBLISHED);
    assertThat(restoreWithoutAsia(List.of(EU, US), List.of())).isEqualTo(Phase.PATCHING);
    assertThatThrownBy(() -> restoreWithoutAsia(List.of(EU), List.of(SlotRange.ALL)))
        .hasMessageContaining("not all nodes of " + US);
    List<NodeId> replicas =
        directory
            .state
            .directory()
            .region(US)
            .orElseThrow()
            .layout()
            .partitions()
            .get(0)
            .replicas();
    String[] majority =
        replicas.stream().limit(replicas.size() / 2 + 1).map(NodeId::name).toArray(String[]::new);
    assertThat(restoreWithoutAsia(List.of(EU), List.of(SlotRange.ALL), majority))
        .isEqualTo(Phase.PUBLISHED);
  }

  @Test
  void restore_copyMayLackTheSeal_isRefusedUntilThePatchIsGivenUp() throws Exception {
    hide(new Hidden(directory.table("a"), Role.PATCH));
    decide(change(ID, List.of(table("c", 1)), List.of()));
    TableName patch = dropPatchOf("a").table();
    int known = open().fence();

    assertThat(restoreFrozenAt(known, Set.of())).isEqualTo(Phase.PATCHING);
    assertThatThrownBy(() -> restoreFrozenAt(known + 1, Set.of()))
        .hasMessageContaining("--drop " + patch);
    assertThat(restoreFrozenAt(known + 1, Set.of(patch))).isEqualTo(Phase.PUBLISHED);
  }

  @Test
  void patch_whoseOnlyRegionIsLost_isNamedByStatus_andCanBeGivenUp() {
    hide(new Hidden(createInDomain(ASIA), Role.PATCH));
    decide(change(ID, List.of(table("c", 1)), List.of()));
    directory.apply(directory.failOver(ASIA, US));
    advanceCuts(directory);
    advanceCuts(directory);
    assertThat(obstacle()).contains(ASIA.name());
    pass(CommitDriver.SILENCE_MAX);
    pass(CommitDriver.SILENCE_MAX);
    assertThat(stalls.list())
        .singleElement()
        .asString()
        .contains("default.bound", ASIA.name(), "table drop " + dropPatchOf("bound").table());

    directory.apply(dropPatchOf("bound"));
    pass(Duration.ZERO);
    pass(Duration.ZERO);

    assertThat(phase()).isEqualTo(Phase.PUBLISHED);
    assertThat(stalls.list()).isEmpty();
  }

  @Test
  void fence_includesTheHeirsOfOtherTables_becauseTheyLowerTheCut() {
    close(createInDomain(EU, US).id());

    assertThat(obstacle()).contains(ASIA.name());
  }

  @Test
  void silence_rollsBackAnOpenCommit_andGivesADecidedOneToOneNode() {
    hide(new Hidden(directory.table("a"), Role.PATCH));
    decide(change(ID, List.of(), List.of()));
    directory.apply(
        new Stage("other", 0, 1, List.of(directory.table("b").id()), List.of(), List.of()));
    pass(Duration.ZERO);
    pass(Duration.ofMinutes(1)); // A pause of the leader is no silence of the nodes.
    pass(CommitDriver.SILENCE_MAX);
    assertThat(directory.table("b").isClosed()).isTrue();
    assertThat(driver.takeOver(directory.state, ID)).isFalse();

    pass(Duration.ofSeconds(1));

    assertThat(directory.table("b").isClosed()).isFalse();
    assertThat(driver.takeOver(directory.state, ID)).isTrue();
    assertThat(driver.takeOver(directory.state, ID)).isFalse();
  }

  @Test
  void commit_ofThousandsOfTables_takesThreeCommands() {
    directory.state =
        directory.state.copy(next -> next.numbers = next.numbers.skippingTables(3_000));
    List<TableSpec> tables =
        IntStream.range(100, 2_100).mapToObj(id -> table("t" + id, id)).toList();
    hide(tables.stream().map(table -> new Hidden(table, Role.NEW)).toArray(Hidden[]::new));
    directory.apply(new Seal(ID, open().step(), SEALED));

    directory.apply(new Publish(open().fence(), change(ID, tables, List.of())));

    assertThat(directory.state.sqlTables().inUse()).hasSize(2_003);
  }

  @Test
  void withPatch_forgetsOldAndSurplusSpans_butNotThatTheyExisted() {
    LoadState load = LoadState.NONE;
    for (int millis = 1; millis <= 300; millis++) {
      HlcTimestamp at = HlcTimestamp.of(millis, 0);
      load = load.withPatch(new LoadState.Span(at, at, at), Duration.ofSeconds(1));
    }
    assertThat(load.patches()).hasSize(257).startsWith(forgottenUpTo(44));
    LoadState.Span late = new LoadState.Span(SEALED, SEALED, PUBLISHED);

    assertThat(load.withPatch(late, Duration.ofSeconds(1)).patches())
        .containsExactly(forgottenUpTo(300), late);
  }

  private static LoadState.Span forgottenUpTo(long millis) {
    return new LoadState.Span(
        HlcTimestamp.MIN, HlcTimestamp.of(millis, 0), HlcTimestamp.of(millis, 0));
  }

  static TableSpec table(String name, int firstId) {
    return new TableSpec(
            1,
            TableName.parse(name),
            List.of(new KeyColumn("place", KeyType.STRING)),
            1,
            List.of(),
            HomeFixture.byCountry(),
            TableSpec.Versions.FIRST,
            TableAttributes.DEFAULT.transactional())
        .with(new LoadState(firstId, HlcTimestamp.MIN, Optional.empty()));
  }

  static void advanceCuts(HomeFixture directory) {
    HomeVersions versions = directory.state.homes().versions();
    versions
        .openCuts()
        .forEach(
            cut -> directory.apply(new HomeCommand.AdvanceCut(cut, versions.current(), DECIDED)));
  }

  private static TableSpec index(String name, int firstId, String owner) {
    TableSpec table = table(name, firstId);
    return table.with(
        table
            .attributes()
            .withDefinition(Bytes.wrap(new byte[] {1}))
            .with(Links.index(TableName.parse(owner))));
  }

  private static TableSpec named(TableSpec table, String name) {
    return table.as(table.id(), TableName.parse(name), table.load());
  }

  private static TableSpec.Placement pinned(Region home) {
    return HomeFixture.placed(new HomeRule.Pinned(home));
  }

  private TableSpec createInDomain(Region... regions) {
    DomainName domain = new DomainName("domain");
    directory.apply(
        new TableCommand.CreateDomain(
            new ResidencyDomain(domain, new TreeSet<>(List.of(regions)))));
    directory.apply(create(table("bound", 0).with(pinned(regions[0]).withResidency(domain))));
    return directory.table("bound");
  }

  private Phase restoreFrozenAt(int frozen, Set<TableName> dropped) throws RefusedException {
    FreezeSurvey survey =
        (cluster, regions, version) -> {
          List<SlotRange> slots = version <= frozen ? List.of(SlotRange.ALL) : List.of();
          return CompletableFuture.completedFuture(
              Lists.transform(regions, region -> new Frozen(region.origin(), slots, PUBLISHED)));
        };
    var losses = new RestoreLosses(List.of(), Set.of(), dropped);
    return new CommitChanges(losses.applyTo(directory.state, survey), ID).phase();
  }

  private Phase restoreWithoutAsia(
      List<Region> answering, List<SlotRange> frozen, String... lostNodes) throws RefusedException {
    List<Frozen> answers = new ArrayList<>();
    for (Region name : answering) {
      RegionEntry region = directory.state.directory().region(name).orElseThrow();
      answers.addAll(
          Collections.nCopies(
              region.nodes().size(), new Frozen(region.origin(), frozen, PUBLISHED)));
    }
    var losses =
        new RestoreLosses(
            List.of(ASIA), Set.copyOf(Lists.asList(ASIA.name(), lostNodes)), Set.of());
    FreezeSurvey survey = (cluster, regions, version) -> CompletableFuture.completedFuture(answers);
    return new CommitChanges(losses.applyTo(directory.state, survey), ID).phase();
  }

  private DefinitionCommand create(TableSpec... tables) {
    return change("ddl-" + requests++, List.of(tables), List.of());
  }

  private DefinitionCommand change(
      String id, List<TableSpec> created, List<TableSpec> changed, Integer... dropped) {
    return new DefinitionCommand(
        id, directory.state.sqlTables().digest(), created, changed, List.of(dropped), DECIDED);
  }

  private TableCommand.DropTable dropPatchOf(String table) {
    LoadState.Open part = directory.table(table).load().open().orElseThrow();
    return new TableCommand.DropTable(part.hiddenName(), part.hiddenId());
  }

  private void close(Integer... tables) {
    int step = directory.state.commits().find(ID).map(OpenCommit::step).orElse(0);
    directory.apply(new Stage(ID, step, step + 1, List.of(tables), List.of(), List.of()));
  }

  private void hide(Hidden... tables) {
    directory.apply(new Stage(ID, 0, 1, List.of(), List.of(), List.of(tables)));
  }

  private void decide(DefinitionCommand change) {
    close();
    directory.apply(new Decide(open().fence(), change));
  }

  private void finish() throws RefusedException {
    directory.apply(new Seal(ID, open().step(), SEALED));
    assertThat(directory.table("a").checkReadable()).isPresent();
    assertNodesGetTheTables();
    var publish =
        new Publish(
            open().fence(),
            new DefinitionCommand(ID, 0, List.of(), List.of(), List.of(), PUBLISHED));
    var _ = directory.controlPlane(stalls).submit(publish).join().orThrow();
    assertThat(directory.state.tables().values()).allMatch(table -> table.role().isEmpty());
    assertNodesGetTheTables();
  }

  private void assertNodesGetTheTables() throws RefusedException {
    for (TableSpec table : directory.state.tables().values()) {
      assertThat(TableWire.fromProto(TableWire.toProto(table)).orThrow()).isEqualTo(table);
    }
  }

  private void assertWaits(GlobalDirectoryCommand command) {
    directory.assertRefused(command, RefusalCode.LOCKED, "; try again when it has ended");
  }

  private String obstacle() {
    return driver.checkFence(directory.state, ID, Set.of()).join().fold(at -> "", Refusal::message);
  }

  private OpenCommit open() {
    return directory.state.commits().find(ID).orElseThrow();
  }

  private Phase phase() {
    return new CommitChanges(directory.state, ID).phase();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
    driver.advance(/* isLeader= */ true);
  }
}
