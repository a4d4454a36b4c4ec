package dev.isochrone.cli.relocation;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.wire.relocation.RelocationStatus;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code isochrone relocation}. */
@Command(
    name = "relocation",
    description =
        "Shows or cancels what 'table relocate', 'residency alter' or 'home move --leave-domain' has begun.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RelocationCommand.Status.class,
      RelocationCommand.Cancel.class,
      CommandLine.HelpCommand.class
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone relocation status")
public final class RelocationCommand extends CommandGroup {
  /** {@code isochrone relocation status}. */
  @Command(
      name = "status",
      description =
          "Shows the relocation that is under way and the regions that it waits for, or the last one.",
      footer = "  isochrone relocation status -o json")
  static final class Status extends ClientCommand {
    @Override
    protected ExitCode run() throws Exception {
      RelocationStatus status = connect().relocations().status();
      output.print(RelocationRun.describe(status, status.rows()));
      return ExitCode.DONE;
    }
  }

  /** {@code isochrone relocation cancel}. */
  @Command(
      name = "cancel",
      description =
          "Gives up a relocation that still copies rows. The next holders forget what they have got.",
      footer = "  isochrone relocation cancel 17")
  static final class Cancel extends ClientCommand {
    @Parameters(paramLabel = "ID", description = "The number that 'relocation status' shows.")
    private int id;

    @Override
    protected ExitCode run() throws Exception {
      output.print(RelocationRun.describe(connect().relocations().cancel(id), List.of()));
      return ExitCode.DONE;
    }
  }
}
