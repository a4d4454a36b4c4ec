package dev.isochrone.cli.shell;

import static dev.isochrone.cli.output.Terminal.isInputTerminal;

import dev.isochrone.cli.command.EndpointOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Program;
import dev.isochrone.cli.command.Subcommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** {@code isochrone shell}. */
@Command(
    name = "shell",
    description = {
      "Runs many commands in one process, so that each answers quickly.",
      "The options for endpoints and TLS apply to all of them. Tab completes commands and options;"
          + " 'exit' or Ctrl-D ends the shell. Commands from a file or pipe end at the first that"
          + " fails, with its exit code.",
      "From 'begin' to 'commit' or 'rollback', the commands get [--for-update], scan, put, delete,"
          + " 'savepoint NAME', 'rollback to NAME' and 'release NAME' are one transaction."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  isochrone shell --endpoints 127.0.0.1:7400", "  isochrone shell < commands.txt"})
public final class ShellCommand extends Subcommand {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  @Mixin private EndpointOptions endpoints = new EndpointOptions();

  @Option(
      names = "--no-history",
      description = "Do not keep typed lines, with their keys and values, in ~/.isochrone_history.")
  private boolean hasNoHistory;

  private final Program program;

  public ShellCommand(Program program) {
    this.program = program;
  }

  @Override
  public Integer call() throws IOException, InputException {
    var _ = endpoints.loginConfig(); // Refuses invalid options at once.
    Map<String, String> defaults = new HashMap<>();
    for (OptionSpec option : commandLine().getParseResult().matchedOptionsSet()) {
      defaults.put(option.longestName(), String.join(",", option.originalStringValues()));
    }
    Session session = new Session(program, defaults, out(), err());
    if (isInputTerminal()) {
      return converse(session);
    }
    InputStream script = System.in;
    System.setIn(InputStream.nullInputStream()); // A command must not read the lines after its own.
    try {
      return runScript(session, script);
    } finally {
      System.setIn(script);
    }
  }

  private int converse(Session session) throws IOException {
    Optional<Path> history =
        Optional.of(Path.of(System.getProperty("user.home")))
            .filter(home -> !hasNoHistory && Files.isWritable(home))
            .map(home -> home.resolve(".isochrone_history"));
    try (Terminal terminal = TerminalBuilder.builder().dumb(true).build()) {
      Prompt prompt = new Prompt(terminal, program.commands().getCommandSpec(), history);
      while (prompt
          .next(session.transaction().isActive())
          .filter(line -> session.run(line).isPresent())
          .isPresent()) {
        // A failed command has said why, and the person goes on.
      }
    }
    return session.end(ExitCode.DONE.number());
  }

  /** Runs lines of UTF-8 until one fails, and returns its exit code. */
  static int runScript(Session session, InputStream script) throws IOException, InputException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(script, StandardCharsets.UTF_8.newDecoder()));
    try {
      int number = 1;
      for (String line = lines.readLine(); line != null; line = lines.readLine(), number++) {
        OptionalInt code = session.run(line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line);
        if (code.isEmpty()) {
          break;
        } else if (code.getAsInt() != ExitCode.DONE.number()) {
          session.err().println("isochrone: stopped at line " + number);
          return session.end(code.getAsInt());
        }
      }
      return session.end(ExitCode.DONE.number());
    } catch (CharacterCodingException e) {
      throw new InputException(
          "the commands are not in UTF-8; convert them, for example with iconv");
    }
  }
}
