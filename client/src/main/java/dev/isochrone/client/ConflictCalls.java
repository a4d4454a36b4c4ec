package dev.isochrone.client;

import dev.isochrone.api.v1.ConflictsGrpc;
import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictListQuery;
import dev.isochrone.wire.conflict.ConflictPage;
import dev.isochrone.wire.conflict.ConflictQuery;
import dev.isochrone.wire.conflict.ConflictsWire;
import dev.isochrone.wire.conflict.SettleOrder;
import dev.isochrone.wire.grpc.Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Reads and settles the conflict records of a table. To settle a record is to drop its lost
 * version, or to write that version again. Thread-safe.
 */
record ConflictCalls(IsochroneClient client, ClientDirectoryCache directories, TableName table) {
  private static final long RETRY_MILLIS = 100;

  /** A conflict without its document, so that all conflicts of a table fit into memory. */
  private record Lost(Bytes id, Key key, Version version) {
    Lost(Conflict conflict) {
      this(conflict.id(), conflict.key(), conflict.loser().version());
    }
  }

  /**
   * Reads a page of the records. With residency by home, only the nodes of a domain have that
   * domain's records. So the pages go through one domain after another, and the token names the
   * present one.
   *
   * @param from the token of the previous page; empty for the first
   */
  ConflictPage list(Bytes from, int max) throws RefusedException {
    TableSpec spec = client.findLiveOrKept(table);
    SortedSet<DomainName> domains = spec.placement().homeDomains();
    if (domains.isEmpty()) {
      return list(client.servingNodes(table), Optional.empty(), from, max);
    }
    DomainToken position = DomainToken.decode(from, domains, spec.versions().rule());

    ConflictPage page =
        list(
            client.nodesIn(position.domain()),
            Optional.of(position.domain()),
            position.inner(),
            max);
    return new ConflictPage(page.header(), page.conflicts(), position.after(page.next(), domains));
  }

  ConflictPage list(List<Address> nodes, Optional<DomainName> domain, Bytes from, int max)
      throws RefusedException {
    return client.askUntilReady(
        nodes,
        ConflictsGrpc.getListMethod(),
        ConflictsWire.toProto(
            new ConflictListQuery(client.newHeader(), table, from, Math.max(0, max), domain)),
        ConflictsWire::fromProto);
  }

  Optional<Conflict> show(Bytes id) throws RefusedException {
    return client
        .askUntilReady(
            nodesThatMayHold(id),
            ConflictsGrpc.getShowMethod(),
            ConflictsWire.toProto(new ConflictQuery(client.newHeader(), table, id)),
            ConflictsWire::fromProto)
        .conflict();
  }

  /**
   * The nodes that may be asked about a conflict. Its id is a format byte and a {@link ConflictId},
   * which contains the row's key. So with residency by home, the id goes only to that row's
   * replicas.
   */
  private List<Address> nodesThatMayHold(Bytes id) throws RefusedException {
    TableSpec spec = client.findLiveOrKept(table);
    if (!spec.placement().isResidentByHome() || id.isEmpty()) {
      return client.servingNodes(table);
    }
    try {
      Key key = KeyTuple.decode(ConflictId.decode(id.slice(1, id.length())).key().tuple());
      Route route = Route.find(directories.routingTable(), table, new KeyForm.Typed(key)).orThrow();
      return route.nearestFirst(0).stream().map(Address::of).toList();
    } catch (FormatException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "id: " + e.getMessage()).asException();
    }
  }

  /**
   * Settles all open conflicts, the oldest write first. Records of lost transactions can be
   * dropped, but are only counted instead of replayed, because single rows would tear their
   * transactions. A replay is skipped if the row has changed since the loss.
   */
  SettledConflicts settleAll(Settlement settlement) throws RefusedException, InterruptedException {
    List<Lost> open = new ArrayList<>();
    int ofTransactions = 0;
    Bytes next = Bytes.EMPTY;
    do {
      ConflictPage page = list(next, 0);
      for (Conflict conflict : page.conflicts().stream().filter(Conflict::isOpen).toList()) {
        if (settlement != Settlement.DROP && conflict.committedAt().isPresent()) {
          ofTransactions++;
        } else {
          open.add(new Lost(conflict));
        }
      }
      next = page.next();
    } while (!next.isEmpty());
    open.sort(Comparator.comparing(Lost::version));
    int settled = 0;
    List<Bytes> skipped = new ArrayList<>();
    for (Lost lost : open) {
      try {
        settled += settle(lost, settlement).isPresent() ? 1 : 0;
      } catch (RefusedException e) {
        if (e.refusal().code() != RefusalCode.CONDITION_FAILED) {
          throw e;
        }
        skipped.add(lost.id());
      }
    }
    return new SettledConflicts(settled, skipped, ofTransactions);
  }

  Optional<Conflict> settle(Conflict conflict, Settlement settlement)
      throws RefusedException, InterruptedException {
    return settle(new Lost(conflict), settlement);
  }

  /** Asks the replicas of the row's home until their leader answers. */
  private Optional<Conflict> settle(Lost lost, Settlement settlement)
      throws RefusedException, InterruptedException {
    SettleOrder order =
        new SettleOrder(new ConflictQuery(client.newHeader(), table, lost.id()), settlement);
    TimeLimit deadline = client.newDeadline();
    while (true) {
      Route route =
          Route.find(directories.routingTable(), table, new KeyForm.Typed(lost.key())).orThrow();
      List<Address> nodes = route.homeReplicas().leaderFirst().stream().map(Address::of).toList();
      try {
        return IsochroneClient.join(
                client
                    .failoverCall(
                        ConflictsGrpc.getSettleMethod(),
                        ConflictsWire.toProto(order),
                        ConflictsWire::fromProto,
                        deadline)
                    .send(nodes))
            .conflict();
      } catch (RefusedException e) {
        RefusalKind kind = e.refusal().kind();
        if (kind == RefusalKind.NEVER || kind == RefusalKind.READ_AGAIN) {
          throw e;
        } else if (deadline.isExpired()) {
          // A node that did not answer may have appended the settlement to its Raft log.
          throw Refusal.of(
                  RefusalCode.OUTCOME_UNKNOWN,
                  "the conflict may be settled; repeat the request. " + e.refusal().message())
              .asException();
        }
      }
      IsochroneClient.pause(RETRY_MILLIS);
      Outcome<RoutingTable> unusedRoutes =
          IsochroneClient.outcome(directories.fetch(client.servingNodes(table).get(0), deadline));
    }
  }
}
