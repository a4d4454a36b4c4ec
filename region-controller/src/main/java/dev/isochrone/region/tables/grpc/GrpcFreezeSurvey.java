package dev.isochrone.region.tables.grpc;

import dev.isochrone.api.internal.v1.FindFrozenAnswer;
import dev.isochrone.api.internal.v1.FindFrozenRequest;
import dev.isochrone.api.internal.v1.FreezesGrpc;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.tables.FreezeSurvey;
import dev.isochrone.region.tables.FreezeSurvey.Frozen;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Lets a controller find out whether a fence is complete. It asks all nodes of some regions,
 * through a method of {@code isochrone.internal.v1.Freezes}, for which slots they have all writes
 * of these regions up to their freezes for a home version. The survey ends as soon as the answers
 * cover all slots of each region, and else when all calls have ended. Thread-safe; never blocks.
 */
public record GrpcFreezeSurvey(
    Channels channels, MethodDescriptor<FindFrozenRequest, FindFrozenAnswer> method)
    implements FreezeSurvey {
  /** A node that hangs must not use up the time that a client gives the whole call. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

  /** The survey for fences: of loads, DDL and staged commits. */
  public static GrpcFreezeSurvey ofLoads(Channels channels) {
    return new GrpcFreezeSurvey(channels, FreezesGrpc.getFindFrozenMethod());
  }

  /** The survey that also requires each replica to have done its work for a relocation's stage. */
  public static GrpcFreezeSurvey ofRelocations(Channels channels) {
    return new GrpcFreezeSurvey(channels, FreezesGrpc.getFindRelocatedMethod());
  }

  @Override
  public CompletableFuture<List<Frozen>> ask(
      ClusterId cluster, List<RegionEntry> regions, int homeVersion) {
    FindFrozenRequest request =
        FindFrozenRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setHomeVersion(homeVersion)
            .addAllOrigin(regions.stream().map(region -> region.origin().number()).toList())
            .build();
    List<Frozen> answers = new CopyOnWriteArrayList<>();
    CompletableFuture<List<Frozen>> result = new CompletableFuture<>();
    Consumer<FindFrozenAnswer> onAnswer =
        answer -> {
          answers.add(read(answer));
          if (FreezeSurvey.behind(regions, answers).isEmpty()) {
            result.complete(List.copyOf(answers)); // A node that hangs delays no fence.
          }
        };
    CompletableFuture<?>[] calls =
        regions.stream()
            .flatMap(region -> region.nodes().values().stream())
            .map(node ->
                new ControllerClient(channels, List.of(Address.of(node.internal())), ANSWER_MAX))
            .map(node -> node.callAny(method, request))
            .map(call -> call.thenAccept(answer -> answer.toOptional().ifPresent(onAnswer)))
            .toArray(CompletableFuture<?>[]::new);
    var _ =
        CompletableFuture.allOf(calls)
            .whenComplete((done, failure) -> result.complete(List.copyOf(answers)));
    return result;
  }

  private static Frozen read(FindFrozenAnswer answer) {
    return new Frozen(
        new Origin(answer.getOrigin()),
        answer.getSlotsList().stream()
            .map(range -> new SlotRange(range.getFirst(), range.getLast()))
            .toList(),
        new HlcTimestamp(answer.getTimeHlc()));
  }
}
