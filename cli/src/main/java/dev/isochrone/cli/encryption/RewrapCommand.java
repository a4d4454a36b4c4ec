package dev.isochrone.cli.encryption;

import dev.isochrone.cli.command.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption rewrap}. */
@Command(
    name = "rewrap",
    description = {
      "Wraps the keys of each region with another wrapping key. No data is rewritten.",
      "Once it has succeeded, the nodes no longer need the former one."
    },
    footer = {"  isochrone encryption rewrap eu-west --key vault:transit/eu-west"})
final class RewrapCommand extends RegionKeysCommand {
  @Mixin private KeyOption key = new KeyOption();
  @Mixin private WithoutOption without = new WithoutOption();

  @Override
  protected ExitCode run() throws Exception {
    String uri = key.uri().toString();
    var _ = callRegions((encryption, region) -> encryption.rewrap(region, uri, without.nodes()));
    return ExitCode.DONE;
  }
}
