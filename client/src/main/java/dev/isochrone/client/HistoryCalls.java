package dev.isochrone.client;

import dev.isochrone.api.v1.HistoryGrpc;
import dev.isochrone.api.v1.PurgeAnswer;
import dev.isochrone.api.v1.PurgeRequest;
import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.model.request.VersionsRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.VersionsWire;
import dev.isochrone.wire.grpc.Address;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lists and purges the history of a table. Thread-safe. */
record HistoryCalls(IsochroneClient client, ClientDirectoryCache directories, TableName table) {
  private static final long RETRY_MILLIS = 100;

  /** Asks the replicas of the row's home until their leader answers. */
  VersionPage list(KeyForm key, Optional<Version> before, int max)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = client.newDeadline();
    while (true) {
      Route route = Route.find(directories.routingTable(), table, key).orThrow();
      var request =
          new VersionsRequest(
              client.newHeader(), table, new KeyForm.Typed(route.key()), before, Math.max(0, max));
      try {
        return IsochroneClient.join(
            client
                .failoverCall(
                    HistoryGrpc.getListVersionsMethod(),
                    VersionsWire.toProto(request),
                    VersionsWire::fromProto,
                    deadline)
                .send(route.homeReplicas().leaderFirst().stream().map(Address::of).toList()));
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER
            || deadline.remaining().toMillis() < 2 * RETRY_MILLIS) {
          throw e;
        }
      }
      IsochroneClient.pause(RETRY_MILLIS);
      Outcome<RoutingTable> unusedRoutes =
          IsochroneClient.outcome(directories.fetch(client.servingNodes(table).get(0), deadline));
    }
  }

  /** Returns the nodes that did not purge; throws if none did. */
  SortedMap<NodeId, Refusal> purge() throws RefusedException {
    PurgeRequest request =
        PurgeRequest.newBuilder()
            .setTable(table.toString())
            .setTableId(client.findTable(table).id())
            .build();
    Collection<NodeEntry> nodes = client.nodes();
    SortedMap<NodeId, Outcome<PurgeAnswer>> answers =
        client.askEach(nodes, HistoryGrpc.getPurgeMethod(), request, Outcome::done);
    SortedMap<NodeId, Refusal> failed = new TreeMap<>();
    for (NodeEntry node : nodes) {
      if (answers.get(node.id()) instanceof Outcome.Refused<PurgeAnswer> refused) {
        Optional<Refusal> refusal =
            refused.refusal().code() == RefusalCode.NOT_READY
                ? purgeWhenReady(node, request)
                : Optional.of(refused.refusal());
        refusal.ifPresent(why -> failed.put(node.id(), why));
      }
    }
    if (failed.size() == answers.size()) {
      throw failed.values().iterator().next().asException();
    }
    return failed;
  }

  private Optional<Refusal> purgeWhenReady(NodeEntry node, PurgeRequest request) {
    try {
      PurgeAnswer unused =
          client.askUntilReady(
              List.of(Address.of(node.client())),
              HistoryGrpc.getPurgeMethod(),
              request,
              Outcome::done);
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e.refusal());
    }
  }
}
