package dev.isochrone.cli.home;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.cli.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.home.MovedScope;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code isochrone home list}. */
@Command(
    name = "list",
    description =
        "Lists the rows whose home was moved. A key takes precedence over a value, and a value over a region. Keys appear as hashes.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone home list cities")
final class HomeListCommand implements Callable<Integer> {
  private static final TableColumns<MovedScope> COLUMNS =
      new TableColumns<MovedScope>()
          .add("TABLE", "table", MovedScope::table)
          .text("ROWS", MovedScope::scope)
          .json("scope", moved -> HomeCommand.toJson(moved.scope()))
          .add("HOME", "home", MovedScope::home)
          .add("EPOCH", "epoch", MovedScope::epoch)
          .add("FORMER HOMES", "former", MovedScope::former, former -> former.keySet())
          .add("REASON", "reason", moved -> moved.reason().text())
          .add("SINCE", "since", MovedScope::time, time -> time.map(HomeCommand::seconds))
          .json("taken_from", MovedScope::takenFrom);

  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "Only this table.")
  private String table = "";

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    try (IsochroneClient client = connection.connect()) {
      List<MovedScope> rows =
          table.isEmpty() ? client.homes().list() : client.homes().list(HomeCommand.table(table));
      output.print(
          rows.isEmpty()
              ? new CommandOutput().json("homes", rows).line("no home was moved")
              : new CommandOutput().table("homes", COLUMNS, rows));
    }
    return ExitCode.DONE.number();
  }
}
