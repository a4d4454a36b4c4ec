package dev.isochrone.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.local.deployment.HostsFile;
import dev.isochrone.local.deployment.LocalDeploymentFile;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostsFileTest {
  private static final LocalDeploymentFile TWO =
      LocalDeploymentFile.plan(
          "two",
          new TreeMap<>(
              Map.of(
                  new Region("eu"), List.of(new Zone("a"), new Zone("b")),
                  new Region("us"), List.of(new Zone("a")))),
          1,
          77);

  @TempDir Path dir;

  @Test
  void direct_hasTheAddressOfEveryServer() {
    assertThat(TWO.directHosts().addresses())
        .containsEntry("localhost", "127.0.0.1")
        .containsEntry("eu-a.isochrone.internal", "127.77.1.1")
        .containsEntry("eu-b.isochrone.internal", "127.77.1.2")
        .containsEntry("us-a.isochrone.internal", "127.77.2.1")
        .containsEntry("eu-controller.isochrone.internal", "127.77.1.200")
        .hasSize(7); // One controller in each region, including the witness.
  }

  @Test
  void addresses_areNamesForServers_andNumbersForClients() {
    assertThat(TWO.toFoundingFile().controllerEntries())
        .allSatisfy(controllerEntry -> {
          assertThat(controllerEntry.internal().host())
              .isEqualTo(controllerEntry.id() + ".isochrone.internal");
          assertThat(controllerEntry.raft().host()).isEqualTo(controllerEntry.internal().host());
        });
    assertThat(TWO.clientAddresses())
        .allSatisfy(client -> assertThat(client.host()).startsWith("127.77."));
  }

  @Test
  void write_thenRead_returnsTheSame() throws IOException {
    HostsFile led = TWO.directHosts().with("us-a.isochrone.internal", "127.77.101.3");
    Path file = dir.resolve("hosts");
    TWO.directHosts().write(file);
    led.write(file);

    assertThat(HostsFile.read(file)).isEqualTo(led).isNotEqualTo(TWO.directHosts());
    assertThat(dir.toFile().list()).containsExactly("hosts");
  }

  @Test
  void with_invalidNameOrAddress_isRejected() {
    for (String bad : List.of("", "a b", "a\nb", "a#b", "ä")) {
      assertThatThrownBy(() -> HostsFile.ofLocalhost().with(bad, "127.0.0.1"))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> HostsFile.ofLocalhost().with("name", bad))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  /** A JVM reads the property only once, so the test starts another process. */
  @Test
  void jvm_resolvesOnlyNamesOfTheFile() throws Exception {
    Path hosts = dir.resolve("hosts");
    HostsFile.ofLocalhost().with("us-a.isochrone.internal", "127.77.101.3").write(hosts);
    Path program = dir.resolve("Ask.java");
    Files.writeString(
        program,
        """
        class Ask {
          public static void main(String[] names) {
            for (String name : names) {
              try {
                System.out.println(java.net.InetAddress.getByName(name).getHostAddress());
              } catch (java.net.UnknownHostException unknown) {
                System.out.println("unknown");
              }
            }
          }
        }
        """);
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=" + hosts,
                program.toString(),
                "us-a.isochrone.internal",
                "localhost",
                "us-b.isochrone.internal")
            .redirectErrorStream(true)
            .start();

    String printed = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(java.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(printed.lines()).containsExactly("127.77.101.3", "127.0.0.1", "unknown");
  }
}
