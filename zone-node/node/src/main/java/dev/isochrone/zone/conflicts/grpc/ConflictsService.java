package dev.isochrone.zone.conflicts.grpc;

import static dev.isochrone.model.access.Action.DELETE;
import static dev.isochrone.model.access.Action.READ;
import static dev.isochrone.model.access.Action.WRITE;

import dev.isochrone.api.v1.ConflictsGrpc;
import dev.isochrone.api.v1.ListConflictsAnswer;
import dev.isochrone.api.v1.ListConflictsRequest;
import dev.isochrone.api.v1.SettleConflictRequest;
import dev.isochrone.api.v1.ShowConflictAnswer;
import dev.isochrone.api.v1.ShowConflictRequest;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.server.Services;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.audit.AuditLevel;
import dev.isochrone.wire.conflict.ConflictListQuery;
import dev.isochrone.wire.conflict.ConflictPage;
import dev.isochrone.wire.conflict.ConflictQuery;
import dev.isochrone.wire.conflict.ConflictResult;
import dev.isochrone.wire.conflict.ConflictsWire;
import dev.isochrone.wire.conflict.SettleOrder;
import dev.isochrone.zone.conflicts.ConflictSettler;
import dev.isochrone.zone.conflicts.ConflictView;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.routing.Redirects;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.routing.ShownRows;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.security.grpc.AccessInterceptor;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@code isochrone.v1.Conflicts}: reads and settles conflict records. A record holds a version that
 * has lost. To <b>settle</b> the record is to drop that version, or to <b>replay</b> it, that is,
 * to write it again. Reads may block on the disk, so they run on the threads of scans.
 *
 * <p>The methods named {@code ...Shown} do the work of a call, and then present its documents as
 * stored or by SQL column, as the request asks.
 */
public final class ConflictsService extends ConflictsGrpc.ConflictsImplBase implements NodeFeature {
  private final ConflictView view;
  private final ConflictSettler settler;

  /** Replays a version as a transaction, for tables whose constraints and indexes must hold. */
  private final DefinedReplays replays;

  private final ScanManager readExecutor;
  private final Supplier<String> requestIds;
  private final Redirects redirects;
  private final RowViews views;

  /**
   * Creates the service.
   *
   * @param readExecutor runs the reads
   */
  public ConflictsService(
      ConflictSettler settler,
      DefinedReplays replays,
      ScanManager readExecutor,
      Supplier<String> requestIds,
      Redirects redirects) {
    this.view = settler.view();
    this.settler = settler;
    this.replays = replays;
    this.readExecutor = readExecutor;
    this.requestIds = requestIds;
    this.redirects = redirects;
    this.views = new RowViews(settler.gateway()::directory, settler.formatLevel());
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.declare(
        ConflictsGrpc.getListMethod(),
        (rows, q) -> rows.allRows(q.getTable(), AuditLevel.ALL, READ));
    permissions.declare(
        ConflictsGrpc.getShowMethod(),
        (rows, q) -> rows.allRows(q.getTable(), AuditLevel.ALL, READ));
    permissions.declare(
        ConflictsGrpc.getSettleMethod(),
        (rows, q) -> rows.allRows(q.getTable(), AuditLevel.ADMIN, READ, WRITE, DELETE));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(this);
  }

  @Override
  public void list(ListConflictsRequest request, StreamObserver<ListConflictsAnswer> observer) {
    var query = ConflictsWire.fromProto(request, requestIds);
    UnaryResponses.send(
        withEndpoint(
            read(query, asked -> listShown(asked, request.getHeader().getSqlColumns())),
            query.map(ConflictListQuery::header)),
        observer,
        request.getHeader().getRequestId(),
        ConflictsWire::toProto);
  }

  @Override
  public void show(ShowConflictRequest request, StreamObserver<ShowConflictAnswer> observer) {
    var query = ConflictsWire.fromProto(request, requestIds);
    UnaryResponses.send(
        withEndpoint(
            read(query, asked -> findShown(asked, request.getHeader().getSqlColumns())),
            query.map(ConflictQuery::header)),
        observer,
        request.getHeader().getRequestId(),
        ConflictsWire::toProto);
  }

  @Override
  public void settle(SettleConflictRequest request, StreamObserver<ShowConflictAnswer> observer) {
    var query = ConflictsWire.fromProto(request, requestIds);
    Caller caller = AccessInterceptor.CALLER.get();
    // If the table needs it, the settler calls this to replay a version with the caller's rights.
    ConflictSettler.Replay defined =
        (id, time, how) -> replays.of(caller.copy()).run(id, time, how);
    // Settling begins on a read thread, and yields a future of its own, which is unwrapped here.
    CompletableFuture<Outcome<ConflictResult>> result =
        read(
                query,
                order ->
                    Outcome.done(settleShown(order, defined, request.getHeader().getSqlColumns())))
            .thenCompose(begun ->
                begun.fold(
                    settled -> settled,
                    refusal ->
                        CompletableFuture.completedFuture(
                            Outcome.<ConflictResult>refused(refusal))));
    UnaryResponses.send(
        withEndpoint(result, query.map(order -> order.conflict().header())),
        observer,
        request.getHeader().getRequestId(),
        ConflictsWire::toProto);
  }

  /**
   * Lists a page. If {@code isByColumn}, the documents are translated from their stored fields to
   * the table's present SQL columns.
   */
  private Outcome<ConflictPage> listShown(ConflictListQuery query, boolean isByColumn) {
    ShownRows rows = views.open(query.table(), isByColumn);
    var limited =
        new ConflictListQuery(
            query.header(),
            query.table(),
            query.from(),
            rows.pageRows(query.max()),
            query.domain());
    return rows.show(
        view.list(limited),
        (page, columns) ->
            new ConflictPage(
                page.header(),
                page.conflicts().stream().map(each -> each.shownBy(columns)).toList(),
                page.next()));
  }

  private Outcome<ConflictResult> findShown(ConflictQuery query, boolean isByColumn) {
    return views.open(query.table(), isByColumn).show(view.show(query), ConflictsService::shown);
  }

  private CompletableFuture<Outcome<ConflictResult>> settleShown(
      SettleOrder order, ConflictSettler.Replay defined, boolean isByColumn) {
    ShownRows rows = views.open(order.conflict().table(), isByColumn);
    return settler
        .settle(order, defined)
        .thenApply(outcome -> rows.show(outcome, ConflictsService::shown));
  }

  private static ConflictResult shown(ConflictResult result, ColumnView columns) {
    return new ConflictResult(
        result.header(), result.conflict().map(each -> each.shownBy(columns)));
  }

  /**
   * Adds the address of a node to ask next, if the answer is a refusal that sends the caller
   * elsewhere.
   */
  private <A> CompletableFuture<Outcome<A>> withEndpoint(
      CompletableFuture<Outcome<A>> answer, Outcome<RequestHeader> request) {
    return answer.thenApply(outcome ->
        outcome instanceof Outcome.Refused<A> refused
            ? request.flatMap(
                header -> Outcome.refused(redirects.complete(refused.refusal(), header)))
            : outcome);
  }

  private <Q, A> CompletableFuture<Outcome<A>> read(
      Outcome<Q> query, Function<Q, Outcome<A>> reader) {
    CompletableFuture<Outcome<A>> answer = new CompletableFuture<>();
    boolean isAccepted =
        readExecutor.executeOther(() -> {
          try {
            answer.complete(query.fold(reader, Outcome::refused));
          } catch (RuntimeException e) {
            answer.completeExceptionally(e); // Reported to the caller and logged.
          }
        });
    if (!isAccepted) {
      answer.complete(
          Outcome.refused(
              Refusal.later(
                  RefusalCode.OVERLOADED,
                  "too many conflict reads on this node, or the node is stopping; retry later",
                  Duration.ofMillis(200))));
    }
    return answer;
  }
}
