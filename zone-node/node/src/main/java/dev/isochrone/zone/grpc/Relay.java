package dev.isochrone.zone.grpc;

import com.google.protobuf.Message;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.Relays;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.function.Function;

/**
 * Registers gRPC methods for operators on a node. The node serves each by passing the call on to
 * the leader of the region's controllers.
 *
 * @param clients the services of the port for clients, to which the methods are added
 * @param withoutControllers the message with which a cluster without controllers refuses the calls
 */
public record Relay(
    Services clients, ClusterId cluster, ControllerLink controllers, String withoutControllers) {
  /** Makes the controllers' request from an operator's. */
  @FunctionalInterface
  public interface Translation<Q, R> {
    R apply(Q request) throws RefusedException;
  }

  /** Passes requests on as they are. The controllers serve them with {@link Relays#serve}. */
  public <Q extends Message, A> void forward(MethodDescriptor<Q, A> method) {
    forward(method, request -> Optional.empty());
  }

  /** The same for requests that this node may refuse first. */
  public <Q extends Message, A> void forward(
      MethodDescriptor<Q, A> method, Function<Q, Optional<Refusal>> check) {
    translate(
        method,
        Relays.methodFor(method),
        request -> {
          Checks.require(check.apply(request));
          return Relays.wrap(cluster, request);
        });
  }

  /** Passes requests on to an internal method that has its own request. */
  public <Q, R, A> void translate(
      MethodDescriptor<Q, A> method,
      MethodDescriptor<R, A> internal,
      Translation<Q, R> toInternal) {
    translate(method, internal, toInternal, answer -> answer);
  }

  /** The same for an internal method that also has its own answer. */
  public <Q, R, T, A> void translate(
      MethodDescriptor<Q, A> method,
      MethodDescriptor<R, T> internal,
      Translation<Q, R> toInternal,
      Function<T, A> toAnswer) {
    clients.add(
        method,
        request -> controllers.callLeader(internal, toInternal.apply(request), withoutControllers),
        toAnswer);
  }
}
