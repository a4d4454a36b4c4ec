package dev.isochrone.cli.sql;

import dev.isochrone.cli.command.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code isochrone locality}. */
@Command(
    name = "locality",
    description = "Helps to make an application of SQL local in every region.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AdviseCommand.class, ExtendCommand.class, CommandLine.HelpCommand.class},
    footerHeading = "%nExample:%n",
    footer = "  isochrone locality advise")
public final class LocalityCommand extends CommandGroup {}
