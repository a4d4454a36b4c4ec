package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table undrop}. */
@Command(
    name = "undrop",
    description = "Brings a dropped table back, within its window of history.",
    footer = "  isochrone table undrop cities")
final class UndropCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The name that the table had.")
  private String name = "";

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Which table of this name (default: the last one that was dropped).")
  private @Nullable Integer id;

  @Option(
      names = "--waive-erasures",
      description = "Also if rows return that were erased after the drop. Needs the role admin.")
  private boolean waivesErasures;

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    TableSpec dropped = find(client, name, id);
    if (waivesErasures && dropped.attributes().ancestry().hasErasedRows()) {
      client.schema().waiveErasures(dropped);
    }
    List<String> notes = new ArrayList<>();
    TableSpec table = client.schema().undropTable(dropped, notes::add);
    CommandOutput result =
        new CommandOutput().add("undropped", "table", table.name()).json("id", table.id());
    SchemaPropagation.await(client, directory -> !directory.wasDropped(table.id())).addTo(result);
    notes.forEach(note -> result.text("note", note));
    output.print(result.json("notes", notes));
    return ExitCode.DONE;
  }

  /** The dropped table of this name: the one with the id, or else the last. */
  static TableSpec find(IsochroneClient client, String text, @Nullable Integer id)
      throws InputException, RefusedException {
    TableName name = Inputs.parse(() -> TableName.parse(text));
    return client.schema().droppedTables().stream()
        .filter(table -> table.undropped().name().equals(name) && (id == null || id == table.id()))
        .findFirst()
        .orElseThrow(
            () ->
                new InputException(
                    "no such table is kept; see 'isochrone table list --dropped', or restore "
                        + name
                        + " from a backup"));
  }
}
