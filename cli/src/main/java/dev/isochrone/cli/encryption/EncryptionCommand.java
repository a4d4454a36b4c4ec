package dev.isochrone.cli.encryption;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code isochrone encryption}. */
@Command(
    name = "encryption",
    description = "Encrypts the disks of the nodes, and manages their keys.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      NewKeyCommand.class,
      EnableCommand.class,
      KeyStatusCommand.class,
      RotateCommand.class,
      RewrapCommand.class,
      RetireCommand.class,
      NewRegionKeysCommand.class,
      CommandLine.HelpCommand.class
    })
public final class EncryptionCommand implements Runnable {

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
