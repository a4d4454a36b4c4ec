package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.MONITOR;
import static dev.isochrone.server.access.Demand.toInspect;

import dev.isochrone.api.v1.ClusterGrpc;
import dev.isochrone.api.v1.DescribeAnswer;
import dev.isochrone.api.v1.DescribeRequest;
import dev.isochrone.api.v1.Directory;
import dev.isochrone.api.v1.SamplesAnswer;
import dev.isochrone.api.v1.SamplesRequest;
import dev.isochrone.api.v1.StatusAnswer;
import dev.isochrone.api.v1.StatusRequest;
import dev.isochrone.api.v1.Table;
import dev.isochrone.api.v1.WhereAnswer;
import dev.isochrone.api.v1.WhereRequest;
import dev.isochrone.model.LastResult;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.server.Services;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.cluster.ClusterWire;
import dev.isochrone.wire.cluster.SampleWire;
import dev.isochrone.wire.cluster.SplitWire;
import dev.isochrone.wire.cluster.StatusWire;
import dev.isochrone.zone.admin.ClusterView;
import dev.isochrone.zone.admin.LoadSamples;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.grpc.RowDemands;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * {@code isochrone.v1.Cluster}: the cluster directory, locations of rows, and the node's status.
 */
public final class ClusterService extends ClusterGrpc.ClusterImplBase implements NodeFeature {
  private final ClusterView view;
  private final LoadSamples samples;
  private final Supplier<String> requestIds;

  /** Converts a directory to its message, and remembers the last result. */
  private final Function<dev.isochrone.placement.Directory, Directory> encoded =
      new LastResult<>(ClusterWire::describe);

  public ClusterService(ClusterView view, LoadSamples samples, Supplier<String> requestIds) {
    this.view = view;
    this.samples = samples;
    this.requestIds = requestIds;
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.declare(ClusterGrpc.getWhereMethod(), (rows, q) -> rows.toSee(q.getTable()));
    permissions.filtered(
        ClusterGrpc.getDescribeMethod(), Demand.KNOWN_CALLER, ClusterService::visible);
    permissions.needs(ClusterGrpc.getStatusMethod(), toInspect(MONITOR));
    permissions.needs(ClusterGrpc.getSamplesMethod(), toInspect(MONITOR));
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(LoadSamples.PERIOD, samples::take);
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(this);
  }

  @Override
  public void describe(DescribeRequest request, StreamObserver<DescribeAnswer> observer) {
    DescribeAnswer answer = ClusterWire.toProto(view.describe(request.getKnownVersion()), encoded);
    // A caller that does not know splits gets a layout with only the original partitions.
    observer.onNext(request.getKnowsSplits() ? answer : SplitWire.withoutSplits(answer));
    observer.onCompleted();
  }

  @Override
  public void where(WhereRequest request, StreamObserver<WhereAnswer> observer) {
    UnaryResponses.send(
        CompletableFuture.completedFuture(
            ClusterWire.fromProto(request, requestIds).fold(view::locate, Outcome::refused)),
        observer,
        request.getHeader().getRequestId(),
        ClusterWire::toProto);
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusAnswer> observer) {
    observer.onNext(
        StatusWire.toProto(
            request.getBrief()
                ? view.briefStatus(Set.copyOf(request.getCountedTableIdList()))
                : view.status()));
    observer.onCompleted();
  }

  @Override
  public void samples(SamplesRequest request, StreamObserver<SamplesAnswer> observer) {
    observer.onNext(SampleWire.toProto(samples.after(request.getAfterMillis())));
    observer.onCompleted();
  }

  /** Removes from the answer the tables that are dropped, or for which the caller has no grant. */
  private static DescribeAnswer visible(DescribeAnswer answer, Caller caller, RowDemands demands) {
    Directory all = answer.getDirectory();
    List<Table> visible =
        all.getTableList().stream()
            .filter(table -> !table.hasDropped())
            .filter(table ->
                caller.meets(Demand.toSee(demands.tableIfCurrent(table.getName(), table.getId()))))
            .toList();
    if (visible.size() == all.getTableCount()) {
      return answer;
    }
    Set<Integer> ids = visible.stream().map(Table::getId).collect(Collectors.toSet());
    return answer.toBuilder()
        .setDirectory(
            all.toBuilder()
                .clearTable()
                .addAllTable(visible)
                .clearMovedHome()
                .addAllMovedHome(
                    all.getMovedHomeList().stream()
                        .filter(home -> ids.contains(home.getTableId()))
                        .toList())
                .clearHomeCopies()
                .addAllHomeCopies(
                    all.getHomeCopiesList().stream()
                        .filter(copies -> ids.contains(copies.getTableId()))
                        .toList()))
        .build();
  }
}
