package dev.isochrone.replication.driver;

import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.MergedPartitions;
import dev.isochrone.replication.Hello;
import dev.isochrone.replication.HistoryCheck;
import dev.isochrone.replication.LinkConfig;
import dev.isochrone.replication.LinkSender;
import dev.isochrone.replication.LinkSource;
import dev.isochrone.replication.Outbox;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.replication.Peer;
import dev.isochrone.replication.SenderAction;
import dev.isochrone.replication.SenderEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link LinkSender}, the state machine that sends one partition's outbox to one peer
 * region. The driver takes an event, passes it to the sender, performs the resulting actions, and
 * repeats. It does so on the event loop of its peer. All concurrency of a link is in this class.
 *
 * <p>Other threads set a flag or put an event into the mailbox, and call {@code wake}, which makes
 * the loop run {@code poll}. Information that must not be lost is kept in flags: that the outbox
 * advanced, and that an operator paused or stopped the link. Events of a stream may be dropped if
 * the mailbox is full.
 *
 * <p>A <b>sequence</b> is the number of a change in the outbox. A <b>session</b> is the number of
 * one stream to the peer; each new stream gets a greater one.
 */
final class LinkDriver {
  private static final Logger LOG = LoggerFactory.getLogger(LinkDriver.class);
  private static final String MERGED = "a partition has merged into this one";

  private final LinkSource source;
  private final Peer peer;
  private final LinkDependencies dependencies;
  private final Outbox outbox;
  private final LongSupplier settled;
  private final int batchBytesMax;
  private final BlockingQueue<SenderEvent> mailbox;

  private final AtomicBoolean outboxAdvanced =
      new AtomicBoolean(true); // read the watermark at start
  private volatile boolean pauseRequested;
  private volatile boolean stopRequested;
  private volatile LinkStatus status;

  private final LinkLoop loop;
  private final AtomicBoolean isPollQueued = new AtomicBoolean();

  /** Held during a poll, so that {@code awaitStop} can wait for its end. */
  private final ReentrantLock polling = new ReentrantLock();

  // Only the loop accesses these.
  private final Deque<Long> timersNanos = new ArrayDeque<>(); // the earliest first

  private final LinkSender sender;

  /** Events that actions have caused, such as the result of a read. {@code handle} empties it. */
  private final Deque<SenderEvent> next = new ArrayDeque<>();

  private boolean paused;
  private LinkTransport.@Nullable Stream stream;

  /**
   * The partitions that had merged into the sender when the stream's history was checked. A later
   * merge ends the stream, so that the history is checked again.
   */
  private MergedPartitions mergedAtCheck = MergedPartitions.NONE;

  private long session;

  /**
   * Creates the driver of one link.
   *
   * @param settled all peers have applied everything up to this sequence
   * @param startsPaused whether the link starts without opening a stream
   * @param sessionsAbove all sessions of this link get greater numbers
   */
  LinkDriver(
      LinkSource source,
      Peer peer,
      LinkConfig config,
      LinkDependencies dependencies,
      LongSupplier settled,
      boolean startsPaused,
      long sessionsAbove) {
    this.source = source;
    this.peer = peer;
    this.dependencies = dependencies;
    this.outbox = dependencies.outboxes().apply(peer.origin());
    this.settled = settled;
    this.loop = dependencies.transport().loop(peer.region());
    this.batchBytesMax = config.batchBytesMax();
    this.mailbox = new ArrayBlockingQueue<>(config.mailboxMax());
    long nowNanos = dependencies.ticker().nanos();
    LinkSender.PeerScope scope = new LinkSender.PeerScope(peer.region(), dependencies.residency());
    this.sender = new LinkSender(source.source(), scope, config, sessionsAbove, nowNanos);
    this.status = LinkStatus.of(peer, sender, nowNanos);
    this.pauseRequested = startsPaused;
  }

  private String name() {
    return "link-" + peer.region() + "-" + source.source().origin().partition();
  }

  Peer peer() {
    return peer;
  }

  /** Thread-safe. */
  LinkStatus status() {
    return status;
  }

  /**
   * The peer has all rows up to this sequence; 0 while it is getting a copy of all rows.
   * Thread-safe.
   */
  long settled() {
    return outbox.hasPeerAllRows() ? status.acknowledged() : 0;
  }

  /** Notifies the link that the outbox advanced. Thread-safe; never blocks. */
  void onOutboxAdvanced() {
    if (outboxAdvanced.compareAndSet(false, true)) {
      wake();
    }
  }

  /** Pauses or resumes the link. Thread-safe; never blocks. */
  void setPaused(boolean requested) {
    if (pauseRequested != requested) {
      pauseRequested = requested;
      wake();
    }
  }

  /** Asks the link to end. Thread-safe; never blocks. */
  void stop() {
    stopRequested = true;
    wake();
  }

  /** Waits until a stopped link no longer reads its outbox. */
  void awaitStop(Duration max) throws InterruptedException {
    if (polling.tryLock(max.toNanos(), TimeUnit.NANOSECONDS)) {
      polling.unlock();
    }
  }

  /** Lets the loop do what is due. Thread-safe; never blocks. */
  void wake() {
    if (isPollQueued.compareAndSet(false, true)) {
      loop.execute(this::poll);
    }
  }

  private boolean post(SenderEvent.OnStream event) {
    boolean isQueued = mailbox.offer(event);
    wake();
    return isQueued;
  }

  private void poll() {
    isPollQueued.set(false);
    polling.lock();
    try {
      if (stopRequested) {
        handle(new SenderEvent.Stopped());
        return;
      }
      handleRequests();
      for (SenderEvent event = mailbox.poll(); event != null; event = mailbox.poll()) {
        handle(event);
      }
      sender.tickDueNanos().ifPresent(this::wakeAt);
    } catch (RuntimeException e) {
      LOG.error("{} stopped after an unexpected error", name(), e);
      stopRequested = true;
      closeStream();
      dependencies.listener().onFailed(peer, e);
    } finally {
      polling.unlock();
    }
  }

  /**
   * Schedules a poll for this time, unless an earlier timer is set. The poll of that timer sets the
   * next one.
   */
  private void wakeAt(long dueNanos) {
    if (timersNanos.isEmpty() || dueNanos - timersNanos.getFirst() < 0) {
      timersNanos.addFirst(dueNanos);
      loop.executeAfter(
          Duration.ofNanos(dueNanos - dependencies.ticker().nanos()),
          () -> {
            timersNanos.remove(dueNanos);
            wake();
          });
    }
  }

  /** Turns the flags and the present time into events for the sender. */
  private void handleRequests() {
    boolean wasPaused = paused;
    paused = pauseRequested;
    if (paused && !wasPaused) { // Before the tick, which could open a stream or send a batch.
      handle(new SenderEvent.Paused());
    }
    handle(new SenderEvent.Tick(dependencies.ticker().nanos()));
    if (wasPaused && !paused) {
      handle(new SenderEvent.Unpaused());
    }
    if (outboxAdvanced.getAndSet(false)) {
      handle(new SenderEvent.OutboxAdvanced(outbox.announced(), settled.getAsLong()));
      // End the stream if a partition has merged into this one, because the peer may lack that
      // partition's rows. The next stream checks the peer's history again. `send` makes the same
      // check, but that is not enough: if the peer needs a copy after the merge, nothing is
      // announced, and no batch is sent.
      if (sender.phase() == LinkSender.Phase.STREAMING
          && !outbox.current(source.source()).merged().equals(mergedAtCheck)) {
        handle(new SenderEvent.Broken(session, MERGED));
      }
    }
  }

  /**
   * Passes an event to the sender and performs its actions. Actions add their results to {@code
   * next} instead of calling this method, so the sender gets the next event only after all actions
   * of the previous one.
   */
  private void handle(SenderEvent event) {
    next.add(event);
    while (!next.isEmpty()) {
      SenderEvent first = next.remove();
      if (first instanceof SenderEvent.Welcomed welcome) {
        first = checkHistory(welcome);
      }
      if (first instanceof SenderEvent.Refused refused) {
        LOG.info("{}: peer {} refused the link: {}", name(), peer, refused.refusal().message());
        dependencies.listener().onRefused(peer, refused.refusal());
      } else if (first instanceof SenderEvent.Acked acked) {
        dependencies.ackListener().onResolved(peer.origin(), acked.resolved());
      }
      sender.on(first).forEach(this::perform);
    }
    updateStatus();
  }

  /**
   * Checks the position that the peer reports when it accepts a stream. The peer must have a prefix
   * of this outbox, which may not be so after either side has started from older disks. Returns the
   * event that the sender gets in place of {@code welcome}.
   */
  private SenderEvent checkHistory(SenderEvent.Welcomed welcome) {
    try {
      mergedAtCheck = outbox.current(source.source()).merged();
      return HistoryCheck.check(welcome, outbox, batchBytesMax);
    } catch (RuntimeException e) {
      LOG.warn("{}: could not compare the peer's position with the outbox", name(), e);
      return new SenderEvent.Broken(welcome.session(), "could not read the outbox");
    }
  }

  /**
   * Reads changes from the outbox. A read also counts as failed if {@code findWait} says that the
   * peer may not get these changes yet. A failed read ends only the stream; the link reports the
   * error and tries again.
   */
  private SenderEvent read(SenderAction.Read read) {
    try {
      OutboxSlice slice = outbox.read(read.from(), read.bytesMax());
      return outbox
          .findWait(slice)
          .<SenderEvent>map(SenderEvent.ReadFailed::new)
          .orElseGet(() -> new SenderEvent.Read(slice));
    } catch (RuntimeException e) {
      LOG.warn(
          "{}: could not read the outbox after sequence {}; the link will retry",
          name(),
          read.from(),
          e);
      return new SenderEvent.ReadFailed("could not read the outbox");
    }
  }

  private void perform(SenderAction action) {
    switch (action) {
      case SenderAction.Open open -> {
        session = open.session();
        Hello hello = new Hello(source, peer, session);
        stream = dependencies.transport().open(hello, this::post).orElse(null);
        if (stream == null) {
          next.add(new SenderEvent.Broken(session, "no known server in region " + peer.region()));
        }
      }
      case SenderAction.Read read -> next.add(read(read));
      case SenderAction.Send send -> send(send);
      case SenderAction.PeerAcked acked ->
          dependencies.ackListener().onApplied(peer.origin(), acked.sequence());
      case SenderAction.ReportLoss loss ->
          dependencies.ackListener().onChangesLost(peer.origin(), loss.sequence());
      case SenderAction.ReportBehind _ -> dependencies.ackListener().onPeerBehind(peer.origin());
      case SenderAction.ReportRemoved _ -> dependencies.ackListener().onRegionRemoved(source);
      case SenderAction.Close close -> {
        LOG.info("{}: stream {} to {} closed: {}", name(), close.session(), peer, close.why());
        closeStream();
      }
      default -> throw new AssertionError(action);
    }
  }

  private void send(SenderAction.Send send) {
    LinkTransport.Stream open = stream;
    if (open == null) {
      throw new IllegalStateException("no stream to send the batch on");
    }
    // Describes the sending partition with its splits and merges so far. It hides the field
    // `sender`.
    ChangeBatch.Source sender = outbox.current(source.source());
    if (!sender.merged().equals(mergedAtCheck)) { // The peer may lack rows of that partition.
      next.add(new SenderEvent.Broken(session, MERGED));
      return;
    }
    open.send(send.batch().from(sender));
    if (!open.isReady()) {
      next.add(new SenderEvent.Blocked(send.session()));
    }
  }

  private void closeStream() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  private void updateStatus() {
    LinkStatus before = status;
    boolean samePhase = before.phase() == sender.phase();
    long sinceNanos = samePhase ? before.sinceNanos() : dependencies.ticker().nanos();
    status = LinkStatus.of(peer, sender, sinceNanos);
  }
}
