package dev.isochrone.cli.encryption;

import dev.isochrone.cli.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption rewrap}. */
@Command(
    name = "rewrap",
    description = {
      "Wraps the keys of each region with another wrapping key. No data is rewritten.",
      "Once it has succeeded, the nodes no longer need the former one."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {"  isochrone encryption rewrap eu-west --key vault:transit/eu-west"})
final class RewrapCommand implements Callable<Integer> {
  @Mixin private EachRegion regions = new EachRegion();
  @Mixin private KeyOption key = new KeyOption();
  @Mixin private WithoutOption without = new WithoutOption();

  @Override
  public Integer call() throws Exception {
    String uri = key.uri().toString();
    var unused =
        regions.run((encryption, region) -> encryption.rewrap(region, uri, without.nodes()));
    return ExitCode.DONE.number();
  }
}
