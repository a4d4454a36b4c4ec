package dev.isochrone.cli.table;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.TablePart;
import dev.isochrone.server.config.YamlFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A table definition that the user has requested, before it is compared with the cluster.
 *
 * @param part the definition as a YAML file or the command's options give it
 * @param source prefix of error messages that names the file; empty for the command line
 */
record TableRequest(TableName name, TablePart part, String source) {
  /** Reads all tables of a file, in its order. */
  static List<TableRequest> read(Path file) throws ConfigException, InputException {
    List<TableRequest> all = new ArrayList<>();
    for (Map.Entry<String, TablePart> table : YamlFile.readEach(file, TablePart.class).entrySet()) {
      all.add(new TableRequest(name(table.getKey()), table.getValue().withoutId(), file + ": "));
    }
    if (all.isEmpty()) {
      throw new InputException(file + ": the file contains no table");
    }
    return all;
  }

  /** Parses the name of a table. */
  static TableName name(String text) throws InputException {
    try {
      return TableName.parse(text);
    } catch (IllegalArgumentException e) {
      throw new InputException(
          text
              + ": not a valid table name; use a-z, 0-9 and _, begin with a letter, and optionally"
              + " add a namespace, such as shop.orders");
    }
  }

  /** Resolves the definition against the directory. The id in it is ignored. */
  TableSpec spec(Directory directory) throws InputException {
    requireRegionColumn();
    if (part.partitioning() != Partitioning.HASH) {
      throw new InputException(
          source
              + name
              + " uses range partitioning, which this release does not support; use hash");
    }
    return Inputs.parse(source, () -> part.spec(name, directory));
  }

  /**
   * Without a home rule, the key column {@code region} names a row's home region, so the partition
   * key must contain it.
   */
  private void requireRegionColumn() throws InputException {
    int partitionKey =
        part.partitionKeyColumns() == null ? part.key().size() : part.partitionKeyColumns();
    boolean named =
        part.key().stream()
            .limit(Math.max(0, partitionKey))
            .anyMatch(column ->
                column.name().equals(HomeRule.REGION_COLUMN) && column.type() == KeyType.STRING);
    if (part.locality() == TableLocality.REGIONAL_BY_ROW && part.home() == null && !named) {
      throw new InputException(
          source
              + name
              + " has no home rule, so the partition key must contain a string column 'region' that"
              + " names each row's home region; the key is ("
              + part.key().stream()
                  .map(column -> column.name() + ":" + OptionValues.format(column.type()))
                  .collect(Collectors.joining(", "))
              + "). Add the column, as in --key region,id; or choose a home rule with --pinned"
              + " REGION, --by-region-column COLUMN or 'home:' in a file; or accept writes in all"
              + " regions with --locality multi-master");
    }
  }

  /**
   * Returns the properties in which a stored table differs from this request.
   *
   * @param requested the request as {@code spec} has resolved it
   */
  List<String> unmetBy(TableSpec stored, TableSpec requested) {
    // The request may name the columns as they are stored, or as SQL shows them.
    TableSpec table =
        differences(stored, requested).isEmpty() ? stored : ColumnView.describe(stored);
    List<String> differences = new ArrayList<>(differences(table, requested));
    if (!part.attributes().isMetBy(table.attributes())) {
      differences.add("history, ttl or transactional");
    }
    return differences;
  }

  /** Returns the properties in which two definitions of a table differ. */
  static List<String> differences(TableSpec table, TableSpec requested) {
    List<String> differences = new ArrayList<>();
    addIfDifferent(differences, "key", table.key(), requested.key());
    addIfDifferent(
        differences,
        "partition-key-columns",
        table.partitionKeyColumns(),
        requested.partitionKeyColumns());
    addIfDifferent(differences, "columns", table.columns(), requested.columns());
    TableSpec.Placement placement = table.placement();
    TableSpec.Placement other = requested.placement();
    addIfDifferent(differences, "locality", placement.locality(), other.locality());
    addIfDifferent(differences, "home", placement.rule(), other.rule());
    addIfDifferent(differences, "partitioning", placement.partitioning(), other.partitioning());
    addIfDifferent(differences, "policy", placement.policy(), other.policy());
    addIfDifferent(
        differences,
        "residency",
        TablePart.formatResidency(placement),
        TablePart.formatResidency(other));
    addIfDifferent(differences, "copies", placement.copies(), other.copies());
    addIfDifferent(differences, "consistency", placement.reads(), other.reads());
    addIfDifferent(differences, "follow-users", placement.followUsers(), other.followUsers());
    return differences;
  }

  private static void addIfDifferent(
      List<String> found, String property, Object first, Object second) {
    if (!Objects.equals(first, second)) {
      found.add(property);
    }
  }
}
