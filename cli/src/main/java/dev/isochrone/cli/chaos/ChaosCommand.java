package dev.isochrone.cli.chaos;

import dev.isochrone.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code isochrone chaos}. */
@Command(
    name = "chaos",
    description =
        "Runs drills: tests that kill servers and partition networks while clients work, and"
            + " check every response.",
    subcommands = {
      ListCommand.class,
      ShowCommand.class,
      RunCommand.class,
      SoakCommand.class,
      ReportCommand.class,
      ResultsCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone chaos list",
      "  isochrone chaos run region-isolation",
      "  isochrone chaos run leader-kill --cluster /tmp/world/cluster.yaml"
    })
public final class ChaosCommand extends CommandGroup {}
