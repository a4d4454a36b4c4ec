package dev.isochrone.region.grpc;

import static dev.isochrone.server.FutureOutcomes.done;
import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchCheckpointAnswer;
import dev.isochrone.api.internal.v1.FetchCheckpointRequest;
import dev.isochrone.api.internal.v1.RegisterControllerAnswer;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.core.ControllerRegistry;
import dev.isochrone.region.store.ExportedCheckpoint;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.server.Services;
import dev.isochrone.wire.ProtoBytes;
import io.grpc.BindableService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The calls of {@code isochrone.internal.v1.Directories} with which controllers help each other to
 * start. A controller with a new disk registers that disk with the others, which refuse it if they
 * know the same name with another disk. A controller can also fetch the checkpoint of a directory,
 * with the members of its Raft group.
 *
 * @param registry notes which disk each other controller has
 * @param directories those of which this controller is a member
 * @param storedMembers reads the members of a directory's group
 */
public record ControllerPeerService(
    ControllerRegistry registry,
    List<ReplicatedDirectory<?, ?>> directories,
    Function<GroupId, Bytes> storedMembers) {

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /**
   * The service of a controller that has not joined any group yet. It only registers other
   * controllers.
   */
  public static BindableService beforeJoining(ControllerRegistry registry) {
    Services services = new Services();
    new ControllerPeerService(registry, List.of(), group -> Bytes.EMPTY)
        .serveRegistration(services);
    return services.all().get(0);
  }

  void serve(Services services) {
    serveRegistration(services);
    services.add(
        DirectoriesGrpc.getFetchCheckpointMethod(),
        this::export,
        exported ->
            FetchCheckpointAnswer.newBuilder()
                .setTerm(exported.position().term())
                .setIndex(exported.position().index())
                .setCheckpoint(ProtoBytes.toProto(exported.content()))
                .setMembers(ProtoBytes.toProto(exported.members()))
                .build());
  }

  private void serveRegistration(Services services) {
    services.add(
        DirectoriesGrpc.getRegisterControllerMethod(),
        request -> registry.register(request.getClusterName(), DirectoriesWire.controller(request)),
        cluster ->
            RegisterControllerAnswer.newBuilder()
                .setClusterId(cluster.map(ClusterId::hex).orElse(""))
                .build());
  }

  private CompletableFuture<Outcome<ExportedCheckpoint>> export(FetchCheckpointRequest request) {
    for (ReplicatedDirectory<?, ?> directory : directories) {
      if (directory.id().toString().equals(request.getGroupId())) {
        return done(directory.export().withMembers(storedMembers.apply(directory.id())));
      }
    }
    return refused(
        Refusal.later(
            RefusalCode.NOT_READY,
            "controller " + registry.self() + " has no such directory",
            RETRY_DELAY));
  }
}
