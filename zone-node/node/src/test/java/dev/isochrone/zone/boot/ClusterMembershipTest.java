package dev.isochrone.zone.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.ClocksGrpc;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.LogPositions;
import dev.isochrone.api.internal.v1.ReadClockAnswer;
import dev.isochrone.api.internal.v1.ReadClockRequest;
import dev.isochrone.api.internal.v1.RegisterNodeAnswer;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.api.internal.v1.ReportLogsAnswer;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Zone;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.partition.TwoRegions;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a node may join its Raft groups, depending on its disk and on what its controllers say. */
class ClusterMembershipTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final Refusal NO_QUORUM =
      Refusal.later(RefusalCode.NOT_READY, "no leader", Duration.ZERO);
  private static final Refusal OTHER_DISK =
      Refusal.of(RefusalCode.WRONG_CLUSTER, "the node has another disk");

  @TempDir private Path dir;
  private final Controller controller = new Controller();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile long skippedNanos;
  private volatile String originalDisk = "";
  private RpcServer server;

  /** The process that answers at the node's address in the directory. */
  private final class Original extends ClocksGrpc.ClocksImplBase {
    @Override
    public void read(ReadClockRequest request, StreamObserver<ReadClockAnswer> observer) {
      observer.onNext(ReadClockAnswer.newBuilder().setDiskLocation(originalDisk).build());
      observer.onCompleted();
    }
  }

  /** A controller that gives every node the directory, and refuses or accepts its disk. */
  private static final class Controller extends DirectoriesGrpc.DirectoriesImplBase {
    private final AtomicInteger registrations = new AtomicInteger();
    private final AtomicInteger logReports = new AtomicInteger();
    private volatile Optional<Refusal> refusal = Optional.empty();

    private volatile int reportedLevel = FormatLevel.NEWEST;
    private volatile Directory directory = TwoRegions.directory();

    /** The id that new disks get; empty: the requested one. */
    private volatile String name = "";

    private volatile LogPositions logsAtStart = LogPositions.getDefaultInstance();

    @Override
    public void registerNode(
        RegisterNodeRequest request, StreamObserver<RegisterNodeAnswer> observer) {
      registrations.incrementAndGet();
      logsAtStart = request.getLogs();
      Optional<Refusal> current = refusal;
      if (current.isPresent()) {
        observer.onError(GrpcRefusals.toStatus(current.get(), ""));
      } else {
        observer.onNext(
            RegisterNodeAnswer.newBuilder()
                .setClusterId(TwoRegions.CLUSTER.hex())
                .setNode(request.getNewDisk() ? name : "")
                .setFormatLevel(FormatLevel.NEWEST)
                .build());
        observer.onCompleted();
      }
    }

    @Override
    public void reportLogs(ReportLogsRequest request, StreamObserver<ReportLogsAnswer> observer) {
      if (!request.getNode().isEmpty()) { // Otherwise the node asks about the controller.
        logReports.incrementAndGet();
      }
      observer.onNext(ReportLogsAnswer.newBuilder().setFormatLevel(reportedLevel).build());
      observer.onCompleted();
    }

    @Override
    public void fetch(FetchRequest request, StreamObserver<FetchAnswer> observer) {
      observer.onNext(
          FetchedDirectoryWire.toProto(
              new FetchedDirectory(
                  directory,
                  TwoRegions.EU,
                  1,
                  1,
                  FetchedDirectory.States.NONE,
                  AccessPolicy.NONE,
                  Subjects.NONE,
                  TableHistory.NONE,
                  Optional.empty())));
      observer.onCompleted();
    }
  }

  @BeforeEach
  void listen() throws IOException {
    server = RpcServer.listen(ListenConfig.loopback(0), List.of(controller, new Original()));
    server.announceServing();
    controller.directory = directoryWithNodeAt(server.port());
  }

  @AfterEach
  void close() {
    server.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void awaitDirectory_noHealthCheckHasNamedTheLevel_knowsItFromTheRegistration() throws Exception {
    controller.reportedLevel = FormatLevel.UNKNOWN;
    try (ClusterMembership membership = open()) {
      var _ = membership.awaitDirectory();

      assertThat(membership.controllers().formatLevel()).isEqualTo(FormatLevel.NEWEST);
    }
  }

  @Test
  void awaitDirectory_newDiskWithCachedDirectory_waitsForAcceptance() throws Exception {
    controller.refusal = Optional.of(NO_QUORUM);
    for (int start = 0; start < 2; start++) {
      int before = controller.registrations.get();
      try (ClusterMembership membership = open()) {
        CompletableFuture<Directory> directory = directory(membership);
        await()
            .atMost(DEADLINE)
            .until(() ->
                Files.exists(dir.resolve("directory"))
                    && controller.registrations.get() >= before + 2);
        assertThat(directory).isNotDone();

        if (start == 1) {
          controller.refusal = Optional.empty();
          assertThat(directory.get().cluster().id()).isEqualTo(TwoRegions.CLUSTER);
        }
      }
    }
  }

  @Tag("ci")
  @Test
  void awaitDirectory_acceptedDisk_needsNoController() throws Exception {
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();
    }
    server.close();

    try (ClusterMembership membership = open()) {
      assertThat(membership.awaitDirectory().cluster().id()).isEqualTo(TwoRegions.CLUSTER);
    }
  }

  /** It keeps the name that it got, and the configured one still opens the disk. */
  @Test
  void awaitDirectory_newDiskOfKnownNode_isAnotherNode() throws Exception {
    controller.name = "eu-west-a-disk2";
    for (int start = 0; start < 2; start++) {
      try (ClusterMembership membership = open()) {
        membership.awaitDirectory();
      }
      assertThat(disk().node()).isEqualTo(new NodeId("eu-west-a-disk2"));
      controller.name = "never-used";
    }
  }

  @Test
  void awaitDirectory_refusedDisk_failsAtEveryStart() throws Exception {
    controller.refusal = Optional.of(OTHER_DISK);

    for (int start = 0; start < 2; start++) {
      requireRefused();
    }
  }

  @Test
  void awaitDirectory_diskOfOlderRelease_startsUnlessRefused() throws Exception {
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();
    }
    forgetAcceptance();
    controller.refusal = Optional.of(NO_QUORUM);
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();
    }

    controller.refusal = Optional.of(OTHER_DISK);
    requireRefused();

    controller.refusal = Optional.of(NO_QUORUM);
    int before = controller.registrations.get();
    try (ClusterMembership membership = open()) {
      CompletableFuture<Directory> directory = directory(membership);
      await().atMost(DEADLINE).until(() -> controller.registrations.get() >= before + 2);
      assertThat(directory).isNotDone();
    }
  }

  /** The other members fill up the logs of such a node, which must not hide what it lacked. */
  @Tag("ci")
  @Test
  void awaitDirectory_startWithoutAnswer_isComparedLater() throws Exception {
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();
    }
    controller.refusal = Optional.of(NO_QUORUM);
    SortedMap<Integer, LogPosition> before = new TreeMap<>(Map.of(0, new LogPosition(3, 70)));
    disk().startNote().write(before);
    try (ClusterMembership membership = open()) {
      CompletableFuture<Directory> directory = directory(membership);
      skippedNanos = ClusterMembership.START_WITHOUT_LEADER_AFTER.minusSeconds(30).toNanos();
      awaitRegistrations(2);
      assertThat(directory).as("a controller answers, and may soon find a leader").isNotDone();
      skippedNanos = ClusterMembership.START_WITHOUT_LEADER_AFTER.toNanos();
      assertThat(directory).succeedsWithin(DEADLINE);
      membership
          .controllers()
          .report(new ControllerLink.Report(before, Set.of(), /* logsMax= */ 54));
      assertThat(disk().startNote().read()).contains(before);

      controller.refusal = Optional.of(OTHER_DISK);
      await().atMost(DEADLINE).until(() -> !failures.isEmpty());
      assertThat(failures.remove()).isInstanceOf(RefusedException.class);
    }
    requireRefused();
    assertThat(controller.logsAtStart.getLog(0).getIndex()).isEqualTo(70);
    assertThat(controller.logReports).as("reports of a refused disk").hasValue(0);

    controller.refusal = Optional.empty();
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();
      assertThat(disk().startNote().read()).isEmpty();
      membership
          .controllers()
          .report(new ControllerLink.Report(before, Set.of(), /* logsMax= */ 54));
      await().atMost(DEADLINE).until(() -> controller.logReports.get() > 0);
    }
  }

  @Test
  void awaitDirectory_nodeRunsFromAnotherCopy_failsWithoutRegistering(@TempDir Path other)
      throws Exception {
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();
    }
    originalDisk = DataDirectory.open(other, TwoRegions.SELF, TwoRegions.EU).location();

    try (ClusterMembership membership = open()) {
      assertThatThrownBy(membership::awaitDirectory)
          .isInstanceOfSatisfying(
              RefusedException.class,
              thrown -> assertThat(thrown.refusal().message()).contains("already runs at"));
    }
    assertThat(controller.registrations).hasValue(1);

    originalDisk = disk().location(); // The previous process is still stopping.
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();
    }
  }

  @Test
  void formatLevel_isKnownWithoutAReport() throws Exception {
    try (ClusterMembership membership = open()) {
      membership.awaitDirectory();

      await().until(() -> membership.controllers().formatLevel() == FormatLevel.NEWEST);
    }
  }

  private static Directory directoryWithNodeAt(int port) {
    Endpoint at = new Endpoint(TwoRegions.SELF, "127.0.0.1", port);
    NodeEntry node = new NodeEntry(TwoRegions.SELF, new Zone("a"), at, at, Optional.of(at), 1);
    PartitionEntry partition = new PartitionEntry(0, List.of(SlotRange.ALL), List.of(node.id()));
    RegionEntry region =
        new RegionEntry(
            TwoRegions.EU,
            new Origin(1),
            new Layout(1, List.of(partition)),
            new TreeMap<>(Map.of(node.id(), node)));
    return new Directory(
        1,
        TwoRegions.directory().cluster(),
        new TreeMap<>(Map.of(TwoRegions.EU, region)),
        new TreeMap<>());
  }

  private void awaitRegistrations(int count) {
    int before = controller.registrations.get();
    await().atMost(DEADLINE).until(() -> controller.registrations.get() >= before + count);
  }

  private void requireRefused() throws IOException {
    try (ClusterMembership membership = open()) {
      assertThatThrownBy(membership::awaitDirectory)
          .isInstanceOf(RefusedException.class)
          .satisfies(thrown ->
              assertThat(((RefusedException) thrown).refusal().message())
                  .contains("eu-west-a", OTHER_DISK.message(), "start it with the old one"));
    }
    assertThat(disk().isAccepted()).isFalse();
  }

  /** Makes the disk look like one of the first release, which has joined a group. */
  private void forgetAcceptance() throws IOException {
    Files.createDirectories(dir.resolve("raft/groups/one"));
    Path identity = dir.resolve("identity.properties");
    Files.write(
        identity,
        Files.readAllLines(identity).stream().filter(line -> !line.startsWith("acc")).toList());
  }

  private static CompletableFuture<Directory> directory(ClusterMembership membership) {
    CompletableFuture<Directory> directory = new CompletableFuture<>();
    Thread waiting =
        new Thread(() -> {
          try {
            directory.complete(membership.awaitDirectory());
          } catch (InterruptedException | RefusedException e) {
            directory.completeExceptionally(e);
          }
        });
    waiting.setDaemon(true);
    waiting.start();
    return directory;
  }

  private DataDirectory disk() throws IOException {
    return DataDirectory.open(dir, TwoRegions.SELF, TwoRegions.EU);
  }

  private ClusterMembership open() throws IOException {
    Endpoint self = new Endpoint(TwoRegions.SELF, "127.0.0.1", 7_400);
    return ClusterMembership.open(
        disk(),
        new ClusterMembership.Self(
            TwoRegions.EU,
            new NodeEntry(TwoRegions.SELF, new Zone("a"), self, self, Optional.of(self), 1),
            Optional.empty()),
        List.of(new Address("127.0.0.1", server.port())),
        () -> System.nanoTime() + skippedNanos,
        failures::add);
  }
}
