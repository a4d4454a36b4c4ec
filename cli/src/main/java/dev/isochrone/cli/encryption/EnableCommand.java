package dev.isochrone.cli.encryption;

import dev.isochrone.cli.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption enable}. */
@Command(
    name = "enable",
    description = {
      "Creates a key for each region, with which its nodes encrypt all that they write from now on.",
      "Requests go on meanwhile. What is on the disks stays as it is. A region that joins later needs this command, too."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone encryption enable --key file:/etc/isochrone/wrapping.key",
      "  isochrone encryption enable eu-west --key vault:transit/eu-west"
    })
final class EnableCommand implements Callable<Integer> {
  @Mixin private EachRegion regions = new EachRegion();
  @Mixin private KeyOption key = new KeyOption();
  @Mixin private WithoutOption without = new WithoutOption();

  @Override
  public Integer call() throws Exception {
    String uri = key.uri().toString();
    var unused =
        regions.run((encryption, region) -> encryption.enable(region, uri, without.nodes()));
    return ExitCode.DONE.number();
  }
}
