package dev.isochrone.sql.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.io.Resources;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.testing.Postgres;
import dev.isochrone.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.postgresql.Driver;

/**
 * Runs the programs of {@code resources/clients} against one database, and returns what they print.
 * The names of the database and its owner are replaced, so that outputs can be compared.
 */
public final class Clients {
  private final String url;
  private final Properties server;
  private final Path directory;

  public Clients(String url, Path directory) {
    this.url = url;
    this.server = requireNonNull(Driver.parseURL(url, null));
    this.directory = directory;
  }

  /**
   * Creates the tables that the programs expect.
   *
   * @param url a JDBC URL with a user, of an empty database
   * @param directory for temporary files
   */
  public static Clients of(String url, Path directory) throws IOException, SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(resource("shop.sql"));
    }
    return new Clients(url, directory);
  }

  public String jdbcMetadata() throws SQLException {
    try (Connection connection = DriverManager.getConnection(url)) {
      return withOurNames(JdbcMetadata.print(connection.getMetaData()));
    }
  }

  public String psql() throws IOException, InterruptedException {
    return psql(resource("psql.sql"));
  }

  public String psql(String commands) throws IOException, InterruptedException {
    return run(commands, Map.of(), Postgres.program("psql").toString(), "--no-psqlrc");
  }

  /** Runs a script up to its first error, and returns the rows of its queries. */
  @CanIgnoreReturnValue
  public String script(String commands) throws IOException, InterruptedException {
    return run(
        commands, Map.of(), Postgres.program("psql").toString(), "-XAtq", "--set=ON_ERROR_STOP=1");
  }

  /** Runs pg_dump or pg_restore with settings such as {@code -c name=value}. */
  @CanIgnoreReturnValue
  public String tool(String name, String settings, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        Lists.asList(
            Postgres.program(name).toString(),
            "--dbname=" + server.getProperty("PGDBNAME"),
            arguments);
    return run("", Map.of("PGOPTIONS", settings), command.toArray(String[]::new));
  }

  public String psycopg() throws IOException, InterruptedException {
    return python("psycopg.py");
  }

  public String sqlAlchemy() throws IOException, InterruptedException {
    return python("sqlalchemy.py");
  }

  public String nodePostgres() throws IOException, InterruptedException {
    return run(
        resource("node-postgres.js"), Map.of("NODE_PATH", installed("node_modules")), "node");
  }

  public String pgx() throws IOException, InterruptedException {
    InstalledTools.find("sql-clients");
    for (String file : List.of("go.mod", "go.sum", "main.go")) {
      Files.writeString(directory.resolve(file), resource("pgx/" + file));
    }
    return run("", Map.of(), "go", "run", ".");
  }

  private String python(String program) throws IOException, InterruptedException {
    return run(resource(program), Map.of("PYTHONUTF8", "1"), installed("bin/python"));
  }

  private String run(String input, Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectInput(Files.writeString(directory.resolve("input"), input).toFile())
            .redirectOutput(output.toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    builder.environment().putAll(environment);
    builder
        .environment()
        .putAll(
            Map.of(
                "PGHOST", server.getProperty("PGHOST"),
                "PGPORT", server.getProperty("PGPORT"),
                "PGDATABASE", server.getProperty("PGDBNAME"),
                "PGUSER", server.getProperty("user"),
                "LC_ALL", "C.UTF-8"));
    Process process = builder.start();
    try {
      boolean hasSucceeded = process.waitFor(3, TimeUnit.MINUTES) && process.exitValue() == 0;
      String printed = Files.readString(output);
      assertThat(hasSucceeded).as("%s printed:%n%s", command[0], printed).isTrue();
      return withOurNames(printed);
    } finally {
      process.destroyForcibly();
    }
  }

  private String withOurNames(String printed) {
    return printed
        .replace(server.getProperty("PGDBNAME"), "isochrone")
        .replace("|" + server.getProperty("user"), "|isochrone");
  }

  private static String installed(String path) {
    return InstalledTools.find("sql-clients").resolve(path).toString();
  }

  static String resource(String name) throws IOException {
    return Resources.toString(Resources.getResource("clients/" + name), UTF_8);
  }
}
