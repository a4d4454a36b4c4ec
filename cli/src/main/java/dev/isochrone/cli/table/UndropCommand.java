package dev.isochrone.cli.table;

import com.google.common.primitives.Booleans;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.row.MomentText;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Schema.UndropOption;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table undrop}. */
@Command(
    name = "undrop",
    description =
        "Brings back a dropped table, a dropped column or truncated rows, within the window of history.",
    footer = {
      "  isochrone table undrop cities",
      "  isochrone table undrop users --column email",
      "  isochrone table undrop users --as-of 2030-01-31T12:00:00Z --cascade"
    })
final class UndropCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The name that the table has, or had at its drop.")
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

  @Option(
      names = "--column",
      paramLabel = "COLUMN",
      description = "Bring back this dropped column, with its values.")
  private @Nullable String column;

  @Option(
      names = "--as-of",
      paramLabel = "TIME",
      description = "Bring back the rows that the table had at this time.")
  private @Nullable String asOf;

  @Option(
      names = "--cascade",
      description = "With --as-of: also in the tables that refer to this one.")
  private boolean isCascade;

  @Option(
      names = "--skip-conflicts",
      description = "With --as-of: leave out rows whose keys or unique values other rows have now.")
  private boolean skipsConflicts;

  @Override
  protected ExitCode run() throws Exception {
    if (Booleans.countTrue(column != null, asOf != null, id != null || waivesErasures) > 1) {
      throw new InputException(
          "undrop either a column (--column), rows (--as-of) or a table (--id, --waive-erasures)");
    } else if (asOf == null && (isCascade || skipsConflicts)) {
      throw new InputException("--cascade and --skip-conflicts need --as-of");
    }
    TableName table = Inputs.parse(() -> TableName.parse(name));
    if (column != null) {
      print(
          new CommandOutput().add("undropped", "column", column).add("in", "table", table),
          connect().schema().undropColumn(table, column));
    } else if (asOf != null) {
      undropRows(table, asOf);
    } else {
      undropTable();
    }
    return ExitCode.DONE;
  }

  private void undropRows(TableName table, String time) throws Exception {
    if (time.startsWith("-")) {
      throw new InputException(
          "--as-of: write a time such as 2030-01-31T12:00:00Z, because an age would mean another moment when you repeat the command");
    }
    HlcTimestamp moment =
        Inputs.parse("--as-of: ", () -> MomentText.parse(time, PhysicalClock.system()));
    Set<UndropOption> options = EnumSet.noneOf(UndropOption.class);
    if (isCascade) {
      options.add(UndropOption.CASCADE);
    }
    if (skipsConflicts) {
      options.add(UndropOption.SKIP_CONFLICTS);
    }
    print(
        new CommandOutput()
            .add("undropped rows of", "table", table)
            .add("as of", "as_of", moment.toString()),
        connect().schema().undropRows(table, moment, options));
  }

  private void undropTable() throws Exception {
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
    print(result, notes);
  }

  private void print(CommandOutput result, List<String> notes) {
    notes.forEach(note -> result.text("note", note));
    output.print(result.json("notes", notes));
  }

  /** The dropped table of this name: the one with the id, or else the last. */
  static TableSpec find(IsochroneClient client, String text, @Nullable Integer id)
      throws InputException, RefusedException {
    TableName name = Inputs.parse(() -> TableName.parse(text));
    return client.schema().droppedTables().stream()
        .filter(table -> table.undropped().name().equals(name) && (id == null || id == table.id()))
        .findFirst()
        .orElseThrow(() ->
            new InputException(
                "no such table is kept; see 'isochrone table list --dropped', or restore "
                    + name
                    + " from a backup"));
  }
}
