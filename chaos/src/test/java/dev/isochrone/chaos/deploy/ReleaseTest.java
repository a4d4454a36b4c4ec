package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests an unpacked release in an empty directory. Skipped unless the build has created one: {@code
 * mvn verify -Pdist,full}.
 */
@Tag("full")
@Tag("processes")
class ReleaseTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @TempDir private static Path empty;
  private static Path release;

  @BeforeAll
  static void unpack() throws Exception {
    List<Path> tarballs = find(Sources.root().resolve("cli/target"), "isochrone-*.tar.gz");
    assumeTrue(!tarballs.isEmpty(), "no release was built: mvn package -Pdist");
    Tool.find("tar", "every distribution contains it")
        .run(empty, TIMEOUT, "--extract", "--file", tarballs.get(0).toString());
    release = find(empty, "isochrone-*").get(0);
  }

  /**
   * The PATH contains only the tools that the launcher may call and no Java, so the release must
   * use its own.
   */
  @Test
  void demo_inEmptyEnvironment_succeeds() throws Exception {
    Path tools = Files.createDirectory(empty.resolve("tools"));
    String output =
        Tool.find("env", "every distribution contains it")
            .run(
                release,
                TIMEOUT,
                "-i",
                "HOME=" + empty,
                "PATH=" + tools,
                "./isochrone",
                "demo",
                "--exit",
                "--population=400000",
                "--port=0");

    assertThat(output)
        .contains("0 round trips between regions", "replayed transactions: 1", "customers  erase");
  }

  /** With AOTMode=on the JVM fails instead of ignoring a cache that does not match its jars. */
  @ParameterizedTest
  @ValueSource(strings = {"node", "dev", "get"})
  void caches_afterUnpacking_matchTheRelease(String command) throws Exception {
    assumeTrue(Files.exists(release.resolve("server.aot")), "the release's Java is older than 25");

    String output =
        Tool.find("env", "every distribution contains it")
            .run(
                release,
                TIMEOUT,
                "ISOCHRONE_JAVA_OPTS=-XX:AOTMode=on",
                "./isochrone",
                command,
                "--help");

    assertThat(output).startsWith("Usage: isochrone " + command);
  }

  /** The servers get the command's cache, which must agree with their own options. */
  @Test
  void localUp_startsServers() throws Exception {
    Tool env = Tool.find("env", "every distribution contains it");
    String dir = "--dir=" + empty.resolve("world");
    try {
      env.run(
          release, TIMEOUT, "./isochrone", "local", "up", dir, "--regions=eu-west", "--zones=1");

      assertThat(env.run(release, TIMEOUT, "./isochrone", "local", "status", dir))
          .contains("eu-west-a");
    } finally {
      env.run(release, TIMEOUT, "./isochrone", "local", "down", dir);
    }
  }

  @Test
  void dev_afterKill_hasItsRows() throws Exception {
    for (String rows : List.of("1", "2")) {
      try (DevProcess dev =
          new DevProcess(
              release.resolve("isochrone"), empty.resolve("dev"), Map.of(), "--port=0")) {
        assertThat(
                dev.query(
                    "-",
                    "CREATE TABLE IF NOT EXISTS t (id serial)",
                    "INSERT INTO t DEFAULT VALUES",
                    "SELECT count(*) FROM t"))
            .isEqualTo(rows);
      }
    }
  }

  @Test
  void protoFiles_describeOnlyPublicApi() {
    assertThat(release.resolve("proto/isochrone/v1/data.proto")).content().contains("service Data");
    assertThat(release.resolve("proto/isochrone/v1/refusal.proto")).isRegularFile();
    assertThat(release.resolve("proto/isochrone/internal")).doesNotExist();
  }

  @Test
  void systemdUnits_startInstalledLauncher() {
    for (String server : List.of("node", "controller")) {
      assertThat(release.resolve("systemd/isochrone-" + server + ".service"))
          .content()
          .contains("ExecStart=/opt/isochrone/isochrone " + server + " --config ")
          .doesNotContain("@server@");
    }
  }

  private static List<Path> find(Path directory, String glob) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
      entries.forEach(files::add);
    }
    return files;
  }
}
