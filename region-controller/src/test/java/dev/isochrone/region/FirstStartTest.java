package dev.isochrone.region;

import static dev.isochrone.region.Controllers.init;
import static dev.isochrone.region.directory.Places.ARBITER;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.InitRequest;
import dev.isochrone.api.v1.FailOverRequest;
import dev.isochrone.api.v1.FailoversGrpc;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.wire.cluster.TableWire;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Starts real controllers with an empty disk, either for the first time or after losing it. */
@Tag("ci")
@Execution(ExecutionMode.CONCURRENT) // The tests mostly wait for elections.
class FirstStartTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final List<String> VOTERS = List.of("eu-c0", "us-c0", "sa-c0");

  @TempDir private Path dir;

  @Test
  void newControllers_waitForEachOther() throws IOException {
    try (Controllers controllers = threeRegions()) {
      CompletableFuture<RegionController> eu = controllers.startAsync("eu-c0");
      CompletableFuture<RegionController> us = controllers.startAsync("us-c0");
      await()
          .atMost(DEADLINE)
          .until(() -> noted("eu-c0").contains("us-c0") && noted("us-c0").contains("eu-c0"));

      assertThat(eu).isNotDone();
      assertThat(us).isNotDone();
      assertThat(dir.resolve("eu-c0/raft")).doesNotExist();
      assertThat(Controllers.refusal(() -> controllers.at("eu-c0").init(foundation())))
          .hasValueSatisfying(
              refusal -> assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_READY));

      var failovers = FailoversGrpc.newBlockingStub(controllers.at("eu-c0").getChannel());
      assertThat(
              Controllers.refusal(() -> failovers.failOver(FailOverRequest.getDefaultInstance()))
                  .map(Refusal::code))
          .hasValue(RefusalCode.NOT_READY);

      controllers.start("sa-c0");
      eu.join();
      us.join();
      controllers.callLeader(at -> at.init(foundation()), EU);
      assertThat(controllers.failures).isEmpty();
    }
  }

  /**
   * The new disk votes in its region's directory, and the region has its global vote again. So two
   * others can fail.
   */
  @Test
  @Tag("full")
  void lostDisk_isReplacedByTheNextOne() throws IOException {
    try (Controllers controllers =
        new Controllers(
            dir,
            new ControllerSpec("eu-c0", EU, true),
            new ControllerSpec("eu-c1", EU, false),
            new ControllerSpec("eu-c2", EU, false),
            new ControllerSpec("us-c0", US, true),
            new ControllerSpec("sa-c0", ARBITER, true))) {
      controllers.startAll();
      createCluster(controllers);
      awaitKnown(controllers, "sa-c0", 5);
      controllers.registerNodes(EU, 2);
      controllers.stop("eu-c0");
      controllers.loseDisk("eu-c0");

      controllers.start("eu-c0");

      assertThat(identity("eu-c0")).contains("controller.id=eu-c0-disk2");
      String voter = controllers.awaitVoter(List.of("eu-c0", "eu-c1", "eu-c2"), DEADLINE);
      controllers.stop(voter.equals("eu-c1") ? "eu-c2" : "eu-c1");
      controllers.stop("us-c0");
      controllers.registerNodes(EU, 3); // Needs a majority of the region's controllers,
      awaitKnown(controllers, "sa-c0", 6);
      await() // and this one of the voters.
          .atMost(DEADLINE)
          .until(() -> !controllers.global("sa-c0").unplacedRegions().contains(EU));
      controllers.stop("eu-c0");
      controllers.start("eu-c0");
      assertThat(controllers.failures).isEmpty();
    }
  }

  /** An empty disk and a controller that lacks the last command must not form a majority. */
  @Test
  @Tag("full")
  void acknowledgedTable_survivesLossOfOneDisk() throws IOException {
    try (Controllers controllers = threeRegions().startAll()) {
      String cluster = createCluster(controllers);
      for (Region region : List.of(EU, US)) {
        controllers.registerNodes(region, 3);
      }
      for (String id : VOTERS) {
        await().atMost(DEADLINE).until(() -> controllers.global(id).unplacedRegions().isEmpty());
      }
      controllers.stop("us-c0");
      var _ =
          controllers.callLeader(
              at ->
                  at.createTable(
                      CreateTableRequest.newBuilder()
                          .setClusterId(cluster)
                          .setRequest("wish")
                          .setTable(TableWire.toProto(Places.pinned("orders", EU)))
                          .build()),
              EU);
      controllers.stop("eu-c0");
      controllers.stop("sa-c0");
      controllers.loseDisk("sa-c0");

      CompletableFuture<RegionController> empty = controllers.startAsync("sa-c0");
      controllers.start("us-c0");
      controllers.start("eu-c0");
      assertThat(empty).succeedsWithin(DEADLINE);

      await()
          .atMost(DEADLINE)
          .ignoreException(
              StatusRuntimeException.class) // The channel may not have reconnected yet.
          .until(() -> controllers.global("us-c0").tables().size() == 1);
    }
  }

  /** Only the voters of the other regions remember them. They must not begin anew. */
  @Test
  @Tag("full")
  void regionThatLostAllDisks_hasNoDirectory() throws IOException {
    try (Controllers controllers =
        new Controllers(
            dir,
            new ControllerSpec("eu-c0", EU, true),
            new ControllerSpec("eu-c1", EU, false),
            new ControllerSpec("us-c0", US, true),
            new ControllerSpec("sa-c0", ARBITER, true))) {
      controllers.startAll();
      for (String id : List.of("eu-c0", "eu-c1")) {
        controllers.stop(id);
        controllers.loseDisk(id);
      }

      List<CompletableFuture<RegionController>> starts =
          List.of(controllers.startAsync("eu-c1"), controllers.startAsync("eu-c0"));

      assertThat(starts).allSatisfy(start -> assertThat(start).succeedsWithin(DEADLINE));
      assertThat(controllers.running("eu-c0").view()).isInstanceOf(Outcome.Refused.class);
      assertThat(controllers.running("eu-c0").isRegionLeader()).isFalse();
    }
  }

  /** Three of four controllers are enough to begin with. */
  @Test
  void lateController_isAcceptedByRunningCluster() throws IOException {
    try (Controllers controllers =
        new Controllers(
            dir,
            new ControllerSpec("eu-c0", EU, true),
            new ControllerSpec("eu-c1", EU, false),
            new ControllerSpec("eu-c2", EU, false),
            new ControllerSpec("eu-c3", EU, false))) {
      controllers.startAll("eu-c0", "eu-c1", "eu-c2");
      controllers.callLeader(at -> at.init(init(Places.spec(EU, RegionRole.DATA))), EU);

      controllers.start("eu-c3");

      awaitKnown(controllers, "eu-c3", 4);
      assertThat(controllers.failures).isEmpty();
    }
  }

  /** The released version noted neither its acceptance nor the disks of the others. */
  @Test
  @Tag("full")
  void disksOfOlderRelease_start_andTakeEmptyDiskForANewOne() throws IOException {
    try (Controllers controllers = threeRegions().startAll()) {
      createCluster(controllers);
      for (String id : VOTERS) {
        await().atMost(DEADLINE).until(() -> identity(id).contains("cluster.id"));
        controllers.stop(id);
        Files.write(
            dir.resolve(id).resolve("identity.properties"),
            identity(id)
                .lines()
                .filter(line -> !line.startsWith("accepted") && !line.startsWith("has.logs"))
                .toList());
        Files.delete(dir.resolve(id).resolve("members.properties"));
      }
      controllers.loseDisk("sa-c0");

      controllers.start("us-c0");
      CompletableFuture<RegionController> empty = controllers.startAsync("sa-c0");
      controllers.start("eu-c0");

      assertThat(empty).succeedsWithin(DEADLINE);
      awaitKnown(controllers, "us-c0", 4);
      assertThat(identity("sa-c0")).contains("controller.id=sa-c0-disk2");
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Test
  void start_withoutLogs_isRefused() throws IOException {
    try (Controllers controllers =
        new Controllers(dir, new ControllerSpec("eu-c0", EU, true)).startAll()) {
      controllers.stop("eu-c0");
      Files.move(dir.resolve("eu-c0/raft"), dir.resolve("lost"));

      assertThatThrownBy(() -> controllers.start("eu-c0"))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(dir.resolve("eu-c0/raft").toString())
          .hasMessageContaining("'A lost disk'");
    }
  }

  private Controllers threeRegions() throws IOException {
    return new Controllers(
        dir,
        new ControllerSpec("eu-c0", EU, true),
        new ControllerSpec("us-c0", US, true),
        new ControllerSpec("sa-c0", ARBITER, true));
  }

  private static InitRequest foundation() {
    return init(
        Places.spec(EU, RegionRole.DATA),
        Places.spec(US, RegionRole.DATA),
        Places.spec(ARBITER, RegionRole.WITNESS));
  }

  private static String createCluster(Controllers controllers) {
    String cluster = controllers.callLeader(at -> at.init(foundation()), EU).getClusterId();
    awaitKnown(controllers, "us-c0", 3);
    return cluster;
  }

  private static void awaitKnown(Controllers controllers, String to, int count) {
    await()
        .atMost(DEADLINE)
        .ignoreException(StatusRuntimeException.class) // It listens anew once it is accepted.
        .until(() -> controllers.global(to).controllers().size() >= count);
  }

  private String noted(String disk) throws IOException {
    Path file = dir.resolve(disk).resolve("members.properties");
    return Files.exists(file) ? Files.readString(file) : "";
  }

  private String identity(String disk) throws IOException {
    return Files.readString(dir.resolve(disk).resolve("identity.properties"));
  }
}
