package dev.isochrone.zone.transaction.protocol;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.AwayRefusals;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends the calls of transactions to the leader of a partition or to a certain node, and repeats
 * them. A call for this node is served without the network. A {@code Step} is the future of an
 * answer or a refusal. Thread-safe; never blocks.
 */
public final class Calls {
  /** A server that has not answered by then is asked again, or another one. */
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);

  private static final Duration PAUSE_MIN = Duration.ofMillis(5);
  private static final Duration PAUSE_MAX = Duration.ofMillis(100);

  /** Serves a call on this node. */
  @FunctionalInterface
  public interface Local {
    Step<Reply> serve(int partition, Call call, TimeLimit deadline);
  }

  private final LocalNode self;
  private final Origin origin;
  private final Gateway gateway;
  private final LocalReplicas replicas;
  private final TransactionEnvironment environment;
  private final Local local;

  public Calls(
      LocalNode self,
      Gateway gateway,
      LocalReplicas replicas,
      TransactionEnvironment environment,
      Local local) {
    this.self = self;
    this.origin = self.region().origin();
    this.gateway = gateway;
    this.replicas = replicas;
    this.environment = environment;
    this.local = local;
  }

  public Routes routes() {
    return new Routes(gateway.directory());
  }

  public boolean isOn(FormatFeature feature) {
    return feature.isOn(environment.formatLevel());
  }

  public Origin origin() {
    return origin;
  }

  public boolean isLocal(Origin region) {
    return origin.equals(region);
  }

  /** Refuses a region that is away. */
  public Optional<Refusal> checkAway(Origin region) {
    return isLocal(region)
        ? Optional.empty()
        : gateway.directory().regionName(region).filter(environment::isAway).map(AwayRefusals::of);
  }

  public TimeLimit in(Duration time) {
    return TimeLimit.in(time, gateway.ticker());
  }

  /** The end of one attempt that can be repeated. */
  public TimeLimit attempt(TimeLimit deadline) {
    return deadline.remainingNanos() < ATTEMPT_MAX.toNanos() ? deadline : in(ATTEMPT_MAX);
  }

  public Step<Reply> toLeader(OriginPartition to, Call call, TimeLimit deadline) {
    if (isLocal(to.origin()) && findServer(to.partition(), call).isPresent()) {
      return local.serve(to.partition(), call, deadline);
    }
    return gateway
        .directory()
        .origin(to.origin())
        .filter(region -> region.layout().contains(to.partition()))
        .map(region -> new Step<>(environment.toLeader(region, to.partition(), call, deadline)))
        .orElseGet(() -> Step.refused(Refusals.OTHER_DIRECTORY));
  }

  /** The replica of this node that may serve a call. Only reads of copies need no leader. */
  public Optional<PartitionReplica> findServer(int partition, Call call) {
    return (call instanceof Call.Compute compute && compute.job().readsCopies())
        ? replicas.findReadable(partition)
        : replicas.findLeader(partition);
  }

  /** Starts the steps, so that their calls to one node leave in one message. */
  public <T> List<Step<T>> startTogether(List<Supplier<Step<T>>> steps) {
    List<Step<T>> started = new ArrayList<>();
    environment.inOneMessage(() -> steps.forEach(step -> started.add(step.get())));
    return started;
  }

  /** Sends a call without waiting for its answer. Recovery must make up for it if it gets lost. */
  public void tell(OriginPartition to, Call call) {
    var _ = toLeader(to, call, in(ATTEMPT_MAX));
  }

  /** Asks the coordinator of a transaction whether it is open. */
  public Step<Reply> status(TransactionId id, TimeLimit deadline) {
    return toNode(id.origin(), id.node(), new Call.Status(id), deadline);
  }

  /**
   * Sends a call that is for a node and concerns no partition. A call to this node passes 0 in
   * place of a partition.
   */
  public Step<Reply> toNode(Origin in, NodeId to, Call call, TimeLimit deadline) {
    if (isLocal(in) && to.equals(self.node())) {
      return local.serve(0, call, deadline);
    }
    return gateway
        .directory()
        .origin(in)
        .flatMap(region ->
            Optional.ofNullable(region.nodes().get(to))
                .map(node -> new Step<>(environment.toNode(region, node, call, deadline))))
        .orElseGet(() -> Step.refused(Refusals.OTHER_DIRECTORY));
  }

  /** See {@link TransactionEnvironment#raiseHomeVersion}. */
  public Step<Step.Ok> raiseHomeVersion(TransactionId id) {
    return new Step<>(environment.raiseHomeVersion(id));
  }

  /** Ends when a refused call is worth another attempt. */
  public Step<Step.Ok> pauseAfter(Refusal refusal) {
    return new Step<>(
        environment.after(pauseFor(refusal)).thenApply(any -> Outcome.done(Step.Ok.OK)));
  }

  private static Duration pauseFor(Refusal refusal) {
    return Comparators.min(PAUSE_MAX, Comparators.max(PAUSE_MIN, refusal.retryAfter()));
  }

  /** Runs an attempt again while its refusal is worth it, and there is time. */
  public <T> Step<T> repeat(
      Predicate<Refusal> isWorthIt, TimeLimit deadline, Step.Start<T> attempt) {
    return Step.run(attempt)
        .orElse(refusal ->
            (isWorthIt.test(refusal) && deadline.remainingNanos() > 2 * pauseFor(refusal).toNanos())
                ? pauseAfter(refusal).then(any -> repeat(isWorthIt, deadline, attempt))
                : Step.refused(refusal));
  }

  /**
   * Like {@code repeat}, but it gives up within a second on a region that is away. For statements.
   */
  public <T> Step<T> repeatUnlessAway(
      Predicate<Refusal> isWorthIt, TimeLimit deadline, Step.Start<T> attempt) {
    return repeat(AwayRefusals.impatient(isWorthIt, gateway.ticker()), deadline, attempt);
  }
}
