package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs static analysis tools on the Terraform files and their scripts. */
@Tag("full")
class SuspicionTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String HOW_TO_INSTALL = "terraform/install-checkers.sh installs it";

  private final Path terraformDirectory = Sources.root().resolve("terraform");

  @Test
  void tflint_reportsNothing() throws Exception {
    String config = "--config=" + terraformDirectory.resolve(".tflint.hcl");

    assertThat(
            Tool.find("tflint", HOW_TO_INSTALL)
                .run(terraformDirectory, TIMEOUT, "--recursive", config))
        .isEmpty();
  }

  @Test
  void checkov_reportsNothingBeyondWaivedFindings() throws Exception {
    String report =
        Tool.find("checkov", HOW_TO_INSTALL)
            .run(
                terraformDirectory,
                TIMEOUT,
                "--directory=.",
                "--framework=terraform",
                "--compact",
                "--quiet",
                "--skip-download");

    assertThat(report).contains("Failed checks: 0").doesNotContain("Passed checks: 0,");
  }

  @Test
  void shellcheck_reportsNothing() throws Exception {
    try (Stream<Path> files = Files.walk(terraformDirectory)) {
      List<String> scripts =
          files.map(Path::toString).filter(name -> name.endsWith(".sh")).sorted().toList();

      assertThat(scripts).isNotEmpty();
      assertThat(
              Tool.find("shellcheck", HOW_TO_INSTALL)
                  .run(terraformDirectory, TIMEOUT, scripts.toArray(String[]::new)))
          .isEmpty();
    }
  }
}
