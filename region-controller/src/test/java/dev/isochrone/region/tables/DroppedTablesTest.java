package dev.isochrone.region.tables;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.homes.HomeFixture;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kept drops in the global directory. The fixture repeats and encodes each command. */
class DroppedTablesTest {
  private static final TableName USERS = TableName.parse("users");

  private final HomeFixture directory = new HomeFixture();

  DroppedTablesTest() {
    directory.apply(new GlobalDirectoryCommand.RaiseFormatLevel(3));
  }

  @Test
  void undrop_afterAFailover_hasTheMovedHomes() {
    int id = create("users", HomeFixture.byCountry());
    directory.apply(directory.move("users", HomeScope.value("NL"), EU));
    TableSpec before = directory.table("users");

    directory.apply(new TableCommand.KeepDropped(USERS, id, HlcTimestamp.of(1, 0)));
    assertThat(directory.table(Dropped.keptName(id).toString()).checkWritable()).isPresent();
    directory.apply(directory.failOver(US, ASIA));
    directory.apply(new TableCommand.UndropTable(USERS, id));

    assertThat(directory.state.tables().values()).containsExactly(before);
    assertThat(directory.home("users", HomeFixture.key("NL", 1)).region()).isEqualTo(EU);
    assertThat(directory.home("users", HomeFixture.key("US", 1)).region()).isEqualTo(ASIA);
  }

  @Test
  void undrop_underAnotherNameOrAfterTheWindow_isRefused() {
    int id = create("users", HomeFixture.byCountry());
    directory.apply(new TableCommand.KeepDropped(USERS, id, HlcTimestamp.of(0, 0)));
    directory.assertRefused(
        new TableCommand.UndropTable(TableName.parse("mine"), id),
        RefusalCode.NO_SUCH_TABLE,
        "is kept");
    Instant end = Instant.EPOCH.plus(TableAttributes.DEFAULT.history());

    assertThat(new DropWindows(directory.state).expired(end)).isEmpty();
    new DropWindows(directory.state).expired(end.plusMillis(1)).forEach(directory::apply);

    directory.assertRefused(
        new TableCommand.UndropTable(USERS, id), RefusalCode.NO_SUCH_TABLE, "is kept");
  }

  @Test
  void purge_thatArrivesAfterAnUndrop_keepsTheTable() {
    int id = create("users", HomeFixture.byCountry());
    directory.apply(new TableCommand.KeepDropped(USERS, id, HlcTimestamp.of(0, 0)));
    List<TableCommand.DropTable> late = new DropWindows(directory.state).expired(Instant.MAX);
    directory.apply(new TableCommand.UndropTable(USERS, id));

    late.forEach(directory::apply);

    assertThat(late).hasSize(1);
    assertThat(directory.state.tables()).containsOnlyKeys(USERS);
  }

  @Test
  @Tag("ci")
  void drop_ofTooManyTables_purgesTheOldest() {
    for (int i = 0; i <= Dropped.TABLES_MAX; i++) {
      directory.apply(
          new TableCommand.KeepDropped(
              USERS, create("users", HomeFixture.byCountry()), HlcTimestamp.of(i, 0)));
    }

    assertThat(directory.state.tables())
        .hasSize(Dropped.TABLES_MAX)
        .doesNotContainKey(Dropped.keptName(1));
  }

  @Test
  void dropDomain_withADroppedTable_purgesIt() {
    DomainName europe = new DomainName("europe");
    directory.apply(
        new TableCommand.CreateDomain(new ResidencyDomain(europe, new TreeSet<>(Set.of(EU)))));
    int id = create("users", HomeFixture.placed(new HomeRule.Pinned(EU)).withResidency(europe));
    directory.apply(new TableCommand.KeepDropped(USERS, id, HlcTimestamp.of(0, 0)));

    directory.apply(new TableCommand.DropDomain(europe));

    assertThat(directory.state.tables()).isEmpty();
  }

  private int create(String name, TableSpec.Placement placement) {
    directory.create(name, placement);
    TableSpec table = directory.table(name);
    directory.apply(
        new TableCommand.SetAttributes(table.name(), table.id(), TableAttributes.DEFAULT));
    return table.id();
  }
}
