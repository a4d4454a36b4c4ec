package dev.isochrone.cli.partition;

import dev.isochrone.cli.InputException;
import dev.isochrone.model.Region;
import dev.isochrone.placement.SlotRange;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code isochrone partition}. */
@Command(
    name = "partition",
    description = "Shows the partitions of a region, and splits them.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ListCommand.class, SplitCommand.class, CommandLine.HelpCommand.class},
    footerHeading = "%nExample:%n",
    footer = "  isochrone partition split eu-west 0")
public final class PartitionCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  static Region region(String name) throws InputException {
    try {
      return new Region(name);
    } catch (IllegalArgumentException e) {
      throw new InputException(String.valueOf(e.getMessage()));
    }
  }

  static int count(List<SlotRange> slots) {
    return slots.stream().mapToInt(SlotRange::size).sum();
  }
}
