package dev.isochrone.server.access;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.util.Optional;

/**
 * Says who has made a gRPC call to the port on which servers call each other, so that an audit
 * record can name the caller.
 *
 * @param principal the name in the caller's certificate; empty without TLS
 * @param address the caller's IP address
 */
public record InternalCaller(String principal, String address) {
  public static final InternalCaller NONE = new InternalCaller("", "");

  private static final Context.Key<InternalCaller> KEY =
      Context.keyWithDefault("internal-caller", NONE);

  /** The caller of the present call of a service that {@link #identifyIn} has returned. */
  public static InternalCaller current() {
    return KEY.get();
  }

  /** Returns a service whose methods can ask for their caller. */
  public static BindableService identifyIn(BindableService service) {
    return () -> ServerInterceptors.intercept(service, new Interceptor());
  }

  private static final class Interceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      InternalCaller caller =
          new InternalCaller(
              Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                  .flatMap(AccessControl::identity)
                  .map(identity -> identity.principal().toString())
                  .orElse(""),
              AccessControl.address(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
      return Contexts.interceptCall(Context.current().withValue(KEY, caller), call, headers, next);
    }
  }
}
