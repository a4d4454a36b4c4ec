package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.placement.Residency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The sending end of a link from one origin partition to one peer region, as a pure state machine:
 * it handles events and returns actions.
 *
 * <pre>
 *   WAITING    the retry delay has passed                     -> OPENING
 *   OPENING    the peer accepts the stream                    -> STREAMING
 *   OPENING, STREAMING
 *              refused, broken, silent, or an impossible
 *              claim of the peer                              -> WAITING
 *   STREAMING  a change of an unknown table                   -> WAITING, parked
 *   any        paused -> PAUSED, stopped -> STOPPED
 *   PAUSED     resumed                                        -> OPENING
 * </pre>
 *
 * <p>The outbox numbers its changes with <i>sequences</i>, and <i>announces</i> its last sequence
 * together with a closed timestamp. The peer grants <i>credits</i>: the number of batches that may
 * be unacknowledged.
 *
 * <p>The sender has no state that must survive a restart: the peer's log stores what the peer has
 * applied, and {@code Welcome} reports it. Every stream has its own session number, and events of
 * earlier sessions are ignored.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A batch begins where the previous one ended; the first begins at the peer's cursor.
 *   <li>There are never more unacknowledged batches than the peer gave credits for.
 *   <li>A batch without changes, which only carries a closed timestamp, is sent only if the outbox
 *       has nothing else and such batches have less than a quarter of the credits.
 *   <li>A batch never carries a closed timestamp that the outbox has not closed.
 *   <li>A batch never contains a row that the peer must not hold.
 *   <li>Nothing is sent to a peer whose history differs from that of the outbox.
 * </ul>
 *
 * <p>Not thread-safe; one thread owns it.
 */
public final class LinkSender {
  /** The state of a link. */
  public enum Phase {
    /** There is no stream; the next attempt is scheduled. */
    WAITING,
    /** A stream was opened, and the peer has not accepted it yet. */
    OPENING,
    /** The peer receives changes. */
    STREAMING,
    /** An operator paused the link. */
    PAUSED,
    /** The link was stopped permanently. */
    STOPPED
  }

  /**
   * Why the link is not streaming.
   *
   * @param parked the link can't continue until an operator or a directory change removes the
   *     cause; it checks again every few seconds
   * @param why the reason, for logs and status; contains no keys or values
   */
  public record LinkError(boolean parked, String why) {}

  /** The peer region, and the residency rules that say what it may receive. */
  public record PeerScope(Region peer, Residency residency) {}

  private static final long NOT_READING = -1;

  private final ChangeBatch.Source source;
  private final PeerScope scope;
  private final LinkConfig config;
  private final List<SenderAction> actions = new ArrayList<>();

  private Phase phase = Phase.WAITING;
  private long nowNanos;
  // WAITING: when to open a stream. OPENING, STREAMING: when to give up if an answer is overdue.
  private long deadlineNanos;
  private int failures; // since the last acknowledgement

  /** The latest announcement of the outbox: its last sequence, and the times that it has closed. */
  private OutboxWatermark announced = OutboxWatermark.NOTHING;

  /** All peers have applied the outbox up to this sequence. */
  private long settled;

  private long outboxLast; // the last known sequence of the outbox
  private long acknowledged;
  private HlcTimestamp frontier = HlcTimestamp.MIN;
  private long pendingReadFrom = NOT_READING; // the sequence after which the pending read starts
  private long heldBack;
  private long heldBackUpTo; // counts each change once, even if it is sent again
  private Optional<LinkError> error = Optional.empty();

  // State of the current stream.
  private long session;

  /** The batches that were sent and are not acknowledged yet. */
  private final InFlightWindow window = new InFlightWindow();

  /** While the link is pacing, no batch is sent before this time. */
  private long nextBatchNanos;

  /** Whether the stream's send buffer takes another batch. */
  private boolean writable;

  private boolean resumed; // the peer reported a gap, and has acknowledged nothing since

  /**
   * Creates a link that opens its first stream at the first tick.
   *
   * @param scope the peer and the residency rules
   * @param sessionsAbove all session numbers are greater than this. It must exceed the sessions of
   *     all earlier senders of this link, or their late answers could be mistaken for current ones
   */
  public LinkSender(
      ChangeBatch.Source source,
      PeerScope scope,
      LinkConfig config,
      long sessionsAbove,
      long nowNanos) {
    this.source = source;
    this.scope = scope;
    this.config = config;
    this.session = sessionsAbove;
    this.nowNanos = nowNanos;
    this.deadlineNanos = nowNanos;
  }

  /** Handles an event and returns the resulting actions. */
  public List<SenderAction> on(SenderEvent event) {
    actions.clear();
    if (phase != Phase.STOPPED) {
      handle(event);
      sendNext();
    }
    return List.copyOf(actions);
  }

  public Phase phase() {
    return phase;
  }

  /** The last sequence that the peer has reported as applied; it can fall with a new stream. */
  public long acknowledged() {
    return acknowledged;
  }

  /** The frontier that the peer last reported for this origin partition. */
  public HlcTimestamp frontier() {
    return frontier;
  }

  /** Number of changes that were not sent because of residency rules; each is counted once. */
  public long heldBack() {
    return heldBack;
  }

  /** The last error; empty once the peer has acknowledged a batch after it. */
  public Optional<LinkError> error() {
    return error;
  }

  /**
   * When the next tick is due at the latest; empty if no timer is running.
   *
   * <p>The end of a pacing pause counts if a batch could then be sent, and it comes before the
   * deadline. While the link streams, the deadline counts only if it waits for the peer: for an
   * acknowledgement, or for room in the send buffer.
   */
  public OptionalLong tickDueNanos() {
    if (isPacing() && !window.isFull() && nextBatchNanos - deadlineNanos < 0) {
      return OptionalLong.of(nextBatchNanos);
    }
    return switch (phase) {
      case WAITING, OPENING -> OptionalLong.of(deadlineNanos);
      case STREAMING ->
          window.isEmpty() && writable ? OptionalLong.empty() : OptionalLong.of(deadlineNanos);
      case PAUSED, STOPPED -> OptionalLong.empty();
    };
  }

  private void handle(SenderEvent event) {
    switch (event) {
      case SenderEvent.Tick tick -> tick(tick.nowNanos());
      case SenderEvent.OutboxAdvanced advanced -> {
        announced = announced.later(advanced.announced());
        settled = Math.max(settled, advanced.settled());
        // Track the last sequence separately. Until a peer's copy of all rows is complete, the new
        // announcement has no closed timestamp. `later` then keeps the old announcement, and with
        // it the old sequence.
        outboxLast = Math.max(outboxLast, advanced.announced().sequence());
      }
      case SenderEvent.Read read -> read(read.slice());
      case SenderEvent.ReadFailed readFailed -> {
        pendingReadFrom = NOT_READING;
        if (phase == Phase.STREAMING) {
          closeAndRetry(readFailed.why());
        }
      }
      case SenderEvent.Paused _ -> {
        closeStream("paused");
        phase = Phase.PAUSED;
      }
      case SenderEvent.Unpaused _ -> onUnpaused();
      case SenderEvent.Stopped _ -> {
        closeStream("stopped");
        phase = Phase.STOPPED;
      }
      case SenderEvent.OnStream onStream -> {
        if (isOpen() && onStream.session() == session) {
          handleStreamEvent(onStream);
        }
      }
      default -> throw new AssertionError(event);
    }
  }

  private void handleStreamEvent(SenderEvent.OnStream event) {
    switch (event) {
      case SenderEvent.Welcomed welcome -> onWelcome(welcome);
      case SenderEvent.Diverged diverged -> onDiverged(diverged);
      case SenderEvent.Acked ack -> onAck(ack);
      case SenderEvent.Resumed resume -> resumed(resume.sequence());
      case SenderEvent.Blocked _ -> writable = false;
      case SenderEvent.Writable _ -> writable = true;
      case SenderEvent.Refused refused -> onRefused(refused.refusal());
      case SenderEvent.Broken broken -> closeAndRetry(broken.why());
      default -> throw new AssertionError(event);
    }
  }

  private void tick(long tickNanos) {
    nowNanos = tickNanos - nowNanos > 0 ? tickNanos : nowNanos;
    boolean due = tickDueNanos().isPresent() && nowNanos - deadlineNanos >= 0;
    if (due && phase == Phase.WAITING) {
      open();
    } else if (due) {
      closeAndRetry(
          "no answer from the peer within "
              + config.silenceMax().toMillis()
              + " ms, phase "
              + phase);
    }
  }

  private void open() {
    session++;
    phase = Phase.OPENING;
    startAnswerTimeout();
    actions.add(new SenderAction.Open(session));
  }

  /**
   * Begins to stream after the peer's cursor. The welcome is invalid if the stream is not opening,
   * if the peer claims more than the outbox has, or if it grants no credit.
   */
  private void onWelcome(SenderEvent.Welcomed welcome) {
    long applied = welcome.applied().cursor();
    if (phase != Phase.OPENING || applied > outboxLast || welcome.credits() < 1) {
      closeAndRetry(
          "invalid welcome: the peer claims sequence "
              + applied
              + ", the outbox ends at "
              + outboxLast);
      return;
    }
    phase = Phase.STREAMING;
    // The announcement is replaced and not merged, because it can close an earlier time than before
    // if the peer gets a copy of all rows.
    announced = welcome.announced().orElse(announced);
    window.open(applied, Math.min(welcome.credits(), config.batchesMax()));
    writable = true;
    resumed = false;
    // The peer may have lost a part of what it had before.
    acknowledged = Math.min(acknowledged, applied);
    // MIN means that the peer has named no frontier.
    if (welcome.applied().frontier().isAfter(HlcTimestamp.MIN)) {
      frontier = welcome.applied().frontier();
    }
    onApplied(applied);
  }

  /**
   * Closes the stream and reports how the peer's history differs from that of the outbox. Either
   * the peer lacks changes that the outbox no longer has, or it has changes that this partition has
   * lost. No change is sent. In the second case, new changes reuse the lost sequences, and the peer
   * would mistake them for those that it has.
   */
  private void onDiverged(SenderEvent.Diverged diverged) {
    if (phase != Phase.OPENING) {
      closeAndRetry("invalid welcome: the stream is already open");
    } else if (diverged.result() == HistoryCheck.PEER_LOST_CHANGES) {
      closeAndRetry(
          "the peer lacks changes after sequence "
              + diverged.applied()
              + " that the outbox no longer has, and gets a copy of all rows");
      actions.add(new SenderAction.ReportBehind());
    } else {
      closeAndRetry(
          "the peer has applied changes up to sequence "
              + diverged.applied()
              + " that this partition lost");
      actions.add(new SenderAction.ReportLoss(diverged.applied()));
    }
  }

  private void onAck(SenderEvent.Acked ack) {
    if (phase != Phase.STREAMING || ack.sequence() > window.sent()) {
      closeAndRetry(
          "invalid acknowledgement of sequence "
              + ack.sequence()
              + ", sent up to "
              + window.sent());
      return;
    }
    if (window.acknowledge(ack.sequence(), ack.frontier())) {
      failures = 0;
      error = Optional.empty();
      resumed = false;
      startAnswerTimeout();
    }
    frontier = frontier.max(ack.frontier());
    onApplied(ack.sequence());
  }

  /**
   * Handles a gap that the peer has reported: the link sends everything after this sequence again.
   */
  private void resumed(long sequence) {
    if (phase != Phase.STREAMING || sequence > window.sent() || resumed) {
      // A second resume without an acknowledgement in between could repeat without end.
      closeAndRetry(
          "invalid request to resume after sequence " + sequence + ", sent up to " + window.sent());
      return;
    }
    resumed = true;
    window.rewindTo(sequence);
  }

  private void onRefused(Refusal refusal) {
    // The first redirect to another server is followed at once.
    boolean elsewhere = refusal.kind() == RefusalKind.ELSEWHERE && failures == 0;
    closeStream("refused: " + refusal.code());
    if (refusal.code() == RefusalCode.REGION_REMOVED) {
      actions.add(new SenderAction.ReportRemoved());
    }
    error =
        Optional.of(
            new LinkError(
                refusal.kind() == RefusalKind.NEVER,
                "refused: " + refusal.code() + ", " + refusal.message()));
    failures++;
    Duration delay = elsewhere ? Duration.ZERO : config.retry().delay(failures);
    if (refusal.kind() == RefusalKind.NEVER) {
      delay = config.retry().max(); // Only a change of data or configuration can help.
    } else if (refusal.retryAfter().compareTo(delay) > 0) {
      delay = refusal.retryAfter();
    }
    openAfter(delay);
  }

  private void closeAndRetry(String why) {
    closeStream(why);
    error = Optional.of(new LinkError(/* parked= */ false, why));
    failures++;
    openAfter(config.retry().delay(failures));
  }

  /**
   * Closes the stream at a change that can't be sent, and tries again after the longest delay.
   * Neither that change nor a later closed timestamp is sent, so the peer's frontier stays before
   * the change.
   */
  private void park(String why) {
    closeStream(why);
    error = Optional.of(new LinkError(/* parked= */ true, why));
    openAfter(config.retry().max());
  }

  private void onUnpaused() {
    if (phase == Phase.PAUSED) {
      failures = 0;
      open();
    }
  }

  private void read(OutboxSlice slice) {
    long requestedFrom = pendingReadFrom;
    pendingReadFrom = NOT_READING;
    if (phase != Phase.STREAMING || requestedFrom != window.sent()) {
      return; // The read was started for an earlier stream or before a resume.
    }
    if (slice.from() != requestedFrom) {
      closeAndRetry(
          "the peer has applied sequence "
              + requestedFrom
              + ", but the outbox was trimmed up to "
              + slice.from());
      return;
    }
    if (slice.to() == requestedFrom) {
      closeAndRetry(
          "the outbox returned no changes after sequence "
              + requestedFrom
              + ", though it ends at "
              + outboxLast);
      return;
    }
    outboxLast = Math.max(outboxLast, slice.to());
    OutboxSlice.FilteredSlice filtered = slice.filterFor(scope.peer(), scope.residency());
    if (filtered.unknownTable().isPresent()) {
      park("the directory has no table " + filtered.unknownTable().getAsInt());
      return;
    }
    countHeldBack(filtered.heldBack());
    send(slice, filtered.changes());
  }

  private void countHeldBack(List<Long> sequences) {
    heldBack += sequences.stream().filter(sequence -> sequence > heldBackUpTo).count();
    heldBackUpTo = sequences.isEmpty() ? heldBackUpTo : Math.max(heldBackUpTo, last(sequences));
  }

  private static long last(List<Long> sequences) {
    return sequences.get(sequences.size() - 1);
  }

  /** Reads the outbox or sends a closed timestamp if credits and the stream's buffer allow it. */
  private void sendNext() {
    if (phase != Phase.STREAMING || !writable || window.isFull() || isPacing()) {
      return;
    }
    long sent = window.sent();
    if (sent < announced.sequence()) {
      if (pendingReadFrom == NOT_READING) {
        pendingReadFrom = sent;
        actions.add(new SenderAction.Read(sent, config.batchBytesMax()));
      }
    } else if (window.shouldSendTime(announced.closed())) {
      OutboxSlice nothing = new OutboxSlice(sent, sent, false, HlcTimestamp.MIN, List.of());
      send(nothing, List.of());
    }
  }

  /**
   * Sends a slice of the outbox as one batch.
   *
   * <p>The batch also carries the partition's last freeze. A partition that may have started from
   * older disks marks its freeze as <i>withheld</i>, because it may lack some of its own writes.
   * The batch keeps that mark if the slice or the announcement has it.
   *
   * @param changes those of the slice that the peer may hold
   */
  private void send(OutboxSlice slice, List<Change> changes) {
    // The announced times hold only once the peer has all announced changes. While more changes
    // wait, the batch carries only the times of its own slice.
    boolean hasBacklog = slice.to() < announced.sequence();
    HlcTimestamp closed = hasBacklog ? slice.closed() : slice.closed().max(announced.closed());
    if (window.isEmpty()) {
      startAnswerTimeout();
    }
    window.sent(slice.to(), closed, /* isFull= */ hasBacklog);
    nextBatchNanos = nowNanos + (hasBacklog ? 0 : window.pauseNanos());
    Freeze freeze = announced.freeze().later(slice.freeze());
    boolean isWithheld = announced.freeze().isWithheld() || slice.freeze().isWithheld();
    // The interval counts the changes that residency holds back. The 0 says that none go elsewhere:
    // the batch is for the peer's whole region.
    ChangeBatch batch =
        new ChangeBatch(
            source,
            new ChangeBatch.Interval(
                slice.from(),
                slice.to(),
                slice.to() - slice.from() - changes.size(),
                0,
                slice.isPartOfCopy()),
            slice.endsInsideEntry(),
            closed,
            hasBacklog ? slice.resolved() : slice.resolved().max(announced.resolved()),
            settled,
            changes,
            isWithheld ? freeze.withheld() : freeze);
    actions.add(new SenderAction.Send(session, batch));
  }

  private void onApplied(long sequence) {
    if (sequence > acknowledged) {
      acknowledged = sequence;
      actions.add(new SenderAction.PeerAcked(sequence));
    }
  }

  /** Whether the next batch waits to collect more changes, because many batches are in flight. */
  private boolean isPacing() {
    return phase == Phase.STREAMING && window.pauseNanos() > 0 && nowNanos - nextBatchNanos < 0;
  }

  private boolean isOpen() {
    return phase == Phase.OPENING || phase == Phase.STREAMING;
  }

  private void closeStream(String why) {
    if (isOpen()) {
      actions.add(new SenderAction.Close(session, why));
    }
  }

  private void startAnswerTimeout() {
    deadlineNanos = nowNanos + config.silenceMax().toNanos();
  }

  private void openAfter(Duration delay) {
    phase = Phase.WAITING;
    deadlineNanos = nowNanos + delay.toNanos();
    if (delay.isZero()) {
      open();
    }
  }
}
