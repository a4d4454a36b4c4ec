package dev.isochrone.cli.node;

import dev.isochrone.cli.command.ClusterOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code isochrone node remove}. */
@Command(
    name = "remove",
    description =
        "Removes a stopped node that stores nothing from the directory, so that the cluster stops"
            + " expecting it.",
    footer = "  isochrone node remove eu-west-a")
public final class RemoveCommand extends PrintingCommand {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NODE", description = "The node, which 'drain' or 'replace' emptied.")
  private String name = "";

  @Override
  protected ExitCode run() throws Exception {
    NodeId node = MoveRunner.node(name);
    try (IsochroneClient client = cluster.connect()) {
      client.moves().remove(node);
      output.print(new CommandOutput().add("removed", "removed", node));
      return ExitCode.DONE;
    }
  }
}
