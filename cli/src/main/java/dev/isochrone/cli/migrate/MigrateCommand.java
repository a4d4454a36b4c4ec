package dev.isochrone.cli.migrate;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.sql.SqlPortCommand;
import dev.isochrone.hlc.Ticker;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone migrate}. */
@Command(
    name = "migrate",
    description = {
      "Moves a PostgreSQL database to Isochrone while its application runs.",
      "It copies schema and rows, and follows the changes until you stop it. Run it again to resume."
    },
    footer = {
      "  isochrone migrate --from postgresql://shop@old.example/shop --database shop --check",
      "  isochrone migrate --from postgresql://shop@old.example/shop --database shop --cut-over"
    })
public final class MigrateCommand extends SqlPortCommand {
  private static final class Action {
    @Option(names = "--check", description = "Only list what is not supported or would differ.")
    boolean isCheck;

    @Option(
        names = "--cut-over",
        description =
            "Catch up, compare all rows, make the source refuse writes, set the sequences, and end.")
    boolean isCutOver;

    @Option(
        names = "--abandon",
        description = "Remove the migration's slot, publication and triggers from the source.")
    boolean isAbandon;
  }

  @Option(
      names = "--from",
      required = true,
      paramLabel = "URL",
      description =
          "The source, as postgresql://USER@HOST/DATABASE. Put its password in PGPASSWORD or ~/.pgpass.")
  private String from = "";

  @Option(
      names = "--exclude-schema",
      paramLabel = "NAME",
      description =
          "Leave out a schema, such as that of a managed service. Repeat it for several, and in each run.")
  private List<String> leftOut = new ArrayList<>();

  @ArgGroup private Action action = new Action();

  @Override
  protected ExitCode run() throws InputException, IOException, InterruptedException {
    Migration migration =
        new Migration(
            new SourceUrl(from, System.getenv(), leftOut),
            () -> connect("isochrone migrate"),
            new Progress(this::print, Ticker.system()),
            goal());
    try {
      if (action.isCheck) {
        return migration.check() ? ExitCode.DONE : ExitCode.NEGATIVE;
      }
      return migration.run();
    } catch (SQLException e) {
      return fail(e);
    }
  }

  private Migration.Goal goal() {
    if (action.isAbandon) {
      return Migration.Goal.ABANDON;
    }
    return action.isCutOver ? Migration.Goal.CUT_OVER : Migration.Goal.FOLLOW;
  }

  private void print(CommandOutput line) {
    output.print(line);
    out().flush();
  }
}
