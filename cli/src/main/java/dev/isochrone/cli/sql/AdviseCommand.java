package dev.isochrone.cli.sql;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import picocli.CommandLine.Command;

/** {@code isochrone locality advise}. */
@Command(
    name = "advise",
    description = {
      "Proposes localities for tables and sequences, and lists the statements that cross regions. It changes nothing.",
      "Only the statements of the node that answers are counted. Ask a node that serves the application, away from the tables' home."
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone locality advise --database shop --region us-east")
final class AdviseCommand extends SqlPortCommand {
  private static final String SCOPE =
      "SELECT node, datname FROM pg_stat_activity WHERE pid = pg_backend_pid()";
  private static final String ADVICE =
      "SELECT statement, reason FROM isochrone_locality_advice ORDER BY step";
  private static final String REMOTE =
      "SELECT calls, round_trips, usename, query, reason FROM isochrone_remote_statements ORDER BY round_trips DESC, calls DESC, query";

  @Override
  protected ExitCode run() throws InputException {
    try (Connection connection = connect("isochrone sql");
        Statement statement = connection.createStatement()) {
      statement.execute("SET isochrone.regions = 'local'");
      CommandOutput result = new CommandOutput();
      try (ResultSet scope = statement.executeQuery(SCOPE)) {
        if (scope.next()) {
          result
              .add("node", "node", scope.getString(1))
              .add("database", "database", scope.getString(2));
        }
      }
      result.text(
          "counted",
          "this node's recent statements: of all users if you may monitor, else your own");
      add(result, "Proposed changes, in this order:", "advice", statement, ADVICE);
      add(result, "Statements that cross regions:", "remote_statements", statement, REMOTE);
      output.print(result);
      return ExitCode.DONE;
    } catch (SQLException e) {
      return fail(e);
    }
  }

  private static void add(
      CommandOutput result, String title, String member, Statement statement, String query)
      throws SQLException {
    try (ResultSet rows = statement.executeQuery(query)) {
      CommandOutput table = ResultOutput.of(rows);
      result.line("").line(title).toJson().set(member, table.toJson());
      table.toText().forEach(result::line);
    }
  }
}
