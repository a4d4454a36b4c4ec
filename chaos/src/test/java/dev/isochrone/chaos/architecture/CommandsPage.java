package dev.isochrone.chaos.architecture;

import static java.util.stream.Collectors.joining;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ConnectionOptions;
import dev.isochrone.cli.output.OutputOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates {@code docs/reference/commands.md} from picocli's model of the command line. */
final class CommandsPage {
  private static final String TABLE_HEAD = "| argument | meaning |\n|---|---|\n";

  /** What the help quotes or shows as code: a command, an option, or a word with markup in it. */
  private static final Pattern CODE =
      Pattern.compile(
          "(?<!\\w)'(?<quoted>[^']+)'(?!\\w)"
              + "|(?<![\\w-])--[a-z][a-z-]*"
              + "|[^\\s(]*[_*<\\\\](?:\\S*[^\\s.,;:)])?");

  /** A row of a table of arguments. */
  private record Row(String name, String text) {}

  private static final List<Row> COMMON =
      Stream.of(new ConnectionOptions(), new OutputOptions())
          .flatMap(options -> rows(new CommandLine(options).getCommandSpec()).stream())
          .toList();

  private CommandsPage() {}

  static String text() {
    CommandSpec main = new Main().commands().getCommandSpec();
    return """
    # Commands

    This page lists all commands of `isochrone`, with their options. It is generated from the same texts as `isochrone help COMMAND`.
    [Command line](cli.md) explains how commands find the cluster, and what their exit codes mean.

    %s
    ## Common options

    Every command takes `--help` and `--version`. Each command below says which of the following options it takes. If a command gives one of them another
    meaning or default, that option is in the command's own table.

    %s
    %s\
    """
        .formatted(
            overview(main),
            table(COMMON),
            children(main).flatMap(CommandsPage::sections).collect(joining("\n")));
  }

  /** Returns each visible subcommand once, although its aliases are keys too. Omits "help". */
  private static Stream<CommandSpec> children(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.usageMessage().hidden() && !command.helpCommand())
        .sorted(Comparator.comparing(CommandSpec::name));
  }

  private static String overview(CommandSpec parent) {
    return children(parent)
        .map(command ->
            "| [`%s`](#%s) | %s |\n"
                .formatted(name(command), name(command).replace(' ', '-'), cell(summary(command))))
        .collect(joining("", "| command | purpose |\n|---|---|\n", ""));
  }

  private static String summary(CommandSpec command) {
    return paragraphs(command.usageMessage().description()).findFirst().orElseThrow();
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("isochrone ".length());
  }

  private static Stream<String> sections(CommandSpec command) {
    return Stream.concat(
        Stream.of(section(command)), children(command).flatMap(CommandsPage::sections));
  }

  private static String section(CommandSpec command) {
    List<String> parts = new ArrayList<>();
    parts.add((name(command).contains(" ") ? "### " : "## ") + name(command) + "\n");
    paragraphs(command.usageMessage().description()).forEach(text -> parts.add(text + "\n"));
    for (String alias : command.aliases()) {
      parts.add("You can write `%s` instead of `%s`.\n".formatted(alias, command.name()));
    }
    List<Row> rows = rows(command);
    if (!rows.isEmpty() || command.subcommands().isEmpty()) {
      parts.add("```text\n" + synopsis(command) + "\n```\n");
    }
    List<Row> own = rows.stream().filter(row -> !COMMON.contains(row)).toList();
    if (!own.isEmpty()) {
      parts.add(table(own));
    }
    if (own.size() < rows.size()) {
      parts.add("[Common options](#common-options): " + commonOptions(rows) + ".\n");
    }
    if (!command.subcommands().isEmpty()) {
      parts.add(overview(command));
    }
    String examples = String.join("\n", command.usageMessage().footer()).stripIndent();
    if (!examples.isBlank()) {
      parts.add("```sh not-run=\"examples of the help\"\n" + examples + "\n```\n");
    }
    return String.join("\n", parts);
  }

  private static String synopsis(CommandSpec command) {
    List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
    for (ArgSpec parameter : command.positionalParameters()) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      words.add(isRequired(parameter) ? label : "[" + label + "]");
    }
    options(command).filter(CommandsPage::isRequired).forEach(option -> words.add(label(option)));
    if (options(command).anyMatch(option -> !isRequired(option))) {
      words.add("[OPTIONS]");
    }
    return String.join(" ", words);
  }

  /** Picocli also calls an argument required if only its optional group requires it. */
  private static boolean isRequired(ArgSpec argument) {
    return argument.required() && argument.group() == null;
  }

  /** Names the common options among these rows, or the missing ones if those are fewer. */
  private static String commonOptions(List<Row> rows) {
    List<String> taken = COMMON.stream().filter(rows::contains).map(Row::name).toList();
    List<String> missing =
        COMMON.stream().filter(row -> !rows.contains(row)).map(Row::name).toList();
    if (missing.isEmpty()) {
      return "all";
    }
    return missing.size() < taken.size()
        ? "all except `" + String.join("`, `", missing) + "`"
        : "`" + String.join("`, `", taken) + "`";
  }

  private static Stream<OptionSpec> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp());
  }

  private static List<Row> rows(CommandSpec command) {
    return Stream.concat(
            command.positionalParameters().stream()
                .map(parameter -> row(parameter.paramLabel(), parameter.paramLabel(), parameter)),
            options(command).map(option -> row(option.longestName(), label(option), option)))
        .toList();
  }

  private static Row row(String name, String label, ArgSpec argument) {
    String meaning = paragraphs(argument.description()).collect(joining(" "));
    return new Row(name, "| `%s` | %s |\n".formatted(cell(label), cell(meaning)));
  }

  private static String label(OptionSpec option) {
    String names = String.join(", ", option.names());
    if (option.arity().max() == 0) {
      return option.negatable() ? names.replace("--", "--[no-]") : names;
    }
    String value = option.paramLabel() + (option.splitRegex().equals(",") ? ",..." : "");
    return names + " " + (option.arity().min() == 0 ? "[" + value + "]" : value);
  }

  private static String table(List<Row> rows) {
    return rows.stream().map(Row::text).collect(joining("", TABLE_HEAD, ""));
  }

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  /** Turns picocli's format strings into paragraphs of Markdown. */
  private static Stream<String> paragraphs(String... description) {
    return Stream.of(description)
        .flatMap(text -> text.replace("%n", "\n").replace("%%", "%").lines())
        .filter(line -> !line.isBlank())
        .map(line -> withCodeFont(line.strip()));
  }

  private static String withCodeFont(String text) {
    return CODE.matcher(text)
        .replaceAll(code -> {
          String quoted = code.group("quoted");
          return Matcher.quoteReplacement("`" + (quoted == null ? code.group() : quoted) + "`");
        });
  }
}
