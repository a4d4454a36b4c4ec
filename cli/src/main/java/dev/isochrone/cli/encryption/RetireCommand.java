package dev.isochrone.cli.encryption;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.Encryption;
import picocli.CommandLine.Command;

/** {@code isochrone encryption retire}. */
@Command(
    name = "retire",
    description = {
      "Removes the old keys that no node's disk needs any more. All nodes of the region must answer."
    },
    footer = {"  isochrone encryption retire"})
final class RetireCommand extends RegionKeysCommand {
  @Override
  protected ExitCode run() throws Exception {
    var _ = callRegions(Encryption::retire);
    return ExitCode.DONE;
  }
}
