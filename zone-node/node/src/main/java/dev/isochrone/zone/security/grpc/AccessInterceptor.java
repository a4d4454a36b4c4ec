package dev.isochrone.zone.security.grpc;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.CallGuard;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Caller;
import dev.isochrone.wire.access.BearerToken;
import dev.isochrone.zone.grpc.Permission;
import dev.isochrone.zone.grpc.Permissions;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lets a call on the port for clients reach its service only if {@link Permissions} allow it.
 *
 * <p>An {@code Open} method needs no credentials. All others need an authenticated caller. If the
 * permission depends on the request ({@code OfRequest}), a {@code GuardedCall} also checks the
 * request before the service gets it, and audits it. A <b>rescue</b>, which is a call that helps a
 * node with a failing disk, runs even if its audit record can't be written.
 */
public record AccessInterceptor(
    AccessControl control, Permissions permissions, Supplier<Directory> directory)
    implements CallGuard {
  /** The caller of the current call; absent on the port for servers. */
  public static final Context.Key<Caller> CALLER = Context.key("caller");

  @Override
  public boolean isCertificateOptional() {
    return control.policy().isEnabled();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Caller caller =
        control.callerOf(
            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION),
            headers.get(BearerToken.HEADER));
    return intercept(caller, call, headers, next);
  }

  <Q, A> ServerCall.Listener<Q> intercept(
      Caller caller, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Context context = Context.current().withValue(CALLER, caller);
    Permission permission = permissions.of(call.getMethodDescriptor());
    if (permission instanceof Permission.Open) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    String name = shortName(call.getMethodDescriptor());
    Optional<Refusal> refusal = caller.authenticate(name); // Before the request is parsed.
    if (refusal.isPresent()) {
      GuardedCall.refuse(call, refusal.get());
      return new ServerCall.Listener<>() {};
    } else if (!(permission instanceof Permission.OfRequest)) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    @SuppressWarnings("unchecked") // Permissions declares it with the types of this method.
    var ofRequest = (Permission.OfRequest<Q, A>) permission;
    return new GuardedCall<>(
            call,
            new GuardedCall.Check<>(
                name,
                caller,
                ofRequest,
                permissions.isRescue(call.getMethodDescriptor()),
                directory),
            control.audit())
        .start(context, headers, next);
  }

  /** Such as {@code Tables/DropTable}. */
  private static String shortName(MethodDescriptor<?, ?> method) {
    String name = method.getFullMethodName();
    return name.substring(name.lastIndexOf('.') + 1);
  }
}
