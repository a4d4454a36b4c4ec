package dev.isochrone.cli.encryption;

import dev.isochrone.cli.ExitCode;
import dev.isochrone.client.Encryption;
import dev.isochrone.client.EncryptionStatus;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone encryption status}. */
@Command(
    name = "status",
    description = {
      "Shows the keys of each region, and whether a node's disk may have plaintext or old keys.",
      "Exit code 3: a node does not answer, lacks the newest keys or can no longer unwrap them, or only some of the regions are encrypted."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {"  isochrone encryption status"})
final class KeyStatusCommand implements Callable<Integer> {
  @Mixin private EachRegion regions = new EachRegion();

  @Override
  public Integer call() throws Exception {
    return exitCode(regions.run(Encryption::status)).number();
  }

  static ExitCode exitCode(List<EncryptionStatus> statuses) {
    boolean hasProblem =
        statuses.stream()
            .flatMap(region -> region.nodes().stream())
            .anyMatch(node -> !node.isAnswering() || !node.problem().isEmpty());
    return hasProblem || !EachRegion.leftInPlaintext(statuses).isEmpty()
        ? ExitCode.LATER
        : ExitCode.DONE;
  }
}
