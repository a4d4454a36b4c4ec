package dev.isochrone.zone.gossip.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.internal.v1.GossipGrpc;
import dev.isochrone.api.internal.v1.ProbeAnswer;
import dev.isochrone.api.internal.v1.ProbeRequest;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.UnaryCall;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.gossip.FailureDetector;
import dev.isochrone.zone.gossip.FailureDetector.Probe;
import dev.isochrone.zone.gossip.Rumour;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's {@link FailureDetector} over the ports for servers. Thread-safe; never blocks.
 *
 * <p>Nodes probe each other to find out which of them have probably failed, and those become
 * <b>suspected</b>. A probe goes to the node {@code to}, and asks whether its {@code target} is
 * alive. In a direct probe both are the same node. Otherwise {@code to} is a helper, which probes
 * the target before it answers. Probes and answers also carry <b>rumours</b>, which say that a node
 * is suspected, or refute that with a higher incarnation number.
 */
public final class GossipFeature implements NodeFeature {
  private static final Logger LOG = LoggerFactory.getLogger(GossipFeature.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final NodeParts node;
  private final NodeId self;

  @GuardedBy("this") private final FailureDetector detector;

  @GuardedBy("this") private long directoryVersion;

  private volatile Map<NodeId, NodeEntry> members = Map.of();
  private volatile List<NodeId> suspected = List.of();
  private final Set<NodeId> answering = ConcurrentHashMap.newKeySet();

  public GossipFeature(NodeParts node) {
    this.node = node;
    this.self = node.self().id();
    this.detector = new FailureDetector(self);
  }

  /** The nodes that have probably failed, as of the last tick. */
  public List<NodeId> suspected() {
    return suspected;
  }

  /**
   * The nodes of this region that have answered this one directly since the last call. The node
   * names them in its reports to the controllers.
   */
  public Set<NodeId> takeAnswering() {
    Set<NodeId> taken = Set.copyOf(answering);
    answering.removeAll(taken);
    return taken;
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(GossipGrpc.getProbeMethod(), this::onProbe, GossipWire::toProto);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    tasks.every(
        FailureDetector.TICK,
        () ->
            tick()
                .forEach(probe -> {
                  var _ = send(probe);
                }));
  }

  private synchronized List<Probe> tick() {
    Directory directory = node.directory().get();
    if (directory.version() != directoryVersion) {
      directoryVersion = directory.version();
      Map<NodeId, NodeEntry> all = new HashMap<>();
      directory.regions().values().forEach(region -> all.putAll(region.nodes()));
      members = all;
      detector.setMembers(all.keySet());
    }
    List<Probe> probes = detector.tick();
    if (!detector.suspected().equals(suspected)) {
      suspected = detector.suspected();
      LOG.info("the suspected nodes are now {}", suspected);
    }
    return probes;
  }

  /**
   * Answers a probe. If this node is asked as a helper, it first probes the target, and refuses
   * unless the target answers.
   */
  private CompletableFuture<Outcome<List<Rumour>>> onProbe(ProbeRequest request)
      throws RefusedException {
    if (!request.getClusterId().equals(node.cluster().hex())
        || !request.getTo().equals(self.name())) {
      throw Refusal.of(
              RefusalCode.WRONG_CLUSTER, "this node is " + self + " of cluster " + node.cluster())
          .asException();
    }
    NodeId prober = FieldPath.of("from").node(request.getFrom());
    // `receive` returns the probe that this node must send on as a helper, and nothing if this node
    // is the target itself.
    return receive(FieldPath.of("probe").construct(() -> GossipWire.fromProto(request)))
        .map(this::send)
        .orElseGet(() -> completedFuture(true))
        .thenApply(isAlive ->
            isAlive
                ? Outcome.done(answerTo(prober))
                : Outcome.refused(
                    Refusal.later(
                        RefusalCode.HOME_UNREACHABLE,
                        request.getTarget() + " does not answer",
                        Duration.ZERO)));
  }

  /** Completes with whether the target is alive. */
  private CompletableFuture<Boolean> send(Probe probe) {
    NodeEntry to = members.get(probe.to());
    CompletableFuture<Boolean> isAlive = new CompletableFuture<>();
    if (to == null) {
      return completedFuture(false);
    }
    try {
      var _ =
          UnaryCall.send(
              node.channels().to(to.internal()),
              GossipGrpc.getProbeMethod(),
              GossipWire.toProto(node.cluster(), self, probe),
              TIMEOUT,
              new UnaryCall.Reply<ProbeAnswer>() {
                @Override
                public void onAnswer(ProbeAnswer answer) {
                  onAlive(probe, GossipWire.fromProto(answer));
                  isAlive.complete(true);
                }

                @Override
                public void onFailure(StatusRuntimeException failure, SendState sendState) {
                  // A node whose release has no gossip answers UNIMPLEMENTED. That shows that this
                  // node is alive, but says nothing about another target.
                  boolean isOfOlderRelease =
                      GrpcRefusals.isUnimplemented(failure) && probe.to().equals(probe.target());
                  if (isOfOlderRelease) {
                    onAlive(probe, refutationFor(probe.target()));
                  }
                  isAlive.complete(isOfOlderRelease);
                }
              });
    } catch (IllegalStateException e) { // This node is stopping.
      isAlive.complete(false);
    }
    return isAlive;
  }

  private synchronized Optional<Probe> receive(Probe probe) {
    return detector.onProbe(probe);
  }

  private synchronized List<Rumour> answerTo(NodeId prober) {
    return detector.answerTo(prober);
  }

  /**
   * Refutes the suspicion of a node of release 0.2.0 that has just answered. Such a node knows no
   * gossip, and can't refute it itself. So this takes the rumour that the node would be told about
   * itself, and makes the reply that it would give: not suspected, with a higher incarnation
   * number.
   */
  private synchronized List<Rumour> refutationFor(NodeId older) {
    return detector.answerTo(older).stream()
        .filter(rumour -> rumour.node().equals(older) && rumour.isSuspected())
        .map(rumour -> new Rumour(older, rumour.incarnation() + 1, /* isSuspected= */ false))
        .toList();
  }

  private synchronized void onAlive(Probe probe, List<Rumour> heard) {
    detector.onAnswer(probe, heard);
    if (node.directory()
        .get()
        .region(node.config().region())
        .filter(region -> region.nodes().containsKey(probe.to()))
        .isPresent()) {
      answering.add(probe.to());
    }
  }
}
