package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.model.FormatLevel;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cluster of {@code bench --local-processes}; does not measure performance. */
@Tag("full")
@Tag("processes")
@Timeout(600)
class LocalBenchTest {
  @TempDir Path dir;

  @Test
  void bench_twiceInOneDirectory_runsAtTheNewestLevelAndLeavesNoServer() throws Exception {
    String first = bench(ExitCode.DONE, "--encrypt --partitions 2 --workload put,sql-select");
    String second = bench(ExitCode.DONE, "--encrypt --history --no-preload --workload get");

    assertThat(first).contains("\"operation\":\"put\"", "\"operation\":\"sql-select\"");
    assertThat(second).contains("\"operation\":\"get\"");
    assertThat(dir.resolve("eu-west-a/data/identity.properties"))
        .content()
        .contains("format.level=" + FormatLevel.NEWEST);
    assertThat(LocalDeployment.open(dir, InstalledServers.program()).serverStates())
        .hasSize(4)
        .allMatch(server -> server.pid().isEmpty());
  }

  @Test
  void bench_directoryOfAnEarlierRelease_asksForAnother() throws Exception {
    Files.writeString(dir.resolve("cluster.id"), "ab".repeat(16));

    assertThat(bench(ExitCode.INPUT, "--workload put")).contains("choose another --dir");
  }

  private String bench(ExitCode expected, String options) {
    String line =
        "bench --local-processes --keys 100 -w 2 --warm 0s --seconds 1 --repeat 1 -o json --dir %s %s"
            .formatted(dir, options);
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    assertThat(Main.run(writer, writer, line.split(" ", -1)))
        .as("%s", output)
        .isEqualTo(expected.number());
    return output.toString();
  }
}
