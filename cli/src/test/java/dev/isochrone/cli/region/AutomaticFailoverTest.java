package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.RegionLoss;
import dev.isochrone.diagnosis.StatusResponses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The setting {@code failover}, and how applications leave a node without a lease. */
@Tag("ci")
class AutomaticFailoverTest {
  private static final String EU = "eu-west";
  private static final String US = "us-east";
  private static final String[] ALL = {EU, US, SmallRegions.WITNESS};

  @TempDir private Path dir;

  @Test
  void init_automatic_sendsClientsFromANodeWithoutALeaseToTheirNextHost() throws Exception {
    try (SmallRegions cluster = new SmallRegions(dir, ALL)) {
      String file = cluster.describe(List.of(EU, US), List.of());
      Files.writeString(Path.of(file), "failover: automatic\n", StandardOpenOption.APPEND);
      cluster.startControllers(ALL);
      done(Command.run("init", "-f", file));
      cluster.startNodes(EU, US);
      eventually(() ->
          assertThat(done(Command.at(cluster.endpoint(US), "status")))
              .contains("the loss of eu-west needs no operator"));

      assertBriefStatusHasLag(cluster);
      loseLease(cluster);

      assertThat(cluster.failures).isEmpty();
    }
  }

  /** The console asks for no more than the brief status. */
  private static void assertBriefStatusHasLag(SmallRegions cluster) throws Exception {
    done(Command.at(cluster.endpoint(US), "table", "create", "users", "--key", "region,id"));
    try (var client = IsochroneClient.connect(ClientConfig.forEndpoints(cluster.endpoint(US)))) {
      eventually(() -> {
        var brief = client.monitoring().briefStatus(List.of());
        assertThat(RegionLoss.ofAll(new StatusResponses(client.directory(), brief)))
            .allMatch(loss -> loss.lagging() == 1 && loss.lag().isPresent());
      });
    }
  }

  /** A node that starts without a controller of its region gets no lease. */
  private static void loseLease(SmallRegions cluster) throws Exception {
    cluster.stop(EU);
    cluster.startNodes(EU);

    assertThatThrownBy(() -> cluster.connectSql(EU))
        .hasFieldOrPropertyWithValue("SQLState", "57P03");
    assertThat(cluster.node(EU).checkInService()).isPresent();
    eventually(() -> cluster.connectSql(EU, US).close());
    assertThat(Command.at(cluster.endpoint(EU), "status").out()).contains("the loss of us-east");

    cluster.startControllers(EU);
    eventually(() -> cluster.connectSql(EU).close());
  }

  @Test
  void init_automaticWithOneRegionOfData_isRefusedBeforeAnythingIsCreated() throws Exception {
    try (SmallRegions cluster = new SmallRegions(dir, EU)) {
      String file = cluster.describe(List.of(EU), List.of());

      assertThat(Command.run("init", "-f", file, "--failover", "automatic").err())
          .contains("needs two regions with data");
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(SQLException.class)
        .untilAsserted(assertion);
  }
}
