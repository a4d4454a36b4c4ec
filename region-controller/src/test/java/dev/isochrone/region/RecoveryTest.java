package dev.isochrone.region;

import static dev.isochrone.region.Controllers.init;
import static dev.isochrone.region.Controllers.report;
import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.RegisterNodeAnswer;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.store.DirectoryStateMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real controllers of one region that lost a checkpoint or were away for long. */
@Tag("ci")
class RecoveryTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  @TempDir private Path dir;

  @Test
  @Tag("full")
  void damagedCheckpoint_logPurged_isFetchedFromAnotherController() throws IOException {
    try (Controllers controllers = threeControllers().startAll()) {
      createRegion(controllers);
      awaitCheckpoints("eu-c0", "eu-c1", "eu-c2");
      List.of("eu-c0", "eu-c1", "eu-c2").forEach(controllers::stop);
      controllers.startAll();
      register(controllers, 1); // In a new term, and therefore in a new file of the log.
      awaitClosedLog("eu-c1"); // The majority may not include it.
      controllers.stop("eu-c1");
      damage("eu-c1", "region", "region.copy");
      purge("eu-c1");

      controllers.start("eu-c1");

      awaitNode(controllers, "eu-c1", 3);
      assertThat(dir.resolve("eu-c1/region.damaged-1")).hasContent("damaged");
      assertThat(dir.resolve("eu-c1/region.copy.damaged-1")).hasContent("damaged");
      assertThat(controllers.failures).isEmpty();
    }
  }

  /**
   * Each election names the members anew, as a change of them would. No later entry repeats that.
   */
  @Test
  @Tag("full")
  void damagedCheckpoint_logBehind_getsTheMembersOfTheState() throws IOException {
    try (Controllers controllers = threeControllers().startAll()) {
      createRegion(controllers);
      awaitCheckpoints("eu-c0", "eu-c1", "eu-c2");
      List.of("eu-c0", "eu-c1", "eu-c2").forEach(controllers::stop);
      controllers.startAll();
      register(controllers, 1);
      awaitClosedLog("eu-c1");
      List.of("eu-c1", "eu-c0", "eu-c2").forEach(controllers::stop);
      controllers.startAll("eu-c0", "eu-c2");
      register(controllers, 1);
      Path own = logs("eu-c1").resolve("raft-meta.conf");
      Path others = dir.resolve("eu-c0").resolve(dir.resolve("eu-c1").relativize(own));
      damage("eu-c1", "region", "region.copy");
      purge("eu-c1");

      controllers.start("eu-c1");

      await().atMost(DEADLINE).untilAsserted(() -> assertThat(own).hasSameBinaryContentAs(others));
      controllers.stop("eu-c2");
      register(controllers, 1);
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Test
  void damagedCheckpoints_withoutOthers_areNamed() throws IOException {
    try (Controllers controllers =
        new Controllers(dir, new ControllerSpec("eu-c0", EU, true)).startAll()) {
      createRegion(controllers);
      awaitCheckpoints("eu-c0");
      controllers.stop("eu-c0");
      damage("eu-c0", "region");

      controllers.start("eu-c0"); // Continues with the copy.
      awaitNode(controllers, "eu-c0", 3);
      controllers.stop("eu-c0");
      damage("eu-c0", "region", "region.copy");

      controllers.start("eu-c0"); // Replays its log, which is complete.
      awaitNode(controllers, "eu-c0", 3);
      awaitClosedLog("eu-c0");
      controllers.stop("eu-c0");
      Files.deleteIfExists(dir.resolve("eu-c0/region"));
      Files.deleteIfExists(dir.resolve("eu-c0/region.copy"));
      purge("eu-c0");

      for (int start = 0; start < 2; start++) {
        assertThatThrownBy(() -> controllers.start("eu-c0"))
            .isInstanceOf(IOException.class)
            .hasMessageContaining(dir.resolve("eu-c0/region").toString())
            .hasMessageContaining("Restore only this file from a backup");
      }
    }
  }

  @Tag("full")
  @Test
  void tornLogs_ofAllControllers_keepTheDirectory() throws IOException {
    try (Controllers controllers = threeControllers().startAll()) {
      controllers.callLeader(at -> at.init(init(Places.spec(EU, RegionRole.DATA))), EU);
      register(controllers, 1);
      List.of("eu-c0", "eu-c1", "eu-c2").forEach(controllers::stop);
      byte[] laterSector = new byte[1_024];
      laterSector[laterSector.length - 1] = 1;
      try (Stream<Path> open =
          Files.find(dir, 9, (file, any) -> file.toString().contains("log_inprogress_"))) {
        for (Path segment : open.toList()) {
          Files.write(segment, laterSector, StandardOpenOption.APPEND);
        }
      }

      controllers.startAll();

      awaitNode(controllers, "eu-c1", 3);
      register(controllers, 1);
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void controllerAwayForLong_fetchesDirectory()
      throws IOException, ExecutionException, InterruptedException {
    try (Controllers controllers = threeControllers().keepEntries(1).startAll()) {
      createRegion(controllers);
      controllers.stop("eu-c1");
      register(controllers, 1);
      controllers.stop("eu-c0");
      controllers.stop("eu-c2");
      controllers.startAll("eu-c0", "eu-c2");
      while (Files.exists(firstLog("eu-c0")) || Files.exists(firstLog("eu-c2"))) {
        registerAll(controllers, 512);
      }

      controllers.start("eu-c1");

      awaitNode(controllers, "eu-c1", 3);
      assertThat(controllers.failures).isEmpty();
    }
  }

  private Controllers threeControllers() throws IOException {
    return new Controllers(
        dir,
        new ControllerSpec("eu-c0", EU, true),
        new ControllerSpec("eu-c1", EU, false),
        new ControllerSpec("eu-c2", EU, false));
  }

  /** Creates the region and enough entries for a checkpoint. */
  private static void createRegion(Controllers controllers) {
    controllers.callLeader(at -> at.init(init(Places.spec(EU, RegionRole.DATA))), EU);
    register(controllers, DirectoryStateMachine.CHECKPOINT_EVERY);
  }

  private static void register(Controllers controllers, int times) {
    for (int i = 0; i < times; i++) {
      for (int j = 0; j < 3; j++) {
        int node = j;
        controllers.callLeader(at -> at.registerNode(report(EU, Places.node(EU, node))), EU);
      }
    }
  }

  /** Sends many commands at once. */
  private static void registerAll(Controllers controllers, int times)
      throws ExecutionException, InterruptedException {
    List<ListenableFuture<RegisterNodeAnswer>> answers = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      for (Endpoint endpoint : controllers.endpoints(EU)) {
        answers.add(
            DirectoriesGrpc.newFutureStub(controllers.channels.to(endpoint))
                .registerNode(report(EU, Places.node(EU, i % 3))));
      }
    }
    var _ = Futures.successfulAsList(answers).get();
  }

  private void awaitCheckpoints(String... ids) {
    for (String id : ids) {
      await().atMost(DEADLINE).until(() -> Files.exists(dir.resolve(id).resolve("region.copy")));
    }
  }

  private void damage(String id, String... files) throws IOException {
    for (String file : files) {
      Files.writeString(dir.resolve(id).resolve(file), "damaged");
    }
  }

  /** Deletes the first file of the region's log, unless the controller has purged it. */
  private void purge(String id) throws IOException {
    Files.deleteIfExists(firstLog(id));
  }

  /** Waits until an entry of a later term has closed the first file of the region's log. */
  private void awaitClosedLog(String id) {
    await().atMost(DEADLINE).until(() -> Files.notExists(logs(id).resolve("log_inprogress_0")));
  }

  /** The file with entry 0 of the region's log; one that doesn't exist if it was purged. */
  private Path firstLog(String id) throws IOException {
    Path logs = logs(id);
    return closedFirstLogs(logs).findAny().orElse(logs.resolve("purged"));
  }

  /** The directory of the region's log. */
  private Path logs(String id) throws IOException {
    try (Stream<Path> groups = Files.list(dir.resolve(id).resolve("raft/groups"))) {
      return groups
          .filter(group -> !group.endsWith(globalGroup()))
          .findAny()
          .orElseThrow()
          .resolve("current");
    }
  }

  /** Lists names only: reading attributes would fail if Ratis renamed a file meanwhile. */
  private static Stream<Path> closedFirstLogs(Path logs) {
    String[] names = logs.toFile().list((at, name) -> name.startsWith("log_0-"));
    return names == null ? Stream.empty() : Stream.of(names).map(logs::resolve);
  }

  /** The id of the global directory's group, which only the voter has. */
  private static String globalGroup() {
    return UUID.nameUUIDFromBytes("controllers/test/global".getBytes(StandardCharsets.UTF_8))
        .toString();
  }

  private static void awaitNode(Controllers controllers, String id, int count) {
    await()
        .atMost(DEADLINE)
        .until(() ->
            controllers.running(id).view() instanceof Outcome.Done<DirectoryView> done
                && done.value().directory().region(EU).orElseThrow().nodes().size() == count);
  }
}
