package dev.isochrone.zone.routing;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds an endpoint to refusals of kind {@code ELSEWHERE}, which tell the caller to ask another
 * node. A caller without a directory needs that address. Adding it is called <b>completing</b> the
 * refusal. Thread-safe; never blocks.
 *
 * <p>The Java client must get its refusals without this step. Its released versions refresh their
 * directory after {@code NOT_HOME} only if the refusal names no endpoint.
 */
public record Redirects(NodeId self, RowRouter router) {

  public <T> Outcome<T> complete(Outcome<T> outcome, WriteRequest request) {
    return complete(outcome, request.header(), request.table(), request.rows().get(0).key());
  }

  public <T> Outcome<T> complete(Outcome<T> outcome, ReadRequest request) {
    return complete(outcome, request.header(), request.table(), request.key());
  }

  private <T> Outcome<T> complete(
      Outcome<T> outcome, RequestHeader header, TableName table, KeyForm key) {
    if (!(outcome instanceof Outcome.Refused<T> refused)) {
      return outcome;
    }
    Refusal refusal = refused.refusal();
    Region caller = RegionColumnDefaults.callerRegion(header, router.localRegion());
    KeyForm fullKey = RegionColumnDefaults.fill(router.directory(), table, key, caller);
    return Outcome.refused(
        router
            .locate(table, fullKey, Optional.empty())
            .fold(
                row -> complete(refusal, header, row.home().region(), row.place().slot()),
                unknown -> complete(refusal, header)));
  }

  /** Completes the refusal of a request whose rows are unknown. */
  public Refusal complete(Refusal refusal, RequestHeader header) {
    return refusal.kind() == RefusalKind.ELSEWHERE
        ? complete(refusal, header, router.localRegion(), Slot.FIRST)
        : refusal;
  }

  /** Completes the refusal of a request for rows with this home and slot. */
  public Refusal complete(Refusal refusal, RequestHeader header, Region home, Slot slot) {
    if (refusal.code() == RefusalCode.NO_LEADER && header.noForward()) {
      // NO_LEADER tells the caller to wait and ask this node again, and with noForward this node
      // must not pass the request on. If this node has no replica of the slot, it never learns of
      // the leader, so the caller would wait in vain. Send the caller to a replica instead.
      List<NodeEntry> replicas = router.replicas(router.localRegion(), slot, header.id());
      return replicas.isEmpty() || replicas.stream().anyMatch(this::isSelf)
          ? refusal
          : Refusal.heldBy(router.localRegion(), replicas.get(0).client());
    }
    if (refusal.kind() != RefusalKind.ELSEWHERE || refusal.endpoint().isPresent()) {
      return refusal;
    }
    return new Refusal(
        refusal.code(),
        refusal.message(),
        refusal.region(),
        refusal.homeEpoch(),
        refusal.retryAfter(),
        findEndpoint(refusal, header, home, slot));
  }

  /**
   * The address of a replica of the slot, preferably in the region that the refusal names, then in
   * the home, then in any region. If this node itself is at fault, it prefers another node, first
   * in this region.
   */
  private Optional<Endpoint> findEndpoint(
      Refusal refusal, RequestHeader header, Region home, Slot slot) {
    boolean isFaultOfNode =
        refusal.code() == RefusalCode.CORRUPT || refusal.code() == RefusalCode.NOT_TRUSTED;
    Region preferred = refusal.region().orElse(isFaultOfNode ? router.localRegion() : home);
    List<NodeEntry> nodes =
        Stream.concat(Stream.of(preferred, home), router.directory().regions().keySet().stream())
            .flatMap(region -> router.replicas(region, slot, header.id()).stream())
            .toList();
    return nodes.stream()
        .filter(node -> !isFaultOfNode || !isSelf(node))
        .findFirst()
        .or(() -> nodes.stream().findFirst())
        .map(NodeEntry::client);
  }

  private boolean isSelf(NodeEntry node) {
    return node.id().equals(self);
  }
}
