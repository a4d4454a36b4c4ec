package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.cli.row.KeptUntil;
import dev.isochrone.cli.row.MomentText;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.RowCounts;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.HomeRuleText;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.config.TablePart;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone table list}. */
@Command(
    name = "list",
    description = {
      "Lists all tables with their locality, home regions and number of rows.",
      "Each region counts its own rows; ? means that it did not respond, or that a partition has no leader."
    },
    footer = "  isochrone table list")
final class ListCommand extends ClientCommand {
  @Option(
      names = "--dropped",
      description = "List the dropped tables that can be undropped instead.")
  private boolean listsDropped;

  @Option(
      names = "--all",
      description = "Also list the tables that hold SQL's indexes, sequences, views and types.")
  private boolean listsAll;

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    if (listsDropped) {
      output.print(
          new CommandOutput()
              .table(
                  "tables",
                  droppedColumns(new KeptUntil(client.schema().keptUntil())),
                  client.schema().droppedTables().stream().filter(this::isListed).toList()));
      return ExitCode.DONE;
    }
    RowCounts live = RowCounts.of(StatusResponses.requestIfPermitted(client));
    output.print(
        new CommandOutput()
            .table(
                "tables",
                columns(live),
                client.directory().tables().values().stream().filter(this::isListed).toList()));
    return ExitCode.DONE;
  }

  private boolean isListed(TableSpec table) {
    return !table.isHidden() && (listsAll || !table.attributes().links().isInternal());
  }

  private static TableColumns<TableSpec> droppedColumns(KeptUntil keptUntil) {
    return new TableColumns<TableSpec>()
        .add("TABLE", "table", table -> table.undropped().name().toString())
        .add("ID", "id", TableSpec::id)
        .add("DROPPED", "dropped_at", table -> MomentText.time(table.dropped().orElseThrow().at()))
        .text("KEPT UNTIL", keptUntil::text)
        .json("kept_until", keptUntil::time);
  }

  private static TableColumns<TableSpec> columns(RowCounts live) {
    return new TableColumns<TableSpec>()
        .add("TABLE", "table", table -> table.name().toString())
        .json("id", TableSpec::id)
        .add("LOCALITY", "locality", table -> OptionValues.format(table.placement().locality()))
        .add(
            "HOME", "home", table -> HomeRuleText.of(ColumnView.describe(table).placement().rule()))
        .json("partitioning", table -> OptionValues.format(table.placement().partitioning()))
        .add("POLICY", "policy", table -> table.placement().policy().map(OptionValues::format))
        .add("RESIDENCY", "residency", table -> TablePart.formatResidency(table.placement()))
        .json("copies", table -> table.placement().copies())
        .json("consistency", table -> table.placement().reads().label())
        .json("max_staleness_millis", TablePrinter::stalenessMaxMillis)
        .text("ROWS", table -> live.total(table))
        .text("BY HOME", table -> live.byHome(table))
        .json("live_rows", table -> live.counts(table));
  }
}
