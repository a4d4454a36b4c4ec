package dev.isochrone.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.local.FreePorts;
import dev.isochrone.local.InProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class DemoCommandTest {
  @Test
  @Tag("full")
  @Timeout(900)
  void demo_twiceInOneDirectory_tellsItsStoryOnce(@TempDir Path dir) throws IOException {
    int port = FreePorts.baseFor(InProcessCluster.serverCount(DemoTable.regions()));
    String[] arguments = {
      "demo", "--exit", "--population=400000", "--port=" + port, "--dir=" + dir
    };

    Command first = Command.run(arguments);
    assertThat(first.code()).as(first.out() + first.err()).isZero();
    assertThat(first.out().replaceAll("\\s+", " "))
        .containsSubsequence(
            "1 round trips between regions",
            "SET (home_of = 'customer_id')",
            "0 round trips between regions",
            "| {\"text\": \"Tea week\"} eu-west",
            "| Free shipping",
            "| amount | 4.50",
            "| replayed transactions: 1",
            "| customers erase 1 | orders erase 1",
            "| name sql_home | Bob us-east | Mira ap-south",
            "| 115 ")
        .containsPattern("Age: \\d+ ms");

    Command second = Command.run(arguments);
    assertThat(second.code()).as(second.err()).isZero();
    assertThat(second.out()).contains("the tables of an earlier demo").doesNotContain("INSERT");
  }

  @Test
  void demo_populationExcludesLyon_isRejected() {
    Command run = Command.run("demo", "--exit", "--population", "20000000");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("--population 20000000 excludes Lyon").doesNotContain("\tat ");
    assertThat(run.out()).isEmpty();
  }
}
