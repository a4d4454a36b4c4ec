package dev.isochrone.region.votes.grpc;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.api.internal.v1.VotersGrpc;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.RestoreOrder;
import dev.isochrone.region.votes.RestoreReport;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.InternalCaller;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The gRPC service {@code isochrone.internal.v1.Voters}, by which a controller tells the others
 * whether it votes in the directories. It also takes an operator's order to restore a directory.
 * Neither function may block.
 *
 * @param self reports this controller's <b>seats</b>: its places in the Raft groups of the global
 *     directory and of its region's directory
 * @param restore rebuilds a directory whose majority is lost for good, from the copies that nodes
 *     and controllers have
 */
public record VotersService(
    Supplier<ControllerReport> self,
    BiFunction<RestoreOrder, InternalCaller, CompletableFuture<Outcome<RestoreReport>>> restore)
    implements BindableService {

  /** The service of a controller that has not joined any group yet. */
  public static VotersService beforeJoining(Supplier<ControllerReport> self, Refusal refusal) {
    return new VotersService(self, (order, caller) -> refused(refusal));
  }

  @Override
  public ServerServiceDefinition bindService() {
    Services services = new Services();
    services.add(
        VotersGrpc.getDescribeSeatsMethod(), request -> done(self.get()), VotersWire::toProto);
    services.add(
        VotersGrpc.getRestoreDirectoryMethod(),
        request -> restore.apply(VotersWire.read(request), InternalCaller.current()),
        VotersWire::toProto);
    return services.all().get(0).bindService();
  }
}
