package dev.isochrone.zone.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.partition.TwoRegions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeContextTest {
  @TempDir Path dir;

  @Test
  void fixed_globalTable_isRefusedUnlessClusterExists() throws Exception {
    ZoneNodeConfig config = ZoneNodeConfig.of(TwoRegions.SELF, TwoRegions.EU, dir);
    Directory directory = TwoRegions.directory(table(TableLocality.GLOBAL));

    assertThatThrownBy(() -> NodeContext.fixed(config, directory))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("default.prices", "locality global", "use regional-by-table");

    // A cluster of an earlier release has the table, and its node starts with this release.
    var _ = NodeContext.fixed(config, TwoRegions.directory(table(TableLocality.REGIONAL_BY_TABLE)));
    assertThat(NodeContext.fixed(config, directory).directory().get()).isEqualTo(directory);
  }

  private static TableSpec table(TableLocality locality) {
    return new TableSpec(
        1,
        TableName.parse("prices"),
        List.of(new KeyColumn("sku", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(locality, new HomeRule.Pinned(TwoRegions.EU), Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }
}
