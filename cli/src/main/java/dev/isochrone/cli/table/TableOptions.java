package dev.isochrone.cli.table;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.server.config.HomePart;
import dev.isochrone.server.config.TablePart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options that define a table on the command line. Rules that need a map of values are only
 * available in files.
 */
final class TableOptions {
  @Option(
      names = "--key",
      paramLabel = "COLUMN[:TYPE]",
      split = ",",
      description =
          "The key's columns, such as region,id:int64. Types: string (default), int64, bool,"
              + " bytes, uuid, timestamp or date.")
  private List<String> key = List.of();

  @Option(
      names = "--partition-key-columns",
      paramLabel = "N",
      description =
          "How many of the first key columns form the partition key, which determines where a"
              + " row is stored (default: all).")
  private @Nullable Integer partitionKeyColumns;

  @Option(
      names = "--columns",
      paramLabel = "COLUMN[:TYPE]",
      split = ",",
      description =
          "Declared columns, such as name,born:timestamp. Types: string (default), int64,"
              + " double, decimal, bool, bytes, uuid, timestamp, date, list or map. With --policy merge also counter, set, max[:TYPE] and min[:TYPE]. Without this option,"
              + " rows are arbitrary documents.")
  private List<String> columns = List.of();

  @Option(
      names = "--locality",
      paramLabel = "LOCALITY",
      description = {
        "Where rows are written (default: multi-master with --policy, regional-by-table with"
            + " --pinned, else regional-by-row).",
        "regional-by-row: each row has its own home region.",
        "regional-by-table: all rows have the same home region.",
        "multi-master: all regions accept writes."
      })
  private @Nullable TableLocality locality;

  @Option(names = "--pinned", paramLabel = "REGION", description = "The home region of all rows.")
  private @Nullable String pinned;

  @Option(
      names = "--by-region-column",
      paramLabel = "COLUMN",
      description = "The key column that contains a row's home region (default: region).")
  private @Nullable String byRegionColumn;

  @Option(
      names = "--by-hash",
      paramLabel = "REGION=WEIGHT",
      split = ",",
      description =
          "Select home regions by the hash of the partition key, with these weights, such as"
              + " eu-west=2,us-east=1.")
  private Map<String, Integer> byHash = Map.of();

  @Option(
      names = "--policy",
      paramLabel = "lww|vector|merge",
      description = {
        "How to resolve concurrent writes to a row of a multi-master table (default: lww).",
        "lww: the last write wins; the others are recorded as conflicts.",
        "vector: all versions are kept until a client merges them.",
        "merge: rows merge field by field, and take patches."
      })
  private @Nullable ConflictPolicy policy;

  @Option(
      names = "--residency",
      paramLabel = "DOMAIN|by-home[:DOMAINS]",
      description = {
        "The residency domain whose regions may store the rows (default: all regions).",
        "by-home: each row stays in the domain of its home. It uses all domains, or those in by-home:eu,us."
      })
  private @Nullable String residency;

  @Option(
      names = "--copies",
      paramLabel = "all|none|N",
      description =
          "How many regions store a copy of a row in addition to its home region, nearest"
              + " first (default: all).")
  private @Nullable String copies;

  @Option(
      names = "--partitioning",
      paramLabel = "hash|range",
      description =
          "How rows are distributed over the partitions of a region (default: hash). This"
              + " release does not support range.")
  private @Nullable Partitioning partitioning;

  @Option(
      names = {"-c", "--consistency"},
      paramLabel = "LEVEL",
      description =
          "Default consistency of reads: strong, leased, region-strong, eventual or"
              + " bounded-staleness (default: strong; region-strong for multi-master tables).")
  private @Nullable Consistency consistency;

  @Option(
      names = "--max-staleness",
      paramLabel = "DURATION",
      description = "For bounded-staleness: maximum age of the returned rows, such as 500ms or 5s.")
  private @Nullable String maxStaleness;

  @Mixin private FollowOptions follow = new FollowOptions();
  @Mixin private AttributeOptions attributes = new AttributeOptions();

  /** Returns whether no option was given. */
  boolean isEmpty() {
    return key.isEmpty()
        && columns.isEmpty()
        && byHash.isEmpty()
        && partitionKeyColumns == null
        && locality == null
        && pinned == null
        && byRegionColumn == null
        && policy == null
        && residency == null
        && copies == null
        && consistency == null
        && maxStaleness == null
        && partitioning == null
        && follow.toPart().isEmpty()
        && attributes.isEmpty();
  }

  /** Returns the table definition with the defaults that depend on other options. */
  TablePart toTablePart() throws InputException {
    if (key.isEmpty()) {
      throw new InputException(
          "--key is missing: give the key's columns, such as --key region,id:int64");
    }
    TableLocality effectiveLocality =
        locality == null ? Inputs.parse(() -> TablePart.defaultLocality(home(), policy)) : locality;
    return Inputs.parse(() ->
        new TablePart(
            null,
            keyParts(),
            partitionKeyColumns,
            columns.isEmpty() ? null : columnParts(),
            effectiveLocality,
            home(),
            partitioning == null ? Partitioning.HASH : partitioning,
            effectiveLocality == TableLocality.MULTI_MASTER && policy == null
                ? ConflictPolicy.LWW
                : policy,
            residency,
            copies,
            consistency == null && maxStaleness != null
                ? Consistency.BOUNDED_STALENESS
                : consistency,
            maxStaleness,
            follow.toPart().orElse(null),
            attributes.history,
            attributes.transactional,
            attributes.ttl));
  }

  /** Returns null to use the default home rule of the locality. */
  private @Nullable HomePart home() {
    return pinned == null && byRegionColumn == null && byHash.isEmpty()
        ? null
        : new HomePart(
            pinned,
            byRegionColumn,
            null,
            byHash.isEmpty() ? null : new TreeMap<>(byHash),
            null,
            null);
  }

  private List<TablePart.KeyPart> keyParts() throws InputException {
    List<TablePart.KeyPart> parts = new ArrayList<>();
    for (String text : key) {
      KeyColumn column = ColumnText.key("--key", text);
      parts.add(new TablePart.KeyPart(column.name(), column.type()));
    }
    return parts;
  }

  private List<TablePart.ColumnPart> columnParts() throws InputException {
    List<TablePart.ColumnPart> parts = new ArrayList<>();
    for (String text : columns) {
      parts.add(TablePart.ColumnPart.of(ColumnText.column("--columns", text)));
    }
    return parts;
  }
}
