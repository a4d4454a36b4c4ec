package dev.isochrone.cli.shell;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Program;
import dev.isochrone.cli.row.TransactionCommands;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Runs the lines of one shell.
 *
 * @param defaults by name, the values of options that a line may omit
 * @param transaction has the state that outlasts a line
 */
record Session(
    Program program,
    Map<String, String> defaults,
    PrintWriter out,
    PrintWriter err,
    TransactionCommands transaction) {
  /** These run until their process ends, or handle Ctrl-C for it. */
  private static final Set<String> NEED_OWN_PROCESS =
      Set.of("shell", "controller", "demo", "chaos");

  private static final Set<String> ENDS = Set.of("exit", "quit");

  Session(Program program, Map<String, String> defaults, PrintWriter out, PrintWriter err) {
    this(program, defaults, out, err, new TransactionCommands());
  }

  /** Rolls back an unfinished transaction, and returns the exit code of a shell that ends now. */
  int end(int code) {
    if (!transaction.isActive()) {
      return code;
    }
    transaction.close();
    err.println("isochrone: the transaction was not committed, so it is rolled back");
    return code == ExitCode.DONE.number() ? ExitCode.INPUT.number() : code;
  }

  /** Runs a line, and returns its exit code; empty if it ends the shell. */
  OptionalInt run(String line) {
    try {
      List<String> words = Words.of(line);
      if (!words.isEmpty() && words.get(0).equals("isochrone")) {
        words = words.subList(1, words.size());
      }
      if (words.isEmpty()) {
        return OptionalInt.of(ExitCode.DONE.number());
      }
      return ENDS.contains(words.get(0)) ? OptionalInt.empty() : OptionalInt.of(run(words));
    } catch (InputException e) {
      err.println("isochrone: " + e.getMessage());
      return OptionalInt.of(ExitCode.INPUT.number());
    } finally {
      out.flush();
      err.flush();
    }
  }

  private int run(List<String> words) throws InputException {
    if (needsOwnProcess(words)) {
      throw new InputException(
          "'" + words.get(0) + "' needs a process of its own; run it outside the shell");
    }
    String[] args = words.toArray(String[]::new);
    return transaction.takes(words.get(0))
        ? program.executeOwn(transaction, this::configure, args)
        : program.execute(this::configure, args);
  }

  /** {@code node} starts a server, unless a subcommand follows. */
  private static boolean needsOwnProcess(List<String> words) {
    return NEED_OWN_PROCESS.contains(words.get(0))
        || (words.get(0).equals("node") && (words.size() == 1 || words.get(1).startsWith("-")));
  }

  private CommandLine configure(CommandLine command) {
    return command
        .setOut(out)
        .setErr(err)
        .setDefaultValueProvider(argument ->
            argument instanceof OptionSpec option ? defaults.get(option.longestName()) : null);
  }
}
