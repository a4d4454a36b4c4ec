package dev.isochrone.region;

import static dev.isochrone.region.Controllers.init;
import static dev.isochrone.region.Controllers.refusal;
import static dev.isochrone.region.Controllers.report;
import static dev.isochrone.region.directory.Places.ARBITER;
import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.CreateDomainRequest;
import dev.isochrone.api.internal.v1.CreateTableRequest;
import dev.isochrone.api.internal.v1.DropTableRequest;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.InitRequest;
import dev.isochrone.api.internal.v1.JoinRequest;
import dev.isochrone.api.internal.v1.LogPosition;
import dev.isochrone.api.internal.v1.LogPositions;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.api.internal.v1.SubmitRequest;
import dev.isochrone.api.internal.v1.TableAnswer;
import dev.isochrone.api.v1.ResidencyDomain;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.Controllers.ControllerSpec;
import dev.isochrone.region.directory.DirectoryView;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.format.GlobalDirectoryCommandCodec;
import dev.isochrone.region.grpc.DirectoriesWire;
import dev.isochrone.region.tables.TableCommand;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.ControllerDirectorySource;
import dev.isochrone.server.directory.DirectoryCache;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests real controllers on loopback with Ratis, disks and gRPC. */
class RegionControllerTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  @TempDir private Path dir;

  /** Creates a cluster and a table that both regions know, and restarts all controllers. */
  @Tag("ci")
  @Test
  void cluster_survivesRestart() throws IOException {
    try (Controllers controllers = twoRegionsAndAWitness()) {
      String cluster = createCluster(controllers);
      createDomain(controllers, cluster, "eu", EU);
      TableAnswer created = createTable(controllers, cluster, "wish", "orders", EU);

      for (String id : List.of("eu-c0", "us-c0")) {
        Directory directory = awaitTable(controllers, id, "orders");
        assertThat(directory.regions()).containsOnlyKeys(EU, US);
        assertThat(directory.domains()).containsOnlyKeys(new DomainName("eu"));
        assertThat(directory.table(TableName.parse("orders")).orElseThrow().id())
            .isEqualTo(created.getTable().getId());
      }
      requireRepetitionIsHarmless(controllers, cluster, created);
      requireAnotherClusterIsRefused(controllers, cluster);
      requireWipedNodeIsRefused(controllers);
      requireGlobalTableIsRefusedUnlessItExists(controllers, cluster);

      recordLogs(controllers, cluster, /* index= */ 70);
      requireOlderDiskIsRefused(controllers);

      List.of("eu-c0", "us-c0", "sa-c0").forEach(controllers::stop);
      controllers.startAll();
      requireOlderDiskIsRefused(controllers);

      Directory after = awaitTable(controllers, "us-c0", "orders");
      assertThat(after.cluster().id().hex()).isEqualTo(cluster);
      TableAnswer next = createTable(controllers, cluster, "later", "customers", US);
      assertThat(next.getTable().getId()).isGreaterThan(created.getTable().getId());
      assertThat(controllers.failures).isEmpty();
    }
  }

  private static void requireRepetitionIsHarmless(
      Controllers controllers, String cluster, TableAnswer created) {
    assertThat(controllers.callLeader(at -> at.init(foundation()), EU).getClusterId())
        .isEqualTo(cluster);
    assertThat(createTable(controllers, cluster, "wish", "orders", EU)).isEqualTo(created);
    assertThat(
            controllers
                .callLeader(at -> at.registerNode(report(EU, Places.node(EU, 0))), EU)
                .getClusterId())
        .isEqualTo(cluster);
  }

  private static void requireAnotherClusterIsRefused(Controllers controllers, String cluster) {
    String other = "ffffffffffffffffffffffffffffffff";
    InitRequest another = foundation().toBuilder().setClusterId(other).build();

    for (Runnable call :
        List.<Runnable>of(
            () -> controllers.at("eu-c0").init(another),
            () ->
                controllers
                    .at("eu-c0")
                    .dropTable(
                        DropTableRequest.newBuilder()
                            .setClusterId(other)
                            .setTable("orders")
                            .setTableId(1)
                            .build()),
            () ->
                controllers
                    .at("eu-c0")
                    .fetch(FetchRequest.newBuilder().setClusterId(other).build()))) {
      Refusal refusal = refusal(call).orElseThrow();
      assertThat(refusal.code()).isEqualTo(RefusalCode.WRONG_CLUSTER);
      assertThat(refusal.message()).contains(cluster).contains(other);
    }
  }

  private static void requireGlobalTableIsRefusedUnlessItExists(
      Controllers controllers, String cluster) {
    TableSpec pinned = Places.pinned("prices", EU);
    TableSpec table =
        new TableSpec(
            pinned.id(),
            pinned.name(),
            pinned.key(),
            pinned.partitionKeyColumns(),
            pinned.columns(),
            new TableSpec.Placement(
                TableLocality.GLOBAL, pinned.placement().rule(), Partitioning.HASH),
            pinned.versions());
    CreateTableRequest create =
        request(cluster, "new", "prices", EU).toBuilder()
            .setTable(TableWire.toProto(table))
            .build();

    Refusal refusal =
        refusal(() -> controllers.callLeader(at -> at.createTable(create), EU)).orElseThrow();
    assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_SUPPORTED);
    assertThat(refusal.message()).contains("use regional-by-table");

    // A controller of an earlier release does not check it and submits the command.
    SubmitRequest submit =
        SubmitRequest.newBuilder()
            .setCommand(
                ByteString.copyFrom(
                    new GlobalDirectoryCommandCodec()
                        .encode(new TableCommand.CreateTable("old", table))
                        .shared()))
            .build();
    assertThat(controllers.callLeader(at -> at.submit(submit), EU).getGlobalVersion()).isPositive();
    assertThat(awaitTable(controllers, "eu-c0", "prices")).isNotNull();
    assertThat(controllers.callLeader(at -> at.createTable(create), EU).getTable().getLocality())
        .isEqualTo(dev.isochrone.api.v1.TableLocality.GLOBAL);
  }

  private static void recordLogs(Controllers controllers, String cluster, long index) {
    RegisteredNode node = Places.node(EU, 1);
    ReportLogsRequest.Builder report =
        ReportLogsRequest.newBuilder()
            .setClusterId(cluster)
            .setNode(node.entry().id().name())
            .setInstanceId(node.instance().hex())
            .setLogs(logs(index));
    long version = regionVersion(controllers);
    for (int i = 0; i < 2; i++) { // A node's second report is recorded.
      var answer = controllers.callLeader(at -> at.reportLogs(report.build()), EU);
      assertThat(answer.getFormatLevel()).isEqualTo(FormatLevel.NEWEST);
    }
    assertThat(regionVersion(controllers)).as("clients see no change").isEqualTo(version);
  }

  private static long regionVersion(Controllers controllers) {
    return controllers.at("eu-c0").fetch(FetchRequest.getDefaultInstance()).getRegionVersion();
  }

  private static LogPositions logs(long index) {
    return LogPositions.newBuilder()
        .addLog(LogPosition.newBuilder().setPartition(0).setTerm(3).setIndex(index))
        .build();
  }

  private static RegisterNodeRequest reportWithLogs(long index) {
    return report(EU, Places.node(EU, 1)).toBuilder().setLogs(logs(index)).build();
  }

  private static void requireOlderDiskIsRefused(Controllers controllers) {
    assertThatThrownBy(() -> controllers.callLeader(at -> at.registerNode(reportWithLogs(69)), EU))
        .hasMessageContainingAll("eu-west-1 is an older copy", "3:69", "3:70");
    requireAccepted(controllers, reportWithLogs(70));
    requireAccepted(controllers, report(EU, Places.node(EU, 1))); // As an earlier release does.
  }

  private static void requireAccepted(Controllers controllers, RegisterNodeRequest request) {
    var _ = controllers.callLeader(at -> at.registerNode(request), EU);
  }

  private static void requireWipedNodeIsRefused(Controllers controllers) {
    assertThatThrownBy(() ->
            controllers.callLeader(
                at -> at.registerNode(report(EU, Places.node(EU, 1, /* instance= */ 2))), EU))
        .hasMessageContaining("eu-west-1")
        .hasMessageContaining(Places.node(EU, 1).instance().hex());
  }

  @Tag("ci")
  @Test
  void follower_redirectsCommandsToLeader() throws IOException {
    try (Controllers controllers = twoRegionsAndAWitness()) {
      String cluster = createCluster(controllers);
      CreateTableRequest request = request(cluster, "wish", "orders", EU);
      controllers.callLeader(at -> at.createTable(request), EU);
      // A follower outside the majority may not know the cluster or the leader yet.
      for (String id : List.of("eu-c0", "us-c0", "sa-c0")) {
        await().atMost(DEADLINE).until(() -> controllers.global(id).tables().size() == 1);
      }

      List<Refusal> refusals =
          List.of("eu-c0", "us-c0", "sa-c0").stream()
              .flatMap(id -> refusal(() -> controllers.at(id).createTable(request)).stream())
              .toList();

      assertThat(refusals).hasSize(2);
      assertThat(refusals)
          .allSatisfy(refusal -> {
            assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_LEADER);
            assertThat(controllers.at(refusal.endpoint().orElseThrow()).createTable(request))
                .isNotNull();
          });
    }
  }

  /** A region with three controllers needs any two of them, even without the voting one. */
  @Tag("ci")
  @Test
  void nonVotingControllers_takeOverTheirRegion() throws IOException {
    try (Controllers controllers =
        new Controllers(
                dir,
                new ControllerSpec("eu-c0", EU, true),
                new ControllerSpec("eu-c1", EU, false),
                new ControllerSpec("eu-c2", EU, false))
            .startAll()) {
      String cluster =
          controllers
              .callLeader(at -> at.init(init(Places.spec(EU, RegionRole.DATA))), EU)
              .getClusterId();
      register(controllers, EU);
      await().atMost(DEADLINE).until(() -> isPublished(controllers, "eu-c0"));
      createTable(controllers, cluster, "wish", "orders", EU);
      for (String id : List.of("eu-c0", "eu-c1", "eu-c2")) {
        awaitTable(controllers, id, "orders");
      }

      controllers.stop("eu-c0");

      await()
          .atMost(DEADLINE)
          .until(() ->
              controllers.running("eu-c1").isRegionLeader()
                  || controllers.running("eu-c2").isRegionLeader());
      controllers.callLeader(at -> at.registerNode(report(EU, Places.node(EU, 3))), EU);
      await()
          .atMost(DEADLINE)
          .until(() ->
              view(controllers, "eu-c1")
                  .map(view -> view.directory().region(EU).orElseThrow().nodes().size() == 4)
                  .orElse(false));
      assertThat(controllers.failures).isEmpty();
    }
  }

  /** A node's directory follows its controllers and remains available without them. */
  @Tag("ci")
  @Test
  void node_controllersStopped_keepsDirectory() throws IOException {
    try (Controllers controllers = twoRegionsAndAWitness()) {
      String cluster = createCluster(controllers);
      createTable(controllers, cluster, "wish", "orders", EU);
      Path file = dir.resolve("directory");
      try (DirectoryCache cache = cache(controllers, file)) {
        await().atMost(DEADLINE).until(() -> hasTable(cache.newest(), "orders"));
      }
      controllers.stop("eu-c0");

      try (DirectoryCache cache = cache(controllers, file)) {
        assertThat(hasTable(cache.newest(), "orders")).isTrue();
        assertThat(cache.newest().orElseThrow().directory().region(EU).orElseThrow().nodes())
            .hasSize(3)
            .allSatisfy((id, node) -> assertThat(node.raft()).isPresent());
        controllers.start("eu-c0");
        createTable(controllers, cluster, "later", "customers", US);
        await().atMost(DEADLINE).until(() -> hasTable(cache.newest(), "customers"));
      }
    }
  }

  @Tag("ci")
  @Test
  void join_beforePlacement_returnsSameOrigin() throws IOException {
    try (Controllers controllers = twoRegionsAndAWitness()) {
      String cluster = controllers.callLeader(at -> at.init(foundation()), EU).getClusterId();
      JoinRequest join =
          JoinRequest.newBuilder()
              .setClusterId(cluster)
              .setRegion(DirectoriesWire.toProto(controllers.spec(ASIA, RegionRole.DATA)))
              .build();

      assertThat(controllers.callLeader(at -> at.join(join), EU).getOrigin()).isEqualTo(4);
      assertThat(controllers.callLeader(at -> at.join(join), US).getOrigin()).isEqualTo(4);
    }
  }

  @Tag("ci")
  @Test
  void join_afterPlacement_getsTheNextOrigin() throws IOException {
    try (Controllers controllers = twoRegionsAndAWitness()) {
      String cluster = createCluster(controllers);
      JoinRequest join =
          JoinRequest.newBuilder()
              .setClusterId(cluster)
              .setRegion(DirectoriesWire.toProto(controllers.spec(ASIA, RegionRole.DATA)))
              .build();

      assertThat(controllers.callLeader(at -> at.join(join), EU).getOrigin()).isEqualTo(4);
    }
  }

  private static DirectoryCache cache(Controllers controllers, Path file) throws IOException {
    List<Address> addresses = controllers.endpoints(EU).stream().map(Address::of).toList();
    return DirectoryCache.open(
        file,
        new ControllerDirectorySource(
            new ControllerClient(controllers.channels, addresses),
            Optional.empty(),
            Places.node(EU, 0).entry().internal()),
        Duration.ofMillis(50),
        () -> Keyring.PLAIN,
        fetchedDirectory -> {});
  }

  private static boolean hasTable(Optional<FetchedDirectory> copy, String table) {
    return copy.isPresent() && copy.get().directory().table(TableName.parse(table)).isPresent();
  }

  private Controllers twoRegionsAndAWitness() throws IOException {
    return new Controllers(
            dir,
            new ControllerSpec("eu-c0", EU, true),
            new ControllerSpec("us-c0", US, true),
            new ControllerSpec("sa-c0", ARBITER, true))
        .startAll();
  }

  private static InitRequest foundation() {
    return init(
        Places.spec(EU, RegionRole.DATA),
        Places.spec(US, RegionRole.DATA),
        Places.spec(ARBITER, RegionRole.WITNESS));
  }

  /** Creates the cluster and waits until both regions have placed their partitions. */
  private static String createCluster(Controllers controllers) {
    String cluster = controllers.callLeader(at -> at.init(foundation()), EU).getClusterId();
    register(controllers, EU);
    register(controllers, US);
    for (String id : List.of("eu-c0", "us-c0")) {
      await()
          .atMost(DEADLINE)
          .until(() ->
              view(controllers, id)
                  .map(view -> view.directory().regions().size() == 2)
                  .orElse(false));
    }
    // Each controller's registration raises the version once more, so wait for all of them.
    await().atMost(DEADLINE).until(() -> controllers.global("eu-c0").controllers().size() == 3);
    return cluster;
  }

  private static void register(Controllers controllers, Region region) {
    for (int i = 0; i < 3; i++) {
      int node = i;
      controllers.callLeader(
          at -> at.registerNode(report(region, Places.node(region, node))), region);
    }
  }

  private static TableAnswer createTable(
      Controllers controllers, String cluster, String wish, String name, Region home) {
    return controllers.callLeader(at -> at.createTable(request(cluster, wish, name, home)), EU);
  }

  private static CreateTableRequest request(String cluster, String wish, String name, Region home) {
    return CreateTableRequest.newBuilder()
        .setClusterId(cluster)
        .setRequest(wish)
        .setTable(TableWire.toProto(Places.pinned(name, home)))
        .build();
  }

  private static void createDomain(
      Controllers controllers, String cluster, String name, Region region) {
    var _ =
        controllers.callLeader(
            at ->
                at.createDomain(
                    CreateDomainRequest.newBuilder()
                        .setClusterId(cluster)
                        .setDomain(
                            ResidencyDomain.newBuilder().setName(name).addRegion(region.name()))
                        .build()),
            EU);
  }

  private static Directory awaitTable(Controllers controllers, String id, String table) {
    await()
        .atMost(DEADLINE)
        .until(() ->
            view(controllers, id)
                .map(view -> view.directory().table(TableName.parse(table)).isPresent())
                .orElse(false));
    return view(controllers, id).orElseThrow().directory();
  }

  private static boolean isPublished(Controllers controllers, String id) {
    return view(controllers, id)
        .map(view -> view.directory().version() == view.globalVersion())
        .orElse(false);
  }

  private static Optional<DirectoryView> view(Controllers controllers, String id) {
    return controllers.running(id).view() instanceof Outcome.Done<DirectoryView> done
        ? Optional.of(done.value())
        : Optional.empty();
  }
}
