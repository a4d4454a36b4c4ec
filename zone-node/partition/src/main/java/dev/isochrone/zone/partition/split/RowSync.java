package dev.isochrone.zone.partition.split;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.FlushedKeys;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the rows of some slots from one partition, the <b>giver</b>, to another, the <b>taker</b>,
 * while the giver still serves them. It runs on the taker's leader, reads this node's replica of
 * the giver, and makes the SYNC steps that the leader proposes to the taker's log. Used by one
 * thread; blocks on the disk.
 *
 * <p>Once the copy has caught up, the <b>hand-over</b> begins: the giver logs GIVE, and stops
 * serving the slots. They pause until the taker has the remaining rows, so few rows should remain.
 *
 * <p>A <b>walk</b> compares the flushed files of both stores in key order, and logs what differs.
 * Meanwhile, the giver's store reports the keys that it flushes. A <b>round</b> copies those of
 * them again that the walk has passed.
 *
 * <pre>
 *   stage      steps                                   ends
 *   start      empty ones                              the taker has flushed all earlier steps
 *   walk       flushed keys first, then what differs   at the end of both stores
 *   catch up   flushed keys, in rounds                 the giver has flushed GIVE, and no key is left
 * </pre>
 *
 * <p>Each step has a unique <b>token</b>, and names the token of the step before it. The taker's
 * metadata keeps the token of its last applied step as {@code adopted}. If that token is
 * unexpected, another leader's steps came in between, and the copy begins again.
 *
 * <p>Invariant: before the position of the walk, the taker has each entry as the giver's engine has
 * it, unless its key waits for a round or was <b>missed</b>. Keys are missed if the giver flushes
 * too many to remember, or installs a whole state. A walk that has missed keys is followed by
 * another one.
 */
public final class RowSync implements AutoCloseable {
  /** Once a round takes at most so many steps, the pause of the hand-over will be short. */
  private static final int SHORT_ROUND_STEPS_MAX = 2;

  // After so many rounds, or walks with missed keys, the writes are faster than the copy. The copy
  // then counts as caught up, because only the pause of the hand-over lets it end.
  private static final int ROUNDS_MAX = 20;
  private static final int MISSES_MAX = 3;

  private final Replica giver;
  private final Replica taker;
  private final int giverId;
  private final List<SlotRange> slots;
  private final Supplier<Bytes> tokens;
  private @Nullable Attempt attempt;

  /** The number of walks that have ended with missed keys. */
  private int misses;

  /** The state of one walk, and of the rounds that belong to it. */
  private final class Attempt {
    final FlushedKeys flushed = new FlushedKeys(key -> StoreDifference.covers(slots, key));

    /** The flushed keys that the present round has yet to copy. */
    final Queue<FlushedKeys.Key> round = new ArrayDeque<>();

    /** The position of the taker's log when this attempt began. Later steps are its own. */
    final LogPosition start;

    /** The token that the taker has after {@link #last}. */
    Bytes token;

    Optional<SplitStep.Sync> last = Optional.empty();

    /** The position up to which the walk has compared the stores. */
    Bytes walked = Bytes.EMPTY;

    /** The position of the giver's log when the walk ended. */
    LogPosition walkEnd = LogPosition.START;

    int rounds;
    int stepsInRound;
    boolean isCaughtUp;
    boolean hasMissedKeys;

    Attempt(PartitionMetadata ofTaker) {
      this.start = ofTaker.applied();
      this.token = ofTaker.parts().split().adopted();
      giver.store().watch(Optional.of(flushed));
    }

    boolean isWalked() {
      return walked.equals(StoreDifference.END);
    }
  }

  /**
   * Reads nothing yet.
   *
   * @param tokens never returns a token that any step had before
   */
  public RowSync(
      Replica giver, int giverId, Replica taker, List<SlotRange> slots, Supplier<Bytes> tokens) {
    this.giver = giver;
    this.giverId = giverId;
    this.taker = taker;
    this.slots = List.copyOf(slots);
    this.tokens = tokens;
  }

  /** Whether this copies between these two replicas. A replica that opens again is another one. */
  public boolean connects(Replica from, Replica to) {
    return giver.equals(from) && taker.equals(to);
  }

  /** Whether the first walk is under way, and the giver still serves the rows. */
  public boolean isWalkingFirst() {
    return misses == 0
        && attempt != null
        && !attempt.isWalked()
        && giver.metadata().parts().split().transfer().isEmpty();
  }

  /** Whether it is time to hand the slots over. */
  public boolean isCaughtUp() {
    return misses >= MISSES_MAX || (attempt != null && attempt.isCaughtUp);
  }

  /**
   * Returns the step to propose: the last one again, until the taker has it. Empty if none is due.
   *
   * @param isHandOverPossible whether the slots could be handed over now. Only then is the giver
   *     asked to flush after the walk, which keeps the pause short
   */
  public Optional<SplitStep.Sync> next(boolean isHandOverPossible) {
    PartitionMetadata metadata = taker.metadata();
    Bytes token = metadata.parts().split().adopted();
    Attempt current = attempt;
    // A step names the token before it. If the taker still has that token, it has not applied the
    // last step. If it has the token after that step, the attempt goes on. Any other token is from
    // another leader's step.
    if (current != null && current.last.filter(step -> step.after().equals(token)).isPresent()) {
      return current.last;
    } else if (current == null || !current.token.equals(token)) {
      current = new Attempt(metadata);
    }
    if (isHandOverPossible && current.isWalked()) {
      giver.store().requestFlush();
    }
    // An exception in the next lines may lose flushed keys that were taken but not copied yet. So
    // the attempt is put back only afterwards, and a failure makes the next call begin a new walk.
    attempt = null;
    Optional<SplitStep.Sync> next = isStarted(current) ? copy(current) : start(current);
    // A walk that has missed keys ends its attempt, and the next call begins another one.
    if (current.hasMissedKeys && current.isWalked()) {
      misses++; // The next walk has to write only what has changed.
    } else {
      attempt = current;
    }
    return next;
  }

  /**
   * Whether the walk may read the taker's files: this attempt has made a step, and the taker has
   * flushed everything that it had applied when the attempt began.
   */
  private boolean isStarted(Attempt current) {
    return current.last.isPresent() && !current.start.isAfter(taker.store().durable());
  }

  /**
   * Makes the taker flush, because the walk reads only flushed files. It returns empty steps for
   * that, since a flush begins only at the end of a log entry.
   */
  private Optional<SplitStep.Sync> start(Attempt current) {
    taker.store().requestFlush();
    return current.last.isPresent() && taker.store().isFlushPending()
        ? Optional.empty()
        : step(current, List.of());
  }

  /**
   * Returns the next step of the present round, or else of the walk. Once both are done and the
   * giver has flushed GIVE, it returns the last SYNC, which is empty.
   */
  private Optional<SplitStep.Sync> copy(Attempt current) {
    // Read this before the flushed keys are taken, so that they include all keys up to this
    // position.
    LogPosition durable = giver.store().durable();
    if (current.round.isEmpty()) {
      beginRound(current, current.isWalked() && !current.walkEnd.isAfter(durable));
    }
    try (KvSnapshot source = giver.store().flushed()) {
      if (PartitionMetadataCodec.isInstalling(source)) {
        return Optional.empty();
      }
      StoreDifference difference = new StoreDifference(source, slots);
      if (!current.round.isEmpty()) {
        current.stepsInRound++;
        return step(current, difference.read(current.round));
      } else if (!current.isWalked()) {
        return step(current, walk(current, difference));
      }
    }
    return hasGiven(durable) && !current.hasMissedKeys
        ? step(current, SlotEntries.afterSync(), List.of())
        : Optional.empty();
  }

  /**
   * Takes the keys that the giver has flushed, and queues those that the walk has passed. The walk
   * finds the others by itself. If {@code take} returns no list, keys were missed.
   *
   * <p>The copy has caught up if the round that has just ended counts and was short, or if too many
   * rounds have counted.
   *
   * @param isRecent whether the giver has flushed all that it had at the end of the walk. Only such
   *     rounds count toward catching up
   */
  private void beginRound(Attempt current, boolean isRecent) {
    Optional<List<FlushedKeys.Key>> keys = current.flushed.take();
    current.hasMissedKeys = keys.isEmpty();
    current.isCaughtUp |=
        current.rounds > 0
            && (current.stepsInRound <= SHORT_ROUND_STEPS_MAX || current.rounds >= ROUNDS_MAX);
    current.rounds += isRecent ? 1 : 0;
    current.stepsInRound = 0;
    keys.stream()
        .flatMap(List::stream)
        .filter(
            key -> StoreDifference.position(key.family(), key.key()).compareTo(current.walked) < 0)
        .forEach(current.round::add);
  }

  private List<KvChange> walk(Attempt current, StoreDifference difference) {
    try (KvSnapshot target = taker.store().flushed()) {
      StoreDifference.Part part = difference.compare(target, current.walked);
      current.walked = part.upTo();
      current.walkEnd = giver.metadata().applied();
      return part.changes();
    }
  }

  /** Whether the giver has given these slots away, and has flushed their last writes. */
  private boolean hasGiven(LogPosition durable) {
    return giver
        .metadata()
        .parts()
        .split()
        .transfer()
        .filter(given -> slots.stream().allMatch(given.taker()::covers))
        .filter(given -> !given.giver().applied().isAfter(durable))
        .isPresent();
  }

  private Optional<SplitStep.Sync> step(Attempt current, List<KvChange> changes) {
    return step(current, tokens.get(), changes);
  }

  private Optional<SplitStep.Sync> step(Attempt current, Bytes upTo, List<KvChange> changes) {
    current.last = Optional.of(new SplitStep.Sync(giverId, current.token, upTo, changes));
    current.token = upTo;
    return current.last;
  }

  @Override
  public void close() {
    giver.store().watch(Optional.empty());
  }
}
