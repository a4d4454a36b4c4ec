package dev.isochrone.chaos.architecture;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A minimal checkout with the real launcher. Scripts replace Java and Maven. */
abstract class LauncherFixture {
  private static final String JAVA_17 =
      """
      if [ "$1" = -XshowSettings:properties ]; then
        echo "    java.home = $FAKE_HOME" >&2
        echo "    java.specification.version = ${FAKE_VERSION:-25}" >&2
      else
        for argument in "$@"; do printf '<%s>\\n' "$argument"; done
        printf '%s' "${LC_ALL:-}" >"$FAKE_HOME/locale"
        [ -z "${FAKE_SERVER:-}" ] || read -r end
      fi
      """;

  private static final String MAVEN =
      """
      echo built >>"$FAKE_HOME/builds"
      [ -z "${FAKE_GATE:-}" ] || cat "$FAKE_GATE"
      if [ -n "${FAKE_FAILURE:-}" ]; then
        echo "[ERROR] Could not resolve dependencies"
        echo "[ERROR] [Help 1] read the manual"
        exit 1
      fi
      for argument in "$@"; do
        case $argument in
          -Dmdep.outputFile=*) echo "$FAKE_HOME/hlc.jar:$FAKE_HOME/model.jar" >"${argument#*=}" ;;
        esac
      done
      """;

  private static final String JAVAC =
      """
      if [ -n "${FAKE_MISTAKE:-}" ]; then
        echo "Clock.java:7: error: cannot find symbol"
        exit 1
      fi
      """;

  private static final String JAR =
      """
      while [ "$1" != --file ]; do shift; done
      cat "$FAKE_HOME/builds" >"$2"
      """;

  private static final Path SCRIPTS = Path.of("cli/src/main/launcher");

  @TempDir Path scratch;
  Path checkout;
  Path home;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = Files.createDirectories(scratch.resolve("a checkout"));
    home = Files.createDirectories(scratch.resolve("java home"));
    Files.copy(Repository.ofThisBuild().root().resolve("isochrone"), checkout.resolve("isochrone"));
    assertThat(checkout.resolve("isochrone").toFile().setExecutable(true)).isTrue();
    Path sources = Files.createDirectories(checkout.resolve("hlc/src/main/java"));
    Files.writeString(sources.resolve("Clock.java"), "class Clock {}");
    script("bin/java", JAVA_17);
    Files.writeString(checkout.resolve("pom.xml"), "<version>1</version>\n<module>hlc</module>\n");
    Files.createDirectories(checkout.resolve(SCRIPTS));
    for (String script : List.of("build.sh", "install.sh")) {
      Files.copy(
          Repository.ofThisBuild().root().resolve(SCRIPTS).resolve(script),
          checkout.resolve(SCRIPTS).resolve(script),
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    Files.createFile(home.resolve("hlc.jar"));
    Files.createFile(home.resolve("model.jar"));
    script("bin/javac", JAVAC);
    script("bin/jar", JAR);
    script("tools/mvn", MAVEN);
  }

  /** Returns the directory of the newest build. */
  Path build() throws IOException {
    return checkout.resolve("target/launcher").toRealPath();
  }

  /** Does what Maven does in phase {@code package}, and returns the directory of that build. */
  @CanIgnoreReturnValue
  Path installMavenBuild() throws Exception {
    Path target = checkout.resolve("cli/target");
    Files.writeString(Files.createDirectories(target.resolve("lib")).resolve("hlc.jar"), "");
    Path jar = Files.writeString(target.resolve("isochrone-cli-1.jar"), "Maven", CREATE, APPEND);
    Files.writeString(target.resolve("launcher.classpath"), "lib/hlc.jar");
    Path install = checkout.resolve(SCRIPTS).resolve("install.sh");
    Run run = run(install, Map.of(), jar.toString());
    assertThat(run.status()).as(run.err()).isZero();
    return build();
  }

  record Run(int status, String out, String err) {}

  /** A command that may still run. Its output goes to files. */
  record Started(Process process, Path out, Path err) {
    /** Closes the standard input, and waits for the end. */
    Run finish() throws Exception {
      process.getOutputStream().close();
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError("still running after 60 s: " + Files.readString(err));
      }
      return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
    }
  }

  Run isochrone(Map<String, String> environment, String... arguments) throws Exception {
    return run(checkout.resolve("isochrone"), environment, arguments);
  }

  Run run(Path command, Map<String, String> environment, String... arguments) throws Exception {
    return start(command, environment, arguments).finish();
  }

  Started start(Path command, Map<String, String> environment, String... arguments)
      throws IOException {
    Path out = Files.createTempFile(scratch, "out", "");
    Path err = Files.createTempFile(scratch, "err", "");
    ProcessBuilder builder =
        new ProcessBuilder(command.toString())
            .directory(scratch.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.command().addAll(List.of(arguments));
    builder.environment().remove("ISOCHRONE_JAVA_OPTS");
    builder.environment().put("JAVA_HOME", home.toString());
    builder.environment().put("FAKE_HOME", home.toString());
    builder.environment().put("PATH", home.resolve("tools") + ":" + System.getenv("PATH"));
    builder.environment().putAll(environment);
    return new Started(builder.start(), out, err);
  }

  private void script(String path, String body) throws IOException {
    Path file = home.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }
}
