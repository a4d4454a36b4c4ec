package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.bench.BenchCluster;
import dev.isochrone.local.NodeCommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the launchers of a checkout and of a release start Java. */
class LauncherTest extends LauncherFixture {
  @Test
  void start_passesFlagsAndClassPath() throws Exception {
    Run run = isochrone(Map.of("ISOCHRONE_JAVA_OPTS", "-Xmx4g -Dx=y"), "demo");

    assertThat(run.out())
        .contains("<--add-opens=java.base/sun.nio.ch=ALL-UNNAMED>")
        .contains("<--enable-native-access=ALL-UNNAMED>")
        .containsPattern("<-Djava.util.concurrent.ForkJoinPool.common.parallelism=[2-9]\\d*>")
        .contains("<-Xmx4g>\n<-Dx=y>\n<-cp>\n")
        .contains("<--sun-misc-unsafe-memory-access=allow>");
    assertThat(run.out())
        .contains(
            "<%1$s/isochrone-cli-1.jar:%1$s/lib/hlc.jar:%1$s/lib/model.jar>".formatted(build()));
  }

  /**
   * A release has its own launcher, which builds nothing, uses the release's Java, and needs no
   * bash.
   */
  @ParameterizedTest
  @CsvSource({"26,get", "25,get", "25,node", "25,scan", "25,dev"})
  void start_release_usesSameFlagsAsCheckout(String version, String command) throws Exception {
    Path release = createRelease(version);
    Files.createFile(installMavenBuild().resolve("isochrone.jsa"));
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
  @CsvSource({"node,server.aot", "local,server.aot", "dev,server.aot", "get,command.aot"})
  void start_releaseWithCaches_usesThatOfTheCommand(String command, String cache) throws Exception {
    Path release = createRelease("25");
    Files.createFile(release.resolve("server.aot"));
    Files.createFile(release.resolve("command.aot"));

    assertThat(run(release.resolve("isochrone"), Map.of(), command).out())
        .contains("<-XX:AOTCache=%s>".formatted(release.toRealPath().resolve(cache)))
        .doesNotContain("SharedArchiveFile");
  }

  @ParameterizedTest
  @ValueSource(strings = {"server.yaml", "misnamed.yml"})
  void container_runsDevOnlyWithoutAnyConfiguration(String file) throws Exception {
    Path launcher = createRelease("25").resolve("isochrone");
    Path config = Files.createDirectory(scratch.resolve("etc"));
    assertThat(run(launcher, Map.of(), "container", config.toString(), "data").out())
        .endsWith("<dev>\n<--dir>\n<data>\n<--listen>\n<0.0.0.0>\n");

    Files.createFile(config.resolve(file));

    assertThat(run(launcher, Map.of(), "container", config.toString(), "data").out())
        .isEqualTo(run(launcher, Map.of(), "node", "--config", config + "/server.yaml").out());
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

    options.add("-XX:+ExitOnOutOfMemoryError");

    assertThat(isochrone(Map.of(), "node").out())
        .contains(
            "<-XX:+UseCompactObjectHeaders>\n<%s>\n<-cp>".formatted(String.join(">\n<", options)));
  }

  /** With an ASCII locale, Java silently replaces all other characters. */
  @ParameterizedTest
  @CsvSource({"C,C.UTF-8", "'',C.UTF-8", "xx_XX.UTF-8,C.UTF-8", "C.utf8,C.utf8"})
  void start_anyLocale_usesUtf8(String locale, String expected) throws Exception {
    Map<String, String> environment = Map.of("LC_ALL", locale, "LANG", "");

    isochrone(environment, "get");
    String ofCheckout = Files.readString(home.resolve("locale"));
    run(createRelease("25").resolve("isochrone"), environment, "get");

    assertThat(ofCheckout).isEqualTo(expected);
    assertThat(home.resolve("locale")).hasContent(expected);
  }

  private static String withoutPaths(Run run) {
    return run.out().replaceAll("/[^\\n>]*", "/…");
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
  void start_oldJava_failsWithMessage() throws Exception {
    Run run = isochrone(Map.of("FAKE_VERSION", "21"), "demo");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("is Java 21; Isochrone needs 25 or newer");
    assertThat(run.out()).isEmpty();
  }

  @Test
  void start_javaHomeWithoutJava_failsWithMessage() throws Exception {
    Run run = isochrone(Map.of("JAVA_HOME", scratch.toString()), "demo");

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("there is no bin/java in it");
  }

  @Test
  void start_throughSymbolicLink_findsCheckout() throws Exception {
    Path link = Files.createSymbolicLink(scratch.resolve("link"), checkout.resolve("isochrone"));

    Run run = run(link, Map.of(), "demo");

    assertThat(run.err()).contains("Built Isochrone");
  }
}
