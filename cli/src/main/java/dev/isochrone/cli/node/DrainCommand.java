package dev.isochrone.cli.node;

import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.model.NodeId;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone node drain}. */
@Command(
    name = "drain",
    description = {
      "Moves everything that a running node stores to other nodes, and waits until its machine may"
          + " be stopped for good.",
      "Clients can read and write meanwhile. If the command ends early, the move goes on; repeat"
          + " the command to wait again."
    },
    footer = "  isochrone node drain eu-west-a --dry-run")
public final class DrainCommand extends Subcommand {
  @Mixin private MoveRunner runner = new MoveRunner();

  @Parameters(paramLabel = "NODE", description = "The node that shall store nothing.")
  private String node = "";

  @Option(
      names = "--cancel",
      description = "Let the node stay and store partitions again. Moves that have begun go on.")
  private boolean isCancelled;

  @Override
  public Integer call() throws Exception {
    NodeId leaving = MoveRunner.node(node);
    if (isCancelled) {
      return runner.keep(leaving);
    }
    String remove = "run 'isochrone node remove " + leaving + "'.";
    return runner.run(
        leaving,
        Optional.empty(),
        client ->
            new HistoryWait(client, leaving, err()).await()
                ? leaving + " stores nothing. Stop it for good, then " + remove
                : leaving + " has no partitions. Once it is stopped for good, " + remove);
  }
}
