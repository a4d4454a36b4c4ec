package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.homes.RulingCommand;
import dev.isochrone.zone.gateway.grpc.PartitionLeaders;
import dev.isochrone.zone.health.clocks.RegionWatch;
import dev.isochrone.zone.routing.RequestForwarder;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.CallCodec;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Replaces {@code GrpcEnvironment} for one run of a node. Calls and replies pass the product's
 * codec, overtake each other, get lost, and arrive after their callers have given up.
 */
final class TransactionNetwork implements TransactionEnvironment {
  private static final long LATE_MILLIS_MAX = 4_000;
  private static final Refusal UNANSWERED = Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "no answer");
  private static final Refusal UNREACHABLE =
      Refusal.later(RefusalCode.HOME_UNREACHABLE, "no connection", Duration.ofMillis(100));

  private final Node node;
  private final SimulationScheduler scheduler;
  private final Network network;
  private final BiConsumer<Long, Runnable> timer;
  private final PartitionLeaders leaders;

  TransactionNetwork(Node node) {
    this.node = node;
    this.scheduler = node.scheduler;
    this.network = node.world.network();
    this.timer = node.timer();
    var withoutProbes = new RegionWatch(node::directory, () -> 0, (other, callback) -> {});
    this.leaders = new PartitionLeaders(node::directory, node.id(), withoutProbes);
  }

  @Override
  public CompletableFuture<Outcome<Reply>> toLeader(
      RegionEntry region, int partition, Call call, TimeLimit deadline) {
    return leaders.call(
        new RequestForwarder.Target(region.region(), partition),
        deadline,
        (leader, onOutcome) ->
            node.whenDone(send(region, leader, partition, call, deadline), onOutcome));
  }

  @Override
  public CompletableFuture<Outcome<Reply>> toNode(
      RegionEntry region, NodeEntry other, Call call, TimeLimit deadline) {
    return send(region, other, 0, call, deadline);
  }

  private CompletableFuture<Outcome<Reply>> send(
      RegionEntry region, NodeEntry entry, int partition, Call call, TimeLimit deadline) {
    Node to = node.world.site(region.region()).node(entry.id());
    Duration time = deadline.remaining();
    CompletableFuture<Outcome<Reply>> answer = new CompletableFuture<>();
    Runnable fail =
        () -> answer.complete(Outcome.refused(call.isLogged() ? UNANSWERED : UNREACHABLE));
    Consumer<Outcome<Reply>> reply =
        outcome ->
            transmit(to, node, timer, () -> answer.complete(outcome.map(this::recode)), fail);
    Runnable serve =
        () ->
            to.whenDone(
                to.ifOpen(
                    () ->
                        to.transactions()
                            .serve(partition, recode(call), TimeLimit.in(time, scheduler::nanos))),
                reply);
    timer.accept(Math.max(0, time.toMillis()), fail);
    timer.accept(
        0L,
        () -> {
          if (to.isUp() && !node.world.doubts().drops(call)) {
            transmit(node, to, to.timer(), serve, fail);
          } else {
            reply.accept(Outcome.refused(UNREACHABLE));
          }
        });
    return answer;
  }

  /** A cut is silent. Any other loss breaks the connection, which the caller notices. */
  private void transmit(
      Node from, Node to, BiConsumer<Long, Runnable> receiver, Runnable arrive, Runnable fail) {
    if (network.isCut(from, to)) {
      return;
    }
    if (scheduler.chance(network.lossPercent())) {
      scheduler.count("broken calls of transactions");
      timer.accept(scheduler.between(1, 300), fail);
      if (scheduler.chance(50)) {
        return;
      }
    }
    boolean isLate = scheduler.chance(network.lossPercent());
    receiver.accept(
        network.delay(from, to) + (isLate ? scheduler.between(0, LATE_MILLIS_MAX) : 0), arrive);
  }

  private Call recode(Call call) {
    try {
      Call decoded = CallCodec.decodeCall(CallCodec.encode(call));
      scheduler.require(decoded.equals(call), () -> call + " arrives as " + decoded);
      return decoded;
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private Reply recode(Reply reply) {
    try {
      return CallCodec.decodeReply(CallCodec.encode(reply));
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public CompletableFuture<Outcome<Ruling.Answer>> proposeRuling(Ruling.Proposal proposal) {
    scheduler.count(proposal.ruling().isCommit() ? "appeals to commit" : "appeals to abort");
    return askControllers(new RulingCommand.Propose(proposal));
  }

  @Override
  public CompletableFuture<Outcome<Ruling.Answer>> dropRuling(TransactionId id) {
    return askControllers(new RulingCommand.Drop(id));
  }

  @Override
  public CompletableFuture<Outcome<Step.Ok>> raiseHomeVersion(TransactionId id) {
    throw new AssertionError("only DDL holds tables");
  }

  private CompletableFuture<Outcome<Ruling.Answer>> askControllers(RulingCommand command) {
    return node.world
        .findLeader()
        .map(
            leader ->
                node.call(leader, () -> leader.parts().plane().change(World.CLUSTER, command)))
        .orElseGet(() -> CompletableFuture.completedFuture(Outcome.refused(UNREACHABLE)))
        .thenApply(outcome -> outcome.map(state -> state.rulings().find(command.id())));
  }

  @Override
  public CompletableFuture<?> after(Duration pause) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    timer.accept(pause.toMillis(), () -> over.complete(true));
    return over;
  }

  @Override
  public int formatLevel() {
    return node.formatLevel();
  }

  @Override
  public Executor disk() {
    return task -> timer.accept(scheduler.between(0, scheduler.chance(10) ? 100 : 2), task);
  }
}
