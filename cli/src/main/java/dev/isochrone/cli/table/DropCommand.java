package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.config.DurationText;
import java.io.Console;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table drop}. */
@Command(
    name = "drop",
    description = {
      "Drops a table and its rows in all regions.",
      "A table with history is kept for its window: 'isochrone table undrop' brings it back.",
      "Drop a table of SQL with DROP TABLE; --purge --id then frees its space."
    },
    footer = "  isochrone table drop cities --yes")
final class DropCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The table.")
  private String name = "";

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(names = "--purge", description = "Delete the rows at once. This cannot be undone.")
  private boolean isPurge;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "With --purge: a table that was dropped before; see 'isochrone table list --dropped'.")
  private @Nullable Integer id;

  @Override
  protected ExitCode run() throws Exception {
    if (id != null && !isPurge) {
      throw new InputException("--id names a table that is dropped already, so it needs --purge");
    }
    IsochroneClient client = connect();
    TableSpec table = id == null ? find(client) : UndropCommand.find(client, name, id);
    if (!yes) {
      confirm(table.undropped().name(), System.console());
    }
    if (isPurge) {
      client.schema().purgeTable(table);
    } else {
      client.schema().dropTable(table.name());
    }
    print(
        table.undropped(),
        SchemaPropagation.await(client, directory -> directory.wasDropped(table.id())));
    return ExitCode.DONE;
  }

  private TableSpec find(IsochroneClient client) throws RefusedException {
    TableName table = client.table(name).name();
    return client
        .directory()
        .table(table)
        .orElseThrow(); // client.table() has checked that it exists.
  }

  static void confirm(TableName table, @Nullable Console console) throws InputException {
    if (console == null) {
      throw new InputException(
          "this deletes all rows of " + table + "; without a terminal, confirm with --yes");
    }
    String typed =
        console.readLine(
            "This deletes all rows of %s in all regions. To confirm, type the table's name: ",
            table);
    if (!isConfirmed(table, typed)) {
      throw new InputException("the name does not match; nothing was deleted");
    }
  }

  /**
   * Returns whether the typed text is the table's name, with or without the namespace {@code
   * default}.
   */
  static boolean isConfirmed(TableName table, @Nullable String typed) {
    try {
      return typed != null && TableName.parse(typed.strip()).equals(table);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private void print(TableSpec table, SchemaPropagation schemaPropagation) {
    CommandOutput result =
        new CommandOutput()
            .text("dropped", table.name())
            .json("table", table.name())
            .json("id", table.id())
            .json("dropped", true);
    schemaPropagation.addTo(result);
    if (!isPurge && table.attributes().hasHistory()) {
      result.text(
          "to undo",
          "isochrone table undrop %s, within %s"
              .formatted(table.name(), DurationText.inLargestUnit(table.attributes().history())));
    }
    output.print(result);
  }
}
