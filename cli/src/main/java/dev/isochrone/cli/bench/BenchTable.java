package dev.isochrone.cli.bench;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The region and tables of {@code isochrone bench --local-processes}. */
public final class BenchTable {
  public static final Region HOME = new Region("eu-west");
  public static final String NAME = "bench";

  static final String ACCOUNTS = "bench_accounts";
  static final String COUNTERS = "bench_counters";
  static final String COUNTER = "n";
  static final String SQL = "bench_sql";

  private BenchTable() {}

  /** Returns the table {@code bench(id)}, whose home is that region. */
  public static TableSpec table() {
    return new TableSpec(
        1,
        TableName.parse(NAME),
        List.of(new KeyColumn("id", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        List.of(),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(HOME), Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }

  /** Returns the transactional table {@code bench_accounts(region, id)}. */
  public static TableSpec accounts() {
    return new TableSpec(
            2,
            TableName.parse(ACCOUNTS),
            List.of(new KeyColumn("region", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
            /* partitionKeyColumns= */ 2,
            List.of(),
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_ROW,
                new HomeRule.ByRegionColumn("region"),
                Partitioning.HASH),
            TableSpec.Versions.FIRST)
        .with(TableAttributes.DEFAULT.transactional());
  }

  /** Returns the table {@code bench_counters(id)}, which takes patches. */
  public static TableSpec counters() {
    return multiMaster(
        3, COUNTERS, ConflictPolicy.MERGE, List.of(Column.merging(COUNTER, MergeType.COUNTER)));
  }

  /** Returns the transactional table {@code bench_sql(id)} with the column {@code n}. */
  public static TableSpec sql(Region home) {
    return new TableSpec(
            5,
            TableName.parse(SQL),
            List.of(new KeyColumn("id", KeyType.INT64)),
            /* partitionKeyColumns= */ 1,
            List.of(new Column(COUNTER, ValueType.INT64)),
            new TableSpec.Placement(
                TableLocality.REGIONAL_BY_TABLE, new HomeRule.Pinned(home), Partitioning.HASH),
            TableSpec.Versions.FIRST)
        .with(TableAttributes.DEFAULT.transactional());
  }

  /** Creates a table unless the cluster has one of its name. */
  static Table createIfMissing(IsochroneClient client, TableSpec table)
      throws RefusedException, InterruptedException {
    if (client.directory().table(table.name()).isEmpty()) {
      TableSpec created = client.schema().createTable(table);
      var _ = client.schema().awaitPropagation(copy -> copy.table(created.id()).isPresent());
    }
    return client.table(table.name().toString());
  }

  private static TableSpec multiMaster(
      int id, String name, ConflictPolicy policy, List<Column> columns) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("id", KeyType.STRING)),
        /* partitionKeyColumns= */ 1,
        columns,
        TableSpec.Placement.multiMaster(policy),
        TableSpec.Versions.FIRST);
  }

  /** Describes a cluster of three nodes in this region. */
  public static ClusterBuilder cluster(Path dir) {
    return ClusterBuilder.in(dir).region(HOME, 3);
  }

  /**
   * Creates the tables of all workloads, unless they exist. Unlike other new tables, they get
   * history only if their attributes say so.
   *
   * @param ofTable the attributes that the table {@code bench} has afterwards
   */
  public static void createAll(ClientConfig config, TableAttributes ofTable)
      throws RefusedException, InterruptedException {
    List<TableSpec> tables =
        List.of(
            table().with(ofTable),
            accounts(),
            counters(),
            multiMaster(4, "bench_lww", ConflictPolicy.LWW, List.of()),
            sql(HOME));
    try (IsochroneClient client = IsochroneClient.connect(config)) {
      for (TableSpec table : tables) {
        TableAttributes.Change attributes = TableAttributes.Change.to(table.attributes());
        Optional<TableSpec> existing = client.directory().table(table.name());
        if (existing.isEmpty()) {
          var _ = client.schema().createTable(table, attributes);
        } else if (!attributes.isMetBy(existing.get().attributes())) {
          var _ = client.schema().setAttributes(table.name(), attributes);
        }
      }
      var _ =
          client
              .schema()
              .awaitPropagation(
                  copy -> tables.stream().allMatch(table -> copy.table(table.name()).isPresent()));
    }
  }
}
