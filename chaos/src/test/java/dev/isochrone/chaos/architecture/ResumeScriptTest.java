package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.deploy.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code .ci/resume} in a small repository, with a script in the place of Maven. */
@Tag("ci")
class ResumeScriptTest {
  /** Class A passes once, and B never ends. */
  private static final String MAVEN =
      """
      #!/usr/bin/env bash
      [ "$1" != --version ] || exec echo "$VERSION"
      record=${*: -1} record=${record#*=}
      grep -q 'passed A' "$record/earlier" || printf 'began A\\npassed A a()\\n' >>"$record/now"
      echo 'began B' >>"$record/now"
      eval "$MEANWHILE"
      """;

  @TempDir private Path clone;
  @TempDir private Path cache;

  @BeforeEach
  void commit() throws Exception {
    Files.writeString(clone.resolve("mvn"), MAVEN);
    Files.copy(Repository.ofThisBuild().root().resolve(".ci/resume"), clone.resolve("resume"));
    shell(
        """
        chmod +x mvn resume; mkdir src; echo 1 >src/a; echo target >.gitignore
        git init; git add .; git -c user.name=a -c user.email=a@example.org commit -m a
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"exit 1", "kill -TERM $PPID", "kill -KILL $PPID"})
  void resume_afterRunThatEndedEarly_continues(String end) throws Exception {
    shell("! MEANWHILE='" + end + "' ./resume ./mvn >log");

    assertThat(shell("./resume ./mvn"))
        .contains("earlier: 1; now: 0", "skipped tests): B")
        .doesNotContain("): A");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "./resume --fresh ./mvn",
        "./resume ./mvn -Dseed=1",
        "VERSION=2 ./resume ./mvn",
        "echo 2 >src/a; ./resume ./mvn",
        "echo 1 >src/b; ./resume ./mvn",
        "rm src/a; ./resume ./mvn"
      })
  void resume_otherInputs_startsAgain(String second) throws Exception {
    shell("./resume ./mvn");

    assertThat(shell(second)).contains("earlier: 0; now: 1");
  }

  @Test
  void resume_editTakenBackDuringTheRun_startsAgain() throws Exception {
    assertThat(
            shell(
                "touch -d yesterday src/a; MEANWHILE='echo 2 >src/a; echo 1 >src/a' ./resume ./mvn"))
        .contains("Files changed");

    assertThat(shell("./resume ./mvn")).contains("earlier: 0; now: 1");
  }

  private String shell(String script) throws Exception {
    return Tool.find("bash", "install Bash")
        .with(Map.of("XDG_CACHE_HOME", cache.toString(), "GIT_CONFIG_GLOBAL", "/dev/null"))
        .run(clone, Duration.ofMinutes(1), "-ec", script);
  }
}
