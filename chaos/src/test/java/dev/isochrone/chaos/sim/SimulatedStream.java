package dev.isochrone.chaos.sim;

import dev.isochrone.hlc.ClockReading;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.hlc.ObserveResult;
import dev.isochrone.hlc.TickResult;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.replication.BatchValidator;
import dev.isochrone.replication.ClockSkewGuard;
import dev.isochrone.replication.FeatureLevels;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.LinkTarget;
import dev.isochrone.replication.ReceiverEvent;
import dev.isochrone.replication.SenderEvent;

/**
 * A replication stream with both of its ends, as {@code OutgoingStream} and {@code IncomingStream}
 * implement it over gRPC. Some streams reorder messages, although gRPC would not. Batches are
 * encoded and decoded.
 */
final class SimulatedStream {
  private static final int CREDITS = 4;

  private final SimulatedCluster cluster;
  private final SimulatedLink link;
  private final SimulatedNode senderNode;
  private final int senderIncarnation;
  private final Hello hello;
  private final SimulatedNode receiverNode;
  private final SimulatedWan.Lane toReceiver;
  private final SimulatedWan.Lane toSender;
  private final SimulatedReceiver receiver;
  private final BatchValidator validator;

  private int receiverIncarnation;

  SimulatedStream(
      SimulatedCluster cluster,
      SimulatedLink link,
      SimulatedReplica simulatedReplica,
      Hello hello,
      SimulatedNode receiverNode) {
    this.cluster = cluster;
    this.link = link;
    this.senderNode = simulatedReplica.node();
    this.senderIncarnation = senderNode.incarnation();
    this.hello = hello;
    this.receiverNode = receiverNode;
    this.toReceiver = cluster.wan().lane(senderNode.region(), receiverNode.region());
    this.toSender = cluster.wan().lane(receiverNode.region(), senderNode.region());
    this.receiver =
        new SimulatedReceiver(
            cluster.scheduler(),
            new LinkTarget(
                SimulatedCluster.CLUSTER,
                receiverNode.region().peer(),
                FeatureLevels.SUPPORTED,
                CREDITS),
            hello,
            task -> cluster.scheduler().after(0, () -> atReceiver(task)),
            this::reply);
    this.validator =
        new BatchValidator(
            ClockSkewGuard.of(receiverNode.wallClock(), HybridClock.OFFSET_MAX),
            receiverNode.region().peer().region(),
            cluster.residency());
  }

  /** Sends the hello. The receiving node may be down. */
  void open() {
    trace("opens");
    toReceiver.send(() -> {
      receiverIncarnation = receiverNode.incarnation();
      if (receiverNode.isUp()) {
        cluster.wan().addStream(this);
        sendHello();
      } else {
        reportBroken("the node is down");
      }
    });
  }

  private void sendHello() {
    receiver.onHello(receiverNode.inbox().open(hello.from().source().origin()));
  }

  void send(ChangeBatch batch) {
    trace("batch " + batch.interval());
    HlcTimestamp sentAt =
        senderNode.clock().tick() instanceof TickResult.Issued issued
            ? issued.reading().at()
            : HlcTimestamp.MIN;
    Bytes bytes = ChangeBatchCodec.encode(batch);
    cluster
        .scheduler()
        .require(
            receiverNode.region().mayHold(Tables.BOUND)
                || !SimulatedClients.containsDomainRow(bytes),
            () -> senderNode.id() + " sends a bound row to " + receiverNode.id());
    toReceiver.send(() -> onBatch(bytes, sentAt));
  }

  private void onBatch(Bytes bytes, HlcTimestamp sentAt) {
    if (!receiverNode.isRunning(receiverIncarnation)) {
      reportBroken("the receiver has crashed");
      return;
    }
    handle(
        validate(bytes, sentAt)
            .fold(ReceiverEvent.BatchReceived::new, ReceiverEvent.InvalidMessage::new));
  }

  private Outcome<ChangeBatch> validate(Bytes bytes, HlcTimestamp sentAt) {
    if (receiverNode.clock().observe(new ClockReading(sentAt))
        instanceof ObserveResult.TooFarAhead ahead) {
      return Outcome.refused(BatchValidator.tooFarAhead(ahead.millis()).orElseThrow());
    }
    return validator.validate(bytes);
  }

  void closedBySender() {
    toReceiver.send(() -> handle(new ReceiverEvent.Ended()));
  }

  /** Stops all traffic. Each end may or may not notice it. */
  void cut() {
    toReceiver.close();
    toSender.close();
    if (cluster.scheduler().chance(70)) {
      cluster.scheduler().after(cluster.scheduler().between(0, 200), () -> reportBroken("cut"));
    }
    if (cluster.scheduler().chance(70)) {
      cluster
          .scheduler()
          .after(cluster.scheduler().between(0, 200), () -> handle(new ReceiverEvent.Ended()));
    }
  }

  boolean hasEnded() {
    return receiver.isEnded()
        || !receiverNode.isRunning(receiverIncarnation)
        || !senderNode.isRunning(senderIncarnation);
  }

  private void reportBroken(String reason) {
    toSender.send(() -> notifySender(new SenderEvent.Broken(hello.session(), reason)));
  }

  private void notifySender(SenderEvent.OnStream event) {
    if (senderNode.isRunning(senderIncarnation)) {
      link.onStreamEvent(event);
    }
  }

  private void handle(ReceiverEvent event) {
    atReceiver(() -> receiver.handle(event));
  }

  private void atReceiver(Runnable task) {
    if (receiverNode.isRunning(receiverIncarnation)) {
      task.run();
    }
  }

  private void reply(SenderEvent.OnStream answer) {
    trace(String.valueOf(answer));
    toSender.send(() -> notifySender(answer));
  }

  private void trace(String event) {
    cluster.scheduler().trace(senderNode.id() + "=>" + receiverNode.id() + " " + event);
  }
}
