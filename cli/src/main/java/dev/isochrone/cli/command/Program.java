package dev.isochrone.cli.command;

import java.util.function.UnaryOperator;
import picocli.CommandLine;

/**
 * The command {@code isochrone} as a whole, for subcommands that run other ones. They receive it as
 * the only parameter of a public constructor.
 */
public interface Program {
  /** The class with which a new process starts, as in the launchers. */
  String MAIN_CLASS = "dev.isochrone.cli.Main";

  /** Creates the parser of all commands. */
  CommandLine commands();

  /** Runs a command in this process, with further settings, and returns its exit code. */
  int execute(UnaryOperator<CommandLine> settings, String... args);

  /**
   * Like {@code execute}, but runs a command that is not one of the program's, given as an object
   * for picocli.
   */
  int executeOwn(Object command, UnaryOperator<CommandLine> settings, String... args);
}
