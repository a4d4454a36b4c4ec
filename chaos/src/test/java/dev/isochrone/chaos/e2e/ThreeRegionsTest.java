package dev.isochrone.chaos.e2e;

import static dev.isochrone.cli.demo.DemoTable.AP_SOUTH;
import static dev.isochrone.cli.demo.DemoTable.EU_WEST;
import static dev.isochrone.cli.demo.DemoTable.US_EAST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Coordinates;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs groups of cases on one cluster, because its start costs more than most cases. Europe has
 * three nodes, America and Asia one each.
 *
 * <p>The groups run one after another. Each begins by replacing the tables, and restarts the nodes
 * that it has killed. Groups that kill nodes come last.
 *
 * <p>No other test runs meanwhile: its garbage would pause all nodes, and cause elections.
 */
@Tag("ci")
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class ThreeRegionsTest {
  private RunningCluster shared;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    shared =
        RunningCluster.start(
            ClusterBuilder.in(dir)
                .region(EU_WEST, 3)
                .region(US_EAST, 1)
                .region(AP_SOUTH, 1)
                .coordinates(EU_WEST, new Coordinates(53_350_000, -6_260_000))
                .coordinates(US_EAST, new Coordinates(40_000_000, -83_000_000))
                .coordinates(AP_SOUTH, new Coordinates(19_080_000, 72_880_000)));
  }

  @AfterEach
  void checkServers() {
    assertThat(shared.errors()).isEmpty();
  }

  @AfterAll
  void stop() {
    shared.close();
  }

  @Nested
  @Order(1)
  class RoundTrips extends RoundTripCases {
    RoundTrips() {
      super(shared);
    }
  }

  @Nested
  @Order(2)
  class RequestPath extends RequestPathCases {
    RequestPath() {
      super(shared);
    }
  }

  @Nested
  @Order(3)
  class CallerRegion extends CallerRegionCases {
    CallerRegion() {
      super(shared);
    }
  }

  @Nested
  @Order(4)
  class RegionCopies extends RegionCopiesCases {
    RegionCopies() {
      super(shared);
    }
  }

  @Nested
  @Order(5)
  class PartialWrites extends PartialWritesCases {
    PartialWrites() {
      super(shared);
    }
  }

  @Nested
  @Order(6)
  class SessionCommands extends SessionCommandsCases {
    SessionCommands() {
      super(shared);
    }
  }

  @Nested
  @Order(7)
  class Scans extends ScanCases {
    Scans() {
      super(shared);
    }
  }

  @Nested
  @Order(8)
  class KilledNodes extends KilledNodesCases {
    KilledNodes() {
      super(shared);
    }
  }

  @Nested
  @Order(9)
  class WriteConcerns extends WriteConcernCases {
    WriteConcerns() {
      super(shared);
    }
  }
}
