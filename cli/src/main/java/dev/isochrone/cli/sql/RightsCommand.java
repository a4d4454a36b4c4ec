package dev.isochrone.cli.sql;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code isochrone rights}. */
@Command(
    name = "rights",
    description = "Lists what a user or role may do in the cluster and in one database, and why.",
    footerHeading = "%nExample:%n",
    footer = "  isochrone rights app --database shop")
public final class RightsCommand extends SqlPortCommand {
  @Parameters(paramLabel = "NAME", description = "A user or role, such as app or cert:shop.")
  private String role = "";

  @Override
  protected ExitCode run() throws InputException {
    try (Connection connection = connect("isochrone rights");
        PreparedStatement statement =
            connection.prepareStatement("SELECT * FROM isochrone_rights(?::name)")) {
      statement.setString(1, role);
      try (ResultSet rows = statement.executeQuery()) {
        output.print(ResultOutput.of(rows));
      }
      return ExitCode.DONE;
    } catch (SQLException e) {
      return fail(e);
    }
  }
}
