package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.Program;
import dev.isochrone.server.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;

/**
 * Runs {@code isochrone dev} in this JVM for {@link TrainCommand}: a first start, and a restart
 * with TLS as in the container image. The JVM records which classes that needs, and a release turns
 * the record into a cache with which {@code isochrone dev} starts sooner.
 */
record DevTraining(Program program, Path dir) {
  private static final List<String> STATEMENTS =
      List.of(
          "CREATE TABLE IF NOT EXISTS notes (id serial PRIMARY KEY, body text NOT NULL UNIQUE)",
          "INSERT INTO notes (body) VALUES (gen_random_uuid()::text)",
          "SELECT count(*) FROM notes");

  void run() throws IOException, InterruptedException, SQLException {
    startAndStop();
    Files.createDirectory(dir.resolve("tls")); // Turns TLS on, although it listens on loopback.
    startAndStop();
  }

  private void startAndStop() throws IOException, InterruptedException, SQLException {
    PipedWriter output = new PipedWriter();
    try (BufferedReader printed = new BufferedReader(new PipedReader(output, 1 << 16))) {
      Thread command =
          Threads.daemon(
              "dev",
              () -> {
                try (PrintWriter out = new PrintWriter(output)) {
                  int _ =
                      program.execute(line -> line.setOut(out), "dev", "--port=0", "--dir=" + dir);
                }
              });
      command.start();
      query(Objects.requireNonNull(printed.readLine(), "isochrone dev has printed no URL"));
      command.interrupt();
      command.join();
    }
  }

  private void query(String printed) throws IOException, SQLException {
    String url =
        "jdbc:postgresql://" + printed.substring(printed.indexOf('@') + 1, printed.indexOf(' '));
    Path file = dir.resolve("password");
    String password =
        Files.exists(file)
            ? Files.readString(file).strip()
            : System.getenv().getOrDefault("ISOCHRONE_PASSWORD", "-");
    try (Connection connection = DriverManager.getConnection(url, "dev", password);
        Statement statement = connection.createStatement()) {
      for (String sql : STATEMENTS) {
        statement.execute(sql);
      }
    }
  }
}
