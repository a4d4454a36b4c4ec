package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process of {@code isochrone dev}. Closing it is a {@code kill -9}. */
final class DevProcess implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofMinutes(3);
  private final Process process;
  private final Path log;

  DevProcess(Path launcher, Path dir, Map<String, String> environment, String... options)
      throws IOException {
    log = Files.createTempFile(dir.getParent(), "dev", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), "dev", "--exit-on-stdin-close", "--dir=" + dir);
    builder.command().addAll(List.of(options));
    builder.environment().putAll(environment);
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /** What it has printed when it is ready or has ended. */
  String output() throws IOException {
    await()
        .atMost(DEADLINE)
        .until(() -> !process.isAlive() || Files.readString(log).contains("Ctrl-C"));
    return Files.readString(log);
  }

  /** The message with which it refuses to start. */
  String refusal() throws IOException, InterruptedException {
    assertThat(output()).doesNotContain("postgresql://");
    assertThat(process.waitFor()).as(output()).isEqualTo(2);
    return output();
  }

  /**
   * Runs statements at the first printed URL, without any retry. Returns the value of the last one.
   */
  String query(String password, String... statements) throws IOException, SQLException {
    Matcher url = Pattern.compile("(?m)^postgresql://(\\w+)@(\\S+)").matcher(output());
    assertThat(url.find()).as(output()).isTrue();
    try (Connection connection =
            DriverManager.getConnection(
                "jdbc:postgresql://" + url.group(2), url.group(1), password);
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
      ResultSet rows = statement.getResultSet();
      assertThat(rows.next()).isTrue();
      return rows.getString(1);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
