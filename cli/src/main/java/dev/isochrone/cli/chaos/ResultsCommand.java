package dev.isochrone.cli.chaos;

import dev.isochrone.chaos.report.ResultTable;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Subcommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code isochrone chaos results}. */
@Command(
    name = "results",
    description = "Prints the results of earlier drills as a table in Markdown.",
    footer = "  isochrone chaos results isochrone-drills")
final class ResultsCommand extends Subcommand {
  @Parameters(paramLabel = "DIR", description = "The --out directory of 'isochrone chaos run'.")
  private Path dir = Path.of("");

  @Override
  public Integer call() throws Exception {
    List<String> lines = Files.isDirectory(dir) ? ResultTable.of(dir) : List.of();
    if (lines.isEmpty()) {
      throw new InputException(
          dir + " has no results; 'isochrone chaos run' records them, except with --cluster");
    }
    lines.forEach(out()::println);
    out().flush();
    return ExitCode.DONE.number();
  }
}
