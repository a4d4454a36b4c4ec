package dev.isochrone.cli.conflict;

import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code isochrone conflicts}. */
@Command(
    name = "conflicts",
    description = {
      "Shows, replays and drops lost writes: versions in multi-master tables that were replaced by"
          + " a writer who had not seen them, and writes that a failover left behind.",
      "Each conflict is recorded once and is identical in all regions."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ListCommand.class,
      ShowCommand.class,
      ReplayCommand.class,
      DropCommand.class,
      HelpCommand.class
    })
public final class ConflictsCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
