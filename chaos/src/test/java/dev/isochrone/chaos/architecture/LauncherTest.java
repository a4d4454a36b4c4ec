package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.bench.BenchCluster;
import dev.isochrone.local.NodeCommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the launcher in a minimal checkout. Scripts replace Java and Maven. */
class LauncherTest {
  private static final String JAVA_17 =
      """
      if [ "$1" = -XshowSettings:properties ]; then
        echo "    java.home = $FAKE_HOME" >&2
        echo "    java.specification.version = ${FAKE_VERSION:-17}" >&2
      else
        for argument in "$@"; do printf '<%s>\\n' "$argument"; done
        printf '%s' "${LC_ALL:-}" >"$FAKE_HOME/locale"
      fi
      """;

  private static final String MAVEN =
      """
      echo built >>"$FAKE_HOME/builds"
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
      touch "$2"
      """;

  @TempDir private Path scratch;
  private Path checkout;
  private Path home;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = Files.createDirectories(scratch.resolve("a checkout"));
    home = Files.createDirectories(scratch.resolve("java home"));
    Files.copy(Repository.ofThisBuild().root().resolve("isochrone"), checkout.resolve("isochrone"));
    assertThat(checkout.resolve("isochrone").toFile().setExecutable(true)).isTrue();
    Path sources = Files.createDirectories(checkout.resolve("hlc/src/main/java"));
    Files.writeString(sources.resolve("Clock.java"), "class Clock {}");
    script("bin/java", JAVA_17);
    Files.writeString(checkout.resolve("pom.xml"), "<version>1</version>");
    Path builder = Path.of("cli/src/main/launcher/build.sh");
    Files.createDirectories(checkout.resolve(builder).getParent());
    Files.copy(
        Repository.ofThisBuild().root().resolve(builder),
        checkout.resolve(builder),
        StandardCopyOption.COPY_ATTRIBUTES);
    Files.createFile(home.resolve("hlc.jar"));
    Files.createFile(home.resolve("model.jar"));
    script("bin/javac", JAVAC);
    script("bin/jar", JAR);
    script("tools/mvn", MAVEN);
  }

  @Test
  void start_notBuilt_buildsOnceAndRuns() throws Exception {
    Run first = isochrone(Map.of(), "get", "a b");
    Run second = isochrone(Map.of(), "get");

    assertThat(first.status()).isZero();
    assertThat(first.err())
        .contains("Building Isochrone: compiling")
        .contains("Built Isochrone in");
    assertThat(first.out()).endsWith("<dev.isochrone.cli.Main>\n<get>\n<a b>\n");
    assertThat(second.err()).isEmpty();
    assertThat(builds()).isEqualTo(1);
  }

  @Test
  void start_passesFlagsAndClassPath() throws Exception {
    Run run = isochrone(Map.of("ISOCHRONE_JAVA_OPTS", "-Xmx4g -Dx=y"), "demo");

    assertThat(run.out())
        .contains("<--add-opens=java.base/sun.nio.ch=ALL-UNNAMED>")
        .contains("<--enable-native-access=ALL-UNNAMED>")
        .containsPattern("<-Djava.util.concurrent.ForkJoinPool.common.parallelism=[2-9]\\d*>")
        .contains("<-Xmx4g>\n<-Dx=y>\n<-cp>\n")
        .doesNotContain("unsafe");
    assertThat(run.out())
        .contains(
            "<%1$s/isochrone-cli-1.jar:%1$s/lib/hlc.jar:%1$s/lib/model.jar>"
                .formatted(checkout.toRealPath().resolve("target/launcher")));
  }

  @Test
  void start_onJava23_allowsUnsafe() throws Exception {
    assertThat(isochrone(Map.of("FAKE_VERSION", "23"), "demo").out())
        .contains("<--sun-misc-unsafe-memory-access=allow>");
  }

  /**
   * A release has its own launcher, which builds nothing, uses the release's Java, and needs no
   * bash.
   */
  @ParameterizedTest
  @CsvSource({"17,get", "25,get", "25,node", "25,scan"})
  void start_release_usesSameFlagsAsCheckout(String version, String command) throws Exception {
    Path release = createRelease(version);
    createMavenBuild();
    Map<String, String> environment =
        Map.of("FAKE_VERSION", version, "ISOCHRONE_JAVA_OPTS", "-Xmx4g -Dx=y");

    Run ofRelease = run(release.resolve("isochrone"), environment, command, "a b");
    Run ofCheckout = isochrone(environment, command, "a b");

    assertThat(ofRelease.err()).isEmpty();
    assertThat(ofRelease.out())
        .contains("<-cp>\n<%s/lib/a.jar>\n".formatted(release.toRealPath()))
        .endsWith("<dev.isochrone.cli.Main>\n<%s>\n<a b>\n".formatted(command));
    assertThat(withoutPaths(ofRelease)).isEqualTo(withoutPaths(ofCheckout));
  }

  @ParameterizedTest
  @CsvSource({"node,server.aot", "local,server.aot", "get,command.aot"})
  void start_releaseWithCaches_usesThatOfTheCommand(String command, String cache) throws Exception {
    Path release = createRelease("25");
    Files.createFile(release.resolve("server.aot"));
    Files.createFile(release.resolve("command.aot"));

    assertThat(run(release.resolve("isochrone"), Map.of(), command).out())
        .contains("<-XX:AOTCache=%s>".formatted(release.toRealPath().resolve(cache)))
        .doesNotContain("SharedArchiveFile");
  }

  /** The JVM refuses to start with a flag that it does not have. */
  @ParameterizedTest
  @CsvSource({"25,true", "26,false"})
  void start_releaseWithCache_profilesEarlyOnlyOnJava25(String version, boolean isEarly)
      throws Exception {
    Path release = createRelease(version);
    Files.createFile(release.resolve("server.aot"));

    String flags = run(release.resolve("isochrone"), Map.of(), "node").out();

    assertThat(flags.contains(String.join(">\n<", NodeCommandLine.EARLY_PROFILING)))
        .isEqualTo(isEarly);
  }

  /** The JVM refuses to start with a cache and such an option. */
  @ParameterizedTest
  @ValueSource(strings = {"-Xshare:off", "-XX:SharedArchiveFile=a.jsa"})
  void start_releaseWithUsersArchiveOption_omitsCache(String option) throws Exception {
    Path release = createRelease("25");
    Files.createFile(release.resolve("server.aot"));

    Run run = run(release.resolve("isochrone"), Map.of("ISOCHRONE_JAVA_OPTS", option), "node");

    assertThat(run.out()).contains(option).doesNotContain("AOTCache");
  }

  /** Otherwise the benchmark would measure other servers than those that users run. */
  @Test
  void start_node_hasTheOptionsOfTheBenchmarksNodes() throws Exception {
    List<String> options = new ArrayList<>(BenchCluster.SERVER_OPTIONS);
    Path hugePages = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    if (Files.isReadable(hugePages) && !Files.readString(hugePages).contains("[never]")) {
      options.add(NodeCommandLine.HUGE_PAGES);
    }

    assertThat(isochrone(Map.of(), "node").out())
        .contains("<-XX:-UsePerfData>\n<%s>\n<-cp>".formatted(String.join(">\n<", options)));
  }

  /** With an ASCII locale, Java silently replaces all other characters. */
  @ParameterizedTest
  @CsvSource({"C,C.UTF-8", "'',C.UTF-8", "xx_XX.UTF-8,C.UTF-8", "C.utf8,C.utf8"})
  void start_anyLocale_usesUtf8(String locale, String expected) throws Exception {
    Map<String, String> environment = Map.of("LC_ALL", locale, "LANG", "");

    isochrone(environment, "get");
    String ofCheckout = Files.readString(home.resolve("locale"));
    run(createRelease("17").resolve("isochrone"), environment, "get");

    assertThat(ofCheckout).isEqualTo(expected);
    assertThat(home.resolve("locale")).hasContent(expected);
  }

  private static String withoutPaths(Run run) {
    return run.out().replaceAll("/[^\\n>]*", "/…");
  }

  private Path createMavenBuild() throws IOException {
    Path build = Files.createDirectories(checkout.resolve("cli/target"));
    Files.createFile(build.resolve("isochrone-cli-1.jar"));
    Files.createFile(build.resolve("isochrone.jsa"));
    Files.writeString(build.resolve("launcher.classpath"), "lib/hlc.jar");
    return build;
  }

  private Path createRelease(String version) throws IOException {
    Path release = Files.createDirectories(scratch.resolve("a release"));
    Path launcher = Repository.ofThisBuild().root().resolve("cli/src/main/dist/isochrone");
    Files.copy(launcher, release.resolve("isochrone"), StandardCopyOption.COPY_ATTRIBUTES);
    Files.createFile(release.resolve("isochrone.jsa"));
    Files.writeString(
        Files.createDirectories(release.resolve("lib")).resolve("classpath"),
        "class_path=\"$root/lib/a.jar\"\n");
    Path runtime = Files.createDirectories(release.resolve("runtime"));
    Files.writeString(runtime.resolve("release"), "JAVA_VERSION=\"%s.0.1\"\n".formatted(version));
    Files.createSymbolicLink(runtime.resolve("bin"), home.resolve("bin"));
    return release;
  }

  @Test
  void start_mavenBuildIsNewer_usesItWithItsClassArchive() throws Exception {
    Path build = createMavenBuild();

    Run run = isochrone(Map.of(), "get");

    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .containsPattern("<-XX:SharedArchiveFile=.*/cli/target/isochrone.jsa>")
        .contains("<%1$s/isochrone-cli-1.jar:%1$s/lib/hlc.jar>".formatted(build.toRealPath()));
  }

  @Test
  void start_afterEdit_buildsAgain() throws Exception {
    isochrone(Map.of(), "demo");
    makeOld();

    Files.writeString(checkout.resolve("hlc/src/main/java/Clock.java"), "record Clock() {}");
    isochrone(Map.of(), "demo");
    isochrone(Map.of(), "demo");

    assertThat(builds()).isEqualTo(2);
  }

  @Tag("ci")
  @Test
  void start_afterDeletion_buildsAgain() throws Exception {
    isochrone(Map.of(), "demo");
    makeOld();
    isochrone(Map.of(), "demo");
    assertThat(builds()).isEqualTo(1);

    Files.delete(checkout.resolve("hlc/src/main/java/Clock.java"));
    isochrone(Map.of(), "demo");

    assertThat(builds()).isEqualTo(2);
  }

  @Test
  void start_oldJava_failsWithMessage() throws Exception {
    Run run = isochrone(Map.of("FAKE_VERSION", "11"), "demo");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("is Java 11; Isochrone needs 17 or newer");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void start_javaHomeWithoutJava_failsWithMessage() throws Exception {
    Run run = isochrone(Map.of("JAVA_HOME", scratch.toString()), "demo");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("there is no bin/java in it");
  }

  @Test
  void start_withoutMaven_failsWithAdvice() throws Exception {
    Files.delete(home.resolve("tools/mvn"));

    Run run = isochrone(Map.of("PATH", pathWithoutMaven()), "demo");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("Install Maven 3.8 or newer");
  }

  @Test
  void start_mavenFails_showsErrorsAndLog() throws Exception {
    assertBuildFails("FAKE_FAILURE", "[ERROR] Could not resolve dependencies");
  }

  @Test
  void start_compilerFails_showsErrorsAndLog() throws Exception {
    assertBuildFails("FAKE_MISTAKE", "Clock.java:7: error: cannot find symbol");
  }

  private void assertBuildFails(String fault, String error) throws Exception {
    Run run = isochrone(Map.of(fault, "yes"), "demo");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err())
        .contains(error)
        .contains("a checkout/target/launcher-build.log")
        .doesNotContain("Help 1");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void start_lockOfDeadLauncher_isTakenOver() throws Exception {
    Path lock = Files.createDirectories(checkout.resolve("target/launcher.lock"));
    Process dead = new ProcessBuilder("true").start();
    dead.waitFor();
    Files.writeString(lock.resolve("pid"), Long.toString(dead.pid()));

    assertThat(isochrone(Map.of(), "demo").status()).isZero();
  }

  @Test
  void start_throughSymbolicLink_findsCheckout() throws Exception {
    Path link = Files.createSymbolicLink(scratch.resolve("link"), checkout.resolve("isochrone"));

    Run run = run(link, Map.of(), "demo");

    assertThat(run.err()).contains("Built Isochrone");
  }

  private record Run(int status, String out, String err) {}

  private Run isochrone(Map<String, String> environment, String... arguments) throws Exception {
    return run(checkout.resolve("isochrone"), environment, arguments);
  }

  private Run run(Path command, Map<String, String> environment, String... arguments)
      throws Exception {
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
    Process process = builder.start();
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("still running after 60 s: " + Files.readString(err));
    }
    return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  /** Returns a path that contains only the tools that the launcher calls. */
  private String pathWithoutMaven() throws IOException {
    Path tools = Files.createDirectories(home.resolve("bare"));
    for (String tool : List.of("bash", "env", "sed", "find", "head", "dirname", "cat")) {
      Files.createSymbolicLink(tools.resolve(tool), whereIs(tool));
    }
    return tools.toString();
  }

  private static Path whereIs(String tool) {
    return Arrays.stream(System.getenv("PATH").split(":"))
        .map(directory -> Path.of(directory, tool))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow();
  }

  private long builds() throws IOException {
    return Files.readAllLines(home.resolve("builds")).size();
  }

  /** Makes all files look as if they had been written, and then built, some time ago. */
  private void makeOld() throws IOException {
    Instant written = Instant.now().minusSeconds(600);
    try (Stream<Path> files = Files.walk(checkout)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(written));
      }
    }
    Files.setLastModifiedTime(
        checkout.resolve("target/launcher/launcher.classpath"),
        FileTime.from(written.plusSeconds(60)));
  }

  private void script(String path, String body) throws IOException {
    Path file = home.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }
}
