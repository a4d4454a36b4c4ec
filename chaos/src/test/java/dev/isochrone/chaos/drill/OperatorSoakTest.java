package dev.isochrone.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("processes")
@Timeout(1_200)
class OperatorSoakTest {
  @Test
  void soak_failoverDuringAMove_recoversAsStatusSaysAndRecordsTheLateWrites(@TempDir Path out) {
    DrillTestCluster.requireToxiproxy();
    StringWriter json = new StringWriter();
    StringWriter progress = new StringWriter();

    int exitCode =
        Main.run(
            new PrintWriter(json),
            new PrintWriter(progress),
            "chaos",
            "soak",
            "--operator",
            "--minutes=1",
            "--seed=12",
            "--only=failover-during-move",
            "--servers=" + InstalledServers.classPath(),
            "--out=" + out);

    assertThat(exitCode).as("%s", progress).isZero();
    assertThat(json.toString()).contains("every write is accounted for", "strong reads are fresh");
    assertThat(out.resolve("operator-12/steps.txt"))
        .content()
        .contains("the preview names", "as status says: start", "as status says: isochrone");
    assertThat(out.resolve("operator-12/run.json")).content().contains("\"recorded\"");
  }
}
