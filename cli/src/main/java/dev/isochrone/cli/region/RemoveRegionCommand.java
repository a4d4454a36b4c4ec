package dev.isochrone.cli.region;

import dev.isochrone.cli.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone region remove}. */
@Command(
    name = "remove",
    description = {
      "Removes a running region, and gives its rows new homes.",
      "No write is lost. Writes of its rows pause until all other regions have its last changes. This cannot be undone. Running it again waits for the same removal."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {
      "  isochrone region remove ap-south --dry-run",
      "  isochrone region remove ap-south --to eu-west --yes"
    })
final class RemoveRegionCommand implements Callable<Integer> {
  @Mixin private RemovalRunner removal = new RemovalRunner();

  @Override
  public Integer call() throws Exception {
    removal.run(/* isLost= */ false);
    return ExitCode.DONE.number();
  }
}
