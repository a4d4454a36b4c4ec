package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.ChangeBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The receiving end of one replication stream, as a pure state machine. The sender opens the stream
 * with a <b>hello</b>, and the receiver answers with its cursor and its <b>credits</b>: the number
 * of batches that may be unapplied at once. Each batch covers an interval of the sender's outbox
 * sequences. A batch that begins beyond what was received leaves a <b>gap</b>, and the receiver
 * asks the sender to <b>resume</b> from an earlier sequence.
 *
 * <pre>
 *   EXPECTING   valid hello                         -> RECEIVING
 *   EXPECTING   anything else                       -> ENDED, refused
 *   RECEIVING   invalid batch, refused proposal     -> ENDED, refused
 *   any         the stream ended                    -> ENDED
 * </pre>
 *
 * <p>When the stream ends, proposed batches that have not reached a log yet are dropped. The sender
 * opens a new stream, and leftovers of the old one would only compete with it.
 *
 * <p>The receiver proposes batches in the order of arrival, several at a time, and acknowledges
 * what has been applied. It does not itself guarantee that every change is applied exactly once:
 * apply does, by comparing each batch with the cursor in the log. Gap detection here only saves
 * time.
 *
 * <p>Not thread-safe; callers must serialize access.
 */
public final class LinkReceiver {
  private enum Phase {
    EXPECTING,
    RECEIVING,
    ENDED
  }

  /** Retry delay of a sender that exceeds its credits: about the time of a few log appends. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final LinkTarget target;
  private final List<ReceiverAction> actions = new ArrayList<>();
  private Phase phase = Phase.EXPECTING;

  // Set by the hello.
  private Optional<Hello> hello = Optional.empty();
  private long received; // last proposed sequence

  /**
   * The greatest frontier that this stream has acknowledged. {@code applied} is the same for the
   * cursor. So an acknowledgement never goes back.
   */
  private HlcTimestamp frontier = HlcTimestamp.MIN;

  private long applied;

  private final SortedMap<Long, Long> inProposal =
      new TreeMap<>(); // proposal number -> last sequence
  private long proposals;
  private long rewoundAt; // gaps found by proposals before this number are already reported
  private boolean awaitingResumed; // a gap was reported, and the sender has not gone back yet

  public LinkReceiver(LinkTarget target) {
    this.target = target;
  }

  /** Handles an event and returns the resulting actions. */
  public List<ReceiverAction> on(ReceiverEvent event) {
    actions.clear();
    if (phase != Phase.ENDED) {
      handle(event);
    }
    return List.copyOf(actions);
  }

  /** Whether the stream has ended. All further events are ignored. */
  public boolean isEnded() {
    return phase == Phase.ENDED;
  }

  private void handle(ReceiverEvent event) {
    switch (event) {
      case ReceiverEvent.HelloReceived received -> onHello(received.hello(), received.progress());
      case ReceiverEvent.BatchReceived batch -> received(batch.batch());
      case ReceiverEvent.InvalidMessage invalidMessage -> refuse(invalidMessage.refusal());
      case ReceiverEvent.Applied result -> applied(result);
      case ReceiverEvent.Ended _ -> end();
      default -> throw new AssertionError(event);
    }
  }

  private void onHello(Hello newHello, Outcome<Inbox.Applied> progress) {
    Optional<Refusal> refusal =
        phase == Phase.EXPECTING
            ? checkHello(newHello)
            : refusal(RefusalCode.INVALID_REQUEST, "the stream already has a hello");
    if (refusal.isPresent()) {
      refuse(refusal.get());
    } else if (progress instanceof Outcome.Refused<Inbox.Applied> refused) {
      refuse(refused.refusal());
    } else if (progress instanceof Outcome.Done<Inbox.Applied> at) {
      hello = Optional.of(newHello);
      phase = Phase.RECEIVING;
      received = at.value().cursor();
      applied = received;
      int level = target.levels().highestCommon(newHello.from().levels()).orElseThrow();
      actions.add(
          new ReceiverAction.Welcome(newHello.session(), at.value(), target.creditsMax(), level));
    }
  }

  private Optional<Refusal> checkHello(Hello newHello) {
    if (!newHello.from().cluster().equals(target.cluster())) {
      return refusal(
          RefusalCode.WRONG_CLUSTER,
          "this cluster is " + target.cluster() + ", not " + newHello.from().cluster());
    }
    if (!newHello.to().equals(target.self())) {
      return refusal(
          RefusalCode.WRONG_CLUSTER, "this region is " + target.self() + ", not " + newHello.to());
    }
    if (newHello.from().source().origin().origin().equals(target.self().origin())) {
      return refusal(
          RefusalCode.WRONG_CLUSTER, "region " + target.self() + " can't replicate to itself");
    }
    OptionalInt level = target.levels().highestCommon(newHello.from().levels());
    return level.isPresent()
        ? Optional.empty()
        : refusal(
            RefusalCode.NOT_SUPPORTED,
            "no common feature level: this region supports "
                + target.levels()
                + ", the sender "
                + newHello.from().levels());
  }

  private void received(ChangeBatch batch) {
    if (phase == Phase.EXPECTING) {
      refuse(
          Refusal.of(
              RefusalCode.INVALID_REQUEST, "the stream must start with a hello, not with a batch"));
    } else if (!batch.source().origin().equals(hello.orElseThrow().from().source().origin())) {
      refuse(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the batch is from "
                  + batch.source().origin()
                  + ", the stream from "
                  + hello.orElseThrow().from().source().origin()));
    } else if (batch.interval().from() > received) {
      // A batch has the sequences after `from`, up to and including `to`. So it follows without a
      // gap if `from` is at most `received`. This batch leaves a gap, and is dropped.
      requestResume(received);
    } else if (inProposal.size() >= target.creditsMax()) {
      refuse(
          Refusal.later(
              RefusalCode.OVERLOADED,
              "the sender exceeds its " + target.creditsMax() + " credits",
              RETRY_DELAY));
    } else {
      awaitingResumed = false;
      received = Math.max(received, batch.interval().to());
      inProposal.put(proposals, batch.interval().to());
      actions.add(new ReceiverAction.Propose(proposals, batch));
      proposals++;
    }
  }

  /**
   * Acknowledges an applied batch, and goes back if apply has found a gap before it. The cursor is
   * then below the batch's end, although {@code received} has passed it.
   *
   * <p>All batches that were proposed behind that batch meet the same gap. So only the first result
   * asks the sender to resume, and {@code rewoundAt} silences those of the other proposals so far.
   * That request goes out even if an earlier one is open, because the earlier one has named a later
   * sequence.
   */
  private void applied(ReceiverEvent.Applied result) {
    Long end = inProposal.remove(result.proposal());
    if (end == null) {
      throw new IllegalStateException("result of unknown proposal " + result.proposal());
    }
    if (result.outcome() instanceof Outcome.Refused<Inbox.Applied> refused) {
      refuse(refused.refusal());
    } else if (result.outcome() instanceof Outcome.Done<Inbox.Applied> at) {
      acknowledge(at.value());
      // If the cursor has not reached the batch's end, apply has found a gap.
      if (at.value().cursor() < end && result.proposal() >= rewoundAt) {
        rewoundAt = proposals; // Later proposals found the same gap.
        received = at.value().cursor();
        awaitingResumed = false; // An earlier resume named a later sequence.
        requestResume(received);
      }
    }
  }

  private void acknowledge(Inbox.Applied at) {
    applied = Math.max(applied, at.cursor());
    frontier = frontier.max(at.frontier());
    actions.add(
        new ReceiverAction.Ack(hello.orElseThrow().session(), applied, frontier, at.resolved()));
  }

  private void requestResume(long resumeAfter) {
    if (!awaitingResumed) {
      awaitingResumed = true;
      actions.add(new ReceiverAction.Resume(hello.orElseThrow().session(), resumeAfter));
    }
  }

  private void refuse(Refusal refusal) {
    actions.add(new ReceiverAction.Refuse(refusal));
    end();
  }

  private void end() {
    phase = Phase.ENDED;
    if (!inProposal.isEmpty()) {
      actions.add(new ReceiverAction.DropPending());
    }
  }

  private static Optional<Refusal> refusal(RefusalCode code, String message) {
    return Optional.of(Refusal.of(code, message));
  }
}
