package dev.isochrone.zone.transaction.grpc;

import dev.isochrone.api.internal.v1.ParticipantCall;
import dev.isochrone.api.internal.v1.ParticipantReply;
import dev.isochrone.api.internal.v1.ParticipantsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.UnaryCall;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.grpc.PartitionLeaders;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The network, timer and threads of a node's transactions. */
final class GrpcEnvironment implements TransactionEnvironment, AutoCloseable {
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
  private static final Refusal STOPPING =
      Refusal.later(RefusalCode.NOT_READY, "this server is stopping", Duration.ZERO);

  private final NodeParts node;
  private final PartitionLeaders leaders;
  private final ScheduledExecutorService timer;
  private final ExecutorService disk;
  private final ExecutorService spills;

  GrpcEnvironment(NodeParts node) {
    this.node = node;
    this.leaders =
        new PartitionLeaders(node.directory(), node.self().id(), node.clockProber().regions());
    this.timer = Threads.scheduler("pauses-" + node.self().id());
    this.disk =
        Threads.workers(
            "snapshots-" + node.self().id(), Threads.DISK_READERS, TransactionLimits.OPEN_MAX);
    this.spills =
        Threads.workers(
            "spills-" + node.self().id(), Threads.DISK_READERS, 2 * TransactionLimits.OPEN_MAX);
  }

  @Override
  public CompletableFuture<Outcome<Reply>> toLeader(
      RegionEntry region, int partition, Call call, TimeLimit deadline) {
    ParticipantCall request = toProto(region, partition, call);
    return leaders.call(
        new RequestForwarder.Target(region.region(), partition),
        deadline,
        (leader, onOutcome) -> send(leader, request, call.isLogged(), deadline, onOutcome));
  }

  @Override
  public CompletableFuture<Outcome<Reply>> toNode(
      RegionEntry region, NodeEntry other, Call call, TimeLimit deadline) {
    CompletableFuture<Outcome<Reply>> reply = new CompletableFuture<>();
    send(other, toProto(region, 0, call), call.isLogged(), deadline, reply::complete);
    return reply;
  }

  private ParticipantCall toProto(RegionEntry region, int partition, Call call) {
    return ParticipantCall.newBuilder()
        .setClusterId(node.cluster().toString())
        .setOrigin(region.origin().number())
        .setPartition(partition)
        .setCall(ProtoBytes.toProto(CallCodec.encode(call)))
        .build();
  }

  private void send(
      NodeEntry to,
      ParticipantCall request,
      boolean isLogged,
      TimeLimit deadline,
      Consumer<Outcome<Reply>> onOutcome) {
    UnaryCall.Reply<ParticipantReply> reply =
        new UnaryCall.Reply<>() {
          @Override
          public void onAnswer(ParticipantReply answer) {
            onOutcome.accept(fromProto(answer, isLogged));
          }

          @Override
          public void onFailure(StatusRuntimeException failure, GrpcRefusals.SendState sendState) {
            onOutcome.accept(
                Outcome.refused(
                    isLogged
                        ? GrpcRefusals.ofWrite(failure, sendState)
                        : GrpcRefusals.ofRead(failure)));
          }
        };
    Channel channel;
    try {
      channel = node.channels().to(to.internal());
    } catch (IllegalStateException e) {
      onOutcome.accept(Outcome.refused(STOPPING));
      return;
    }
    // A call that is made while another is served must not end with that one.
    Context.ROOT.run(
        () -> {
          var unused =
              UnaryCall.send(
                  channel, ParticipantsGrpc.getCallMethod(), request, deadline.remaining(), reply);
        });
  }

  private static Outcome<Reply> fromProto(ParticipantReply answer, boolean isLogged) {
    try {
      return Outcome.done(CallCodec.decodeReply(ProtoBytes.fromProto(answer.getReply())));
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(
              isLogged ? RefusalCode.OUTCOME_UNKNOWN : RefusalCode.NEWER_FORMAT,
              "the reply of another node is invalid: " + e.problem()));
    }
  }

  /** Never completes once the node stops. */
  @Override
  public CompletableFuture<?> after(Duration pause) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    try {
      var unused = timer.schedule(() -> over.complete(true), pause.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      // The ports are closing, so no caller waits.
    }
    return over;
  }

  @Override
  public boolean isAway(Region region) {
    return node.clockProber().regions().isAway(region);
  }

  @Override
  public int formatLevel() {
    return node.formatLevel();
  }

  @Override
  public Executor disk() {
    return disk;
  }

  @Override
  public Executor spills() {
    return spills;
  }

  /** Waits for the reads, because a store can't close before them. */
  @Override
  public void close() {
    timer.shutdownNow();
    spills.shutdown();
    disk.shutdown();
    Threads.awaitEnd(disk, CLOSE_WAIT, () -> {});
  }
}
