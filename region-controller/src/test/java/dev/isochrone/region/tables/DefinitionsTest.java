package dev.isochrone.region.tables;

import static dev.isochrone.model.refusal.RefusalCode.CONDITION_FAILED;
import static dev.isochrone.model.refusal.RefusalCode.INVALID_REQUEST;
import static dev.isochrone.model.refusal.RefusalCode.LOCKED;
import static dev.isochrone.model.refusal.RefusalCode.NOT_SUPPORTED;
import static dev.isochrone.model.refusal.RefusalCode.NO_SUCH_TABLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.region.departures.RestoreLosses;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.relocation.RelocationCommand;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The DDL of SQL in the global directory. The fixture repeats and encodes each command. */
class DefinitionsTest {
  private static final TableName USERS = TableName.parse("users");
  private static final TableName EMAILS = TableName.parse("emails");
  private static final Ttl DAY = new Ttl(Duration.ofDays(1), Optional.empty());

  private final HomeFixture directory = new HomeFixture();
  private int requests;

  DefinitionsTest() {
    DefinitionCommand create =
        create(table("users", Links.NONE), table("emails", Links.index(USERS)));
    assertThat(create.checkSupported(directory.state)).map(Refusal::code).contains(NOT_SUPPORTED);
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(3));
    directory.apply(create);
  }

  @Test
  void change_ofATableWithRows_raisesItsSchemaVersionAndTheHomeVersion() {
    directory.apply(create(table("view", Links.NO_ROWS)));
    directory.apply(change(directory.table("view")));
    assertThat(homeVersion()).isZero();

    directory.apply(change(directory.table("users")));

    assertThat(directory.table("users").versions().schema()).isEqualTo(2);
    assertThat(homeVersion()).isPositive();
  }

  @Test
  void change_onAnOutdatedBasis_isRefused_butARepetitionIsNot() {
    DefinitionCommand first = create(table("first", Links.NONE));
    DefinitionCommand second = change(directory.table("users"));
    directory.apply(first);
    directory.assertRefused(second, CONDITION_FAILED, "meanwhile");
    directory.apply(drop("first"));

    directory.apply(first);

    assertThat(directory.state.sqlTables().inUse()).hasSize(2);
  }

  @Test
  void change_reliesOnAHomeVersion_isRefusedAtAnyOther() {
    SqlTables tables = directory.state.sqlTables();
    LongFunction<DefinitionCommand> create =
        basis ->
            new DefinitionCommand(
                "held",
                basis,
                List.of(table("new", Links.NONE)),
                List.of(),
                List.of(),
                HlcTimestamp.of(1_000, 0));

    directory.assertRefused(
        create.apply(tables.digestAt(homeVersion() + 1)), CONDITION_FAILED, "meanwhile");
    directory.apply(create.apply(tables.digestAt(homeVersion())));

    assertThat(directory.state.tables()).containsKey(TableName.parse("new"));
  }

  @Test
  void change_thatIsInvalidInOnePart_changesNothing() {
    TableSpec users = directory.table("users");
    directory.assertRefused(
        create(table("new", Links.NONE), table("users", Links.NONE)), INVALID_REQUEST, "exists");
    directory.assertRefused(
        change(users.redefined(EMAILS, users.columns(), users.attributes())),
        INVALID_REQUEST,
        "exists");
    directory.assertRefused(
        change(users.redefined(USERS, List.of(), users.attributes())),
        INVALID_REQUEST,
        "only a load");
    directory.assertRefused(drop("users"), INVALID_REQUEST, "needs the table");
  }

  @Test
  void change_sharesTheMovedHomes_whichCanBeEncodedApart() throws FormatException {
    directory.apply(directory.move("users", HomeScope.value("NL"), Places.EU));
    GlobalDirectoryState before = directory.state;
    GlobalDirectoryState after = before.apply(change(directory.table("users"))).state();
    GlobalStateCodec codec = new GlobalStateCodec();
    GlobalDirectoryState core = codec.decode(codec.encode(after.core()));
    GlobalDirectoryState annex = codec.decode(codec.encode(before.annex()));

    assertThat(after.homes().of(USERS)).isSameAs(before.homes().of(USERS));
    assertThat(after.annex()).isEqualTo(annex);
    assertThat(core.homes().all()).isEmpty();
    assertThat(core.with(after.tableSet()).withAnnexOf(annex))
        .isEqualTo(after)
        .isNotEqualTo(before);
  }

  @Test
  void rename_takesLinksAndMovedHomesAlong() {
    directory.apply(create(table("orders", Links.table(List.of(USERS)))));
    directory.apply(directory.move("users", HomeScope.value("NL"), Places.EU));
    TableSpec users = directory.table("users");
    TableName people = TableName.parse("people");

    directory.apply(change(users.redefined(people, users.columns(), users.attributes())));

    assertThat(directory.table("emails").visibleName()).isEqualTo(people);
    assertThat(directory.table("orders").attributes().links().parents()).containsExactly(people);
    assertThat(directory.state.homes().of(people)).hasSize(1);
  }

  @Test
  void undrop_bringsBackTheIndexesOfThatDrop_andAPurgeTakesThem() {
    int first = directory.table("users").id();
    directory.apply(drop("users", "emails"));
    directory.apply(create(table("users", Links.NONE), table("others", Links.index(USERS))));
    int second = directory.table("users").id();
    directory.apply(drop("users", "others"));

    directory.apply(new TableCommand.UndropTable(USERS, first));
    directory.apply(new TableCommand.DropTable(Dropped.keptName(second), second));

    assertThat(directory.state.tables()).containsOnlyKeys(USERS, EMAILS);
  }

  @Test
  void drop_atLevel4_keepsLinkedTables_untilAStatementBringsThemBack() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    directory.apply(create(table("orders", Links.table(List.of(USERS)))));
    List<TableSpec> all = List.copyOf(directory.state.tables().values());
    TableSpec orders = directory.table("orders");
    directory.apply(drop("users", "emails", "orders"));

    directory.assertRefused(change(orders), INVALID_REQUEST, "needs the table");
    directory.apply(command(List.of(), all, List.of()));

    assertThat(directory.state.sqlTables().inUse().map(TableSpec::id))
        .containsExactlyElementsOf(all.stream().map(TableSpec::id).toList());
  }

  @Test
  void expired_tableWithALongWindow_keepsItsSequenceIndexAndType() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    TableSpec users = directory.table("users");
    directory.apply(change(users.with(users.attributes().withHistory(Duration.ofDays(5)))));
    directory.apply(
        create(table("ids", Links.sequence(Optional.of(USERS))), table("type", Links.NO_ROWS)));
    directory.apply(drop("users", "emails", "ids"));
    directory.apply(drop("type"));

    DropWindows drops = new DropWindows(directory.state);
    assertThat(drops.expired(Instant.EPOCH.plus(Duration.ofDays(4)))).isEmpty();
    assertThat(drops.expired(Instant.EPOCH.plus(Duration.ofDays(6)))).hasSize(4);
  }

  @Test
  void drop_atTheLimit_purgesTheNameThatWasDroppedMostOften() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    int users = directory.table("users").id();
    directory.apply(drop("users", "emails"));
    TableSpec scratch = table("scratch", Links.NONE);
    directory.state =
        directory.state.copy(next -> {
          for (int id = 3; id <= DroppedTables.KEPT_MAX; id++) {
            next.tables.put(
                Dropped.keptName(id),
                scratch
                    .as(id, scratch.name(), LoadState.NONE)
                    .droppedAt(HlcTimestamp.of(2_000 + id, 0)));
            next.numbers =
                next.numbers.remembering("scratch-" + id, next.numbers.table()).skippingTables(1);
          }
        });
    directory.apply(create(scratch));
    directory.apply(drop("scratch"));

    assertThat(directory.state.tables())
        .hasSize(DroppedTables.KEPT_MAX)
        .containsKey(Dropped.keptName(users));
  }

  @Test
  void load_atLevel4_keepsTheReplacedTableWithItsMovedHomes() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    directory.apply(directory.move("users", HomeScope.value("NL"), Places.EU));
    TableSpec users = directory.table("users");
    HlcTimestamp at = HlcTimestamp.of(5_000, 0);
    load(users, at);

    assertThat(directory.state.tables()).containsValue(users.droppedAt(at));
    assertThat(directory.state.homes().of(Dropped.keptName(users.id()))).hasSize(1);
    assertThat(directory.state.homes().of(USERS)).isEmpty();
  }

  @Test
  void drop_atLevel3_ofATableWithAForeignKey_keepsNothing() {
    directory.apply(create(table("orders", Links.table(List.of(USERS)))));
    int id = directory.table("users").id();

    directory.apply(drop("users", "emails", "orders"));

    assertThat(directory.state.tables()).isEmpty();
    directory.assertRefused(new TableCommand.UndropTable(USERS, id), NO_SUCH_TABLE, "backup");
  }

  @Test
  @Tag("full")
  void drop_manyTimes_keepsOnlyTheLastTablesWithTheirIndexes() {
    for (int i = 0; i < Dropped.TABLES_MAX; i++) {
      directory.apply(drop("users", "emails"));
      directory.apply(create(table("users", Links.NONE), table("emails", Links.index(USERS))));
    }

    assertThat(directory.state.tables()).hasSize(Dropped.TABLES_MAX + 2);
    assertThat(directory.state.tables().values())
        .filteredOn(table -> table.attributes().links().isInternal())
        .hasSize(Dropped.TABLES_MAX / 2 + 1);
  }

  @Test
  void commandsOutsideSql_thatWouldBypassADefinition_areRefused() {
    TableSpec users = directory.table("users");
    int id = users.id();
    directory.assertRefused(
        new TableCommand.DropTable(USERS, id),
        NOT_SUPPORTED,
        "table drop " + USERS + " --purge --id " + id);
    directory.assertRefused(
        new TableCommand.KeepDropped(USERS, id, HlcTimestamp.MIN), NOT_SUPPORTED, "use DROP");
    directory.assertRefused(
        new TableCommand.AddColumn(USERS, id, new Column("more", ValueType.STRING)),
        NOT_SUPPORTED,
        "ALTER TABLE");
    directory.assertRefused(
        new TableCommand.SetAttributes(USERS, id, users.attributes().withDefinition(Bytes.EMPTY)),
        NOT_SUPPORTED,
        "ALTER TABLE");
    directory.assertRefused(
        new TableCommand.SetAttributes(USERS, id, users.attributes().with(DAY)),
        NOT_SUPPORTED,
        "a ttl");
    directory.assertRefused(
        new LoadCommand(
            LoadCommand.Step.BEGIN, "load", List.of(new LoadCommand.OldTable(id, USERS))),
        NOT_SUPPORTED,
        "TRUNCATE");
    directory.assertRefused(
        new RelocationCommand.Begin(
            new RelocationOrder.OfTable(
                USERS,
                new TreeMap<>(Map.of("DE", Places.EU)),
                Optional.empty(),
                Optional.empty(),
                false)),
        NOT_SUPPORTED,
        "relocation");
  }

  @Test
  void restore_dropsATableOfSql_withItsIndexes() throws RefusedException {
    RestoreLosses losses = new RestoreLosses(List.of(), Set.of(), Set.of(USERS));

    assertThat(losses.applyTo(directory.state).tables()).isEmpty();
  }

  @Test
  void create_ofALinkToRowsThatExpire_atLevel3_isRefused() {
    TableSpec visits = table("visits", Links.NONE);
    directory.apply(
        create(
            visits.with(visits.attributes().with(DAY)),
            table("ids", Links.sequence(Optional.of(visits.name())))));

    directory.assertRefused(
        create(table("by_page", Links.index(visits.name()))), NOT_SUPPORTED, "a ttl");
    directory.assertRefused(
        create(table("clicks", Links.table(List.of(visits.name())))), NOT_SUPPORTED, "a ttl");
  }

  @Test
  void load_withASuccessor_replacesTheDefinition_andBlocksOtherDdl() {
    TableSpec users = directory.table("users");
    TableSpec next =
        users.redefined(USERS, List.of(new Column("age", ValueType.INT64)), users.attributes());
    directory.assertRefused(
        new LoadCommand("load", new LoadCommand.Successors(basis() + 1, List.of(next))),
        CONDITION_FAILED,
        "meanwhile");
    LoadCommand begin = new LoadCommand("load", new LoadCommand.Successors(basis(), List.of(next)));

    directory.apply(begin);
    directory.assertRefused(change(users), LOCKED, "a load");
    directory.apply(new LoadCommand(LoadCommand.Step.PREPARE, "load", begin.tables()));
    directory.apply(new LoadCommand(LoadCommand.Step.COMMIT, "load", begin.tables()));

    assertThat(directory.table("users").columns()).isEqualTo(next.columns());
    assertThat(directory.table("users").firstId()).isEqualTo(users.id());
  }

  @Test
  void timed_change_keepsWhatItReplacedForTheLongestWindow() {
    TableSpec users = directory.table("users");
    HlcTimestamp at = HlcTimestamp.of(1_000, 0);

    directory.apply(new GlobalDirectoryCommand.Timed(at, change(users)));
    assertThat(directory.state.history().changes())
        .containsExactly(
            new TableHistory.Change(directory.state.version(), at, users.id(), Optional.of(users)));

    HlcTimestamp later = HlcTimestamp.of(Duration.ofDays(2).toMillis(), 0);
    directory.apply(new GlobalDirectoryCommand.Timed(later, create(table("new", Links.NONE))));
    assertThat(directory.state.history().changes())
        .containsExactly(
            new TableHistory.Change(
                directory.state.version(), later, directory.table("new").id(), Optional.empty()));
  }

  @Test
  void timed_changesBeyondAMegabyte_forgetWholeStatements() {
    List<TableSpec> large =
        Stream.of("users", "emails")
            .map(directory::table)
            .map(table ->
                table.with(table.attributes().withDefinition(Bytes.wrap(new byte[60_000]))))
            .toList();

    for (int i = 0; i < 12; i++) {
      directory.apply(
          new GlobalDirectoryCommand.Timed(
              HlcTimestamp.of(i, 0), command(List.of(), large, List.of())));
    }

    assertThat(directory.state.history().changes())
        .hasSize(16)
        .allMatch(change -> change.at().millis() >= 4);
  }

  @Test
  void load_againAndAgain_keepsTheOldestAndTheNewestTables() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    List<Integer> ids = new ArrayList<>();
    for (int i = 0; i < DropWindows.REPLACED_MAX + 3; i++) {
      ids.add(directory.table("users").id());
      load(directory.table("users"), HlcTimestamp.of(1 + i, 0));
    }

    DropWindows drops = new DropWindows(directory.state);
    Instant graceEnd = Instant.EPOCH.plus(DropWindows.REPLACED_GRACE);
    assertThat(drops.expired(graceEnd)).isEmpty();
    assertThat(drops.expired(graceEnd.plusSeconds(1)))
        .map(TableCommand.DropTable::id)
        .containsExactly(ids.get(1), ids.get(2));
  }

  @Test
  void dropAndPurge_byTheIdFromBeforeALoad_reachThePresentTable() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    directory.apply(create(table("plain", Links.NONE).with(TableAttributes.DEFAULT)));
    TableSpec first = directory.table("plain");
    load(first, HlcTimestamp.of(1, 0));
    int present = directory.table("plain").id();

    directory.apply(new TableCommand.KeepDropped(first.name(), first.id(), HlcTimestamp.of(2, 0)));
    assertThat(directory.state.tables()).containsKey(Dropped.keptName(present));
    directory.apply(new TableCommand.UndropTable(first.name(), present));
    directory.apply(new TableCommand.DropTable(first.name(), first.id()));
    assertThat(directory.state.tables()).containsOnlyKeys(USERS, EMAILS);
  }

  @Test
  void relocation_thatMayLeaveTheDomain_purgesReplacedTablesAndDroppedIndexes() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(4));
    directory.apply(drop("emails"));
    load(directory.table("users"), HlcTimestamp.of(1, 0));

    directory.apply(
        new RelocationCommand.Begin(
            new RelocationOrder.OfTable(
                USERS,
                new TreeMap<>(Map.of("DE", Places.EU)),
                Optional.empty(),
                Optional.empty(),
                true)));

    assertThat(directory.state.tables()).containsOnlyKeys(USERS);
  }

  private void load(TableSpec table, HlcTimestamp at) {
    String id = "load-" + requests++;
    LoadCommand begin = new LoadCommand(id, new LoadCommand.Successors(basis(), List.of(table)));
    directory.apply(begin);
    directory.apply(new LoadCommand(LoadCommand.Step.PREPARE, id, begin.tables()));
    directory.apply(new LoadCommand(LoadCommand.Step.COMMIT, id, begin.tables(), at));
  }

  private static TableSpec table(String name, Links links) {
    return new TableSpec(
        1,
        TableName.parse(name),
        List.of(new KeyColumn("place", KeyType.STRING)),
        1,
        List.of(new Column("name", ValueType.STRING)),
        HomeFixture.byCountry(),
        TableSpec.Versions.FIRST,
        TableAttributes.DEFAULT
            .transactional()
            .withDefinition(Bytes.wrap(new byte[] {1}))
            .with(links));
  }

  private DefinitionCommand create(TableSpec... tables) {
    return command(List.of(tables), List.of(), List.of());
  }

  private DefinitionCommand change(TableSpec table) {
    return command(List.of(), List.of(table), List.of());
  }

  private DefinitionCommand drop(String... names) {
    return command(
        List.of(), List.of(), Stream.of(names).map(name -> directory.table(name).id()).toList());
  }

  private DefinitionCommand command(
      List<TableSpec> created, List<TableSpec> changed, List<Integer> dropped) {
    return new DefinitionCommand(
        "ddl-" + requests++, basis(), created, changed, dropped, HlcTimestamp.of(1_000, 0));
  }

  private long basis() {
    return directory.state.sqlTables().digest();
  }

  private int homeVersion() {
    return directory.state.homes().versions().current();
  }
}
