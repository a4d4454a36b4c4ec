package dev.isochrone.cli.region;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.Failovers;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone region failback}. */
@Command(
    name = "failback",
    description = {
      "Moves rows back to the region that was their home before a failover. No write is lost.",
      "The region must be running, and must have sent the writes that the failover left behind."
    },
    footer = "  isochrone region failback us-east --dry-run")
final class FailbackCommand extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region that gets its rows back.")
  private String name = "";

  @Option(names = "--dry-run", description = "Only show the tables whose rows would move back.")
  private boolean isDryRun;

  @Override
  protected ExitCode run() throws Exception {
    Region region = Inputs.region("", name);
    Failovers failovers = connect().failovers();
    List<TableName> tables =
        isDryRun ? failovers.previewFailBack(region) : failovers.failBack(region);
    CommandOutput result =
        new CommandOutput()
            .add("region", "region", region)
            .json("tables", tables)
            .json("failed_back", !isDryRun)
            .text(
                isDryRun ? "would get back" : "got back",
                tables.isEmpty()
                    ? "nothing; the region has no failed-over rows"
                    : tables.stream().map(output::labelOf).distinct().toList());
    output.print(isDryRun ? result.text("dry run", "nothing has changed") : result);
    return ExitCode.DONE;
  }
}
