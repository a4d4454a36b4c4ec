package dev.isochrone.cli.access;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.InputException;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.cli.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.access.PolicyListing;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;

/** The options and the run of the commands that list users or roles. */
final class HolderList {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  /**
   * Prints the names with their grants, and returns the exit code.
   *
   * @param member the name of the list in JSON
   */
  int print(String header, String member, Function<PolicyListing, List<String>> names)
      throws InputException, RefusedException {
    try (IsochroneClient client = connection.connect()) {
      PolicyListing policy = client.access().policy();
      TableColumns<String> columns =
          new TableColumns<String>()
              .add(header, "name", name -> name)
              .add(
                  "GRANTS",
                  "grants",
                  name -> policy.grantsOf(name).stream().map(Grant::rights).toList());
      output.print(new CommandOutput().table(member, columns, names.apply(policy)));
      return ExitCode.DONE.number();
    }
  }
}
