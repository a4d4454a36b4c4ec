package dev.isochrone.cli.encryption;

import dev.isochrone.cli.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption rotate}. */
@Command(
    name = "rotate",
    description = {
      "Gives each region a new key for all that it writes from now on. Requests go on meanwhile.",
      "The older keys stay, for what they have encrypted."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone encryption rotate",
      "  isochrone encryption rotate eu-west --without eu-west-b"
    })
final class RotateCommand implements Callable<Integer> {
  @Mixin private EachRegion regions = new EachRegion();
  @Mixin private WithoutOption without = new WithoutOption();

  @Override
  public Integer call() throws Exception {
    var unused = regions.run((encryption, region) -> encryption.rotate(region, without.nodes()));
    return ExitCode.DONE.number();
  }
}
