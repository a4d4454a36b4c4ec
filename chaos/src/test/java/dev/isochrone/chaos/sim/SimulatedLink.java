package dev.isochrone.chaos.sim;

import dev.isochrone.model.Endpoint;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.HistoryCheck;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSender;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.SenderAction;
import dev.isochrone.replication.SenderEvent;
import dev.isochrone.zone.partition.outbox.DirectoryOwners;
import dev.isochrone.zone.partition.outbox.PeerCopier;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Drives a {@code LinkSender} in virtual time, as {@code LinkDriver} does with a thread. */
final class SimulatedLink {
  private static final LinkConfig CONFIG =
      new LinkConfig(
          1_500,
          4,
          100,
          Duration.ofSeconds(3),
          new LinkConfig.Retry(Duration.ofMillis(50), Duration.ofSeconds(1)));

  private final SimulatedCluster cluster;
  private final SimulatedLinks links;
  private final SimulatedRegion peer;
  private final Outbox outbox;
  private final PeerCopier copier;
  private final LinkSender sender;
  private final Hello helloTemplate;
  private final Deque<SenderEvent> events = new ArrayDeque<>();
  private boolean isHandling;
  private boolean isAdvanceScheduled;
  private boolean paused;
  private long nextTickMillis = Long.MAX_VALUE;
  private int nodeIndex;
  private @Nullable SimulatedStream stream;

  SimulatedLink(
      SimulatedCluster cluster, SimulatedLinks links, SimulatedRegion peer, long sessionsAbove) {
    this.cluster = cluster;
    this.links = links;
    this.peer = peer;
    this.outbox = links.outbox().forPeer(peer.origin());
    this.copier =
        new PeerCopier(
            links.replica(),
            peer.peer(),
            cluster.residency(),
            cluster.mutationPoints().owners(owners(cluster, links.simulatedReplica().node())));
    this.helloTemplate = new Hello(links.source(), peer.peer(), 0);
    this.sender =
        new LinkSender(
            links.source().source(),
            new LinkSender.PeerScope(
                peer.peer().region(), cluster.mutationPoints().residency(cluster.residency())),
            CONFIG,
            sessionsAbove,
            cluster.scheduler().nanos());
    this.nodeIndex = cluster.scheduler().random().nextInt(peer.nodes().size());
  }

  private static PeerCopier.Owners owners(SimulatedCluster cluster, SimulatedNode node) {
    return cluster
        .homes()
        .<PeerCopier.Owners>map(
            homes -> new DirectoryOwners(() -> homes.directory(node.directory())))
        .orElse((key, writer) -> Optional.of(node.directory().home(writer)));
  }

  void start() {
    setPaused(links.isPaused(peer.origin()));
    onOutboxAdvanced();
  }

  Peer peer() {
    return peer.peer();
  }

  SimulatedRegion peerRegion() {
    return peer;
  }

  PeerCopier copier() {
    return copier;
  }

  long settled() {
    return outbox.hasPeerAllRows() ? acknowledged() : 0;
  }

  long acknowledged() {
    return sender.acknowledged();
  }

  /**
   * Tells the sender that the outbox has advanced. Several calls at the same instant cause one
   * event.
   */
  void onOutboxAdvanced() {
    if (!isAdvanceScheduled) {
      isAdvanceScheduled = true;
      cluster
          .scheduler()
          .after(
              0,
              () -> {
                isAdvanceScheduled = false;
                handle(
                    new SenderEvent.OutboxAdvanced(outbox.announced(), links.acknowledgedByAll()));
              });
    }
  }

  /** Sets the pause state that the log contains. */
  void setPaused(boolean shouldPause) {
    if (paused != shouldPause) {
      paused = shouldPause;
      handle(shouldPause ? new SenderEvent.Paused() : new SenderEvent.Unpaused());
    }
  }

  void stop() {
    handle(new SenderEvent.Stopped());
  }

  /** Receives an event of a stream. */
  void onStreamEvent(SenderEvent.OnStream event) {
    handle(event);
  }

  private void handle(SenderEvent event) {
    events.add(new SenderEvent.Tick(cluster.scheduler().nanos()));
    events.add(event);
    if (!isHandling) {
      isHandling = true;
      while (!events.isEmpty()) {
        step(events.remove());
      }
      isHandling = false;
      scheduleTick();
    }
  }

  private void step(SenderEvent event) {
    if (event instanceof SenderEvent.Refused refused) {
      selectNode(refused.refusal().endpoint());
    } else if (event instanceof SenderEvent.Broken) {
      selectNode(Optional.empty());
    }
    sender
        .on(
            event instanceof SenderEvent.Welcomed welcome
                ? HistoryCheck.check(welcome, outbox, CONFIG.batchBytesMax())
                : event)
        .forEach(this::perform);
  }

  /** Selects the node for the next stream: the leader, if it is known, otherwise the next node. */
  private void selectNode(Optional<Endpoint> leader) {
    nodeIndex++;
    for (int i = 0; leader.isPresent() && i < peer.nodes().size(); i++) {
      if (peer.nodes().get(i).endpoint().equals(leader.get())) {
        nodeIndex = i;
      }
    }
  }

  private void scheduleTick() {
    if (sender.tickDueNanos().isEmpty()) {
      return;
    }
    long dueMillis = sender.tickDueNanos().getAsLong() / 1_000_000 + 1;
    long now = cluster.scheduler().millis();
    if (dueMillis < nextTickMillis) {
      nextTickMillis = dueMillis;
      cluster.scheduler().after(Math.max(1, dueMillis - now), () -> onTick(dueMillis));
    }
  }

  private void onTick(long dueMillis) {
    if (nextTickMillis == dueMillis) {
      nextTickMillis = Long.MAX_VALUE;
      handle(new SenderEvent.Tick(cluster.scheduler().nanos()));
    }
  }

  private void perform(SenderAction action) {
    switch (action) {
      case SenderAction.Open open -> {
        Hello hello = new Hello(helloTemplate.from(), helloTemplate.to(), open.session());
        SimulatedNode to = peer.nodes().get(Math.floorMod(nodeIndex, peer.nodes().size()));
        stream = new SimulatedStream(cluster, this, links.simulatedReplica(), hello, to);
        stream.open();
      }
      case SenderAction.Read read ->
          events.add(
              new SenderEvent.Read(
                  cluster.mutationPoints().outbox(outbox.read(read.from(), read.bytesMax()))));
      case SenderAction.Send send -> {
        if (stream != null) {
          stream.send(send.batch());
        }
      }
      case SenderAction.PeerAcked acked ->
          links.outbox().onApplied(peer.origin(), acked.sequence());
      case SenderAction.ReportLoss loss ->
          links.outbox().onChangesLost(peer.origin(), loss.sequence());
      case SenderAction.ReportBehind _ -> links.outbox().onPeerBehind(peer.origin());
      case SenderAction.ReportRemoved _ ->
          cluster.mutationPoints().onRegionRemoved(links.outbox(), links.source());
      case SenderAction.Close close -> {
        cluster
            .scheduler()
            .trace(links.simulatedReplica() + "->" + peer.peer() + " ends: " + close.why());
        if (stream != null) {
          stream.closedBySender();
          stream = null;
        }
      }
      default -> throw new AssertionError(action);
    }
  }
}
