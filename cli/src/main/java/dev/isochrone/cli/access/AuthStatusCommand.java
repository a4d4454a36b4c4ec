package dev.isochrone.cli.access;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.cli.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.access.Grant;
import dev.isochrone.wire.access.PolicyListing;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone auth status}. */
@Command(
    name = "status",
    description = "Shows whether access control is on, and all grants.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone auth status")
final class AuthStatusCommand implements Callable<Integer> {
  private static final TableColumns<Grant> GRANTS =
      new TableColumns<Grant>()
          .add("GRANT", "grant", Grant::rights)
          .add("TO", "holder", Grant::holder);

  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    try (IsochroneClient client = connection.connect()) {
      PolicyListing policy = client.access().policy();
      output.print(
          new CommandOutput()
              .text(
                  "access control",
                  policy.isEnabled() ? "on" : "off: every caller may do everything")
              .json("enabled", policy.isEnabled())
              .add("users", "users", policy.users())
              .add("roles", "roles", policy.roles())
              .line("")
              .table("grants", GRANTS, policy.grants()));
      return ExitCode.DONE.number();
    }
  }
}
