package dev.isochrone.server.directory;

import com.google.protobuf.Message;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FencingGrpc;
import dev.isochrone.api.internal.v1.FollowDirectoryGrpc;
import dev.isochrone.api.internal.v1.RelayedRequest;
import dev.isochrone.api.v1.FailoversGrpc;
import dev.isochrone.api.v1.FollowingGrpc;
import dev.isochrone.api.v1.NodesGrpc;
import dev.isochrone.api.v1.RegionsGrpc;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Both ends of an operator's call that a node passes on to the controllers. The public request
 * travels unchanged in a {@link RelayedRequest}, so such a call needs no internal definition. The
 * controllers' method is named after the public one: the prefix {@code isochrone.v1.} becomes
 * {@code isochrone.internal.v1.Relayed}.
 */
public final class Relays {
  /**
   * The exceptions from that naming: released servers know these calls by other names. Their
   * requests are encoded like a relayed request.
   */
  private static final Map<MethodDescriptor<?, ?>, MethodDescriptor<?, ?>> RELEASED =
      Map.of(
          NodesGrpc.getListMethod(),
          DirectoriesGrpc.getListNodesMethod(),
          NodesGrpc.getSplitMethod(),
          DirectoriesGrpc.getSplitPartitionMethod(),
          NodesGrpc.getMergeMethod(),
          DirectoriesGrpc.getMergePartitionMethod(),
          RegionsGrpc.getRemoveRegionMethod(),
          DirectoriesGrpc.getBeginRemovalMethod(),
          RegionsGrpc.getListRemovalsMethod(),
          DirectoriesGrpc.getPendingRemovalsMethod(),
          FailoversGrpc.getFailOverMethod(),
          FencingGrpc.getBeginFailoverMethod(),
          FailoversGrpc.getFailBackMethod(),
          FencingGrpc.getBeginFailbackMethod(),
          FailoversGrpc.getLeasesMethod(),
          FencingGrpc.getChangeLeasesMethod(),
          FollowingGrpc.getSetFollowUsersMethod(),
          FollowDirectoryGrpc.getConfigureMethod());

  /** Serves a relayed request at a controller. It must not block. */
  @FunctionalInterface
  public interface Handler<Q, T> {
    CompletableFuture<Outcome<T>> handle(ClusterId cluster, Q request) throws RefusedException;
  }

  private Relays() {}

  /** The controllers' method for a public one. */
  public static <A> MethodDescriptor<RelayedRequest, A> methodFor(MethodDescriptor<?, A> method) {
    MethodDescriptor<?, ?> released = RELEASED.get(method);
    return method.toBuilder(
            ProtoUtils.marshaller(RelayedRequest.getDefaultInstance()),
            method.getResponseMarshaller())
        .setFullMethodName(
            released == null
                ? method
                    .getFullMethodName()
                    .replace("isochrone.v1.", "isochrone.internal.v1.Relayed")
                : released.getFullMethodName())
        .setSchemaDescriptor(released == null ? null : released.getSchemaDescriptor())
        .build();
  }

  /** The request that a node sends. */
  public static RelayedRequest wrap(ClusterId cluster, Message request) {
    return RelayedRequest.newBuilder()
        .setClusterId(cluster.hex())
        .setRequest(request.toByteString())
        .build();
  }

  /** Adds the controllers' end of a public method to their services. */
  public static <Q, T, A> void serve(
      Services services,
      MethodDescriptor<Q, A> method,
      Handler<Q, T> handler,
      Function<T, A> toAnswer) {
    services.add(
        methodFor(method),
        relayed ->
            handler.handle(
                FieldPath.of("cluster_id").construct(() -> new ClusterId(relayed.getClusterId())),
                method.parseRequest(relayed.getRequest().newInput())),
        toAnswer);
  }
}
