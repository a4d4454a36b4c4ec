package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the first phase of a release's build, with a JDK whose jlink fails. */
@Tag("full")
class ReleaseBuildTest {
  @TempDir private Path jdk;

  @BeforeEach
  void createJdk() throws Exception {
    Path bin = Files.createDirectory(jdk.resolve("bin"));
    Files.createSymbolicLink(bin.resolve("java"), Path.of("/bin/true"));
    Path jlink = Files.writeString(bin.resolve("jlink"), "#!/bin/sh\necho no modules\nexit 1\n");
    assertThat(jlink.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void validate_servers_failsWithCauseAndNextStep() throws Exception {
    Tool.Result result = validate("cli");

    assertThat(result.status()).as(result.text()).isOne();
    assertThat(result.text())
        .contains("no modules", jdk + " can't link", "-Disochrone.runtime=")
        .doesNotContain("at org.apache");
  }

  @Test
  void validate_clientAlone_needsNoRuntime() throws Exception {
    Tool.Result result = validate("client");

    assertThat(result.status()).as(result.text()).isZero();
  }

  private Tool.Result validate(String module) throws Exception {
    return Tool.find("mvn", "install Maven")
        .tryRun(
            Sources.root(),
            Duration.ofMinutes(3),
            "validate",
            "-Pdist",
            "--projects=" + module,
            "--also-make",
            "-Disochrone.runtime=" + jdk);
  }
}
