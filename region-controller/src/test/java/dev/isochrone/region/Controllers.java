package dev.isochrone.region;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.InitRequest;
import dev.isochrone.api.internal.v1.MirrorAnswer;
import dev.isochrone.api.internal.v1.MirrorRequest;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.grpc.DirectoriesWire;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.server.diagnostics.ProcessDiagnostics;
import dev.isochrone.testing.TestPorts;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs controllers in this process on loopback and calls them. */
final class Controllers implements AutoCloseable {
  private static final GroupConfig QUICK =
      new GroupConfig(
          Duration.ofMillis(400),
          Duration.ofMillis(800),
          Duration.ofSeconds(2),
          RegionControllerConfig.GROUP.entryBytesMax(),
          /* keptEntriesMax= */ Long.MAX_VALUE);

  final List<Throwable> failures = new CopyOnWriteArrayList<>();
  final Channels channels = Channels.open(ChannelConfig.DEFAULT, Ticker.system(), Optional.empty());
  private final Path directory;
  private final Map<NodeId, ControllerEntry> entries = new TreeMap<>();
  private final Map<NodeId, RegionController> running = new ConcurrentSkipListMap<>();

  /** Ends starts that wait for other controllers. */
  private final CompletableFuture<Boolean> stop = new CompletableFuture<>();

  private GroupConfig group = QUICK;

  /** Regions that only their own controllers have in their files. */
  private Set<Region> added = Set.of();

  /** A controller of the test cluster. */
  record ControllerSpec(String id, Region region, boolean votes) {}

  Controllers(Path directory, ControllerSpec... specs) throws IOException {
    this.directory = directory;
    Iterator<Integer> ports = TestPorts.free(2 * specs.length).iterator();
    for (ControllerSpec spec : specs) {
      NodeId id = new NodeId(spec.id());
      entries.put(
          id,
          new ControllerEntry(
              id,
              spec.region(),
              new Endpoint(id, "127.0.0.1", ports.next()),
              new Endpoint(id, "127.0.0.1", ports.next()),
              spec.votes()));
    }
  }

  /** The log keeps only this many entries for a controller that is away. */
  Controllers keepEntries(long keptEntriesMax) {
    group =
        new GroupConfig(
            QUICK.electionTimeoutMin(),
            QUICK.electionTimeoutMax(),
            QUICK.confirmTimeout(),
            QUICK.entryBytesMax(),
            keptEntriesMax);
    return this;
  }

  /** The controllers of the other regions don't have these in their files. */
  Controllers addingLater(Region... regions) {
    added = Set.of(regions);
    return this;
  }

  /** A region with the endpoints of its controllers; with a reserved port if it has none. */
  RegionSpec spec(Region region, RegionRole role) throws IOException {
    RegionSpec spec = Places.spec(region, role);
    List<Endpoint> endpoints = endpoints(region);
    if (endpoints.isEmpty()) {
      int port = TestPorts.free(1).iterator().next();
      endpoints = List.of(new Endpoint(new NodeId(region + "-c0"), "127.0.0.1", port));
    }
    return new RegionSpec(region, role, spec.location(), spec.topology(), endpoints);
  }

  /** Starts a controller, and waits for others if its disk is empty. */
  RegionController start(String id) throws IOException {
    Region own = Objects.requireNonNull(entries.get(new NodeId(id)), id).region();
    RegionControllerConfig config =
        new RegionControllerConfig(
            new NodeId(id),
            directory.resolve(id),
            "test",
            entries.values().stream()
                .filter(each -> each.region().equals(own) || !added.contains(each.region()))
                .toList(),
            group,
            Duration.ofMillis(50),
            RegionControllerConfig.REPLACE_AFTER,
            BalanceConfig.DEFAULT,
            ScaleConfig.DEFAULT,
            RegionControllerConfig.ListenAddresses.of(
                new NodeId(id), List.copyOf(entries.values())),
            Optional.empty());
    RegionController started =
        RegionController.start(
            config, ProcessDiagnostics.GUEST, Ticker.system(), stop, failures::add);
    running.put(new NodeId(id), started);
    return started;
  }

  /** Starts a controller on another thread. */
  CompletableFuture<RegionController> startAsync(String id) {
    CompletableFuture<RegionController> started = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                started.complete(start(id));
              } catch (IOException | RuntimeException e) {
                started.completeExceptionally(e);
              }
            },
            "start-" + id);
    thread.setDaemon(true);
    thread.start();
    return started;
  }

  /** Starts all controllers at once, because new ones wait for each other. */
  Controllers startAll() {
    return startAll(entries.keySet().stream().map(NodeId::name).toArray(String[]::new));
  }

  Controllers startAll(String... ids) {
    List<CompletableFuture<RegionController>> starts =
        Stream.of(ids).map(this::startAsync).toList();
    starts.forEach(CompletableFuture::join);
    return this;
  }

  void stop(String id) {
    RegionController stopped = running.remove(new NodeId(id));
    if (stopped != null) {
      stopped.close();
    }
  }

  /** Deletes the data directory of a stopped controller. */
  void loseDisk(String id) throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.walk(directory.resolve(id))) {
      files = found.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
  }

  /** The global directory that this controller returns to others. */
  GlobalDirectoryState global(String id) {
    MirrorAnswer answer = at(id).mirror(MirrorRequest.getDefaultInstance());
    try {
      return answer.getState().isEmpty()
          ? GlobalDirectoryState.EMPTY
          : new GlobalStateCodec().decode(Bytes.wrap(answer.getState().toByteArray()));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  RegionController running(String id) {
    RegionController controller = running.get(new NodeId(id));
    if (controller == null) {
      throw new IllegalStateException(id + " does not run");
    }
    return controller;
  }

  /** The number of directories whose Raft groups have this controller's disk as a member. */
  int memberships(String id) {
    return (int)
        running(id).groups().stream()
            .filter(group ->
                group.members().stream().anyMatch(member -> member.id().equals(group.self())))
            .count();
  }

  /** Waits until the controller is a member of both directories. A failure describes all groups. */
  void awaitBothMemberships(String id, Duration deadline) {
    try {
      Awaitility.await().atMost(deadline).until(() -> memberships(id) == 2);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "%s is not a member of both directories; failures: %s%n%s"
              .formatted(id, failures, describeGroups()),
          e);
    }
  }

  /** Waits until all these controllers of a region are members, and returns its global voter. */
  String awaitVoter(List<String> ids, Duration deadline) {
    Awaitility.await()
        .atMost(deadline)
        .until(() -> ids.stream().mapToInt(id -> memberships(id)).sum() > ids.size());
    Awaitility.await() // Until then, the former members must also have a majority.
        .atMost(deadline)
        .until(() ->
            ids.stream()
                .flatMap(id -> running(id).groups().stream())
                .allMatch(group -> group.settledMembers().isPresent()));
    return ids.stream().filter(id -> memberships(id) == 2).findAny().orElseThrow();
  }

  /** One line for each Raft member that runs, with the members that it knows and its role. */
  private String describeGroups() {
    StringBuilder text = new StringBuilder();
    for (RegionController controller : running.values()) {
      String directory = controller.region().name();
      for (Group<?> member : controller.groups()) {
        text.append(
            "%s in %s: members %s%s, leader %s, %s%n"
                .formatted(
                    member.self(),
                    directory,
                    member.members().stream().map(Member::id).toList(),
                    member.settledMembers().isPresent() ? "" : " (changing)",
                    member.leader().map(MemberId::name).orElse("unknown"),
                    member.status()));
        directory = "global";
      }
    }
    return text.toString();
  }

  Endpoint internal(String id) {
    ControllerEntry controllerEntry = entries.get(new NodeId(id));
    if (controllerEntry == null) {
      throw new IllegalArgumentException("no controller " + id);
    }
    return controllerEntry.internal();
  }

  List<Endpoint> endpoints(Region region) {
    return entries.values().stream()
        .filter(controllerEntry -> controllerEntry.region().equals(region))
        .map(ControllerEntry::internal)
        .toList();
  }

  DirectoriesGrpc.DirectoriesBlockingStub at(Endpoint endpoint) {
    return DirectoriesGrpc.newBlockingStub(channels.to(endpoint))
        .withDeadlineAfter(Duration.ofSeconds(10));
  }

  DirectoriesGrpc.DirectoriesBlockingStub at(String id) {
    return at(internal(id));
  }

  /** The refusal of the call; empty if it succeeds. */
  static Optional<Refusal> refusal(Runnable call) {
    try {
      call.run();
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      return Optional.of(GrpcRefusals.ofWrite(e, GrpcRefusals.SendState.SENT));
    }
  }

  /** Whether a controller refused a call with {@code NOT_READY}, as it does while catching up. */
  static boolean isNotReady(Throwable failure) {
    return failure instanceof StatusRuntimeException e
        && GrpcRefusals.ofWrite(e, GrpcRefusals.SendState.SENT).code() == RefusalCode.NOT_READY;
  }

  /**
   * Calls the region's controllers one after another, following redirects, until one accepts the
   * call or refuses it for longer.
   */
  <A> A callLeader(Function<DirectoriesGrpc.DirectoriesBlockingStub, A> call, Region region) {
    List<Endpoint> all = endpoints(region);
    Endpoint next = all.get(0);
    for (int i = 1; i < 2_000; i++) {
      try {
        return call.apply(at(next));
      } catch (StatusRuntimeException e) {
        Refusal refusal = GrpcRefusals.ofWrite(e, GrpcRefusals.SendState.SENT);
        if (refusal.kind() == RefusalKind.NEVER
            || refusal.code() == RefusalCode.DIRECTORY_REVERTED) {
          throw e;
        }
        next = refusal.endpoint().orElse(all.get(i % all.size()));
        pause();
      }
    }
    throw new AssertionError("no controller became the leader");
  }

  private static void pause() {
    Awaitility.await().pollDelay(Duration.ofMillis(20)).until(() -> true);
  }

  /** Registers the first nodes of a region. */
  void registerNodes(Region region, int count) {
    for (int i = 0; i < count; i++) {
      int node = i;
      var _ = callLeader(at -> at.registerNode(report(region, Places.node(region, node))), region);
    }
  }

  static InitRequest init(RegionSpec... regions) {
    InitRequest.Builder request = InitRequest.newBuilder().setClusterName("test");
    for (RegionSpec region : regions) {
      request.addRegion(DirectoriesWire.toProto(region));
    }
    return request.build();
  }

  static RegisterNodeRequest report(Region region, RegisteredNode node) {
    NodeEntry entry = node.entry();
    return RegisterNodeRequest.newBuilder()
        .setRegion(region.name())
        .setNode(
            dev.isochrone.api.v1.NodeEntry.newBuilder()
                .setId(entry.id().name())
                .setZone(entry.zone().name())
                .setWeight(entry.weight())
                .setClient(EndpointWire.toProto(entry.client()))
                .setInternal(EndpointWire.toProto(entry.internal())))
        .setRaft(EndpointWire.toProto(entry.raft().orElseThrow()))
        .setInstanceId(node.instance().hex())
        .setNewestFormatLevel(FormatLevel.NEWEST)
        .build();
  }

  @Override
  public void close() {
    stop.complete(true);
    List.copyOf(running.values()).parallelStream().forEach(RegionController::close);
    channels.close();
  }
}
