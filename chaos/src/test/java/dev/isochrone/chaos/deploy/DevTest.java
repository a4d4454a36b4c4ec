package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.local.FreePorts;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.zone.disk.DataDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
@Tag("processes")
class DevTest {
  private static final Path LAUNCHER = Sources.root().resolve("isochrone");
  private static final String INSERT = "INSERT INTO t DEFAULT VALUES";
  private static final String COUNT = "SELECT count(*) FROM t";

  @TempDir private Path scratch;

  @ParameterizedTest
  @CsvSource({"local,local", "'eu-west,us-east,ap-south',us-east"})
  void restart_afterKillOnOtherPorts_hasTheRowsAndTakesDdl(String regions, String home)
      throws Exception {
    try (DevProcess dev = start(freePort(), "--regions=" + regions)) {
      assertThat(
              dev.query(
                  "-",
                  "CREATE TABLE t (id serial PRIMARY KEY) WITH (locality = 'by-row')",
                  "CREATE TABLE g (id int PRIMARY KEY) WITH (locality = 'global')",
                  "INSERT INTO g VALUES (1)",
                  INSERT,
                  COUNT))
          .isEqualTo("1");
      assertThat(refusal("--port=0")).contains("another 'isochrone dev' uses");
    }
    assertThat(refusal("--regions=other")).contains("has the regions", home);
    try (DevProcess dev = start(freePort())) {
      assertThat(
              dev.query(
                  "-",
                  INSERT,
                  "CREATE TABLE u (id int PRIMARY KEY) WITH (home = '" + home + "')",
                  "INSERT INTO u VALUES (1)",
                  COUNT))
          .isEqualTo("2");
    }
  }

  /** The test stays on loopback, where a directory of certificates turns TLS on. */
  @Test
  void tls_needsTheRandomOrGivenPassword_andPrintsNeither() throws Exception {
    Files.createFile(
        Files.createDirectories(dir().resolve("tls")).resolve("ca.key")); // as after a kill
    Files.createFile(dir().resolve("dev.lock"));
    Path file = dir().resolve("password");
    String random;
    try (DevProcess dev = start("--port=0")) {
      assertThat(dev.output()).contains("sslmode=require", "\npassword  in " + file + "\n");
      random = Files.readString(file).strip();
      assertThat(dev.query(random, "CREATE TABLE t (id serial)", INSERT, COUNT)).isEqualTo("1");
      assertThat(dev.output()).doesNotContain(random);
      assertThat(Files.getPosixFilePermissions(file))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
    String given = "a password of my own";
    try (DevProcess dev =
        new DevProcess(LAUNCHER, dir(), Map.of("ISOCHRONE_PASSWORD", given), "--port=0")) {
      assertThat(dev.query(given, COUNT)).isEqualTo("1");
      assertThatThrownBy(() -> dev.query(random, COUNT))
          .hasFieldOrPropertyWithValue("SQLState", "28P01");
      assertThat(dev.output()).doesNotContain(given);
      assertThat(file).doesNotExist();
    }
  }

  @Test
  void start_busyPort_namesIt() throws Exception {
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(refusal("--port=" + busy.getLocalPort()))
          .contains("port " + busy.getLocalPort(), "another --port");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".", "below"})
  void start_dataOfANode_isRefusedAndUntouched(String place) throws Exception {
    var _ = DataDirectory.open(dir().resolve(place).normalize(), new NodeId("a"), new Region("eu"));

    assertThat(refusal("--port=0")).contains("with its configuration");
    assertThat(dir().resolve("dev.lock")).doesNotExist();
  }

  private static String freePort() throws IOException {
    return "--port=" + (FreePorts.baseFor(6) + 4);
  }

  private Path dir() {
    return scratch.resolve("db");
  }

  private DevProcess start(String... options) throws IOException {
    return new DevProcess(LAUNCHER, dir(), Map.of(), options);
  }

  private String refusal(String... options) throws IOException, InterruptedException {
    try (DevProcess dev = start(options)) {
      return dev.refusal();
    }
  }
}
