package dev.isochrone.cli.access;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.InputException;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.cli.OutputValue;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusedException;
import java.util.SortedSet;
import picocli.CommandLine.Mixin;

/** The options of commands that change the access policy, and the run that they share. */
final class ChangeOptions {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  /** Makes one change. */
  interface Changing {
    Access.Change apply(Access access) throws RefusedException;
  }

  /** Makes the change, waits for the nodes, and prints what was done. Returns the exit code. */
  int run(String label, Object subject, Changing changing)
      throws InputException, RefusedException, InterruptedException {
    try (IsochroneClient client = connection.connect()) {
      CommandOutput result = new CommandOutput().add(label, label, subject);
      ExitCode exit = awaitNodes(client, changing.apply(client.access()), result);
      output.print(result);
      return exit.number();
    }
  }

  /**
   * Unlike a new table, a revoked right is a danger until every node has it, so the exit code says
   * so.
   */
  static ExitCode awaitNodes(IsochroneClient client, Access.Change change, CommandOutput result)
      throws InterruptedException {
    SortedSet<NodeId> unconfirmed = client.access().awaitNodes(change);
    result
        .text(
            "in force",
            unconfirmed.isEmpty()
                ? "on all nodes"
                : "committed, but these nodes don't answer or still follow the old rules: "
                    + OutputValue.text(unconfirmed))
        .json("not_known_to", unconfirmed);
    return unconfirmed.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }
}
