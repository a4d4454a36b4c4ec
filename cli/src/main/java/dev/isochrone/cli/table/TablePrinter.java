package dev.isochrone.cli.table;

import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.diagnosis.RowCounts;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.HomeRuleText;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.server.config.DurationText;
import dev.isochrone.server.config.TablePart;
import dev.isochrone.server.config.YamlFile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Prints a table definition. */
final class TablePrinter {
  private static final TableColumns<KeyColumn> KEY =
      new TableColumns<KeyColumn>()
          .json("name", KeyColumn::name)
          .json("type", column -> OptionValues.format(column.type()));

  private static final TableColumns<Column> COLUMNS =
      new TableColumns<Column>()
          .json("name", Column::name)
          .json("type", column -> OptionValues.format(column.type()))
          .json("merge", column -> column.merge().map(OptionValues::format));

  private TablePrinter() {}

  /** Formats the table as a YAML file for {@code isochrone table create -f}. */
  static String yaml(TableSpec table) {
    return YamlFile.text(Map.of(table.name().toString(), TablePart.of(table).withoutId()));
  }

  /** Formats the table and its number of rows as text and JSON. */
  static CommandOutput output(Directory directory, TableSpec table, RowCounts live) {
    TableSpec.Placement placement = table.placement();
    Optional<String> policy = placement.policy().map(OptionValues::format);
    CommandOutput output =
        new CommandOutput()
            .add("table", "table", table.name())
            .add("id", "id", table.id())
            .text("key", key(table.key()))
            .json("key", KEY.toJson(table.key()))
            .text("partition key", key(table.partitionKey()))
            .json("partition_key_columns", table.partitionKeyColumns())
            .text("columns", columns(table))
            .json("columns", COLUMNS.toJson(table.columns()))
            .add("locality", "locality", OptionValues.format(placement.locality()))
            .add("home", "home", HomeRuleText.of(placement.rule()));
    policy.ifPresent(name -> output.text("policy", name));
    output
        .add("partitioning", "partitioning", OptionValues.format(placement.partitioning()))
        .json("policy", policy);
    if (!placement.domains().isEmpty()) {
      output.text(
          "residency",
          (placement.isResidentByHome() ? "by home; " : "")
              + placement.domains().stream()
                  .map(domain -> domain(domain, directory))
                  .collect(Collectors.joining("; ")));
    }
    output
        .json("residency", TablePart.formatResidency(placement))
        .add("copies", "copies", placement.copies())
        .text("consistency", reads(placement.reads()))
        .json("consistency", placement.reads().label())
        .json("max_staleness_millis", stalenessMaxMillis(table));
    addAttributes(output, table.attributes());
    if (!placement.followUsers().equals(FollowUsers.OFF)) {
      addFollowUsers(output, placement.followUsers());
    }
    return output
        .text("rows", live.total(table) + ": " + live.byHome(table))
        .json("live_rows", live.counts(table));
  }

  static void addAttributes(CommandOutput output, TableAttributes attributes) {
    output
        .text("history", TablePart.formatHistory(attributes.history()))
        .json("history_millis", attributes.history().toMillis())
        .text("transactional", attributes.isTransactional() ? "yes" : "no")
        .json("transactional", attributes.isTransactional())
        .text("ttl", TablePart.formatTtl(attributes.ttl()))
        .json("ttl_millis", attributes.ttl().length().toMillis())
        .json("ttl_column", attributes.ttl().column());
    if (attributes.survivesRegion()) {
      output.add("survive", "survive", "region");
    }
  }

  /** Adds whether and when rows follow their users. */
  static void addFollowUsers(CommandOutput output, FollowUsers settings) {
    CommandOutput json =
        new CommandOutput()
            .json("mode", OptionValues.format(settings.mode()))
            .json("by", OptionValues.format(settings.unit()))
            .json("period_millis", settings.period().toMillis())
            .json("majority", settings.majorityPercent())
            .json("writes", settings.writesMin())
            .json("cool_down_millis", settings.coolDown().toMillis())
            .json("moves_per_hour", settings.movesPerHourMax());
    output
        .text(
            "follow users",
            "%s, by %s: %s %% of the writes and at least %s for %s; cool-down %s; %s moves per hour"
                .formatted(
                    OptionValues.format(settings.mode()),
                    OptionValues.format(settings.unit()),
                    settings.majorityPercent(),
                    settings.writesMin(),
                    DurationText.of(settings.period()),
                    DurationText.of(settings.coolDown()),
                    settings.movesPerHourMax()))
        .json("follow_users", json.toJson());
  }

  /** Returns the maximum staleness of reads by default; empty without a limit. */
  static Optional<Long> stalenessMaxMillis(TableSpec table) {
    return table.placement().reads().stalenessMax().map(Duration::toMillis);
  }

  private static String reads(ReadLevel level) {
    return level.label()
        + level.stalenessMax().map(age -> ", up to " + DurationText.of(age) + " old").orElse("")
        + ", unless a read requests another";
  }

  /** Formats the declared columns. */
  static String columns(TableSpec table) {
    return table.columns().isEmpty()
        ? "any document"
        : OutputValue.text(
            table.columns().stream()
                .map(column ->
                    column.name()
                        + " "
                        + OptionValues.format(column.type())
                        + column.merge().map(merge -> " (" + merge + ")").orElse(""))
                .toList());
  }

  private static String key(List<KeyColumn> columns) {
    return OutputValue.text(
        columns.stream()
            .map(column -> column.name() + " " + OptionValues.format(column.type()))
            .toList());
  }

  private static String domain(DomainName name, Directory directory) {
    ResidencyDomain domain = directory.domains().get(name);
    return name + (domain == null ? "" : ": " + OutputValue.text(domain.regions()));
  }
}
