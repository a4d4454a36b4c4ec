package dev.isochrone.zone.data.grpc;

import dev.isochrone.api.v1.DataGrpc;
import dev.isochrone.api.v1.DeleteAnswer;
import dev.isochrone.api.v1.DeleteRequest;
import dev.isochrone.api.v1.GetAnswer;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.OpenSessionAnswer;
import dev.isochrone.api.v1.OpenSessionRequest;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.api.v1.PatchRequest;
import dev.isochrone.api.v1.PutAnswer;
import dev.isochrone.api.v1.PutRequest;
import dev.isochrone.api.v1.RequestHeader;
import dev.isochrone.api.v1.ScanInOrderRequest;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.OpenedSession;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.scan.ScanRequest.Order;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.server.access.Caller;
import dev.isochrone.wire.AnswerWire;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.ScanOrderWire;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.CallDeadlines;
import dev.isochrone.zone.health.stats.RequestKind;
import dev.isochrone.zone.health.stats.RequestOutcome;
import dev.isochrone.zone.health.stats.RequestStats;
import dev.isochrone.zone.health.stats.SlowRequest;
import dev.isochrone.zone.health.stats.SlowRequestLog;
import dev.isochrone.zone.routing.ShownRows;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.scan.ScanParts;
import dev.isochrone.zone.scan.grpc.ScanCall;
import dev.isochrone.zone.scan.grpc.ScanForwarder;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The gRPC service {@code isochrone.v1.Data}: reads and writes rows for clients. A unary call
 * translates its message, passes it to this node's gateway, and is counted in the statistics and in
 * the log of slow requests. {@code converse} carries many such requests on one long-lived stream.
 *
 * <p>{@code merge} writes only the document's fields and keeps the row's others. {@code patch} adds
 * to, removes from or sets fields without reading the row. {@code write} changes several rows of
 * one partition key atomically.
 *
 * <p>A refusal that sends the caller elsewhere passes through {@code redirects().complete}, which
 * adds the endpoint to ask.
 */
public final class DataService extends DataGrpc.DataImplBase {
  private final Gateway gateway;

  private final ScanManager scans;
  private final ScanForwarder scanForwarder;
  private final Supplier<String> requestIds;
  private final OperationStreams streams;
  private final RequestStats stats;
  private final SlowRequestLog slowRequestLog;

  /** Shares the gateway, the statistics and the log of slow requests with the streams. */
  public DataService(OperationStreams streams, ScanManager scans, ScanForwarder scanForwarder) {
    this.gateway = streams.context().gateway();
    this.scans = scans;
    this.scanForwarder = scanForwarder;
    this.requestIds = streams.context().requestIds();
    this.streams = streams;
    this.stats = streams.context().stats().clients();
    this.slowRequestLog = streams.context().slowRequestLog();
  }

  @Override
  public StreamObserver<Operations> converse(StreamObserver<OperationAnswers> observer) {
    return streams.ofClient(observer);
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutAnswer> observer) {
    String id = requestId(request.getHeader());
    Outcome<WriteRequest> put = RequestWire.fromProto(request, () -> id);
    UnaryResponses.send(
        write(
            RequestClassifier.ofPut(request.getCondition()),
            id,
            put,
            writer(request.getHeader(), request.getDocument().hasPacked())),
        observer,
        id,
        answer -> AnswerWire.toPut(answer, sessionToken(put.map(WriteRequest::header))));
  }

  @Override
  public void merge(PutRequest request, StreamObserver<PutAnswer> observer) {
    String id = requestId(request.getHeader());
    Outcome<WriteRequest> merge = RequestWire.fromProto(request, () -> id);
    UnaryResponses.send(
        write(RequestKind.MERGE, id, merge, merger(request)),
        observer,
        id,
        answer -> AnswerWire.toPut(answer, sessionToken(merge.map(WriteRequest::header))));
  }

  @Override
  public void patch(PatchRequest request, StreamObserver<PutAnswer> observer) {
    String id = requestId(request.getHeader());
    Outcome<WriteRequest> patch = RequestWire.fromProto(request, () -> id);
    UnaryResponses.send(
        write(
            RequestKind.PATCH,
            id,
            patch,
            writer(request.getHeader(), request.getSet().hasPacked())),
        observer,
        id,
        answer -> AnswerWire.toPut(answer, sessionToken(patch.map(WriteRequest::header))));
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteAnswer> observer) {
    String id = requestId(request.getHeader());
    Outcome<WriteRequest> delete = RequestWire.fromProto(request, () -> id);
    UnaryResponses.send(
        write(
            RequestClassifier.ofDelete(request.getCondition()),
            id,
            delete,
            writer(request.getHeader(), /* isPacked= */ false)),
        observer,
        id,
        answer -> AnswerWire.toDelete(answer, sessionToken(delete.map(WriteRequest::header))));
  }

  @Override
  public void write(
      dev.isochrone.api.v1.WriteRequest request,
      StreamObserver<dev.isochrone.api.v1.WriteAnswer> observer) {
    String id = requestId(request.getHeader());
    boolean isPacked = request.getRowList().stream().anyMatch(row -> row.getDocument().hasPacked());
    Outcome<WriteRequest> batch = RequestWire.fromProto(request, () -> id);
    UnaryResponses.send(
        write(RequestKind.BATCH, id, batch, writer(request.getHeader(), isPacked)),
        observer,
        id,
        answer -> AnswerWire.toWrite(answer, sessionToken(batch.map(WriteRequest::header))));
  }

  @Override
  public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionAnswer> observer) {
    String id = requestId(request.getHeader());
    UnaryResponses.send(
        stats.measure(
            RequestKind.OPEN_SESSION,
            () ->
                CompletableFuture.completedFuture(
                    RequestWire.fromProto(request, () -> id)
                        .fold(
                            header -> gateway.openSession(header).map(DataService::bindToCaller),
                            Outcome::refused))),
        observer,
        id,
        AnswerWire::toOpenSession);
  }

  /** Binds a new session to the caller that has opened it, if the call has a known caller. */
  private static OpenedSession bindToCaller(OpenedSession opened) {
    Caller caller = AccessInterceptor.CALLER.get();
    return caller == null
        ? opened
        : new OpenedSession(opened.header(), caller.bindSession(opened.session()), opened.opened());
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetAnswer> observer) {
    String id = requestId(request.getHeader());
    RequestKind kind = RequestClassifier.ofGet(request.getConsistency());
    Outcome<ReadRequest> outcome = RequestWire.fromProto(request, () -> id);
    UnaryResponses.send(
        slowRequestLog.measure(
            () ->
                new SlowRequest.Details(
                    kind,
                    RequestClassifier.consistency(request),
                    outcome.fold(
                        read -> gateway.findPartition(read.table(), read.key()),
                        refusal -> OptionalInt.empty()),
                    id),
            () ->
                stats.measure(
                    kind,
                    () ->
                        outcome.fold(
                            read ->
                                read(read, isByColumn(request.getHeader(), request.getPacked())),
                            refusal ->
                                CompletableFuture.completedFuture(Outcome.refused(refusal))))),
        observer,
        id,
        answer ->
            AnswerWire.toGet(
                answer, request.getPacked(), sessionToken(outcome.map(ReadRequest::header))));
  }

  private CompletableFuture<Outcome<ReadAnswer>> read(ReadRequest request, boolean isByColumn) {
    ShownRows rows = streams.context().views().open(request.table(), request.moment(), isByColumn);
    return gateway
        .read(request, CallDeadlines.of(gateway.ticker()))
        .thenApply(outcome -> gateway.redirects().complete(rows.show(outcome), request));
  }

  @Override
  public void scan(ScanRequest request, StreamObserver<ScanPage> observer) {
    serve(request, Optional.empty(), observer);
  }

  @Override
  public void scanInOrder(ScanInOrderRequest request, StreamObserver<ScanPage> observer) {
    // Only the node that the client calls checks the format level. A node to which it forwards may
    // learn later that the upgrade has ended.
    if (!FormatFeature.ORDERED_READS.isOn(scans.context().formatLevel().getAsInt())) {
      stats.record(
          RequestKind.SCAN, RequestOutcome.of(ScanParts.NEEDS_UPGRADE.code()), stats.nanos());
      UnaryResponses.refuse(
          observer, ScanParts.NEEDS_UPGRADE, requestId(request.getScan().getHeader()));
      return;
    }
    serve(
        request.getScan(),
        Optional.of(new Order(ScanOrderWire.direction(request.getDescending()))),
        observer);
  }

  private void serve(
      ScanRequest request, Optional<Order> order, StreamObserver<ScanPage> observer) {
    ScanCall.serve(
        scans,
        Optional.of(scanForwarder),
        Optional.of(streams.context().views()),
        stats,
        requestId(request.getHeader()),
        request,
        asked -> asked.withOrder(order),
        (ServerCallStreamObserver<ScanPage>) observer);
  }

  private CompletableFuture<Outcome<WriteAnswer>> write(
      RequestKind kind, String id, Outcome<WriteRequest> request, Writer writer) {
    return slowRequestLog.measure(
        () ->
            new SlowRequest.Details(
                kind,
                /* consistency= */ "",
                request.fold(
                    write -> gateway.findPartition(write.table(), write.rows().get(0).key()),
                    refusal -> OptionalInt.empty()),
                id),
        () ->
            stats.measure(
                kind,
                () ->
                    request.fold(
                        write ->
                            writer
                                .apply(write, CallDeadlines.of(gateway.ticker()))
                                .thenApply(outcome -> gateway.redirects().complete(outcome, write)),
                        refusal -> CompletableFuture.completedFuture(Outcome.refused(refusal)))));
  }

  private interface Writer {
    CompletableFuture<Outcome<WriteAnswer>> apply(WriteRequest request, TimeLimit deadline);
  }

  private Writer writer(RequestHeader header, boolean isPacked) {
    boolean isByColumn = isByColumn(header, isPacked);
    return (request, deadline) ->
        streams
            .context()
            .writes()
            .write(AccessInterceptor.CALLER.get(), request, isByColumn, deadline);
  }

  private Writer merger(PutRequest merge) {
    boolean isByColumn = isByColumn(merge.getHeader(), merge.getDocument().hasPacked());
    return (request, deadline) ->
        streams
            .context()
            .writes()
            .merge(AccessInterceptor.CALLER.get(), request, isByColumn, deadline);
  }

  /**
   * Whether the request's documents have the columns of the table's SQL definition, instead of the
   * fields as they are stored.
   *
   * @param isPacked whether the documents travel as one encoded byte string, not as typed fields
   */
  private boolean isByColumn(RequestHeader header, boolean isPacked) {
    return streams.context().views().isByColumn(header.getSqlColumns(), isPacked);
  }

  /**
   * What the client's session had seen before the request. Call it only for a request that has
   * succeeded, and so was valid.
   */
  private SessionToken sessionToken(Outcome<dev.isochrone.model.request.RequestHeader> request) {
    return gateway.sessionToken(request.toOptional().orElseThrow());
  }

  /** The request's id, or a new one if the client sent none. */
  private String requestId(RequestHeader header) {
    return header.getRequestId().isEmpty() ? requestIds.get() : header.getRequestId();
  }
}
