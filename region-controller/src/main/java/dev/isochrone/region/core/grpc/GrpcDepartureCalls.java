package dev.isochrone.region.core.grpc;

import dev.isochrone.api.internal.v1.CutRequest;
import dev.isochrone.api.internal.v1.DeparturesGrpc;
import dev.isochrone.api.internal.v1.FlushRequest;
import dev.isochrone.api.internal.v1.SurveyRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.cluster.DepartureWire;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.StatusWire;
import dev.isochrone.wire.failover.CutAnswer;
import dev.isochrone.wire.failover.CutWire;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Makes the calls of a controller to the nodes when a region leaves the cluster or is failed over,
 * through {@code isochrone.internal.v1.Departures}. It uses {@link ControllerClient} for nodes too,
 * as a client that tries several addresses in turn. Thread-safe; never blocks.
 */
public final class GrpcDepartureCalls implements DepartureCalls {
  /**
   * How long a node may take to report its status; a slower node is left out. It is well below the
   * timeout of the node that forwards the operator's request.
   */
  private static final Duration SURVEY_MAX = Duration.ofSeconds(3);

  private final Channels channels;

  /** Each client remembers which replica answered last. */
  private final Map<OriginPartition, ControllerClient> partitions = new ConcurrentHashMap<>();

  public GrpcDepartureCalls(Channels channels) {
    this.channels = channels;
  }

  @Override
  public CompletableFuture<List<NodeStatus>> survey(Directory directory) {
    return ask(directory, any -> true, /* isSample= */ false);
  }

  @Override
  public CompletableFuture<List<NodeStatus>> sample(
      Directory directory, Predicate<NodeId> isAsked) {
    return ask(directory, isAsked, /* isSample= */ true);
  }

  private CompletableFuture<List<NodeStatus>> ask(
      Directory directory, Predicate<NodeId> isAsked, boolean isSample) {
    SurveyRequest request =
        SurveyRequest.newBuilder()
            .setIsSample(isSample)
            .setClusterId(directory.cluster().id().hex())
            .build();
    List<CompletableFuture<Optional<NodeStatus>>> answers =
        directory.regions().values().stream()
            .flatMap(region -> region.nodes().values().stream())
            .filter(node -> isAsked.test(node.id()))
            .map(node -> status(node, request))
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(done -> answers.stream().flatMap(answer -> answer.join().stream()).toList());
  }

  private CompletableFuture<Optional<NodeStatus>> status(NodeEntry node, SurveyRequest request) {
    return new ControllerClient(channels, List.of(Address.of(node.internal())))
        .callAny(DeparturesGrpc.getSurveyMethod(), request)
        .thenApply(answer -> answer.flatMap(StatusWire::fromProto).toOptional())
        .completeOnTimeout(Optional.empty(), SURVEY_MAX.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Asks a partition's leader whether its log has the pending departures of regions, and all peers
   * have applied its outbox. Returns why that is not so yet, or else empty.
   *
   * <p>Two fields of the request can make the leader refuse. The first is the number of partitions
   * that this directory knows in the region. A leader that knows more was split meanwhile, and the
   * controller would otherwise miss the new partition. {@code handsOver} says that some table has a
   * limited number of copies, so that a departure can give its rows new holders. The leader must
   * first put these rows into its outbox, so that the flush covers them too.
   */
  @Override
  public CompletableFuture<Optional<String>> flush(Directory directory, OriginPartition partition) {
    FlushRequest.Builder request =
        FlushRequest.newBuilder()
            .setClusterId(directory.cluster().id().hex())
            .setOrigin(partition.origin().number())
            .setPartition(partition.partition())
            .setPartitions(
                directory.origin(partition.origin()).orElseThrow().layout().entries().size())
            .setHandsOver(!directory.copyPlan().byTable().isEmpty());
    directory.departures().stream()
        .filter(Departure::isPending)
        .map(DepartureWire::toProto)
        .forEach(request::addDeparture);
    DepartureCalls.survivors(directory)
        .forEach(region -> request.putRegions(region.region().name(), region.origin().number()));
    return replicas(directory, partition)
        .callLeader(DeparturesGrpc.getFlushMethod(), request.build())
        .thenApply(outcome ->
            outcome.fold(
                answer -> answer.getFlushed() ? Optional.empty() : Optional.of(answer.getReason()),
                refusal -> Optional.of("no leader answers: " + refusal.message())));
  }

  @Override
  public CompletableFuture<Outcome<CutAnswer>> cut(
      Directory directory, OriginPartition partition, Cut cut) {
    CutRequest request =
        CutRequest.newBuilder()
            .setClusterId(directory.cluster().id().hex())
            .setOrigin(partition.origin().number())
            .setPartition(partition.partition())
            .setCut(CutWire.toProto(cut))
            .setHomeVersion(directory.overrides().versions().current())
            .build();
    return replicas(directory, partition)
        .callLeader(DeparturesGrpc.getCutMethod(), request)
        .thenApply(answer -> answer.flatMap(CutWire::fromProto));
  }

  private ControllerClient replicas(Directory directory, OriginPartition partition) {
    RegionEntry region = directory.origin(partition.origin()).orElseThrow();
    List<NodeId> replicas = region.layout().partition(partition.partition()).replicas();
    List<Address> addresses =
        region.nodes().values().stream()
            .filter(node -> replicas.contains(node.id()))
            .map(node -> Address.of(node.internal()))
            .toList();
    ControllerClient client = partitions.get(partition);
    if (client == null || !client.addresses().equals(addresses)) {
      client = new ControllerClient(channels, addresses);
      partitions.put(partition, client);
    }
    return client;
  }
}
