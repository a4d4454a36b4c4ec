package dev.isochrone.sql.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.isochrone.testing.InstalledTools;
import dev.isochrone.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A real PostgreSQL 15 on loopback, with the locale C.UTF-8 and UTC. With {@code
 * -Dpostgres.url=jdbc:postgresql://HOST:PORT/postgres?user=postgres} it uses a running server. Not
 * thread-safe.
 */
public final class Postgres implements AutoCloseable {
  private final String url;

  /** Holds the files of a server that we started. */
  private final Optional<Path> directory;

  private final List<String> databases = new ArrayList<>();

  private Postgres(String url, Optional<Path> directory) {
    this.url = url;
    this.directory = directory;
  }

  /**
   * Waits until the server accepts connections. Without the programs, the test is skipped, or fails
   * if {@code chaos.required} is set.
   */
  public static Postgres start() throws IOException {
    String running = System.getProperty("postgres.url", "");
    if (!running.isEmpty()) {
      return new Postgres(running, Optional.empty());
    }
    Path directory = Files.createTempDirectory("postgres");
    int port = TestPorts.free();
    run(
        directory,
        "initdb",
        "--username=postgres",
        "--auth=trust",
        "--locale=C",
        "--encoding=UTF8",
        "--no-sync");
    Files.writeString(
        directory.resolve("postgresql.auto.conf"),
        """
        listen_addresses = '127.0.0.1'
        port = %s
        unix_socket_directories = ''
        timezone = 'UTC'
        fsync = off
        jit = off
        wal_level = logical
        """
            .formatted(port));
    run(directory, "pg_ctl", "start", "--log=" + directory.resolve("server.log"));
    // The server is a daemon, and would outlive a test that is stopped.
    long pid = Long.parseLong(Files.readAllLines(directory.resolve("postmaster.pid")).get(0));
    ProcessHandle.of(pid)
        .ifPresent(server -> Runtime.getRuntime().addShutdownHook(new Thread(server::destroy)));
    return new Postgres(
        "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres", Optional.of(directory));
  }

  /** Finds a program of PostgreSQL, such as {@code psql} or {@code pgbench}. */
  public static Path program(String name) throws IOException {
    return InstalledTools.find("postgres").toRealPath().resolveSibling(name);
  }

  /** Creates an empty database, and returns its JDBC URL. */
  public String newDatabase() throws SQLException {
    return newDatabase("C.UTF-8");
  }

  public String newDatabase(String locale) throws SQLException {
    String name = "test_" + UUID.randomUUID().toString().replace("-", "");
    execute(
        "CREATE DATABASE " + name + " TEMPLATE template0 ENCODING 'UTF8' LOCALE '" + locale + "'");
    databases.add(name);
    return url.replaceFirst("/\\w*\\?", "/" + name + "?");
  }

  /** Connects to a new, empty database. */
  public Connection connect() throws SQLException {
    return DriverManager.getConnection(newDatabase());
  }

  /** Drops all databases that this object has created. */
  public void dropDatabases() throws SQLException {
    for (String name : databases) {
      execute("DROP DATABASE " + name + " WITH (FORCE)");
    }
    databases.clear();
  }

  @Override
  public void close() throws IOException, SQLException {
    if (directory.isPresent()) {
      run(directory.get(), "pg_ctl", "stop", "--mode=immediate");
      MoreFiles.deleteRecursively(directory.get(), RecursiveDeleteOption.ALLOW_INSECURE);
    } else {
      dropDatabases();
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void run(Path directory, String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (Files.getAttribute(directory, "unix:uid").equals(0)) {
      // PostgreSQL refuses to run as root, and .ci/run drops the capability to change the user.
      // A new user namespace gives the server an unprivileged user instead.
      command.addAll(List.of("unshare", "--user"));
    }
    command.addAll(List.of(program(program).toString(), "--pgdata=" + directory));
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command + " failed:\n" + output);
    }
  }
}
