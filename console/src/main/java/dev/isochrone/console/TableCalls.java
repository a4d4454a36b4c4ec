package dev.isochrone.console;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.RowCounts;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRuleText;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.wire.traffic.Rate;
import dev.isochrone.wire.traffic.RegionTraffic;
import dev.isochrone.zone.sql.grpc.NodeSql;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Answers the calls of the console's pages about tables. The records are the answers. Each {@link
 * Visit} is one call, whose client has the caller's rights, so an answer has only the tables that
 * the caller may see.
 */
final class TableCalls {
  private static final int HOT_KEYS_MAX = 20;

  record Summary(
      TableName name,
      String label,
      String home,
      Set<DomainName> domains,
      Optional<ConflictPolicy> policy) {
    static Summary of(TableSpec table) {
      TableSpec.Placement placement = ColumnView.describe(table).placement();
      return new Summary(
          table.name(),
          table.label(),
          HomeRuleText.of(placement.rule()),
          placement.domains(),
          placement.policy());
    }
  }

  record Definition(
      Summary summary,
      String key,
      String copies,
      Duration history,
      boolean isTransactional,
      List<ColumnLine> columns,
      List<IndexLine> indexes) {}

  record ColumnLine(String name, String type, boolean isKey, boolean isRequired) {}

  record IndexLine(String name, List<String> columns, boolean isUnique, boolean isValid) {}

  /**
   * The rows of a table, counted for the region that wrote them last.
   *
   * @param unknown the homes that have not answered, or have a partition without a leader
   */
  record Count(Map<Region, Long> rows, List<Region> unknown) {}

  record HotKey(String key, Region region, Rate rate) {}

  /**
   * @param missing the nodes whose requests are not included
   */
  record HotKeys(List<HotKey> keys, List<NodeId> missing) {}

  private TableCalls() {}

  /** Leaves out the tables that hold indexes, sequences, views and types. */
  static List<Summary> list(Visit visit) throws RefusedException {
    return visit
        .client()
        .directory()
        .sqlTables()
        .inUse()
        .filter(table -> table.attributes().links().kind() == Links.Kind.TABLE)
        .map(Summary::of)
        .toList();
  }

  static Map<TableName, Count> counts(Visit visit) throws RefusedException {
    Set<String> names = new HashSet<>();
    visit.arguments().path("tables").forEach(name -> names.add(name.asText()));
    Directory directory = visit.client().directory();
    List<TableSpec> tables =
        directory.tables().values().stream()
            .filter(table -> names.contains(table.name().toString()))
            .toList();
    RowCounts live = RowCounts.of(visit.status(tables));
    return tables.stream()
        .collect(
            Collectors.toMap(
                TableSpec::name, table -> new Count(live.counts(table), live.unknownHomes(table))));
  }

  static Definition describe(Visit visit) throws RefusedException {
    TableSpec spec = visit.spec();
    Optional<Table> table =
        NodeSql.of(visit.node()).connections().schema(visit.caller()).table(spec.name());
    return new Definition(
        Summary.of(spec),
        ColumnView.describe(spec).key().stream()
            .map(KeyColumn::name)
            .collect(Collectors.joining("/")),
        spec.placement().copies().toString(),
        spec.attributes().history(),
        spec.attributes().isTransactional(),
        table.map(TableCalls::columns).orElse(List.of()),
        table.stream()
            .flatMap(found -> found.indexes().stream())
            .filter(index -> !index.isKey())
            .map(TableCalls::describe)
            .toList());
  }

  /**
   * The busiest keys of a table. It leaves out the homes whose rows residency keeps from this
   * node's region.
   */
  static HotKeys hotKeys(Visit visit) throws RefusedException {
    TableSpec table = visit.spec();
    Region own = visit.node().region();
    visit.requireResident(table, own);
    IsochroneClient client = visit.monitor();
    List<HotKey> keys = new ArrayList<>();
    List<NodeId> missing = new ArrayList<>();
    for (RegionTraffic region : client.traffic().hot(Optional.of(table.name()), Optional.empty())) {
      if (client.directory().mayHold(table, region.region(), own)) {
        region.rows().forEach(row -> keys.add(new HotKey(row.key(), region.region(), row.rate())));
        missing.addAll(region.missing().keySet());
      }
    }
    keys.sort(Comparator.comparingDouble(key -> -key.rate().total()));
    return new HotKeys(keys.stream().limit(HOT_KEYS_MAX).toList(), missing);
  }

  private static List<ColumnLine> columns(Table table) {
    return table.columns().stream()
        .map(column ->
            new ColumnLine(
                column.name(),
                column.type().displayName(),
                table.spec().key().stream().anyMatch(key -> key.name().equals(column.field())),
                column.isNotNull()))
        .toList();
  }

  private static IndexLine describe(Index index) {
    Table table = index.table();
    return new IndexLine(
        index.name(),
        index.shape().keys().stream()
            .map(key ->
                key.expression()
                    .orElseGet(() -> table.columns().get(table.position(key.column())).name()))
            .toList(),
        index.isUnique(),
        index.isValid());
  }
}
