package dev.isochrone.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.isochrone.backup.restore.ModelCluster;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.backup.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class InferredChangesTest {
  @Test
  void toHistory_olderTableIsUndroppedLoadedAndAltered_doubtsItsSuccessor() {
    Catalog previous =
        catalog(
            100,
            table(1, /* schemaVersion= */ 1).droppedAt(HlcTimestamp.of(50, 0)),
            table(2, /* schemaVersion= */ 2));
    Catalog next = catalog(200, table(3, /* schemaVersion= */ 2));

    SavedHistory history =
        new InferredChanges(previous, previous.at(), next, List.of()).toHistory();

    assertThat(history.doubts()).map(SavedHistory.Doubt::tableId).containsExactly(3);
  }

  private static Catalog catalog(long millis, TableSpec... tables) {
    var byName = new TreeMap<>(Maps.uniqueIndex(List.of(tables), TableSpec::name));
    return new Catalog(
        ModelCluster.directory(byName, 3),
        AccessPolicy.NONE,
        Subjects.NONE,
        HlcTimestamp.of(millis, 0),
        millis);
  }

  private static TableSpec table(int id, int schemaVersion) {
    return new TableSpec(
        id,
        TableName.parse("a"),
        List.of(new KeyColumn("id", KeyType.INT64)),
        1,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE,
            new HomeRule.Pinned(new Region("eu-west")),
            Partitioning.HASH),
        new TableSpec.Versions(1, schemaVersion, 1),
        TableAttributes.DEFAULT.withDefinition(Bytes.wrap(new byte[] {1})),
        new LoadState(1, HlcTimestamp.MIN, Optional.empty()),
        Optional.empty());
  }
}
