package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ConnectionOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.diagnosis.RowCounts;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableSpec;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table describe}. */
@Command(
    name = "describe",
    description = "Shows the definition of a table and its number of rows.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone table describe cities",
      "  isochrone table describe cities -o yaml > cities.yaml"
    })
final class DescribeCommand extends Subcommand {
  /** The output format. */
  enum Form {
    TABLE,
    YAML,
    JSON
  }

  @Parameters(paramLabel = "NAME", description = "The table.")
  private String name = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|yaml|json",
      defaultValue = "table",
      description =
          "Output format: a table, YAML for 'isochrone table create -f', or JSON for programs"
              + " (default: ${DEFAULT-VALUE}).")
  private Form form = Form.TABLE;

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Override
  public Integer call() throws Exception {
    PrintWriter out = out();
    try (IsochroneClient client = connection.connect()) {
      Table named = client.table(name);
      TableSpec table =
          client
              .directory()
              .table(named.name())
              .map(ColumnView::describe)
              .orElseThrow(); // client.table() has checked that it exists.
      switch (form) {
        case YAML -> out.print(TablePrinter.yaml(table));
        case JSON -> out.println(DocumentJson.text(output(client, table).toJson()));
        case TABLE -> output(client, table).toText().forEach(out::println);
      }
      out.flush();
    }
    return ExitCode.DONE.number();
  }

  private static CommandOutput output(IsochroneClient client, TableSpec table) {
    StatusResponses responses = StatusResponses.requestIfPermitted(client);
    return TablePrinter.output(client.directory(), table, RowCounts.of(responses));
  }
}
