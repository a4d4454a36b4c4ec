package dev.isochrone.cli.table;

import dev.isochrone.cli.command.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code isochrone table}. */
@Command(
    name = "table",
    description =
        "Creates, lists, describes, changes, relocates, empties, drops and undrops tables.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CreateCommand.class,
      ListCommand.class,
      DescribeCommand.class,
      AlterCommand.class,
      RelocateCommand.class,
      TruncateCommand.class,
      DropCommand.class,
      UndropCommand.class,
      CommandLine.HelpCommand.class
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone table create users --key region,id:uuid")
public final class TableCommand extends CommandGroup {}
