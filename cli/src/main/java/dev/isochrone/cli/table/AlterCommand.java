package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.config.FollowUsersPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table alter}. */
@Command(
    name = "alter",
    description = {
      "Adds columns to a table, sets its history or ttl, makes it transactional, or changes whether its rows follow their users.",
      "Existing rows don't have new columns. A column that already exists with the same type is"
          + " left unchanged, and so is every --follow option that is not given."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone table alter cities --add-column mayor:string",
      "  isochrone table alter cities --history 3d",
      "  isochrone table alter users --ttl 365d",
      "  isochrone table alter users --follow-users dry-run --follow-period 30m"
    })
final class AlterCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The table.")
  private String name = "";

  @Option(
      names = "--add-column",
      split = ",",
      paramLabel = "COLUMN[:TYPE]",
      description =
          "The new columns. Types: string (default), int64, double, decimal, bool, bytes,"
              + " uuid, timestamp, date, list or map; with the policy merge also counter, set, max[:TYPE] and min[:TYPE].")
  private List<String> added = List.of();

  @Mixin private FollowOptions follow = new FollowOptions();
  @Mixin private AttributeOptions attributes = new AttributeOptions();

  @Override
  protected ExitCode run() throws Exception {
    List<Column> columns = new ArrayList<>();
    for (String text : added) {
      columns.add(ColumnText.column("--add-column", text));
    }
    Optional<FollowUsersPart> following = follow.toPart();
    TableAttributes.Change change = attributes.toChange();
    if (columns.isEmpty() && following.isEmpty() && attributes.isEmpty()) {
      throw new InputException(
          "nothing to change: give --add-column, --history, --ttl, --transactional or --follow-users");
    }
    IsochroneClient client = connect();
    TableName table = client.table(name).name();
    TableSpec before =
        client.directory().table(table).orElseThrow(); // client.table() has checked that it exists.
    if (!columns.isEmpty() && before.columns().isEmpty()) {
      throw new InputException(
          table + " declares no columns, so it already accepts documents with any fields");
    }
    TableSpec after = before;
    for (Column column : columns) { // First, because the ttl may name one.
      after = client.schema().addColumn(table, column);
    }
    if (!attributes.isEmpty()) {
      after = client.schema().setAttributes(table, change);
    }
    if (following.isPresent()) {
      FollowUsers settings =
          Inputs.parse(() -> following.get().applyTo(before.placement().followUsers()));
      after = client.schema().setFollowUsers(table, settings);
    }

    TableSpec tableSpec = after;
    TableAttributes.Change made =
        change.ttl().isPresent() ? change.with(after.attributes().ttl()) : change;
    print(
        ColumnView.describe(before),
        ColumnView.describe(after),
        SchemaPropagation.await(
            client,
            directory ->
                directory.wasDropped(tableSpec.id())
                    || directory
                        .table(tableSpec.id())
                        .filter(spec -> spec.columns().containsAll(columns))
                        .filter(spec -> made.isMetBy(spec.attributes()))
                        .filter(spec ->
                            following.isEmpty() || spec.placement().equals(tableSpec.placement()))
                        .isPresent()));
    return ExitCode.DONE;
  }

  private void print(TableSpec before, TableSpec after, SchemaPropagation schemaPropagation) {
    List<String> newColumns =
        after.columns().stream()
            .filter(column -> !before.columns().contains(column))
            .map(Column::name)
            .toList();
    CommandOutput result =
        new CommandOutput()
            .add("table", "table", after.name())
            .json("id", after.id())
            .json("added", newColumns);
    if (!added.isEmpty()) {
      result
          .text("added", newColumns.isEmpty() ? "none: the columns already exist" : newColumns)
          .text("columns", TablePrinter.columns(after));
    }
    if (!attributes.isEmpty()) {
      TablePrinter.addAttributes(result, after.attributes());
    }
    if (follow.toPart().isPresent()) {
      TablePrinter.addFollowUsers(result, after.placement().followUsers());
    }
    schemaPropagation.addTo(result);
    output.print(result);
  }
}
