package dev.isochrone.chaos.access;

import static dev.isochrone.chaos.access.SecuredCluster.DEADLINE;
import static dev.isochrone.chaos.access.SecuredCluster.LOCAL;
import static dev.isochrone.chaos.access.SecuredCluster.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the directory of two regions with TLS, after one of them is lost. */
@Tag("full")
class AuditedRestoreTest {
  @Test
  void restore_oneOfTwoRegionsIsLost_recordsTheCertificate_andTheOtherInherits(@TempDir Path dir)
      throws Exception {
    try (SecuredCluster cluster = new SecuredCluster(dir, UnaryOperator.identity())) {
      cluster.createOrders();
      cluster.servers().kill(US);

      assertThat(restore(cluster, LOCAL).output()).contains("NOT_TRUSTED");
      SecuredCluster.Result restored = restore(cluster, "eu-west-a");

      assertThat(restored.output()).contains("\"complete\":true", "\"restored\":true");
      assertThat(cluster.runAs(LOCAL, "audit export").output().lines())
          .filteredOn(line -> line.contains("Voters/RestoreDirectory"))
          .hasSize(2)
          .allMatch(line -> line.contains("\"principal\":\"cert:eu-west-a\""));
      await().atMost(DEADLINE).until(() -> cluster.runAs(LOCAL, "put orders US/1 {}").exit() == 0);
    }
  }

  private static SecuredCluster.Result restore(SecuredCluster cluster, String certificate) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    String line =
        "directory restore --cluster local --controller %s --without us-east --yes -o json --timeout 60 --tls-ca %s --tls-cert %s --tls-key %s"
            .formatted(
                cluster.controller(),
                cluster.tlsFile("ca.crt"),
                cluster.tlsFile(certificate + ".crt"),
                cluster.tlsFile(certificate + ".key"));
    return new SecuredCluster.Result(
        Main.run(writer, writer, line.split(" ", -1)), output.toString());
  }
}
