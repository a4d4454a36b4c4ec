package dev.isochrone.cli.sql;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone locality advise}. */
@Command(
    name = "advise",
    description = {
      "Proposes the localities with which the recent statements of all nodes need the fewest round trips, and predicts the share of local ones. It changes nothing.",
      "Run the application first. Without its statements, the advice is a guess from the schema."
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone locality advise --database shop --tenants customers")
final class AdviseCommand extends SqlPortCommand {
  private static final String SCOPE =
      "SELECT node, datname FROM pg_stat_activity WHERE pid = pg_backend_pid()";
  private static final String ADVICE =
      "SELECT statement, reason FROM isochrone_locality_advice ORDER BY step";
  private static final String REMOTE =
      "SELECT calls, round_trips, usename, query, reason FROM isochrone_remote_statements ORDER BY round_trips DESC, calls DESC, query";

  @Option(
      names = "--tenants",
      paramLabel = "TABLE",
      description =
          "The table whose rows are the tenants, as SQL names it (default: the advice chooses).")
  private String tenants = "";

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
      statement.execute("SET isochrone.regions = 'all'");
      if (!tenants.isEmpty()) {
        statement.execute("SET isochrone.tenants = " + statement.enquoteLiteral(tenants));
      }
      Forecast forecast = new Forecast(statement);
      for (SQLWarning each = statement.getWarnings(); each != null; each = each.getNextWarning()) {
        report(each);
      }
      forecast.addSummary(result);
      add(result, "Proposed changes, in this order:", "advice", statement, ADVICE);
      add(
          result,
          "This node's statements that cross regions now:",
          "remote_statements",
          statement,
          REMOTE);
      forecast.addDetails(result);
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
