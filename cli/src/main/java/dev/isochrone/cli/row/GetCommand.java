package dev.isochrone.cli.row;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone get}. */
@Command(
    name = "get",
    description =
        "Reads a row, either strongly from its home region or from a nearby copy, and shows"
            + " how stale the result may be.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone get cities FR/2996944",
      "  isochrone get cities FR/2996944 --region ap-south --consistency eventual -o json",
      "  isochrone get cities FR/2996944 --region ap-south --max-staleness 2s",
      "  isochrone get cities FR/2996944 --as-of -10m",
      "  isochrone get cities FR/2996944 --region ap-south --session new"
    })
public final class GetCommand extends ClientCommand {
  @Mixin private RowParameters row = new RowParameters();

  @Mixin private LevelOption level = new LevelOption();
  @Mixin private SessionOption session = new SessionOption();

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    Optional<Session> openSession = session.open(client);
    Optional<ReadLevel> readLevel = level.readLevel(openSession);
    Table table = SessionOption.table(client, openSession, row.table());
    ReadAnswer answer =
        readLevel.isPresent() ? table.get(row.key(), readLevel.get()) : table.get(row.key());
    TableSpec spec = client.directory().table(table.name()).orElseThrow();
    ReadLevel used = readLevel.orElse(spec.placement().reads());
    RowPrinter.read(
        output, answer, new RowPrinter.ReadDetails(used, openSession), client.directory());
    return answer.isFound() ? ExitCode.DONE : ExitCode.NEGATIVE;
  }
}
