package dev.isochrone.zone.security.grpc;

import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.access.Caller;
import dev.isochrone.zone.grpc.RowDemands;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the permissions on a stream that carries many operations of one client. Each operation is
 * checked like the separate gRPC call of the same name, such as {@code Data/Get}. Not thread-safe.
 */
public record OperationGuard(Caller caller, Supplier<Directory> directory) {
  /** Replaces the caller's login token, if the message carries a new one. */
  public void onMessage(Operations message) {
    if (message.hasToken()) {
      caller.replaceToken(message.getToken());
    }
  }

  /** Empty if the operation may be executed. */
  public Optional<Refusal> admit(Operation operation) {
    RowDemands rows = new RowDemands(directory.get(), caller.clock());
    return switch (operation.getOperationCase()) {
      case GET -> caller.admit("Data/Get", rows.get(operation.getGet()));
      case PUT -> caller.admit("Data/Put", rows.put(operation.getPut()));
      case PATCH -> caller.admit("Data/Patch", rows.patch(operation.getPatch()));
      case DELETE -> caller.admit("Data/Delete", rows.delete(operation.getDelete()));
      case WRITE -> caller.admit("Data/Write", rows.write(operation.getWrite()));
      case OPERATION_NOT_SET -> caller.authenticate("Data/Converse");
    };
  }
}
