package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when the launcher of a checkout builds, and which builds it keeps. */
@Tag("ci")
class LauncherBuildTest extends LauncherFixture {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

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
  void start_moduleInAnyDirectory_compilesItUnlessOnlyAProfileHasIt() throws Exception {
    Files.writeString(
        checkout.resolve("pom.xml"),
        "<module>new/part</module>\n</modules>\n<module>hlc</module>\n");
    Path sources = Files.createDirectories(checkout.resolve("new/part/src/main/java"));
    Path part = Files.createFile(sources.resolve("Part.java"));

    assertThat(isochrone(Map.of(), "get").status()).isZero();

    assertThat(checkout.resolve("target/launcher-build/sources")).hasContent("\"" + part + "\"");
  }

  @Test
  void start_threeAtOnce_buildOnceAndAllRun() throws Exception {
    Map<String, String> gated = Map.of("FAKE_GATE", createGate().toString());
    Started first = startAndAwait("collecting libraries", gated);
    Started second = startAndAwait("Waiting for another build", Map.of());
    Started third = startAndAwait("Waiting for another build", Map.of());

    openGate();

    for (Started launcher : List.of(first, second, third)) {
      assertThat(launcher.finish().out()).contains(build() + "/isochrone-cli-1.jar");
    }
    assertThat(builds()).isEqualTo(1);
  }

  @Test
  void start_otherLauncherIsKilledDuringItsBuild_builds() throws Exception {
    Started first =
        startAndAwait("collecting libraries", Map.of("FAKE_GATE", createGate().toString()));
    Started second = startAndAwait("Waiting for another build", Map.of());

    await().atMost(TIMEOUT).until(() -> first.process().descendants().anyMatch(this::isAtGate));
    first.process().descendants().toList().forEach(ProcessHandle::destroyForcibly);

    assertThat(second.finish().err()).contains("Built Isochrone in");
    assertThat(first.finish().status()).isNotZero();
  }

  @Test
  void start_sourcesChangeWhileAServerRuns_keepsItsJarsUntilItEnds() throws Exception {
    Started server = startAndAwait("Built Isochrone", Map.of("FAKE_SERVER", "yes"));
    await().atMost(TIMEOUT).until(() -> Files.readString(server.out()).contains("<node>"));
    Path jar = build().resolve("isochrone-cli-1.jar");
    String content = Files.readString(jar);

    edit();
    assertThat(isochrone(Map.of(), "get").out()).doesNotContain(jar.toString());
    installMavenBuild();
    installMavenBuild();

    assertThat(server.finish().out()).contains(jar.toString());
    assertThat(jar).hasContent(content);
    installMavenBuild();
    assertThat(jar).doesNotExist();
  }

  @Test
  void install_programHasAJarOpen_keepsItsBuild() throws Exception {
    Path jar = installMavenBuild().resolve("isochrone-cli-1.jar");

    try (InputStream open = Files.newInputStream(jar)) {
      installMavenBuild();
      installMavenBuild();

      assertThat(jar).hasBinaryContent(open.readAllBytes());
    }
  }

  @Test
  void start_mavenBuildIsNewer_usesItWithItsClassArchive() throws Exception {
    Path build = installMavenBuild();
    Path archive = Files.createFile(build.resolve("isochrone.jsa"));

    Run run = isochrone(Map.of(), "get");

    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .contains("<-XX:SharedArchiveFile=%s>".formatted(archive))
        .contains("<%1$s/isochrone-cli-1.jar:%1$s/lib/hlc.jar>".formatted(build));
  }

  @Test
  void start_checkoutWasBuiltByAnEarlierRelease_builds() throws Exception {
    Files.createDirectories(checkout.resolve("target/launcher/lib"));

    assertThat(isochrone(Map.of(), "get").out()).contains(build() + "/isochrone-cli-1.jar");
    assertThat(checkout.resolve("target/launcher")).isSymbolicLink();
  }

  @Test
  void start_afterEdit_buildsAgain() throws Exception {
    isochrone(Map.of(), "demo");

    edit();
    isochrone(Map.of(), "demo");
    isochrone(Map.of(), "demo");

    assertThat(builds()).isEqualTo(2);
  }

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
  void start_withoutMaven_failsWithAdvice() throws Exception {
    Files.delete(home.resolve("tools/mvn"));

    Run run = isochrone(Map.of("PATH", pathWithoutMaven()), "demo");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("Install Maven 3.10 or newer");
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

  /** Starts a launcher, and waits until it reports this text. */
  private Started startAndAwait(String text, Map<String, String> environment) throws IOException {
    Started launcher = start(checkout.resolve("isochrone"), environment, "node");
    await().atMost(TIMEOUT).until(() -> Files.readString(launcher.err()).contains(text));
    return launcher;
  }

  /** Creates a named pipe, at which Maven waits for {@link #openGate}. */
  private Path createGate() throws Exception {
    assertThat(run(whereIs("mkfifo"), Map.of(), gate().toString()).status()).isZero();
    return gate();
  }

  private void openGate() throws IOException {
    Files.writeString(gate(), "");
  }

  private boolean isAtGate(ProcessHandle process) {
    return process.info().commandLine().orElse("").endsWith(gate().toString());
  }

  private Path gate() {
    return scratch.resolve("gate");
  }

  private void edit() throws IOException {
    makeOld();
    Files.writeString(checkout.resolve("hlc/src/main/java/Clock.java"), "record Clock() {}");
  }

  /** Returns a path that contains only the tools that the launcher calls. */
  private String pathWithoutMaven() throws IOException {
    Path tools = Files.createDirectories(home.resolve("bare"));
    for (String tool : List.of("bash", "env", "sed", "find", "head", "dirname", "mkdir", "flock")) {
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
}
