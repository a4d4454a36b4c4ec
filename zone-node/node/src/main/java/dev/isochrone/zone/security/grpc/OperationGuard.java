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
 * Checks the operations of a client's stream, each like the call of the same name. Not thread-safe.
 */
public record OperationGuard(Caller caller, Supplier<Directory> directory) {
  /** Takes the new token of a message, if it has one. */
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
