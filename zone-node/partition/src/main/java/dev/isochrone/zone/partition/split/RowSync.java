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
 * Makes the SYNC steps by which a taker's leader copies rows from its node's replica of the giver,
 * while these are served. Used by one thread; blocks on the disk.
 *
 * <pre>
 *   stage      steps                                   ends
 *   start      empty ones                              the taker has flushed all earlier steps
 *   walk       flushed keys first, then what differs   at the end of both stores
 *   catch up   flushed keys, in rounds                 the giver has flushed GIVE, and no key is left
 * </pre>
 *
 * <p>Invariant: before the position of the walk, the taker has each entry as the giver's engine has
 * it, unless its key waits for a round or was missed. A walk that has missed keys is followed by
 * another one.
 */
public final class RowSync implements AutoCloseable {
  /** A round with so few steps is a short pause. */
  private static final int SHORT_ROUND_STEPS_MAX = 2;

  // With more rounds or walks, the writes outrun the copy, which only a pause can end.
  private static final int ROUNDS_MAX = 20;
  private static final int MISSES_MAX = 3;

  private final Replica giver;
  private final Replica taker;
  private final int giverId;
  private final List<SlotRange> slots;
  private final Supplier<Bytes> tokens;
  private @Nullable Attempt attempt;
  private int misses;

  /** What is known since the walk began. */
  private final class Attempt {
    final FlushedKeys flushed = new FlushedKeys(key -> StoreDifference.covers(slots, key));
    final Queue<FlushedKeys.Key> round = new ArrayDeque<>();

    /** The taker's log had reached this position. Later steps are this attempt's own. */
    final LogPosition start;

    /** The token that the taker has after {@link #last}. */
    Bytes token;

    Optional<SplitStep.Sync> last = Optional.empty();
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

  /** Whether it is in its first walk, and the giver still serves the rows. */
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
   * The step to propose: the last one again, until the taker has it. Empty if none is due.
   *
   * @param isHandOverPossible false spares the giver the flushes that keep the pause short
   */
  public Optional<SplitStep.Sync> next(boolean isHandOverPossible) {
    PartitionMetadata metadata = taker.metadata();
    Bytes token = metadata.parts().split().adopted();
    Attempt current = attempt;
    if (current != null && current.last.filter(step -> step.after().equals(token)).isPresent()) {
      return current.last;
    } else if (current == null || !current.token.equals(token)) {
      current = new Attempt(metadata);
    }
    if (isHandOverPossible && current.isWalked()) {
      giver.store().requestFlush();
    }
    attempt = null; // An exception may lose keys.
    Optional<SplitStep.Sync> next = isStarted(current) ? copy(current) : start(current);
    if (current.hasMissedKeys && current.isWalked()) {
      misses++; // The next walk has to write only what has changed.
    } else {
      attempt = current;
    }
    return next;
  }

  private boolean isStarted(Attempt current) {
    return current.last.isPresent() && !current.start.isAfter(taker.store().durable());
  }

  /** A flush begins only at the end of an entry. */
  private Optional<SplitStep.Sync> start(Attempt current) {
    taker.store().requestFlush();
    return current.last.isPresent() && taker.store().isFlushPending()
        ? Optional.empty()
        : step(current, List.of());
  }

  private Optional<SplitStep.Sync> copy(Attempt current) {
    // Before the keys are taken, so that they include those of this flush.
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
   * Takes the flushed keys.
   *
   * @param isRecent whether they reach up to the end of the walk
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
