package dev.isochrone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class HelpTest {
  private static final Pattern QUOTED_COMMAND = Pattern.compile("'isochrone\\s[^']*'");

  @Test
  void help_everyCommand_printsValidExamples() {
    CommandLine root = new Main().commands();
    List<CommandLine> commands = descendants(root);

    assertThat(commands).hasSizeGreaterThan(20);
    for (CommandLine command : commands) {
      String name = command.getCommandSpec().qualifiedName();
      List<String> examples = HelpExamples.in(command.getUsageMessage());
      if (command.getSubcommands().isEmpty()) {
        assertThat(examples).as(name).isNotEmpty();
      }
      for (String example : examples) {
        assertThat(example).as(name).matches("  (source .*|(.* \\| )?isochrone .*)");
        if (example.contains("isochrone ")) {
          String[] words = HelpExamples.words(example.substring(example.indexOf("isochrone ")));
          assertThat(last(root.parseArgs(words)).commandSpec().qualifiedName()).startsWith(name);
          assertThat(words)
              .filteredOn(word -> word.startsWith("docs/"))
              .allSatisfy(file -> assertThat(Path.of("..", file)).exists());
        }
      }
    }
  }

  @Test
  void help_commandInADescription_isOnOneLine() {
    assertThat(descendants(new Main().commands()))
        .flatMap(command ->
            QUOTED_COMMAND
                .matcher(command.getUsageMessage())
                .results()
                .map(MatchResult::group)
                .toList())
        .hasSizeGreaterThan(10)
        .allSatisfy(quoted -> assertThat(quoted).doesNotContain("\n", "  "));
  }

  @Test
  void version_ofASubcommand_isThatOfTheProgram() {
    assertThat(Command.run("table", "create", "--version").out())
        .isEqualTo(Command.run("--version").out())
        .startsWith("isochrone ");
  }

  @Test
  void options_commandThatCallsTheCluster_hasATimeout() {
    assertThat(descendants(new Main().commands()))
        .map(CommandLine::getCommandSpec)
        .filteredOn(command -> command.findOption("--endpoints") != null)
        .filteredOn(command -> command.findOption("--timeout") == null)
        .map(CommandLine.Model.CommandSpec::name)
        .containsExactlyInAnyOrder("logout", "shell");
  }

  @Test
  void help_commandCreatedAlone_isTheSame() {
    new Main()
        .commands()
        .getSubcommands()
        .forEach((name, among) -> {
          StringWriter output = new StringWriter();
          PrintWriter printer = new PrintWriter(output);

          assertThat(Main.run(printer, printer, name, "--help")).as(name).isZero();
          assertThat(output.toString()).isEqualTo(among.getUsageMessage());
        });
  }

  @Test
  void helpCommand_anyLevel_printsThatCommand() {
    assertThat(Command.run("help", "table", "create").out())
        .isEqualTo(Command.run("table", "create", "--help").out())
        .startsWith("Usage: isochrone table create");
    assertThat(Command.run("help", "put").out()).startsWith("Usage: isochrone put");
  }

  private static CommandLine.ParseResult last(CommandLine.ParseResult parsed) {
    return parsed.hasSubcommand() ? last(parsed.subcommand()) : parsed;
  }

  private static List<CommandLine> descendants(CommandLine parent) {
    return parent.getSubcommands().values().stream()
        .filter(command -> !(command.getCommand() instanceof CommandLine.HelpCommand))
        .flatMap(command -> Stream.concat(Stream.of(command), descendants(command).stream()))
        .toList();
  }
}
