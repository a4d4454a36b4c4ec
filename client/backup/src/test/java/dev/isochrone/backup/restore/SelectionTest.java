package dev.isochrone.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.GoldenBackups;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chooses and fits tables of a backup of 0.3.0, in which two tables have swapped their names. */
class SelectionTest {
  private static final Directory EMPTY = ModelCluster.directory(new TreeMap<>(), 0);
  private static final TableName USERS = TableName.parse("users");

  private Backup backup;
  private HlcTimestamp beforeSwap;

  @BeforeEach
  void unpack(@TempDir Path dir) throws IOException {
    backup = Backup.read(GoldenBackups.unpack("backup-sql-0.3.0.txt", dir));
    beforeSwap = backup.moments().span().lowerEndpoint();
  }

  @ParameterizedTest
  @ValueSource(strings = {"users", "users_old"})
  void of_nameAtTheMomentOrLastName_hasTheTableWithItsNeeds(String name) throws Exception {
    assertThat(select(TableName.parse(name), beforeSwap, EMPTY).parts())
        .extracting(part -> part.name().table())
        .containsExactlyInAnyOrder("users", "users_id_seq", "sql_index_users", "sql_type_state");
  }

  @Test
  void of_momentAroundTheSwap_isAListedHole() {
    var catalogs = backup.manifest().catalogs();
    HlcTimestamp between = catalogs.get(catalogs.size() - 1).unchangedUpTo().next();

    assertThat(backup.moments().contains(between)).isFalse();
    assertThatThrownBy(() -> select(USERS, between, EMPTY))
        .hasMessageContaining("restorable moments are");
  }

  @Test
  void fit_resumedAmidTheDefinitionsAfterTheOriginalWasDropped_keepsNamesAndIds() throws Exception {
    SortedMap<TableName, TableSpec> tables = new TreeMap<>(backup.newest().directory().tables());
    tables.values().removeIf(table -> table.id() >= 5);
    Directory withOriginal = ModelCluster.directory(tables, 5);
    Selection selection = select(USERS, beforeSwap, withOriginal);
    List<Selection.Part> first = fit(selection, withOriginal, List.of());
    assertThat(first)
        .extracting(part -> part.name().table())
        .containsExactly("users", "users_id_seq_2", "sql_index_users_2");

    tables.values().removeIf(table -> table.visibleName().table().equals("users_old"));
    List<RestoreMark> marks = new ArrayList<>();
    for (Selection.Part part : first) {
      int id = 10 + marks.size();
      TableAttributes stored =
          part.name().equals(USERS)
              ? part.attributes().withDefinition(Bytes.EMPTY)
              : part.attributes();
      tables.put(part.name(), part.table().spec().as(id, part.name(), LoadState.NONE).with(stored));
      marks.add(part.mark(beforeSwap).begun(id, 0));
    }
    Selection.Part users = fit(selection, ModelCluster.directory(tables, 20), marks).get(0);
    tables.put(USERS, users.table().spec().as(10, USERS, LoadState.NONE).with(users.attributes()));

    Schema schema = Targets.schemaOf(tables.values());
    SqlObject restored = schema.object(USERS).orElseThrow();
    assertThat(schema.dependencies().ownedBy(restored)).hasSize(2);
    assertThat(schema.dependencies().of(restored))
        .extracting(need -> need.target().name())
        .contains("state", "users_id_seq_2");
  }

  private Selection select(TableName name, HlcTimestamp moment, Directory cluster)
      throws IOException {
    var order =
        new RestoreOrder(
            Optional.of(moment),
            Map.of(name, name),
            new RegionMap(Map.of()),
            Set.of(),
            Set.of(),
            Set.of());
    return Selection.of(List.of(backup), order, cluster, List.of());
  }

  private static List<Selection.Part> fit(
      Selection selection, Directory cluster, List<RestoreMark> marks) throws IOException {
    return new Targets(selection.schema(), selection.wanted(), cluster, marks)
        .fit(selection.parts(), note -> {});
  }
}
