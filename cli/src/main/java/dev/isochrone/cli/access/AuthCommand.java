package dev.isochrone.cli.access;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code isochrone auth}. */
@Command(
    name = "auth",
    description = "Turns access control on or off, and shows all grants.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      AuthStatusCommand.class,
      AuthEnableCommand.class,
      AuthDisableCommand.class,
      CommandLine.HelpCommand.class
    })
public final class AuthCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
