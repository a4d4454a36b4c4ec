package dev.isochrone.zone.transaction.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.DropRulingRequest;
import dev.isochrone.api.internal.v1.ParticipantCall;
import dev.isochrone.api.internal.v1.ParticipantReply;
import dev.isochrone.api.internal.v1.ParticipantsGrpc;
import dev.isochrone.api.internal.v1.ProposeRulingRequest;
import dev.isochrone.api.internal.v1.RulingAnswer;
import dev.isochrone.api.internal.v1.RulingsGrpc;
import dev.isochrone.api.internal.v1.StepCommitAnswer;
import dev.isochrone.api.internal.v1.StepCommitRequest;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.api.v1.Operations;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.SharedHeader;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.OperationClient;
import dev.isochrone.wire.grpc.OperationClients;
import dev.isochrone.wire.grpc.UnaryCall;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.gateway.grpc.PartitionLeaders;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The network, timer and threads of a node's transactions. The protocol code sends a {@link Call}
 * to a partition's leader or to a node, and this class carries it over gRPC. It also asks the
 * controllers for <b>rulings</b>, the outcomes that the directory gives to transactions in doubt.
 */
final class GrpcEnvironment implements TransactionEnvironment, AutoCloseable {
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);
  private static final String WITHOUT_CONTROLLERS = "this cluster has no controllers";
  private static final Refusal STOPPING =
      Refusal.later(RefusalCode.NOT_READY, "this server is stopping", Duration.ZERO);

  /** A larger call would hold up those behind it in the stream. */
  private static final int STREAMED_BYTES_MAX = 64 << 10;

  private final NodeParts node;
  private final OperationClients<Operations> streams;

  /**
   * The small calls that wait for {@code flush}. It runs at the end of the calling thread's batch
   * of work, such as {@code inOneMessage}, or at once outside a batch.
   */
  private final Queue<Runnable> unsent = new ConcurrentLinkedQueue<>();

  /** Always the same object, so that a batch runs it once however often it is deferred. */
  private final Runnable flush = this::flush;

  private final PartitionLeaders leaders;
  private final ScheduledExecutorService timer;

  /** Runs the reads that may block on the disk. */
  private final ExecutorService disk;

  /** Runs the file operations of large transactions, so that reads don't wait for them. */
  private final ExecutorService spills;

  GrpcEnvironment(NodeParts node) {
    this.node = node;
    this.streams = OperationClients.forParticipants(node.channels());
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
        (leader, onOutcome) -> send(leader, request, call, deadline, onOutcome));
  }

  @Override
  public CompletableFuture<Outcome<Reply>> toNode(
      RegionEntry region, NodeEntry other, Call call, TimeLimit deadline) {
    CompletableFuture<Outcome<Reply>> reply = new CompletableFuture<>();
    send(other, toProto(region, 0, call), call, deadline, reply::complete);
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
      Call call,
      TimeLimit deadline,
      Consumer<Outcome<Reply>> onOutcome) {
    Answer reply = new Answer(call.isLogged(), onOutcome);
    // Small calls share a stream to the node. Scans, fragments of queries (Compute) and large calls
    // get a gRPC call each, as do all calls if the format level has no such streams.
    if (FormatFeature.STREAMED_CALLS.isOn(formatLevel())
        && request.getCall().size() <= STREAMED_BYTES_MAX
        && !(call instanceof Call.Scan || call instanceof Call.Compute)) {
      var operation = Operation.newBuilder().setUnknownFields(CallField.of(request.toByteString()));
      unsent.add(() -> streams.to(to.internal()).send(operation, deadline, reply));
      node.replicaContext().responseBatch().defer(flush);
      return;
    }
    Channel channel;
    try {
      channel = node.channels().to(to.internal());
    } catch (IllegalStateException e) {
      onOutcome.accept(Outcome.refused(STOPPING));
      return;
    }
    // A gRPC call inherits the current context, and is cancelled with it. A call that is made while
    // another is served must not end with that one, so it starts in the root context.
    Context.ROOT.run(() -> {
      var _ =
          UnaryCall.send(
              channel, ParticipantsGrpc.getCallMethod(), request, deadline.remaining(), reply);
    });
  }

  @Override
  public void inOneMessage(Runnable work) {
    node.replicaContext().responseBatch().run(work);
  }

  /**
   * Hands all waiting calls to their streams in one task of the event loop. A stream sends what it
   * gets during one such task as one message.
   */
  private void flush() {
    Runnable sendAll =
        () -> {
          for (Runnable next = unsent.poll(); next != null; next = unsent.poll()) {
            next.run();
          }
        };
    try {
      node.channels().eventLoop().execute(sendAll);
    } catch (RejectedExecutionException e) {
      sendAll.run(); // The streams are closed, and refuse each call.
    }
  }

  /**
   * Passes on the result of a call, whether it went over the shared stream or had a gRPC call of
   * its own.
   *
   * @param isLogged whether the call can change a log, so that a lost or invalid answer leaves its
   *     outcome unknown
   */
  private record Answer(boolean isLogged, Consumer<Outcome<Reply>> onOutcome)
      implements UnaryCall.Reply<ParticipantReply>, OperationClient.Reply {
    @Override
    public void onAnswer(ParticipantReply answer) {
      onOutcome.accept(decode(answer.getReply(), isLogged));
    }

    @Override
    public void onAnswer(OperationAnswer answer, SharedHeader shared) {
      ByteString reply = CallField.in(answer);
      if (answer.hasRefused()) {
        onOutcome.accept(Outcome.refused(RefusalWire.fromProto(answer.getRefused())));
      } else if (reply.isEmpty()) {
        onFailure(Status.INTERNAL.asRuntimeException(), GrpcRefusals.SendState.SENT);
      } else {
        onOutcome.accept(decode(reply, isLogged));
      }
    }

    @Override
    public void onFailure(StatusRuntimeException failure, GrpcRefusals.SendState sendState) {
      onOutcome.accept(
          Outcome.refused(
              isLogged ? GrpcRefusals.ofWrite(failure, sendState) : GrpcRefusals.ofRead(failure)));
    }
  }

  private static Outcome<Reply> decode(ByteString reply, boolean isLogged) {
    try {
      return Outcome.done(CallCodec.decodeReply(ProtoBytes.fromProto(reply)));
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(
              isLogged ? RefusalCode.OUTCOME_UNKNOWN : RefusalCode.NEWER_FORMAT,
              "the reply of another node is invalid: " + e.problem()));
    }
  }

  @Override
  public CompletableFuture<Outcome<Ruling.Answer>> proposeRuling(Ruling.Proposal proposal) {
    return askControllers(
        RulingsGrpc.getProposeMethod(),
        ProposeRulingRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setTransaction(toProto(proposal.id()))
            .setCommittedHlc(proposal.ruling().time().packed())
            .setDrops(proposal.drops())
            .setHomeVersion(proposal.homeVersion())
            .build());
  }

  @Override
  public CompletableFuture<Outcome<Ruling.Answer>> dropRuling(TransactionId id) {
    return askControllers(
        RulingsGrpc.getDropMethod(),
        DropRulingRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setTransaction(toProto(id))
            .build());
  }

  /**
   * Raises the home version, in order to end the transaction's <b>holds</b>. A hold keeps writers
   * from a table until the next freeze, and a new home version makes the partitions freeze.
   *
   * <p>The method begins an empty staged commit, whose first step is a fence, and rolls it back. If
   * the rollback gets lost, the controllers end the commit.
   */
  @Override
  public CompletableFuture<Outcome<Step.Ok>> raiseHomeVersion(TransactionId id) {
    StepCommitRequest commit =
        StepCommitRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setCommit("end of hold " + id)
            .build();
    return step(commit.toBuilder().setStage(StepCommitRequest.Stage.newBuilder().setStep(1)))
        .then(any -> step(commit.toBuilder().setRollBack(true)))
        .then(any -> Step.OK)
        .future();
  }

  private Step<StepCommitAnswer> step(StepCommitRequest.Builder request) {
    return new Step<>(
        node.controllers()
            .callLeader(
                DefinitionsGrpc.getStepCommitMethod(), request.build(), WITHOUT_CONTROLLERS));
  }

  private <Q> CompletableFuture<Outcome<Ruling.Answer>> askControllers(
      MethodDescriptor<Q, RulingAnswer> method, Q request) {
    return node.controllers()
        .callLeader(method, request, WITHOUT_CONTROLLERS)
        .thenApply(outcome -> outcome.map(GrpcEnvironment::fromProto));
  }

  private static ByteString toProto(TransactionId id) {
    return ProtoBytes.toProto(id.write(new ByteWriter()).toBytes());
  }

  private static Ruling.Answer fromProto(RulingAnswer answer) {
    Ruling ruling = new Ruling(new HlcTimestamp(answer.getCommittedHlc()));
    return new Ruling.Answer(
        Optional.of(ruling).filter(any -> answer.getIsRecorded()), answer.getDrops());
  }

  /**
   * Never completes once the node stops. A caller may complete the future itself, which cancels the
   * timer's task.
   */
  @Override
  public CompletableFuture<?> after(Duration pause) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    try {
      Future<?> task =
          timer.schedule(() -> over.complete(true), pause.toNanos(), TimeUnit.NANOSECONDS);
      var _ = over.thenRun(() -> task.cancel(/* mayInterruptIfRunning= */ false));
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
