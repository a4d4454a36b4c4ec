package dev.isochrone.cli.sql;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.model.refusal.RefusalCode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.Set;
import picocli.CommandLine.Command;

/** {@code isochrone locality extend}. */
@Command(
    name = "extend",
    description = {
      "Gives the tables with a locality a home in each region that they lack, parents first.",
      "Applications go on meanwhile. After an interruption, the same command does the rest."
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone locality extend --database shop")
final class ExtendCommand extends SqlPortCommand {
  private static final int ATTEMPTS_MAX = 60;
  private static final String MISSING =
      "SELECT statement FROM isochrone_missing_homes ORDER BY step";

  @Override
  protected ExitCode run() throws InputException {
    try (Connection connection = connect("isochrone locality extend");
        Statement statement = connection.createStatement()) {
      Set<String> tried = new LinkedHashSet<>();
      // A statement also extends the descendants of its table, so the list is read again.
      for (String next = findNext(statement, tried);
          !next.isEmpty();
          next = findNext(statement, tried)) {
        err().println(next);
        tried.add(next);
        execute(statement, next);
      }
      if (!findNext(statement, Set.of()).isEmpty()) {
        throw new InputException(
            "some tables still lack a home; mend the errors above, and see the view isochrone_missing_homes");
      }
      CommandOutput result = new CommandOutput().line("All tables have their homes.");
      tried.forEach(result.toJson().putArray("statements")::add);
      output.print(result);
      return ExitCode.DONE;
    } catch (SQLException e) {
      return fail(e);
    }
  }

  /**
   * Runs a statement, and repeats it while a region is behind. A new region must first copy all
   * rows, and each attempt waits ten seconds for that.
   */
  private void execute(Statement statement, String sql) throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        statement.execute(sql);
        return;
      } catch (SQLException e) {
        if (SqlConnections.stateOf(e).startsWith("42")) { // It concerns only this table.
          report(e);
          return;
        } else if (attempt == ATTEMPTS_MAX
            || !e.toString().contains(RefusalCode.REGION_BUSY.name())) {
          throw e;
        }
        err().println("waiting for a region that is behind; 'isochrone status' says why");
      }
    }
  }

  /**
   * Returns the first statement for a missing home that is not among these; empty if none is left.
   */
  private static String findNext(Statement statement, Set<String> done) throws SQLException {
    try (ResultSet rows = statement.executeQuery(MISSING)) {
      while (rows.next()) {
        if (!done.contains(rows.getString(1))) {
          return rows.getString(1);
        }
      }
      return "";
    }
  }
}
