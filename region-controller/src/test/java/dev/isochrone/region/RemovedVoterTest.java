package dev.isochrone.region;

import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.internal.v1.BeginRemovalRequest;
import dev.isochrone.api.internal.v1.PendingRemovalsRequest;
import dev.isochrone.model.Region;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.wire.cluster.RemovalOrder;
import dev.isochrone.wire.cluster.RemovalWire;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Witnesses are removed, while the configuration of the other controllers still names them. */
class RemovedVoterTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  @TempDir private Path dir;

  @Tag("ci")
  @Test
  void remove_oneOfTwoVoters_itMayStopAsSoonAsNothingIsPending() throws IOException {
    try (Controllers controllers = start("w1")) {
      String cluster = createCluster(controllers, "w1");

      removeAndStop(controllers, cluster, "w1");

      assertThat(beginRemoval(controllers, cluster, "w1")).as("the log takes commands").isTrue();
      assertThat(controllers.failures).isEmpty();
    }
  }

  /** Only two of the four other configured voters can confirm the new disk. */
  @Tag("full")
  @Test
  void start_emptyDiskAfterRemovals_replacesTheLostOne() throws IOException {
    try (Controllers controllers = start("w1", "w2", "w3", "w4")) {
      String cluster = createCluster(controllers, "w1", "w2", "w3", "w4");
      removeAndStop(controllers, cluster, "w1");
      removeAndStop(controllers, cluster, "w2");

      controllers.stop("w3");
      controllers.loseDisk("w3");
      assertThat(controllers.startAsync("w3")).succeedsWithin(DEADLINE);

      controllers.awaitBothMemberships("w3", DEADLINE);
      assertThat(controllers.failures).isEmpty();
    }
  }

  private Controllers start(String... witnesses) throws IOException {
    return new Controllers(
            dir,
            Stream.concat(Stream.of(EU.name()), Stream.of(witnesses))
                .map(name -> new ControllerSpec(name, new Region(name), true))
                .toArray(ControllerSpec[]::new))
        .startAll();
  }

  private static String createCluster(Controllers controllers, String... witnesses) {
    RegionSpec[] regions =
        Stream.concat(
                Stream.of(Places.spec(EU, RegionRole.DATA)),
                Stream.of(witnesses).map(name -> Places.spec(new Region(name), RegionRole.WITNESS)))
            .toArray(RegionSpec[]::new);
    String cluster =
        controllers.callLeader(at -> at.init(Controllers.init(regions)), EU).getClusterId();
    controllers.registerNodes(EU, 3);
    return cluster;
  }

  private static void removeAndStop(Controllers controllers, String cluster, String witness) {
    var _ = beginRemoval(controllers, cluster, witness);
    PendingRemovalsRequest request =
        PendingRemovalsRequest.newBuilder().setClusterId(cluster).build();
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(DEADLINE)
        .until(() ->
            controllers.callLeader(at -> at.pendingRemovals(request), EU).getRegionCount() == 0);
    controllers.stop(witness);
  }

  /** Returns whether it was removed before. */
  private static boolean beginRemoval(Controllers controllers, String cluster, String witness) {
    BeginRemovalRequest request =
        BeginRemovalRequest.newBuilder()
            .setClusterId(cluster)
            .setRemoval(
                RemovalWire.toProto(
                    RemovalOrder.remove(new Region(witness)), /* isDryRun= */ false))
            .build();
    return controllers.callLeader(at -> at.beginRemoval(request), EU).getAlreadyRemoved();
  }
}
