package dev.isochrone.cli.row;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.Table;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import java.util.SortedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone history purge}. */
@Command(
    name = "purge",
    description = {
      "Deletes the former versions of a table's rows from all nodes.",
      "The present rows stay, and a new history begins."
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone history purge cities --yes")
final class PurgeHistoryCommand extends ClientCommand {
  @Parameters(paramLabel = "TABLE", description = "The table, such as cities or shop.orders.")
  private String table = "";

  @Option(names = "--yes", description = "Confirm it; this cannot be undone.")
  private boolean yes;

  @Override
  protected ExitCode run() throws Exception {
    if (!yes) {
      throw new InputException("this deletes the history of " + table + "; confirm with --yes");
    }
    Table rows = connect().table(table);
    SortedMap<NodeId, Refusal> failed = rows.purgeHistory();
    CommandOutput result =
        new CommandOutput()
            .add("table", "table", rows.name())
            .text("purged", failed.isEmpty() ? "on all nodes" : "not on all nodes; run it again")
            .json("not_purged", failed.keySet());
    failed.forEach((node, refusal) -> result.text(node.name(), refusal.message()));
    output.print(result);
    return failed.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }
}
