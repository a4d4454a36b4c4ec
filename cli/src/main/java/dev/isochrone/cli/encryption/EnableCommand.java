package dev.isochrone.cli.encryption;

import dev.isochrone.cli.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption enable}. */
@Command(
    name = "enable",
    description = {
      "Creates a key for each region, with which its nodes encrypt all that they write from now on.",
      "Requests go on meanwhile. What is on the disks stays as it is. A region that joins later needs this command, too."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone encryption enable --key file:/etc/isochrone/wrapping.key",
      "  isochrone encryption enable eu-west --key vault:transit/eu-west"
    })
final class EnableCommand extends RegionKeysCommand {
  @Mixin private KeyOption key = new KeyOption();
  @Mixin private WithoutOption without = new WithoutOption();

  @Override
  protected ExitCode run() throws Exception {
    String uri = key.uri().toString();
    var _ = callRegions((encryption, region) -> encryption.enable(region, uri, without.nodes()));
    return ExitCode.DONE;
  }
}
