package dev.isochrone.cli.upgrade;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.Upgrades.UnreadyServer;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone upgrade finalize}. */
@Command(
    name = "finalize",
    description = {
      "Lets the servers write the formats of the new release, which some of its features need. From"
          + " then on, the previous release can't be started again.",
      "First checks that all servers run the new release. Exit code 3: some don't, and nothing"
          + " changes."
    },
    footer = {
      "  isochrone upgrade finalize --dry-run",
      "  isochrone upgrade finalize --without eu-west-b"
    })
final class FinalizeCommand extends ClientCommand {
  private static final TableColumns<UnreadyServer> UNREADY =
      new TableColumns<UnreadyServer>()
          .add("SERVER", "server", UnreadyServer::name)
          .add("REGION", "region", UnreadyServer::region)
          .add("STATE", "state", UnreadyServer::reason);

  @Option(names = "--dry-run", description = "Only show which servers are not ready.")
  private boolean isDryRun;

  @Option(
      names = "--without",
      split = ",",
      paramLabel = "SERVER",
      description = {
        "Lost servers that need not answer: ids of nodes, or host:port of controllers.",
        "They must never run the previous release again."
      })
  private List<String> without = List.of();

  @Override
  protected ExitCode run() throws Exception {
    List<UnreadyServer> unready = connect().upgrades().finalizeUpgrade(without, isDryRun);
    CommandOutput result = new CommandOutput();
    if (!unready.isEmpty()) {
      result
          .table("unready", UNREADY, unready)
          .line("")
          .text(
              "next",
              "upgrade these servers, or try again if they have just started; if one is lost for"
                  + " good, add --without SERVER");
    } else {
      result
          .json("unready", List.of())
          .text(
              isDryRun ? "ready" : "finalized",
              isDryRun
                  ? "all servers can read the new formats"
                  : "the previous release can't be started again");
    }
    output.print(result.json("finalized", unready.isEmpty() && !isDryRun));
    return unready.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }
}
