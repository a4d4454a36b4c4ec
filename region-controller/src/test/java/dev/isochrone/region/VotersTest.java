package dev.isochrone.region;

import static dev.isochrone.region.directory.Places.ARBITER;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.BeginRemovalRequest;
import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.FencingGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.JoinRequest;
import dev.isochrone.api.internal.v1.RenewLeaseRequest;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.api.v1.DirectoryVotes;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.grpc.DirectoriesWire;
import dev.isochrone.region.homes.LeaseCommand;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.region.votes.grpc.ControllerPeerClient;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real controllers give out votes, and restore directories that have lost their majority. */
@Execution(ExecutionMode.CONCURRENT) // The tests mostly wait for elections and lost disks.
class VotersTest {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final ControllerSpec EU0 = new ControllerSpec("eu-c0", EU, true);
  private static final ControllerSpec EU1 = new ControllerSpec("eu-c1", EU, false);
  private static final ControllerSpec EU2 = new ControllerSpec("eu-c2", EU, false);
  private static final ControllerSpec US0 = new ControllerSpec("us-c0", US, true);
  private static final ControllerSpec SA0 = new ControllerSpec("sa-c0", ARBITER, true);
  private static final ControllerSpec US_ADDED = new ControllerSpec("us-c0", US, false);
  private static final ControllerSpec SA_ADDED = new ControllerSpec("sa-c0", ARBITER, false);

  @TempDir private Path dir;
  private String cluster = "";

  @Tag("ci")
  @Test
  void restore_twoOfThreeVotersAreDown_continuesWithNewNumbers_andTheyFollow() throws Exception {
    try (Controllers controllers = new Controllers(dir, EU0, US0, SA0).startAll();
        CopyNodes nodes = new CopyNodes()) {
      int firstId = createCluster(controllers, nodes, US, ARBITER);
      assertThat(refusal(controllers, global())).contains("has a majority");
      GlobalDirectoryState before = controllers.global("eu-c0");
      Stream.of("us-c0", "sa-c0").parallel().forEach(controllers::stop);
      nodes.stop(2);

      assertThat(refusal(controllers, global())).contains("--without", "eu-west-2");
      RestoreReport report = restore(controllers, global("eu-west-2")).orThrow();

      assertThat(report.isComplete()).isFalse();
      assertThat(report.missingNodes()).hasToString("[eu-west-2]");
      assertThat(createTable(controllers, "later")).isGreaterThan(firstId + 100);
      GlobalDirectoryState after = controllers.global("eu-c0");
      assertThat(after.numbers().origin()).isGreaterThan(before.numbers().origin());
      assertThat(after.leases().version()).isGreaterThan(before.leases().version());
      assertThat(after.homes().versions().current()).isGreaterThan(100);

      controllers.startAll("us-c0", "sa-c0");
      awaitVoters(controllers, "us-c0", "eu-c0", "sa-c0", "us-c0");
      assertThat(controllers.global("us-c0").tables()).hasSize(2);
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Tag("full")
  @Test
  void restore_formerMajorityReturnsUnnoticed_grantsNoLeases_andGivesWay() throws Exception {
    try (Controllers controllers = new Controllers(dir, EU0, US0, SA0).startAll();
        CopyNodes nodes = new CopyNodes()) {
      var _ = createCluster(controllers, nodes, US, ARBITER);
      Duration lease = Duration.ofSeconds(20);
      var leases = new LeaseCommand.SetLeases(new LeasePolicy.Settings(lease, Duration.ZERO));
      await()
          .atMost(DEADLINE)
          .until(() -> client(controllers, EU).submit(leases).join() instanceof Outcome.Done<?>);
      await().atMost(DEADLINE).until(() -> controllers.global("eu-c0").leases().isOn());
      Stream.of("us-c0", "sa-c0").parallel().forEach(controllers::stop);

      await()
          .atMost(DEADLINE)
          .until(() ->
              client(controllers, EU)
                  .restore(global())
                  .join()
                  .fold(done -> "", Refusal::message)
                  .contains("have not run out"));
      await().atMost(DEADLINE).until(() -> votes(controllers, "eu-c0").getMajorityLost());
      RestoreReport unusedReport = restore(controllers, global()).orThrow();
      long restored = controllers.global("eu-c0").version();
      controllers.stop("eu-c0");
      controllers.startAll("us-c0", "sa-c0");

      await()
          .atMost(DEADLINE)
          .ignoreExceptions()
          .until(() -> isGranted(controllers, /* knownVersion= */ 0));
      assertThat(isGranted(controllers, restored)).isFalse();

      controllers.start("eu-c0");
      awaitVoters(controllers, "us-c0", "eu-c0", "sa-c0", "us-c0");
      await().atMost(DEADLINE).until(() -> controllers.global("us-c0").version() >= restored);
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Tag("full")
  @Test
  void restore_upgradeIsNotFinal_endsItOnceAllNodesHaveThisRelease() throws Exception {
    try (Controllers controllers = new Controllers(dir, EU0, US0).startAll();
        CopyNodes nodes = new CopyNodes()) {
      var init =
          new GlobalDirectoryCommand.Init(
              Places.CLUSTER,
              List.of(
                  controllers.spec(EU, RegionRole.DATA), controllers.spec(US, RegionRole.WITNESS)));
      await()
          .atMost(DEADLINE)
          .until(() -> client(controllers, EU).submit(init).join() instanceof Outcome.Done<?>);
      var _ = createCluster(controllers, nodes, US);
      assertThat(controllers.global("eu-c0").formatLevel()).isEqualTo(FormatLevel.FIRST);
      controllers.stop("us-c0");

      nodes.readableLevel = FormatFeature.DIRECTORY_GENERATIONS.level() - 1;
      assertThat(refusal(controllers, global())).contains("runs an earlier release");
      nodes.readableLevel = FormatFeature.DIRECTORY_GENERATIONS.level();
      assertThat(restore(controllers, global()).orThrow().isComplete()).isTrue();

      assertThat(controllers.global("eu-c0").formatLevel())
          .isEqualTo(FormatFeature.DIRECTORY_GENERATIONS.level());
      assertThat(controllers.failures).isEmpty();
    }
  }

  /** One message, one log entry and one checkpoint each hold the whole directory. */
  @Tag("full")
  @Test
  void restore_directoryAtItsSizeLimit_reachesAllVoters() throws Exception {
    try (Controllers controllers = new Controllers(dir, EU0, US0, SA0).startAll();
        CopyNodes nodes = new CopyNodes()) {
      int unused = createCluster(controllers, nodes, US, ARBITER);
      for (String name : List.of("a", "b", "c")) {
        var request =
            tableRequest(name).toBuilder().setTable(TableWire.toProto(Places.large(name, 261)));
        var unusedTable = controllers.callLeader(at -> at.createTable(request.build()), EU);
      }
      FetchAnswer copy =
          nodes.copyFrom(controllers, "eu-c0", it -> it.getDirectory().getTableCount() == 4);
      assertThat(copy.getGlobalState().size()).isLessThan(20_000);
      assertThat(new GlobalStateCodec().encode(controllers.global("eu-c0")).length())
          .isBetween((3 << 20) - 20_000, 3 << 20);
      var tables = controllers.global("eu-c0").tables();
      Stream.of("us-c0", "sa-c0").parallel().forEach(controllers::stop);

      assertThat(restore(controllers, global()).orThrow().nodes()).hasSize(3);

      controllers.startAll("us-c0", "sa-c0");
      awaitVoters(controllers, "us-c0", "eu-c0", "sa-c0", "us-c0");
      controllers.stop("eu-c0");
      controllers.start("eu-c0");
      unused = createTable(controllers, "later");
      for (String id : List.of("eu-c0", "us-c0", "sa-c0")) {
        await().atMost(DEADLINE).until(() -> controllers.global(id).tables().size() == 5);
        assertThat(controllers.global(id).tables().values().containsAll(tables.values())).isTrue();
      }
      assertThat(controllers.failures).isEmpty();
    }
  }

  /** The survivor restarts, so the last table is only in its log, where it looks uncommitted. */
  @Tag("full")
  @Test
  void start_oneOfTwoVotersLostItsDisk_restoresEveryCommittedChange() throws IOException {
    try (Controllers controllers = new Controllers(dir, EU0, US0).startAll();
        CopyNodes nodes = new CopyNodes()) {
      int unused = createCluster(controllers, nodes, US);
      FetchAnswer copy = nodes.copyFrom(controllers, "eu-c0", any -> true);
      unused = createTable(controllers, "unknown_to_nodes");
      Stream.of("eu-c0", "us-c0").parallel().forEach(controllers::stop);
      controllers.loseDisk("us-c0");

      controllers.start("eu-c0");
      var replaced = controllers.startAsync("us-c0");
      nodes.askForNewer(controllers, "eu-c0", copy);

      assertThat(replaced).succeedsWithin(DEADLINE);
      assertThat(controllers.global("eu-c0").tables()).hasSize(2);
      unused = createTable(controllers, "later");
      await()
          .atMost(DEADLINE)
          .ignoreExceptions()
          .until(() -> controllers.global("us-c0").tables().size() == 3);
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Tag("full")
  @Test
  void start_onlyVoterLostItsDisk_restoresTheNewestCopyOfNodesAndControllers() throws IOException {
    try (Controllers controllers = new Controllers(dir, EU0, US_ADDED).startAll();
        CopyNodes nodes = new CopyNodes()) {
      int firstId = createCluster(controllers, nodes, US);
      var _ = createTable(controllers, "unknown_to_nodes");
      await().atMost(DEADLINE).until(() -> controllers.global("us-c0").tables().size() == 2);
      controllers.stop("eu-c0");
      controllers.loseDisk("eu-c0");

      assertThat(controllers.startAsync("eu-c0")).succeedsWithin(DEADLINE);

      var copy = nodes.copyFrom(controllers, "eu-c0", it -> it.getDirectory().getTableCount() == 2);
      assertThat(copy.getDirectory().getClusterId()).isEqualTo(cluster);
      assertThat(createTable(controllers, "later")).isGreaterThan(firstId + 100);
      assertThat(controllers.failures).isEmpty();
    }
  }

  /** No controller remembers the cluster, so all count as new. */
  @Tag("full")
  @Test
  void start_allDisksAreLost_restoresBothDirectories() throws IOException {
    try (Controllers controllers = new Controllers(dir, EU0, EU1, EU2, US0, SA0).startAll();
        CopyNodes nodes = new CopyNodes()) {
      int firstId = createCluster(controllers, nodes, US, ARBITER);
      await().atMost(DEADLINE).until(() -> controllers.global("eu-c0").controllers().size() == 5);
      long version = controllers.global("eu-c0").version();
      FetchAnswer copy =
          nodes.copyFrom(controllers, "eu-c0", it -> it.getGlobalVersion() >= version);
      List<String> all = List.of("eu-c0", "eu-c1", "eu-c2", "us-c0", "sa-c0");
      all.parallelStream().forEach(controllers::stop);
      for (String id : all) {
        controllers.loseDisk(id);
      }

      controllers.startAll();
      nodes.askForNewer(controllers, "eu-c0", copy);

      var restored = nodes.copyFrom(controllers, "eu-c1", any -> true);
      assertThat(restored.getDirectory().getClusterId()).isEqualTo(cluster);
      assertThat(restored.getRegionVersion()).isGreaterThan(copy.getRegionVersion());
      assertThat(createTable(controllers, "later")).isGreaterThan(firstId + 100);
      awaitVoters(controllers, "us-c0", "eu-c0", "sa-c0", "us-c0");
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Tag("full")
  @Test
  void restore_regionLostTwoOfThreeDisks_acceptsNodesAgain() throws Exception {
    try (Controllers controllers = new Controllers(dir, EU0, EU1, EU2, US0, SA0).startAll();
        CopyNodes nodes = new CopyNodes()) {
      var _ = createCluster(controllers, nodes, US, ARBITER);
      await().atMost(DEADLINE).until(() -> controllers.global("eu-c0").controllers().size() == 5);
      Stream.of("eu-c1", "eu-c2").parallel().forEach(controllers::stop);
      controllers.loseDisk("eu-c1");
      controllers.loseDisk("eu-c2");
      controllers.startAll("eu-c1", "eu-c2");

      RestoreOrder order =
          new RestoreOrder("test", Optional.of(EU), Set.of(), Set.of(), /* isDryRun= */ false);
      assertThat(restore(controllers, order).orThrow().nodes()).hasSize(3);

      await()
          .atMost(DEADLINE)
          .until(() -> controllers.running("eu-c0").groups().get(0).members().size() == 3);
      controllers.stop("eu-c0");
      var unusedNode =
          controllers.callLeader(
              at -> at.registerNode(Controllers.report(EU, Places.node(EU, 3))), EU);
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Tag("full")
  @Test
  void join_regionsThatNoFileNames_getVotes_andFurtherControllersGiveUpTheirs() throws IOException {
    try (Controllers controllers =
            new Controllers(dir, EU0, EU1, EU2, US_ADDED, SA_ADDED)
                .addingLater(US, ARBITER)
                .startAll("eu-c0", "eu-c1", "eu-c2");
        CopyNodes nodes = new CopyNodes()) {
      int unused = createCluster(controllers, nodes);
      awaitVoters(controllers, "eu-c0", "eu-c0", "eu-c1", "eu-c2");

      addWitnesses(controllers);

      awaitVoters(controllers, "us-c0", "eu-c0", "sa-c0", "us-c0");
      await()
          .atMost(DEADLINE)
          .until(() -> controllers.memberships("eu-c1") + controllers.memberships("eu-c2") == 2);
      controllers.stop("eu-c0");
      unused = createTable(controllers, "later");
      await().atMost(DEADLINE).until(() -> controllers.global("eu-c2").tables().size() == 2);

      removeWitness(controllers, ARBITER);
      controllers.start("eu-c0");
      awaitVoters(controllers, "us-c0", "eu-c0", "eu-c1", "us-c0");
      assertThat(controllers.failures).isEmpty();
    }
  }

  @Tag("full")
  @Test
  void join_clusterOfOneController_survivesItsLoss() throws IOException {
    try (Controllers controllers =
            new Controllers(dir, EU0, US_ADDED, SA_ADDED)
                .addingLater(US, ARBITER)
                .startAll("eu-c0");
        CopyNodes nodes = new CopyNodes()) {
      var _ = createCluster(controllers, nodes);

      addWitnesses(controllers);
      awaitVoters(controllers, "us-c0", "eu-c0", "sa-c0", "us-c0");
      controllers.stop("eu-c0");
      controllers.loseDisk("eu-c0");
      controllers.start("eu-c0"); // Its file names no other controller, so it counts as new.

      var request = tableRequest("later");
      var unusedTable = controllers.callLeader(at -> at.createTable(request), US);
      assertThat(controllers.global("eu-c0").cluster()).as("it is in no group of theirs").isEmpty();
    }
  }

  /** Returns the id of the first table, which the nodes' copy has. */
  private int createCluster(Controllers controllers, CopyNodes nodes, Region... witnesses)
      throws IOException {
    List<RegionSpec> regions = new ArrayList<>(List.of(controllers.spec(EU, RegionRole.DATA)));
    for (Region witness : witnesses) {
      regions.add(controllers.spec(witness, RegionRole.WITNESS));
    }
    var init = Controllers.init(regions.toArray(RegionSpec[]::new));
    cluster = controllers.callLeader(at -> at.init(init), EU).getClusterId();
    nodes.register(controllers, EU);
    await()
        .atMost(DEADLINE)
        .until(() ->
            controllers.global("eu-c0").unplacedRegions().isEmpty()
                && controllers.global("eu-c0").controllers().size() > witnesses.length);
    int id = createTable(controllers, "orders");
    var _ = nodes.copyFrom(controllers, "eu-c0", it -> it.getDirectory().getTableCount() == 1);
    return id;
  }

  private void addWitnesses(Controllers controllers) throws IOException {
    for (Region region : List.of(US, ARBITER)) {
      JoinRequest join =
          JoinRequest.newBuilder()
              .setClusterId(cluster)
              .setRegion(DirectoriesWire.toProto(controllers.spec(region, RegionRole.WITNESS)))
              .build();
      var _ = controllers.callLeader(at -> at.join(join), EU);
    }
    controllers.startAll("us-c0", "sa-c0");
  }

  private void removeWitness(Controllers controllers, Region region) {
    BeginRemovalRequest.Builder request = BeginRemovalRequest.newBuilder().setClusterId(cluster);
    request.getRemovalBuilder().setRegion(region.name());
    var _ = controllers.callLeader(at -> at.beginRemoval(request.build()), US);
  }

  private int createTable(Controllers controllers, String name) {
    return controllers.callLeader(at -> at.createTable(tableRequest(name)), EU).getTable().getId();
  }

  private CreateTableRequest tableRequest(String name) {
    return CreateTableRequest.newBuilder()
        .setClusterId(cluster)
        .setRequest("create-" + name)
        .setTable(TableWire.toProto(Places.pinned(name, EU)))
        .build();
  }

  private boolean isGranted(Controllers controllers, long knownVersion) {
    RenewLeaseRequest request =
        RenewLeaseRequest.newBuilder()
            .setClusterId(cluster)
            .setRegion(EU.name())
            .setNode("eu-west-0")
            .setKnownGlobal(knownVersion)
            .build();
    return Stream.of("us-c0", "sa-c0")
        .map(id -> FencingGrpc.newBlockingStub(controllers.channels.to(controllers.internal(id))))
        .anyMatch(at -> at.renewLease(request).getGranted());
  }

  private static DirectoryVotes votes(Controllers controllers, String id) {
    return controllers.at(id).reportLogs(ReportLogsRequest.getDefaultInstance()).getVotes(0);
  }

  private static void awaitVoters(Controllers controllers, String seenBy, String... voters) {
    await()
        .atMost(DEADLINE)
        .untilAsserted(() ->
            assertThat(
                    controllers.running(seenBy).groups().stream()
                        .skip(1)
                        .flatMap(group -> group.members().stream())
                        .map(member -> member.id().name()))
                .containsExactly(voters));
  }

  private static RestoreOrder global(String... without) {
    return new RestoreOrder(
        "test", Optional.empty(), Set.of(without), Set.of(), /* isDryRun= */ false);
  }

  private static String refusal(Controllers controllers, RestoreOrder order) {
    return restore(controllers, order).fold(report -> "restored", Refusal::message);
  }

  /** Repeats the order until it is done or refused for good. */
  private static Outcome<RestoreReport> restore(Controllers controllers, RestoreOrder order) {
    return await()
        .atMost(DEADLINE)
        .until(
            () -> client(controllers, EU).restore(order).join(),
            outcome -> outcome.fold(done -> true, why -> why.kind() == RefusalKind.NEVER));
  }

  private static ControllerPeerClient client(Controllers controllers, Region region) {
    List<Address> addresses = controllers.endpoints(region).stream().map(Address::of).toList();
    return new ControllerPeerClient(
        new ControllerClient(controllers.channels, addresses, DEADLINE));
  }
}
