package dev.isochrone.zone.security.grpc;

import dev.isochrone.api.internal.v1.Delegation;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.access.Identity;
import dev.isochrone.model.access.Principal;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.access.BearerToken;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.zone.feature.NodeParts;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.MetadataUtils;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a node call other nodes in the name of one of its callers, as the console does. The calling
 * node describes the caller in a header. The other node's port for servers offers the services for
 * clients, behind the same checks of access. It believes what the header says about the caller's
 * address, certificate and SQL login, because only servers reach that port. It verifies the
 * caller's token itself.
 */
public record Delegations(NodeParts node, AccessInterceptor access) implements ServerInterceptor {
  private static final Metadata.Key<Delegation> HEADER =
      Metadata.Key.of(
          "isochrone-delegation-bin",
          ProtoUtils.metadataMarshaller(Delegation.getDefaultInstance()));

  private static final Set<Action> ON_ROWS =
      Set.of(Action.READ, Action.WRITE, Action.DELETE, Action.HISTORY);

  /** Opens channels for a client with the caller's rights. The client closes them. */
  public Channels channelsFor(Caller caller) {
    return channelsFor(node, caller);
  }

  /**
   * Opens channels whose calls go to the ports for servers, and carry the caller's token and the
   * header that describes the caller.
   *
   * <p>The header names a user only if the caller is a local user without a token, as after a login
   * of SQL. For a caller with a token, the other node learns the user from the token.
   */
  public static Channels channelsFor(NodeParts node, Caller caller) {
    Optional<Identity> certificate = caller.connection().certificate();
    Metadata headers = new Metadata();
    headers.put(
        HEADER,
        Delegation.newBuilder()
            .setClusterId(node.cluster().hex())
            .setRegion(node.config().region().name())
            .setAddress(caller.address())
            .setUser(
                caller
                    .identity()
                    .map(Identity::principal)
                    .filter(who -> who.kind() == Principal.Kind.LOCAL && caller.token().isEmpty())
                    .map(Principal::name)
                    .orElse(""))
            .setHasTls(caller.connection().hasTls())
            .setCertificateName(certificate.map(holder -> holder.principal().name()).orElse(""))
            .setCertificateRegion(
                certificate.flatMap(Identity::region).map(Region::name).orElse(""))
            .build());
    return node.channels()
        .delegating(
            new Channels.Delegate(
                address -> internalAddress(node, address),
                MetadataUtils.newAttachHeadersInterceptor(headers)),
            caller.token());
  }

  /**
   * The internal address of the node with this address for clients. An address that is not in the
   * directory leads to this node, so that the caller's token never goes to an unknown server.
   */
  private static Address internalAddress(NodeParts node, Address forClients) {
    return Address.of(
        node.directory().get().regions().values().stream()
            .flatMap(region -> region.nodes().values().stream())
            .filter(entry -> Address.of(entry.client()).equals(forClients))
            .findFirst()
            .orElse(node.self())
            .internal());
  }

  /** Adds the services for clients to the port for servers. */
  public void serve(List<BindableService> forClients, Services servers) {
    forClients.forEach(service -> servers.add(() -> ServerInterceptors.intercept(service, this)));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Delegation delegation = headers.get(HEADER);
    if (delegation == null) {
      call.close(Status.UNIMPLEMENTED.withDescription("this port is for servers"), new Metadata());
    } else if (!delegation.getClusterId().equals(node.cluster().hex())) {
      GuardedCall.refuse(
          call,
          Refusal.of(RefusalCode.WRONG_CLUSTER, "this node belongs to cluster " + node.cluster()));
    } else {
      Region through = new Region(delegation.getRegion());
      Caller caller =
          access
              .control()
              .callerOf(
                  connection(delegation),
                  headers.get(BearerToken.HEADER),
                  demand -> checkBorder(node, demand, through));
      return access.intercept(caller, call, headers, next);
    }
    return new ServerCall.Listener<>() {};
  }

  private static Caller.Connection connection(Delegation delegation) {
    Optional<Region> region =
        Optional.of(delegation.getCertificateRegion()).filter(Region::isName).map(Region::new);
    return new Caller.Connection(
        delegation.getAddress(),
        delegation.getHasTls(),
        Principal.ifValid(Principal.Kind.LOCAL, delegation.getUser())
            .or(() ->
                Principal.ifValid(Principal.Kind.CERTIFICATE, delegation.getCertificateName()))
            .map(principal -> new Identity(principal, Set.of(), region)));
  }

  /**
   * Refuses a request for rows or keys if its answer would pass through a region outside their
   * residency domain.
   *
   * <p>A table with residency by home has several domains, and {@code mayHold} picks the right one
   * by the rows' home. This node's region stands in for that home, so {@code through} must then be
   * in the same domain as this node. For any other table, only {@code through} matters.
   *
   * @param through the region of the node that calls in the caller's name
   */
  public static Optional<Refusal> checkBorder(NodeParts node, Demand demand, Region through) {
    Directory directory = node.directory().get();
    Region here = node.config().region();
    return demand
        .target()
        .table()
        .filter(any -> !Collections.disjoint(demand.actions(), ON_ROWS))
        .flatMap(directory::table)
        .filter(table -> !directory.mayHold(table, here, through))
        .map(table ->
            Refusal.of(
                RefusalCode.NOT_RESIDENT,
                "these rows of %s must not pass through %s; ask a node in %s"
                    .formatted(table.label(), through, here)));
  }
}
