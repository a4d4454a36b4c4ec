package dev.isochrone.cli.encryption;

import dev.isochrone.cli.ExitCode;
import dev.isochrone.client.Encryption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption retire}. */
@Command(
    name = "retire",
    description = {
      "Removes the old keys that no node's disk needs any more. All nodes of the region must answer."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {"  isochrone encryption retire"})
final class RetireCommand implements Callable<Integer> {
  @Mixin private EachRegion regions = new EachRegion();

  @Override
  public Integer call() throws Exception {
    var unused = regions.run(Encryption::retire);
    return ExitCode.DONE.number();
  }
}
