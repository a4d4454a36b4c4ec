package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Residency;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a replication link between two regions under faults. Only the outbox and the state of
 * the receiving region survive a crash. Messages are delayed. While there are faults they are also
 * lost, duplicated and reordered, even within a stream, which gRPC would not do. Streams break with
 * or without notice to either side, and messages of a broken stream may still arrive.
 */
final class LinkSimulation {
  private static final Origin SENDING = new Origin(1);
  private static final Origin RECEIVING = new Origin(2);
  private static final ClusterId CLUSTER = new ClusterId("ab".repeat(16));
  private static final long DELAY_MAX_MICROS = 40_000;
  private static final LinkConfig CONFIG =
      new LinkConfig(
          600,
          8,
          100,
          Duration.ofMillis(300),
          new LinkConfig.Retry(Duration.ofMillis(10), Duration.ofMillis(200)));

  /** The receiving region. */
  interface ReceivingRegion {
    /** Receives one stream. */
    interface StreamReceiver {
      void requestProgress(Consumer<Outcome<Inbox.Applied>> answer);

      void propose(ChangeBatch batch, Consumer<Outcome<Inbox.Applied>> answer);

      /** The stream has ended; parts that were not sent yet are dropped. */
      void abandon();

      /** The node that received the stream has crashed. */
      void onCrash();
    }

    StreamReceiver stream(OriginPartition origin);

    /** A node crashes and may lose uncommitted data. */
    void crash();

    void stopFaults();

    /** Whether all partitions of the region have applied everything up to this watermark. */
    boolean has(OriginPartition origin, OutboxWatermark all);
  }

  private final LinkTestScheduler scheduler;
  private final LinkSource source;
  private final Peer peer = new Peer(new Region("us-east"), RECEIVING);
  private final ModelOutbox outbox;
  private final ReceivingRegion region;
  private final Residency residency;

  private LinkSender sender;
  private int senderLife;
  private int receiverLife;
  private long lastSession;
  private boolean hasFaults = true;

  /** A link with one origin partition and one receiving partition. */
  static LinkSimulation ofOnePartition(LinkTestScheduler scheduler) {
    ModelOutbox outbox = new ModelOutbox(SENDING);
    return new LinkSimulation(
        scheduler, 0, outbox, new SinglePartitionReceiver(scheduler, outbox), Residency.ANYWHERE);
  }

  /**
   * A link from one of two origin partitions.
   *
   * @param residency which rows the receiving region may hold
   */
  LinkSimulation(
      LinkTestScheduler scheduler,
      int partition,
      ModelOutbox outbox,
      ReceivingRegion region,
      Residency residency) {
    this.scheduler = scheduler;
    this.outbox = outbox;
    this.region = region;
    this.residency = residency;
    this.source =
        new LinkSource(
            CLUSTER,
            new Region("eu-west"),
            new ChangeBatch.Source(new OriginPartition(SENDING, partition), 1, 2),
            FeatureLevels.SUPPORTED);
    this.sender = sender(0);
    handle(new SenderEvent.Tick(scheduler.nowNanos()));
  }

  /** Appends a log entry with up to six changes. */
  void write() {
    outbox.append(scheduler.chance(30) ? 0 : scheduler.random().nextInt(7), scheduler.random());
    handle(new SenderEvent.OutboxAdvanced(outbox.announced(), 0));
  }

  /** The sender's node crashes. The new leader knows only the outbox. */
  void crashSender() {
    scheduler.log("sender crashes");
    senderLife++;
    sender = sender(lastSession);
    handle(new SenderEvent.OutboxAdvanced(outbox.announced(), 0));
  }

  /** The receiver's node crashes. Its streams and uncommitted log entries are lost. */
  void crashReceiver() {
    scheduler.log("receiver crashes");
    receiverLife++;
    region.crash();
  }

  private LinkSender sender(long sessionsAbove) {
    return new LinkSender(
        source.source(),
        new LinkSender.PeerScope(peer.region(), residency),
        CONFIG,
        sessionsAbove,
        scheduler.nowNanos());
  }

  void pause(boolean paused) {
    handle(paused ? new SenderEvent.Paused() : new SenderEvent.Unpaused());
  }

  void stopFaults() {
    scheduler.log("heals");
    hasFaults = false;
    region.stopFaults();
    pause(false);
  }

  /** Number of changes held back by the current sender. */
  long heldBack() {
    return sender.heldBack();
  }

  boolean hasConverged() {
    OutboxWatermark all = outbox.announced();
    return region.has(source.source().origin(), all)
        && sender.acknowledged() == all.sequence()
        && sender.frontier().equals(all.closed());
  }

  private void handle(SenderEvent event) {
    sender.on(new SenderEvent.Tick(scheduler.nowNanos())).forEach(this::perform);
    sender.on(event).forEach(this::perform);
    int incarnation = senderLife;
    sender
        .tickDueNanos()
        .ifPresent(due -> {
          long micros = Math.max(0, (due - scheduler.nowNanos()) / 1000);
          scheduler.after(micros, () -> tick(incarnation));
        });
  }

  private void tick(int incarnation) {
    if (incarnation == senderLife) {
      sender.on(new SenderEvent.Tick(scheduler.nowNanos())).forEach(this::perform);
      if (sender.tickDueNanos().isPresent()) {
        long due = sender.tickDueNanos().getAsLong();
        scheduler.after(
            Math.max(1000, (due - scheduler.nowNanos()) / 1000), () -> tick(incarnation));
      }
    }
  }

  private @Nullable Stream current;

  private void perform(SenderAction effect) {
    scheduler.log(String.valueOf(effect));
    if (sender.error().map(error -> error.why().contains(" lost")).orElse(false)) {
      throw new AssertionError("no change was lost, but " + sender.error());
    }
    if (effect instanceof SenderAction.Open open) {
      if (open.session() <= lastSession) {
        throw new AssertionError("session " + open.session() + " again");
      }
      lastSession = open.session();
      current = new Stream(open.session());
      current.begin();
    } else if (effect instanceof SenderAction.Read read) {
      int incarnation = senderLife;
      scheduler.after(
          scheduler.between(0, 5_000),
          () -> {
            if (incarnation == senderLife) {
              handle(new SenderEvent.Read(outbox.read(read.from(), read.bytesMax())));
            }
          });
    } else if (effect instanceof SenderAction.Send send && current != null) {
      current.send(send);
    } else if (effect instanceof SenderAction.PeerAcked acked) {
      outbox.trim(acked.sequence());
    } else if (effect instanceof SenderAction.Close && current != null) {
      current.closedBySender();
    } else {
      throw new AssertionError(effect);
    }
  }

  /** A stream with both of its ends. */
  private final class Stream {
    private final long session;
    private final int life = receiverLife;
    private final LinkReceiver receiver;
    private final ReceivingRegion.StreamReceiver taking = region.stream(source.source().origin());
    private final boolean isOrdered = !hasFaults || scheduler.chance(70);
    private long lastForthMicros;
    private long lastBackMicros;
    private boolean cut;

    Stream(long session) {
      this.session = session;
      int credits = scheduler.chance(50) ? 3 : 8; // 8 allow two batches without changes.
      this.receiver =
          new LinkReceiver(new LinkTarget(CLUSTER, peer, FeatureLevels.SUPPORTED, credits));
    }

    void begin() {
      if (hasFaults && scheduler.chance(20)) {
        scheduler.after(scheduler.between(0, DELAY_MAX_MICROS), () -> breakStream("unreachable"));
        return;
      }
      Hello hello = new Hello(source, peer, session);
      sendToReceiver(() ->
          taking.requestProgress(
              progress -> receive(new ReceiverEvent.HelloReceived(hello, progress))));
      if (hasFaults) {
        scheduler.after(scheduler.between(0, 400_000), this::cut);
      }
    }

    void send(SenderAction.Send send) {
      if (send.session() != session) {
        throw new AssertionError(send + " on " + session);
      }
      sendToReceiver(() -> receive(new ReceiverEvent.BatchReceived(send.batch())));
    }

    void closedBySender() {
      sendToReceiver(() -> receive(new ReceiverEvent.Ended()));
    }

    /** Drops all later messages. Each side may or may not be notified. */
    private void cut() {
      if (hasFaults && !cut) {
        cut = true;
        if (scheduler.chance(70)) {
          scheduler.after(scheduler.between(0, DELAY_MAX_MICROS), () -> breakStream("cut"));
        }
        if (scheduler.chance(70)) {
          scheduler.after(
              scheduler.between(0, DELAY_MAX_MICROS), () -> receive(new ReceiverEvent.Ended()));
        }
      }
    }

    private void breakStream(String why) {
      handle(new SenderEvent.Broken(session, why));
    }

    private void receive(ReceiverEvent event) {
      if (life == receiverLife) {
        receiver.on(event).forEach(this::perform);
      } else {
        taking.onCrash();
        scheduler.after(
            scheduler.between(0, DELAY_MAX_MICROS), () -> breakStream("the receiver is gone"));
      }
    }

    private void perform(ReceiverAction effect) {
      scheduler.log(String.valueOf(effect));
      if (effect instanceof ReceiverAction.Propose propose) {
        taking.propose(
            propose.batch(),
            outcome -> receive(new ReceiverEvent.Applied(propose.proposal(), outcome)));
      } else if (effect instanceof ReceiverAction.DropPending) {
        taking.abandon();
      } else {
        SenderEvent answer = answer(effect);
        sendToSender(() -> handle(checkHistory(answer)));
      }
    }

    private SenderEvent checkHistory(SenderEvent answer) {
      return answer instanceof SenderEvent.Welcomed welcome
          ? HistoryCheck.check(welcome, outbox, CONFIG.batchBytesMax())
          : answer;
    }

    private SenderEvent answer(ReceiverAction effect) {
      return switch (effect) {
        case ReceiverAction.Welcome welcome ->
            new SenderEvent.Welcomed(welcome.session(), welcome.applied(), welcome.credits());
        case ReceiverAction.Ack ack ->
            new SenderEvent.Acked(ack.session(), ack.sequence(), ack.frontier(), HlcTimestamp.MIN);
        case ReceiverAction.Resume resume ->
            new SenderEvent.Resumed(resume.session(), resume.sequence());
        case ReceiverAction.Refuse refuse -> new SenderEvent.Refused(session, refuse.refusal());
        default -> throw new AssertionError(effect);
      };
    }

    private void sendToReceiver(Runnable arrival) {
      lastForthMicros = deliver(arrival, lastForthMicros);
    }

    private void sendToSender(Runnable arrival) {
      lastBackMicros = deliver(arrival, lastBackMicros);
    }

    /** Returns the time of arrival. An ordered stream preserves the order of messages. */
    private long deliver(Runnable arrival, long lastMicros) {
      long nowMicros = scheduler.nowNanos() / 1000;
      long at = nowMicros + scheduler.between(100, DELAY_MAX_MICROS);
      at = isOrdered ? Math.max(at, lastMicros) : at;
      if (!cut && (isOrdered || scheduler.chance(90))) {
        scheduler.after(at - nowMicros, arrival);
      }
      if (!cut && !isOrdered && scheduler.chance(20)) {
        scheduler.after(scheduler.between(100, 5 * DELAY_MAX_MICROS), arrival);
      }
      return at;
    }
  }
}
