package dev.isochrone.cli.access;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.wire.access.CallerInfo;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone whoami}. */
@Command(
    name = "whoami",
    description = "Shows whom the cluster takes you for, and your grants.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone whoami")
public final class WhoAmICommand implements Callable<Integer> {
  @Mixin private ConnectionOptions connection = new ConnectionOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    try (IsochroneClient client = connection.connect()) {
      CallerInfo caller = client.access().whoAmI();
      CommandOutput result =
          new CommandOutput()
              .add("principal", "principal", nonEmpty(caller.principal()))
              .add("groups", "groups", caller.groups())
              .add("region", "region", nonEmpty(caller.region()))
              .text(
                  "access control",
                  caller.isEnabled() ? "on" : "off: every caller may do everything")
              .json("enabled", caller.isEnabled())
              .json("grants", caller.grants());
      caller.grants().forEach(grant -> result.text("grant", grant));
      output.print(result);
      return ExitCode.DONE.number();
    }
  }

  private static Optional<String> nonEmpty(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }
}
