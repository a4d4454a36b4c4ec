package dev.isochrone.zone.sql.grpc;

import com.google.common.base.Ascii;
import dev.isochrone.api.v1.ConflictsGrpc;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.ConflictLog;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictListQuery;
import dev.isochrone.wire.conflict.ConflictPage;
import dev.isochrone.wire.conflict.ConflictQuery;
import dev.isochrone.wire.conflict.ConflictsWire;
import dev.isochrone.wire.conflict.SettleOrder;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.security.grpc.Delegations;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import io.grpc.MethodDescriptor;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lets SQL list and settle conflict records. It calls the gRPC service {@code
 * isochrone.v1.Conflicts} in the name of the session's user, so that this service checks grants and
 * residency, and writes the audit log. Blocks.
 */
record GrpcConflictLog(NodeParts node, Caller caller, Waiter waiter) implements ConflictLog {
  @Override
  public Iterator<Entry> list(TableSpec table, Optional<DomainName> domain) {
    Function<Bytes, ConflictPage> from =
        token ->
            SqlErrors.valueOf(
                ConflictsWire.fromProto(
                    call(
                        ConflictsGrpc.getListMethod(),
                        ConflictsWire.toProto(
                            new ConflictListQuery(header(), table.name(), token, 0, domain)))));
    return Stream.iterate(
            from.apply(Bytes.EMPTY),
            Objects::nonNull,
            page -> page.next().isEmpty() ? null : from.apply(page.next()))
        .flatMap(page -> page.conflicts().stream())
        .map(GrpcConflictLog::toEntry)
        .iterator();
  }

  @Override
  public Optional<Entry> settle(TableSpec table, Bytes id, Settlement settlement) {
    var order = new SettleOrder(new ConflictQuery(header(), table.name(), id), settlement);
    return SqlErrors.valueOf(
            ConflictsWire.fromProto(
                call(ConflictsGrpc.getSettleMethod(), ConflictsWire.toProto(order))))
        .conflict()
        .map(GrpcConflictLog::toEntry);
  }

  @Override
  public Optional<Region> regionOf(Stamp version) {
    return node.directory().get().regionName(version.origin());
  }

  private RequestHeader header() {
    return new RequestHeader(
        "sql", Optional.of(node.config().region()), /* noForward= */ true, Optional.empty());
  }

  /** Begins at this node, and follows the redirects. */
  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    try (Channels channels = Delegations.channelsFor(node, caller)) {
      // A refusal can name the node to ask next. If it names none, the next attempt begins at this
      // node again.
      AtomicReference<Endpoint> next = new AtomicReference<>(node.self().client());
      Outcome<A> outcome =
          waiter.repeat(
              waiter.deadline(),
              refusal -> {
                next.set(refusal.endpoint().orElse(node.self().client()));
                return refusal.kind() == RefusalKind.LATER
                    || refusal.kind() == RefusalKind.ELSEWHERE;
              },
              deadline ->
                  new ControllerClient(
                          channels, List.of(Address.of(Objects.requireNonNull(next.get()))))
                      .callLeader(method, request));
      if (outcome instanceof Outcome.Refused<A> refused
          && refused.refusal().code() == RefusalCode.CONDITION_FAILED) {
        // A failed condition usually becomes the SQLSTATE 40001, a serialization failure.
        // Applications would repeat the statement after that error, but in vain here.
        throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error("%s", refused.refusal().message());
      }
      return SqlErrors.valueOf(outcome);
    }
  }

  private static Entry toEntry(Conflict conflict) {
    String state =
        conflict
            .settled()
            .map(how -> Ascii.toLowerCase(how.state().name()))
            .orElse(conflict.withdrawn() ? "withdrawn" : "recorded");
    return new Entry(
        conflict.id(),
        conflict.key(),
        conflict.document(),
        conflict.loser().version().stamp(),
        conflict.winner().version().stamp(),
        state);
  }
}
