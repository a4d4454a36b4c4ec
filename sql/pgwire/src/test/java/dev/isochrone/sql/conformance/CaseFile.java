package dev.isochrone.sql.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A sequence of statements with their expected {@link Answer}s. A statement ends with a semicolon
 * at the end of a line, outside {@code $$} quotes. PostgreSQL's answer follows. Where ours differs
 * on purpose, it comes next:
 *
 * <pre>{@code
 * SELECT 1 AS one, 'NaN'::numeric;
 * --> one int4 | numeric numeric
 * --> 1 | NaN
 * --! ERROR 0A000
 * }</pre>
 */
public record CaseFile(Path path, List<Case> cases) {
  private static final Path DIRECTORY = Path.of("src/test/resources/cases");
  private static final String POSTGRES = "--> ";
  private static final String OURS = "--! ";

  /** A statement. Its text begins with the comments and empty lines before it. */
  public record Case(int line, String text, List<String> postgres, List<String> difference) {
    String sql() {
      return text.replaceFirst("^(\\s|--.*)*+", "");
    }

    public List<String> ours() {
      return difference.isEmpty() ? postgres : difference;
    }
  }

  /** The files in whose names {@code -Dcases=REGEX} is found; by default all. */
  static List<Path> selected() throws IOException {
    return selectedIn(Path.of(""));
  }

  /** The same for tests of other modules, which name the directory of this one. */
  public static List<Path> selectedIn(Path module) throws IOException {
    Predicate<String> isSelected = Pattern.compile(System.getProperty("cases", "")).asPredicate();
    try (Stream<Path> files = Files.list(module.resolve(DIRECTORY))) {
      return files.filter(file -> isSelected.test(file.getFileName().toString())).sorted().toList();
    }
  }

  public static CaseFile read(Path path) throws IOException {
    List<Case> cases = new ArrayList<>();
    String text = "";
    int number = 0;
    for (String line : Files.readAllLines(path)) {
      number++;
      if (line.startsWith(POSTGRES)) {
        cases.get(cases.size() - 1).postgres().add(line.substring(POSTGRES.length()));
      } else if (line.startsWith(OURS)) {
        cases.get(cases.size() - 1).difference().add(line.substring(OURS.length()));
      } else if (line.endsWith(";")
          && !line.startsWith("--")
          && (text + line).split("[$][$]", -1).length % 2 == 1) {
        cases.add(new Case(number, text + line, new ArrayList<>(), new ArrayList<>()));
        text = "";
      } else {
        text += line + "\n";
      }
    }
    if (!text.isBlank()) {
      throw new IOException(path + " must end with a statement and its semicolon");
    }
    return new CaseFile(path, cases);
  }

  /** Runs all statements, and describes each answer that is not the expected one. */
  public List<String> mismatches(Connection connection, Function<Case, List<String>> expectation) {
    List<String> mismatches = new ArrayList<>();
    for (Case each : cases) {
      Answer answer = Answer.of(connection, each.sql());
      List<String> expected = expectation.apply(each);
      if (!answer.lines().equals(expected)) {
        mismatches.add(
            "%s:%s: %s\n  expected: %s\n  actual:   %s"
                .formatted(
                    path.getFileName(), each.line(), each.sql(), new Answer(expected, ""), answer));
      }
    }
    return mismatches;
  }

  /** Rewrites the file with PostgreSQL's answers, and keeps the differences. */
  void record(Connection postgres) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Case each : cases) {
      lines.add(each.text());
      Answer.of(postgres, each.sql()).lines().forEach(line -> lines.add(POSTGRES + line));
      each.difference().forEach(line -> lines.add(OURS + line));
    }
    Files.write(path, lines);
  }
}
