package dev.isochrone.zone.feed.grpc;

import dev.isochrone.api.internal.v1.FeedPartAnswer;
import dev.isochrone.api.internal.v1.FeedPartRequest;
import dev.isochrone.api.internal.v1.FeedPartsGrpc;
import dev.isochrone.api.v1.FeedsGrpc;
import dev.isochrone.api.v1.ReadFeedAnswer;
import dev.isochrone.api.v1.ReadFeedRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedRequest;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FeedWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.cluster.ForwardingGatewayWire;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.feed.FeedPart;
import dev.isochrone.zone.feed.Feeds;
import dev.isochrone.zone.feed.GroupStalls;
import dev.isochrone.zone.feed.LagMeters;
import dev.isochrone.zone.feed.LeaderRows;
import dev.isochrone.zone.feed.PartQuery;
import dev.isochrone.zone.feed.ShownChanges;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.read.HistoryThreads;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.RowViews;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves {@code isochrone.v1.Feeds}, whose consumers read a table's changes page by page. A page is
 * merged from <b>parts</b>, each of which has the next changes of one partition. So this class also
 * asks other nodes for their parts, and answers such requests.
 */
public final class FeedsFeature implements NodeFeature {
  /** Each request can hold a page in memory. */
  private static final int REQUESTS_MAX = 256;

  private static final Duration PART_TIMEOUT = Duration.ofSeconds(3);

  /**
   * The limit of a part's message. It is generous, because a part has the first change of each
   * region, however large.
   */
  private static final int PART_BYTES_MAX = 64 << 20;

  private static final Duration METERS_PAUSE = Duration.ofSeconds(2);

  private final NodeParts node;
  private final Gateway gateway;
  private final HistoryThreads threads;
  private final LagMeters meters;
  private final Feeds feeds;
  private final RowViews views;
  private final Supplier<String> requestIds;
  private final ForwardingGateway self;
  private final Semaphore requests = new Semaphore(REQUESTS_MAX);

  public FeedsFeature(
      NodeParts node,
      LocalNode localNode,
      Gateway gateway,
      LocalReplicas replicas,
      Executor historyReads,
      Supplier<List<NodeId>> suspected,
      Supplier<String> requestIds) {
    this.node = node;
    this.threads = new HistoryThreads(historyReads);
    GroupStalls groups = new GroupStalls();
    node.stalls().addSource(groups::list);
    this.meters = new LagMeters(new LeaderRows(localNode, gateway, replicas), node.clock(), groups);
    this.gateway = gateway;
    this.views = new RowViews(node.directory(), node::formatLevel);
    this.requestIds = requestIds;
    this.self = new ForwardingGateway(node.cluster(), localNode.node(), gateway.localRegion());
    this.feeds =
        new Feeds(
            self.region(),
            localNode,
            gateway,
            replicas,
            node.clock(),
            this::ask,
            suspected,
            threads);
  }

  public Feeds feeds() {
    return feeds;
  }

  @Override
  public void bind(MeterRegistry registry) {
    meters.bind(registry);
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.declare(FeedsGrpc.getReadMethod(), RowDemands::feed);
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(FeedsGrpc.getReadMethod(), this::read, answer -> answer);
    servers.add(
        FeedPartsGrpc.getReadMethod(),
        this::readPart,
        part -> FeedPartAnswer.newBuilder().setPart(ProtoBytes.toProto(part.encode())).build());
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(
        METERS_PAUSE,
        () -> {
          var _ =
              threads.run(() -> {
                meters.refresh();
                return true;
              });
        });
  }

  private CompletableFuture<Outcome<ReadFeedAnswer>> read(ReadFeedRequest message)
      throws RefusedException {
    FeedRequest request = FeedWire.fromProto(message, requestIds).orThrow();
    checkCopy(message, request);
    boolean isByColumn = views.isByColumn(message.getHeader().getSqlColumns(), message.getPacked());
    ShownChanges changes = ShownChanges.open(views, request, isByColumn);
    if (!requests.tryAcquire()) {
      throw HistoryThreads.BUSY.asException();
    }
    // A truncation, load or rewrite replaces a table by a successor under the same name. Only a
    // consumer that reads SQL columns continues past such a replacement. Backups and clients of
    // 0.3.0 read stored fields, whose meaning a rewrite can change.
    return feeds
        .read(changes.limit(request), /* followsReplacements= */ isByColumn)
        .whenComplete((outcome, failure) -> requests.release())
        .thenApply(outcome -> outcome.flatMap(changes::show))
        .thenApply(outcome ->
            outcome.fold(
                page -> Outcome.done(FeedWire.toProto(page, message.getPacked())),
                refusal ->
                    Outcome.refused(gateway.redirects().complete(refusal, request.header()))));
  }

  /**
   * Refuses a feed of a multi-master table that starts at a moment, unless the request names this
   * region as the one in which the consumer scanned the table.
   *
   * <p>A consumer scans one region's copy as of a moment, and then reads the changes after that
   * moment. Suppose it scanned in eu-west, and reads the feed in us-east. A change that had reached
   * only us-east by that moment is then neither in the scan nor in the feed.
   *
   * <p>The check leaves out a table that is dropped or keeps no history.
   */
  private void checkCopy(ReadFeedRequest message, FeedRequest request) throws RefusedException {
    if (message.hasAfterHlc()
        && !message.getCopyRegion().equals(self.region().name())
        && gateway
            .directory()
            .table(request.table())
            .filter(table ->
                table.isMultiMaster()
                    && table.attributes().hasHistory()
                    && table.dropped().isEmpty())
            .isPresent()) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "copy_region: name the region in which you read the table at that moment, and ask a node there; this one is in "
                  + self.region())
          .asException();
    }
  }

  private CompletableFuture<Outcome<FeedPart>> readPart(FeedPartRequest request)
      throws RefusedException {
    ForwardingGateway from =
        ForwardingGatewayWire.fromProto(request.getHeader(), self.cluster()).orThrow();
    if (!from.region().equals(self.region())) {
      throw Refusal.of(RefusalCode.WRONG_CLUSTER, "this is a node of " + self.region())
          .asException();
    }
    return feeds.readPart(FieldPath.of("query").decode(request.getQuery(), PartQuery::decode));
  }

  private CompletableFuture<Outcome<FeedPart>> ask(
      Region region, NodeEntry other, PartQuery query) {
    FeedPartRequest request =
        FeedPartRequest.newBuilder()
            .setHeader(
                ForwardingGatewayWire.toProto(
                    new ForwardingGateway(self.cluster(), node.self().id(), region)))
            .setQuery(ProtoBytes.toProto(query.encode()))
            .build();
    CompletableFuture<Outcome<FeedPart>> part = new CompletableFuture<>();
    try {
      FeedPartsGrpc.newStub(node.channels().to(other.internal()))
          .withDeadlineAfter(PART_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .withMaxInboundMessageSize(PART_BYTES_MAX)
          .read(request, observer(part));
    } catch (IllegalStateException e) { // The node stops.
      part.complete(Outcome.refused(HistoryThreads.BUSY));
    }
    return part;
  }

  private static StreamObserver<FeedPartAnswer> observer(
      CompletableFuture<Outcome<FeedPart>> part) {
    return new StreamObserver<>() {
      @Override
      public void onNext(FeedPartAnswer answer) {
        part.complete(
            FieldPath.toOutcome(
                () -> FieldPath.of("part").decode(answer.getPart(), FeedPart::decode)));
      }

      @Override
      public void onError(Throwable failure) {
        StatusRuntimeException status =
            Status.fromThrowable(failure).asRuntimeException(Status.trailersFromThrowable(failure));
        part.complete(Outcome.refused(GrpcRefusals.ofRead(status)));
      }

      @Override
      public void onCompleted() {}
    };
  }
}
