package dev.isochrone.cli.encryption;

import dev.isochrone.cli.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption rotate}. */
@Command(
    name = "rotate",
    description = {
      "Gives each region a new key for all that it writes from now on. Requests go on meanwhile.",
      "The older keys stay, for what they have encrypted."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone encryption rotate",
      "  isochrone encryption rotate eu-west --without eu-west-b"
    })
final class RotateCommand extends RegionKeysCommand {
  @Mixin private WithoutOption without = new WithoutOption();

  @Override
  protected ExitCode run() throws Exception {
    var _ = callRegions((encryption, region) -> encryption.rotate(region, without.nodes()));
    return ExitCode.DONE;
  }
}
