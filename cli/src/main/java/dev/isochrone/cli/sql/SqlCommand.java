package dev.isochrone.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyManager;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone sql}. */
@Command(
    name = "sql",
    description = {
      "Runs SQL statements from the arguments, a file or standard input, and stops at the first error.",
      "Each statement commits by itself, unless it follows BEGIN. The data of COPY FROM STDIN follows its statement, or comes from standard input if the statement is an argument."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone sql 'SELECT count(*) FROM cities'",
      "  isochrone sql --file schema.sql -o json"
    })
public final class SqlCommand extends SqlPortCommand {
  /**
   * Matches a {@code COPY} whose data passes through this client. Group 1 is set for {@code FROM
   * STDIN}.
   */
  private static final Pattern COPY =
      Pattern.compile("(?is)copy\\b.*\\b(?:(from)\\s+stdin|to\\s+stdout)\\b.*");

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "A file with statements, in UTF-8.")
  private Optional<Path> file = Optional.empty();

  @Parameters(paramLabel = "STATEMENTS", description = "Statements, separated by semicolons.")
  private List<String> arguments = List.of();

  @Override
  protected ExitCode run() throws IOException, InputException {
    if (file.isPresent() && !arguments.isEmpty()) {
      throw new InputException("give either statements or --file");
    }
    try (Connection connection = connect("isochrone sql")) {
      Script input = new Script(new InputStreamReader(System.in, UTF_8.newDecoder()));
      if (file.isPresent()) {
        try (Reader reader = Files.newBufferedReader(file.get())) {
          Script script = new Script(reader);
          runAll(connection, script, script);
        }
      } else if (arguments.isEmpty()) {
        runAll(connection, input, input);
      }
      for (String argument : arguments) {
        runAll(connection, new Script(new StringReader(argument)), input);
      }
      return ExitCode.DONE;
    } catch (SQLException e) {
      return fail(e);
    }
  }

  /**
   * Runs the statements of {@code script}. A {@code COPY FROM STDIN} takes its lines from {@code
   * data}.
   */
  private void runAll(Connection connection, Script script, Script data)
      throws IOException, SQLException {
    CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
    for (Optional<String> next = script.next(); next.isPresent(); next = script.next()) {
      Matcher copy = COPY.matcher(next.get());
      if (!copy.matches()) {
        runOne(connection, next.get());
      } else if (copy.group(1) == null) {
        copies.copyOut(next.get(), out());
      } else {
        output.print(ResultOutput.of(copyIn(copies.copyIn(next.get()), data)));
      }
      out().flush();
    }
  }

  private void runOne(Connection connection, String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      boolean hasRows = statement.execute(text);
      for (SQLWarning notice = statement.getWarnings();
          notice != null;
          notice = notice.getNextWarning()) {
        report(notice);
      }
      output.print(
          hasRows
              ? ResultOutput.of(statement.getResultSet())
              : ResultOutput.of(statement.getLargeUpdateCount()));
    }
  }

  private static long copyIn(CopyIn copy, Script data) throws IOException, SQLException {
    for (Optional<String> line = data.nextDataLine();
        line.isPresent();
        line = data.nextDataLine()) {
      byte[] bytes = line.get().getBytes(UTF_8);
      copy.writeToCopy(bytes, 0, bytes.length);
    }
    return copy.endCopy();
  }
}
