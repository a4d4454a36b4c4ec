package dev.isochrone.zone.history.grpc;

import dev.isochrone.api.v1.HistoryGrpc;
import dev.isochrone.api.v1.ListVersionsAnswer;
import dev.isochrone.api.v1.ListVersionsRequest;
import dev.isochrone.api.v1.PurgeAnswer;
import dev.isochrone.api.v1.PurgeRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableIdentity;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.server.Threads;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.VersionsWire;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.CallDeadlines;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.RowDemands;
import dev.isochrone.zone.replicas.ReplicaManager;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.routing.ShownRows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * {@code isochrone.v1.History}: lists the versions of rows, and purges this node's history.
 *
 * @param threads from {@link #newThreads}; the gateway uses them, too
 */
public record HistoryFeature(
    Gateway gateway,
    ReplicaManager replicas,
    ExecutorService threads,
    Supplier<String> requestIds,
    RowViews views)
    implements NodeFeature {

  private static final int WAITING_MAX = 4_096;
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

  /**
   * The threads that read uncached rows, and read and purge history, so that no event loop waits
   * for the disk.
   */
  public static ExecutorService newThreads(NodeId node) {
    return Threads.workers("history-reads-" + node, Threads.DISK_READERS, WAITING_MAX);
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.declare(HistoryGrpc.getListVersionsMethod(), RowDemands::versions);
    permissions.declare(
        HistoryGrpc.getPurgeMethod(),
        (rows, q) ->
            Demand.toChange(Action.SCHEMA).on(rows.tableIfCurrent(q.getTable(), q.getTableId())));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(HistoryGrpc.getListVersionsMethod(), this::list, answer -> answer);
    clients.add(HistoryGrpc.getPurgeMethod(), this::purge, answer -> answer);
  }

  private CompletableFuture<Outcome<ListVersionsAnswer>> list(ListVersionsRequest message)
      throws RefusedException {
    ShownRows rows =
        views.open(
            RequestWire.table(message.getTable()),
            views.isByColumn(message.getHeader().getSqlColumns(), message.getPacked()));
    ListVersionsRequest limited =
        message.toBuilder().setLimit(rows.pageRows(message.getLimit())).build();
    VersionsRequest request = VersionsWire.fromProto(limited, requestIds).orThrow();
    return gateway
        .listVersions(request, CallDeadlines.of(gateway.ticker()))
        .thenApply(outcome -> gateway.redirects().complete(outcome, request.asStrongRead()))
        .thenApply(outcome -> rows.show(outcome, HistoryFeature::show))
        .thenApply(outcome -> outcome.map(page -> VersionsWire.toProto(page, message.getPacked())));
  }

  private static VersionPage show(VersionPage page, ColumnView view) {
    List<VersionPage.Entry> versions =
        page.versions().stream()
            .map(row ->
                new VersionPage.Entry(row.version(), row.time(), row.document().map(view::show)))
            .toList();
    return new VersionPage(page.header(), versions, page.next(), page.completeFrom());
  }

  private CompletableFuture<Outcome<PurgeAnswer>> purge(PurgeRequest request)
      throws RefusedException {
    TableName name = RequestWire.table(request.getTable());
    int id = request.getTableId();
    if (gateway.directory().table(name).filter(table -> table.id() == id).isEmpty()) {
      throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table " + name + " with id " + id)
          .asException();
    }
    List<Integer> ids = new ArrayList<>(withPredecessors(gateway.directory(), id));
    gateway.directory().tables().values().stream()
        .filter(table -> isIndexOf(table, name))
        .forEach(index -> ids.add(index.id()));
    replicas.requireReplayed(); // Replaying a log after the purge would bring versions back.
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            replicas.all().forEach(replica -> ids.forEach(replica.store().history()::purge));
            return Outcome.done(PurgeAnswer.getDefaultInstance());
          },
          threads);
    } catch (RejectedExecutionException e) {
      throw Refusal.later(RefusalCode.OVERLOADED, "the node is busy or stopping", Duration.ZERO)
          .asException();
    }
  }

  /**
   * The ids of a table and of the dropped tables that it has replaced. Their history must be purged
   * too, because feeds of the table still serve it.
   */
  private static List<Integer> withPredecessors(Directory directory, int id) {
    TableIdentity identity =
        directory
            .table(id)
            .filter(table -> table.dropped().isEmpty())
            .map(TableIdentity::of)
            .orElse(TableIdentity.UNKNOWN);
    return directory.tables().values().stream()
        .filter(
            table -> table.id() == id || (identity.matches(table) && table.dropped().isPresent()))
        .map(TableSpec::id)
        .toList();
  }

  private static boolean isIndexOf(TableSpec table, TableName owner) {
    Links links = table.attributes().links();
    return links.kind() == Links.Kind.INDEX && links.owner().equals(Optional.of(owner));
  }

  @Override
  public void closeReaders() {
    threads.shutdown();
    Threads.awaitEnd(threads, CLOSE_WAIT, () -> {});
  }
}
