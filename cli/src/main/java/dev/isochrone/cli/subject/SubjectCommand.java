package dev.isochrone.cli.subject;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code isochrone subject}. */
@Command(
    name = "subject",
    description = "Gives sets of rows a key of their own, and erases them by destroying it.",
    mixinStandardHelpOptions = true,
    subcommands = {SubjectCreateCommand.class, SubjectListCommand.class, SubjectEraseCommand.class},
    footerHeading = "%nExample:%n",
    footer = "  isochrone subject list")
public final class SubjectCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }
}
