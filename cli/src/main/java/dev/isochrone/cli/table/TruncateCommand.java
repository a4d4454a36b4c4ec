package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table truncate}. */
@Command(
    name = "truncate",
    description = {
      "Deletes all rows of one or more tables at once, with their history.",
      "A table with history is kept with its rows: see 'isochrone table list --dropped'."
    },
    footer = "  isochrone table truncate orders order_lines --yes")
final class TruncateCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", arity = "1..*", description = "The tables.")
  private List<String> names = List.of();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  TruncateCommand() {
    super(/* timeoutSeconds= */ 20);
  }

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    List<TableName> tables = new ArrayList<>();
    for (String name : names) {
      TableName table = client.table(name).name();
      if (!yes) {
        DropCommand.confirm(table, System.console());
      }
      tables.add(table);
    }
    client.truncate(names.toArray(String[]::new));
    output.print(new CommandOutput().add("truncated", "tables", tables));
    return ExitCode.DONE;
  }
}
