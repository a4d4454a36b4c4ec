package dev.isochrone.cli.access;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.RefusedException;
import java.util.SortedSet;

/** A command that changes the access policy. */
abstract class AccessChangeCommand extends ClientCommand {
  /** Makes one change. */
  interface Changing {
    Access.Change apply(Access access) throws RefusedException;
  }

  /** Makes the change, waits for the nodes, and prints what was done. */
  ExitCode change(String label, Object subject, Changing changing)
      throws InputException, RefusedException, InterruptedException {
    IsochroneClient client = connect();
    CommandOutput result = new CommandOutput().add(label, label, subject);
    ExitCode exit = awaitNodes(client, changing.apply(client.access()), result);
    output.print(result);
    return exit;
  }

  /**
   * Waits until the nodes have the change, and adds the result to the output. Returns {@code LATER}
   * if some node has not confirmed it: unlike a new table, a revoked right is a danger until every
   * node has it.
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
