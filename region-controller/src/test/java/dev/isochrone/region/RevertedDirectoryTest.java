package dev.isochrone.region;

import static dev.isochrone.region.Controllers.init;
import static dev.isochrone.region.directory.Places.ARBITER;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.wire.cluster.TableWire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real controllers, one of which starts with an older copy of its disk. */
@Tag("full")
class RevertedDirectoryTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final List<String> VOTERS = List.of("eu-c0", "us-c0", "sa-c0");

  @TempDir private Path dir;

  /** The older copy and a controller that was away form a majority without the table. */
  @Test
  void acknowledgedTable_olderDiskLacksIt_changesAreRefused() throws IOException {
    try (Controllers controllers = threeRegions().startAll()) {
      String cluster = createCluster(controllers);
      controllers.stop("us-c0");
      copy(dir.resolve("us-c0"), dir.resolve("snapshot"));
      controllers.start("us-c0");
      controllers.stop("sa-c0");
      int orders = createTable(controllers, cluster, "orders", 0);
      await().atMost(DEADLINE).until(() -> controllers.global("us-c0").tables().size() == 1);
      FetchAnswer newest =
          controllers.callLeader(at -> at.fetch(FetchRequest.getDefaultInstance()), US);
      controllers.stop("eu-c0");
      controllers.stop("us-c0");
      Files.move(dir.resolve("us-c0"), dir.resolve("current"));
      copy(dir.resolve("snapshot"), dir.resolve("us-c0"));

      controllers.startAll("us-c0", "sa-c0");
      requireReverted(() -> createTable(controllers, cluster, "other", orders), newest);
      for (int start = 0; start < 2; start++) {
        awaitRefusedFetch(controllers, nameVersions(cluster, newest));
        requireReverted(() -> createTable(controllers, cluster, "other", 0), newest);
        requireReverted(
            () -> controllers.at("us-c0").fetch(FetchRequest.getDefaultInstance()), newest);
        controllers.stop("us-c0");
        controllers.stop("sa-c0");
        controllers.startAll("us-c0", "sa-c0");
      }

      controllers.stop("us-c0");
      controllers.stop("sa-c0");
      Files.move(dir.resolve("us-c0"), dir.resolve("older"));
      Files.move(dir.resolve("current"), dir.resolve("us-c0"));
      controllers.startAll("eu-c0", "us-c0"); // The current disks still have the table.
      assertThat(createTable(controllers, cluster, "other", orders)).isGreaterThan(orders);
      assertThat(controllers.failures).isEmpty();
    }
  }

  private static void requireReverted(Runnable call, FetchAnswer newest) {
    assertThat(Controllers.refusal(call))
        .hasValueSatisfying(refusal -> {
          assertThat(refusal.code()).isEqualTo(RefusalCode.DIRECTORY_REVERTED);
          assertThat(refusal.message())
              .contains("knows", "table id " + newest.getDirectory().getLastTableId());
        });
  }

  /** Fetches as a node does, until the controllers have compared their directory with its own. */
  private static void awaitRefusedFetch(Controllers controllers, FetchRequest request) {
    await()
        .atMost(DEADLINE)
        .until(() ->
            Controllers.refusal(() -> controllers.at("us-c0").fetch(request))
                .filter(refusal -> refusal.code() == RefusalCode.DIRECTORY_REVERTED)
                .isPresent());
  }

  private static FetchRequest nameVersions(String cluster, FetchAnswer newest) {
    return FetchRequest.newBuilder()
        .setClusterId(cluster)
        .setKnownGlobal(newest.getGlobalVersion())
        .setKnownRegion(newest.getRegionVersion())
        .setKnownTable(newest.getDirectory().getLastTableId())
        .build();
  }

  /** Creates a table and returns its id. */
  private static int createTable(
      Controllers controllers, String cluster, String name, int lastTableId) {
    return controllers
        .callLeader(
            at ->
                at.createTable(
                    CreateTableRequest.newBuilder()
                        .setClusterId(cluster)
                        .setRequest(name)
                        .setTable(TableWire.toProto(Places.pinned(name, EU)))
                        .setKnownTable(lastTableId)
                        .build()),
            US)
        .getTable()
        .getId();
  }

  private Controllers threeRegions() throws IOException {
    return new Controllers(
        dir,
        new ControllerSpec("eu-c0", EU, true),
        new ControllerSpec("us-c0", US, true),
        new ControllerSpec("sa-c0", ARBITER, true));
  }

  /** Creates a cluster whose regions have placed their partitions. */
  private static String createCluster(Controllers controllers) {
    String cluster =
        controllers
            .callLeader(
                at ->
                    at.init(
                        init(
                            Places.spec(EU, RegionRole.DATA),
                            Places.spec(US, RegionRole.DATA),
                            Places.spec(ARBITER, RegionRole.WITNESS))),
                EU)
            .getClusterId();
    for (Region region : List.of(EU, US)) {
      controllers.registerNodes(region, 3);
    }
    for (String id : VOTERS) {
      await()
          .atMost(DEADLINE)
          .until(() ->
              controllers.global(id).unplacedRegions().isEmpty()
                  && controllers.global(id).controllers().size() == VOTERS.size());
    }
    return cluster;
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.walk(from)) {
      files = found.toList(); // A directory precedes its files.
    }
    for (Path file : files) {
      Path target = to.resolve(from.relativize(file));
      if (!Files.isDirectory(target)) {
        Files.copy(file, target);
      }
    }
  }
}
