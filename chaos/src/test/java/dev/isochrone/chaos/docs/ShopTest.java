package dev.isochrone.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.deploy.Tool;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@link DocumentsRunTest} leaves out of the shop's tutorial: its script, and its steps in
 * Python.
 */
@Tag("full")
@Tag("processes")
@Timeout(900)
class ShopTest {
  private static final Duration DEADLINE = Duration.ofMinutes(10);

  private final Path root = Pages.repository();
  private final Tool bash = Tool.find("bash", "install it");

  @Test
  void run_goesThroughTheTutorial() throws Exception {
    assertThat(bash.run(root, DEADLINE, "examples/shop/run"))
        .containsSubsequence(
            "registered Ada",
            "ordered 1 teapot",
            "the cart has [milk, tea]",
            "no new orders",
            "ordered 1 tea for 4.50",
            "local down");
  }

  @Test
  void firstSteps_inPython_findTheCustomer(@TempDir Path dir) throws Exception {
    Tool python = Tool.find("sql-clients/bin/python", "chaos/tools/install-sql-clients.sh");
    String script =
        """
        set -e
        trap './isochrone local down --dir "$1"' EXIT
        ./isochrone local up --dir "$1" --regions eu-central,us-east --zones 1
        . "$1/env"
        ./isochrone residency create eu --regions eu-central
        ./isochrone residency create us --regions us-east
        ./isochrone sql --file examples/shop/schema.sql
        "$2" examples/shop/first_steps.py
        """;

    assertThat(
            bash.run(
                root,
                DEADLINE,
                "-c",
                script,
                "steps",
                dir.resolve("shop").toString(),
                python.program().toString()))
        .contains("clara@example.org is Clara, at home in eu-central");
  }
}
