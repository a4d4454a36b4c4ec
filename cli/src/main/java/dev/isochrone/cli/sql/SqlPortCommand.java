package dev.isochrone.cli.sql;

import dev.isochrone.cli.command.EndpointOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.grpc.Address;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that connects to a node's port for SQL. */
public abstract class SqlPortCommand extends PrintingCommand {
  @Mixin private EndpointOptions endpoints = new EndpointOptions();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The nodes' port for SQL (default: 4 above that of each endpoint).")
  private Optional<Integer> port = Optional.empty();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Cancel a statement that takes longer (default: no limit).")
  private int timeoutSeconds;

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "Connect to a node of this region (default: the first endpoint that answers).")
  private String region = "";

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = "The database in Isochrone (default: isochrone).")
  private String database = SqlConnections.DEFAULT_DATABASE;

  /**
   * Connects to a node. Fails if the database does not exist, whereas other clients would reach the
   * default database.
   */
  protected final Connection connect(String application) throws InputException, SQLException {
    ClientConfig config = endpoints.clientConfig();
    Properties properties = new Properties();
    properties.setProperty(SqlConnections.DATABASE, database);
    properties.setProperty("ApplicationName", application);
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty(
        "options",
        "-c statement_timeout="
            + timeoutSeconds
            + "s"
            + (database.equals(SqlConnections.DEFAULT_DATABASE)
                ? ""
                : " -c isochrone.unknown_database=error"));
    Connection connection = SqlConnections.open(config, findNodes(config), port, properties);
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET TIME ZONE 'UTC'"); // The driver has sent the machine's.
    }
    return connection;
  }

  private List<Address> findNodes(ClientConfig config) throws InputException, SQLException {
    if (region.isEmpty()) {
      return config.endpoints();
    }
    Region wanted = Inputs.region("--region ", region);
    try (IsochroneClient client = EndpointOptions.connect(config)) {
      Map<Region, RegionEntry> regions = client.directory().regions();
      RegionEntry found = regions.get(wanted);
      if (found == null) {
        throw new InputException(
            "--region " + wanted + ": the cluster's regions are " + regions.keySet());
      }
      return found.nodes().values().stream().map(node -> Address.of(node.client())).toList();
    } catch (RefusedException e) {
      boolean isDenied =
          e.refusal().code() == RefusalCode.NOT_AUTHENTICATED
              || e.refusal().code() == RefusalCode.NOT_PERMITTED;
      throw new SQLException(e.refusal().message(), isDenied ? "28000" : "08001", e);
    }
  }

  protected final ExitCode fail(SQLException e) {
    String state = SqlConnections.stateOf(e);
    report(e);
    err().println("  SQLSTATE: " + state);
    return exitCode(state);
  }

  /** The driver puts detail, hint and position on lines of their own. */
  void report(SQLException message) {
    String.valueOf(message.getMessage()).lines().forEach(err()::println);
  }

  /**
   * The exit code for an SQLSTATE. After a broken connection (08006) and after 40003, the statement
   * may have taken effect. Other failures of connections (08), rollbacks (40), lack of resources
   * (53), cancels and shutdowns (57), and system errors (58) are worth a retry.
   */
  private static ExitCode exitCode(String state) {
    return switch (state.substring(0, 2)) {
      case "08" -> state.equals("08006") ? ExitCode.UNKNOWN : ExitCode.LATER;
      case "40" -> state.equals("40003") ? ExitCode.UNKNOWN : ExitCode.LATER;
      case "53", "57", "58" -> ExitCode.LATER;
      case "XX" -> ExitCode.DEFECT;
      default -> ExitCode.INPUT;
    };
  }
}
