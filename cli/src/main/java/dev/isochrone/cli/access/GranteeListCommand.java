package dev.isochrone.cli.access;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.access.PolicyListing;
import java.util.List;
import java.util.function.Function;

/** A command that lists users or roles. */
abstract class GranteeListCommand extends ClientCommand {
  /**
   * Prints users or roles with their grants.
   *
   * @param header the heading of the column of names
   * @param member the name of the list in JSON
   * @param names picks the users or the roles from the cluster's access policy
   */
  ExitCode list(String header, String member, Function<PolicyListing, List<String>> names)
      throws InputException, RefusedException {
    PolicyListing policy = connect().access().policy();
    TableColumns<String> columns =
        new TableColumns<String>()
            .add(header, "name", name -> name)
            .add(
                "GRANTS",
                "grants",
                name -> policy.grantsOf(name).stream().map(Grant::rights).toList());
    output.print(new CommandOutput().table(member, columns, names.apply(policy)));
    return ExitCode.DONE;
  }
}
