package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.recording.HistoryFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A running {@link ReleasedApiClient}. Its errors are in a file beside the history. */
record ClientProcess(Process process, Writer input, BufferedReader output, Path historyFile)
    implements AutoCloseable {
  private static final long BYTES_PER_OPERATION = 250;
  private static final int OPERATIONS = 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * Starts a client.
   *
   * @param jars class path with the client library
   * @param number a number that no other client of the test has
   */
  static ClientProcess start(String jars, String endpoints, String region, int number, Path dir)
      throws IOException {
    Path historyFile = dir.resolve("client-" + number + ".jsonl");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jars + ":" + Path.of("target", "test-classes").toAbsolutePath(),
                ReleasedApiClient.class.getName(),
                endpoints,
                region,
                Integer.toString(number),
                historyFile.toString())
            .redirectError(dir.resolve("client-" + number + ".log").toFile())
            .start();
    return new ClientProcess(process, process.outputWriter(), process.inputReader(), historyFile);
  }

  /** Waits until all clients have completed more requests. */
  static void awaitProgress(List<ClientProcess> clients) throws IOException {
    long[] sizes = new long[clients.size()];
    for (int i = 0; i < sizes.length; i++) {
      sizes[i] = clients.get(i).size();
    }
    for (int i = 0; i < sizes.length; i++) {
      clients.get(i).awaitProgressAfter(sizes[i]);
    }
  }

  private void awaitProgressAfter(long size) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> size() > size + OPERATIONS * BYTES_PER_OPERATION || !process.isAlive());
    assertThat(process.isAlive()).as("%s is running", historyFile).isTrue();
  }

  private long size() throws IOException {
    return Files.exists(historyFile) ? Files.size(historyFile) : 0;
  }

  /** Ends the load, and waits for requests in progress. */
  void stopLoad() throws IOException {
    sendLine();
    assertThat(output.readLine()).as("answer of %s", historyFile).isEqualTo("stopped");
  }

  /** Reads all rows, ends the process, and returns its operations. */
  List<Operation> readAll() throws Exception {
    sendLine();
    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).as("exit code of %s", historyFile).isZero();
    return HistoryFile.read(historyFile).get(0).operations();
  }

  private void sendLine() throws IOException {
    input.write("\n");
    input.flush();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
