package dev.isochrone.cli.local;

import dev.isochrone.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code isochrone local}. */
@Command(
    name = "local",
    description = {
      "Runs a complete cluster on this machine.",
      "Each server is a background process that keeps running after the command."
    },
    subcommands = {
      UpCommand.class,
      StatusCommand.class,
      CutCommand.class,
      CrashCommand.class,
      DownCommand.class
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone local up --dir /tmp/world",
      "  isochrone local status --dir /tmp/world",
      "  isochrone local down --dir /tmp/world"
    })
public final class LocalCommand extends CommandGroup {}
