package dev.isochrone.cli.node;

import dev.isochrone.cli.command.CommandGroup;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code isochrone scale}. */
@Command(
    name = "scale",
    description = "Says how many nodes the cluster needs.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AdviceCommand.class, CommandLine.HelpCommand.class},
    footerHeading = "%nExample:%n",
    footer = "  isochrone scale advice")
public final class ScaleCommand extends CommandGroup {}
