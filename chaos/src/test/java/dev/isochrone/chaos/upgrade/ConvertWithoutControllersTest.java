package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.Main;
import dev.isochrone.local.FreePorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The setting {@code engine.convert}, on the data directory of the latest release without runs. */
@Tag("full")
@Tag("processes")
@Timeout(900)
class ConvertWithoutControllersTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final Path THIS_BUILD = Path.of("..");
  private static final String CLUSTER =
      """
      cluster: {id: 00112233445566778899aabbccddeeff, name: old}
      regions:
        eu-west:
          origin: 1
          nodes:
            a: {zone: a, client: 127.0.0.1:%s, internal: 127.0.0.1:%s, raft: 127.0.0.1:%s}
      tables:
        notes:
          id: 1
          key: [{name: id, type: string}]
          locality: regional-by-table
          home: {pinned: eu-west}
      """;
  private static final String NODE =
      """
      node: a
      region: eu-west
      data-dir: data
      cluster: cluster.yaml
      engine: {allow-ram-disk: true%s}
      log: {level: info}
      """;

  @TempDir private Path dir;
  private int port;
  private @Nullable Process node;

  @Test
  void convert_storeOfARelease_keepsItsRowsAndLocksTheReleaseOut() throws Exception {
    Release release = Release.build("0.3.0");
    port = FreePorts.baseFor(1);
    Files.writeString(dir.resolve("cluster.yaml"), CLUSTER.formatted(port, port + 1, port + 2));
    Path store = dir.resolve("data/partition-0/store");
    restart(release.dir(), "");
    run("put notes old {}");
    restart(THIS_BUILD, "");
    run("put notes unconverted {}");
    stop();
    assertThat(store).isDirectoryNotContaining("glob:**.run");

    restart(THIS_BUILD, ", convert: true");
    run("put notes newest {}");
    await()
        .atMost(DEADLINE)
        .untilAsserted(() -> assertThat(dir.resolve("log")).content().contains("is converted"));

    assertThat(store).isDirectoryContaining("glob:**.run");
    restart(THIS_BUILD, "");
    assertThat(run("scan notes")).contains("old", "unconverted", "newest");
    stop();
    assertThat(release.failingIsochrone("node", "--config", dir.resolve("node.yaml").toString()))
        .contains("data of a later release");
  }

  private void restart(Path checkout, String engineSettings) throws Exception {
    stop();
    Path config = Files.writeString(dir.resolve("node.yaml"), NODE.formatted(engineSettings));
    ProcessBuilder builder =
        new ProcessBuilder(
            checkout.resolve("isochrone").toString(), "node", "--config", config.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    node = builder.redirectErrorStream(true).redirectOutput(dir.resolve("log").toFile()).start();
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (node != null) {
      node.destroy();
      node.waitFor();
    }
  }

  /** Repeats a command until it succeeds, and returns its output. */
  private String run(String command) {
    String[] words = (command + " --endpoints 127.0.0.1:" + port).split(" ", -1);
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    await()
        .atMost(DEADLINE)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> {
          output.getBuffer().setLength(0);
          assertThat(Main.run(writer, writer, words))
              .as("%s%s", output, Files.readString(dir.resolve("log")))
              .isZero();
        });
    return output.toString();
  }
}
