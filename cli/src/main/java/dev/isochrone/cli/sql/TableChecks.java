package dev.isochrone.cli.sql;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.ControlCharacters;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.verify.Verification;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.sql.FailoverChecks;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The part of {@code isochrone verify} that checks indexes and foreign keys. For each table it
 * calls a function of SQL, such as {@code verify_indexes}, at one region in each of the table's
 * residency domains.
 */
public final class TableChecks {
  /**
   * The result of one call. {@code why} says why the call failed; it is empty if the call ran to
   * its end.
   */
  private record Check(
      String database,
      String table,
      String subject,
      Region region,
      List<Found> findings,
      String why,
      ExitCode exit) {
    String result() {
      return exit == ExitCode.NEGATIVE
          ? "damaged"
          : !why.isEmpty() ? "unknown" : findings.isEmpty() ? "match" : "repaired";
    }
  }

  /**
   * One row of the function's result: a kind of problem of the index or foreign key with this name,
   * how often it was found and repaired, and the next step for the operator.
   */
  private record Found(
      String name, String problem, long found, long repaired, String example, String next) {}

  private final Directory directory;
  private final ClientConfig config;
  private final Optional<Integer> port;
  private final PrintWriter progress;
  private final Schema schema;
  private final List<Check> checks = new ArrayList<>();

  public TableChecks(
      Directory directory, ClientConfig config, Optional<Integer> port, PrintWriter progress) {
    this.directory = directory;
    this.config = config;
    this.port = port;
    this.progress = progress;
    this.schema =
        Schema.of(
            new StoredTables(directory.version(), directory.sqlTables().inUseById().values()));
  }

  /**
   * Returns the tables with these names of SQL. An empty name stands for all, and a partitioned
   * table for its partitions.
   */
  public List<Table> select(String database, String name) throws InputException {
    List<Table> tables =
        schema.databases().stream()
            .filter(each -> database.isEmpty() || each.name().equals(database))
            .flatMap(each -> schema.in(each).tables().stream())
            .filter(table -> !table.isPartitioned())
            .filter(table ->
                hasName(table, name)
                    || table.partitionParent().filter(parent -> hasName(parent, name)).isPresent())
            .toList();
    if (tables.isEmpty() && !(database + name).isEmpty()) {
      throw new InputException(
          "no table matches --table and --database; give the names that SQL shows");
    }
    return tables;
  }

  private static boolean hasName(Table table, String name) {
    return List.of("", nameOf(table), table.schema() + "." + table.name()).contains(name);
  }

  public void checkIndexes(List<Table> tables, boolean repairs) {
    run(
        tables.stream().filter(Verification::hasIndexes).toList(),
        "indexes",
        repairs ? "repair_indexes" : "verify_indexes");
  }

  public void checkForeignKeys(List<Table> tables) {
    run(
        tables.stream().filter(Verification::hasForeignKeys).toList(),
        "foreign keys",
        "verify_foreign_keys");
  }

  private void run(List<Table> tables, String subject, String function) {
    int count = 0;
    for (Table table : tables) {
      progress.println(
          "verifying the %s of %s (%s of %s)"
              .formatted(subject, ControlCharacters.escape(nameOf(table)), ++count, tables.size()));
      String database = schema.databaseOf(table.spec().name()).name();
      for (Region region : FailoverChecks.checkersOf(directory, table.spec())) {
        try {
          List<Found> found = query(database, region, toQuery(function, table));
          boolean isClean = found.stream().allMatch(each -> each.found() == each.repaired());
          checks.add(
              new Check(
                  database,
                  nameOf(table),
                  subject,
                  region,
                  found,
                  "",
                  isClean ? ExitCode.DONE : ExitCode.NEGATIVE));
        } catch (SQLException e) {
          String why = String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
          // A missing privilege or a failed login, which a later attempt would not change.
          boolean isRefused = String.valueOf(e.getSQLState()).matches("42501|28...");
          checks.add(
              new Check(
                  database,
                  nameOf(table),
                  subject,
                  region,
                  List.of(),
                  why,
                  isRefused ? ExitCode.INPUT : ExitCode.LATER));
        }
      }
    }
  }

  /**
   * Returns the query for one table. The command may run outside the table's residency domain, so
   * for such a table it does not ask for the example, which has a row's key.
   */
  private static String toQuery(String function, Table table) {
    String example = table.spec().placement().domains().isEmpty() ? "example" : "''";
    return "SELECT name, problem, found, repaired, %s, hint FROM %s(%s::oid::regclass)"
        .formatted(example, function, table.oid());
  }

  private List<Found> query(String database, Region region, String query) throws SQLException {
    Properties settings = new Properties();
    settings.setProperty(SqlConnections.DATABASE, database);
    settings.setProperty("ApplicationName", "isochrone verify");
    List<Address> nodes =
        directory.region(region).orElseThrow().nodes().values().stream()
            .map(node -> new Address(node.client().host(), node.client().port()))
            .toList();
    try (Connection connection = SqlConnections.open(config, nodes, port, settings);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<Found> found = new ArrayList<>();
      while (rows.next()) {
        found.add(
            new Found(
                rows.getString(1),
                rows.getString(2),
                rows.getLong(3),
                rows.getLong(4),
                rows.getString(5),
                rows.getString(6)));
      }
      return found;
    }
  }

  /** Adds the results, and returns the exit code of each check. */
  public List<ExitCode> report(CommandOutput output) {
    TableColumns<Found> findings =
        new TableColumns<Found>()
            .add("NAME", "name", Found::name)
            .add("PROBLEM", "problem", Found::problem)
            .add("FOUND", "found", Found::found)
            .add("REPAIRED", "repaired", Found::repaired)
            .add("EXAMPLE", "example", Found::example, KeyText::forTerminal)
            .add("NEXT", "next", Found::next);
    output.table(
        "checks",
        new TableColumns<Check>()
            .add("DATABASE", "database", Check::database)
            .add("TABLE", "table", Check::table)
            .add("CHECK", "check", Check::subject)
            .add("REGION", "region", Check::region)
            .add("RESULT", "result", Check::result)
            .add("WHY", "why", Check::why)
            .json("findings", check -> findings.toJson(check.findings())),
        checks);
    List<List<String>> rows =
        checks.stream().flatMap(check -> check.findings().stream()).map(findings::cells).toList();
    if (!rows.isEmpty()) {
      output.line("").table(findings.headers(), rows);
    }
    return checks.stream().map(Check::exit).toList();
  }

  private static String nameOf(Table table) {
    return table.schema().equals(Schema.PUBLIC)
        ? table.name()
        : table.schema() + "." + table.name();
  }
}
