package dev.isochrone.consensus;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that a Raft group drives. A group is the set of members that replicate one log.
 *
 * <p>Several state machines, such as the partitions on the same nodes, can use one <i>shared
 * log</i>. Each entry of such a log has a <i>section</i> for each state machine that takes part in
 * it. The group then drives one composite state machine, which hands the sections to the others and
 * knows each by a number, such as that of its partition.
 *
 * <p>A state machine can leave a shared log, and continue in another log. It then gets the calls
 * {@code onLeft(true)}, {@link #onLogEnd} and {@code onLeft(false)}, in this order.
 *
 * <p>Calls of {@link #apply}, {@link #install} and {@link #onLeadershipChange} never overlap. Calls
 * of {@link #onAppend} are made one at a time, in log order, and may run concurrently with them.
 * {@link #durableUpTo} and {@link #checkpointedUpTo} must be thread-safe.
 */
public interface ReplicatedStateMachine<P extends Proposal> {
  /**
   * Called on the leader in log order, before the entry is written. This is the last chance to
   * change the entry's bytes. It must not block. It must not throw, because that makes the leader
   * step down. After this call, the outcome of the proposal is unknown until it is applied.
   */
  void onAppend(P proposal);

  /**
   * Applies an entry. Called on every member in log order, once per entry; after a restart, entries
   * at or below {@link #durableUpTo()} are skipped. The result must depend only on the state, the
   * position and the bytes. An exception permanently stops this member, because it must not skip an
   * entry.
   *
   * @param entry read-only; must not be used after the call
   * @param proposal the proposal object on the member that proposed the entry; otherwise null
   * @throws ApplyAbandonedException the server stops; thrown before the entry has any effect
   */
  void apply(LogPosition position, ByteBuffer entry, @Nullable P proposal);

  /**
   * Called instead of {@link #apply} if the state already contains the entry's effects, or if the
   * state machine has no state yet. The entry is on this member's disk all the same, so a partition
   * notes here that the entry's encryption key is still in use. In a shared log, the entry may
   * belong to another state machine, for example to one that has left the log.
   */
  default void onSkipped(ByteBuffer entry) {}

  /**
   * Called before the first entry of a shared log, to give this state machine access to new ones.
   *
   * @param unborn finds, by its number, a state machine of the same log that waits for its first
   *     state, such as the child of a split. The parent creates that state while it applies the
   *     split, durably and at the entry's position
   */
  default void onShared(IntFunction<Optional<ReplicatedStateMachine<?>>> unborn) {}

  /**
   * Called for each entry if several state machines share the log, after {@link #apply} if the
   * entry has a section for this one.
   *
   * @param bytesOfOthers the size of the sections for other state machines. The log can be purged
   *     only up to the oldest checkpoint, so an idle state machine must also follow its growth
   */
  default void onSharedEntry(LogPosition position, int bytesOfOthers) {}

  /**
   * Called instead of {@link #apply} for the last entry of a shared log that concerns this state
   * machine, which continues in another log from here. Must begin to make everything up to this
   * position durable, but need not wait for that.
   */
  default void onLogEnd(LogPosition position) {
    throw new UnsupportedOperationException("can't leave a shared log");
  }

  /**
   * Called with true when this state machine has left its log, and with false when it continues in
   * another log. In between, its state must not be sent to another member, because that member
   * would not learn from the state that the state machine has left.
   */
  default void onLeft(boolean hasLeft) {}

  /**
   * Called when this member gains or loses the leadership. {@code isLeader} is true only after the
   * term's first entry, and thus every entry of earlier terms, is applied here. Only then may this
   * member propose entries and answer requests.
   *
   * @param term the term in question; never decreases
   */
  void onLeadershipChange(long term, boolean isLeader);

  /**
   * The position up to which all effects are durable, so that they survive a crash of the process.
   * When this member starts, the log is replayed from here. No later effect may be durable, except
   * in the composite of a shared log, which returns the lowest position of its state machines.
   */
  LogPosition durableUpTo();

  /**
   * The highest position of an entry with durable effects. It differs from {@link #durableUpTo}
   * only in the composite of a shared log, which returns the highest position of its state
   * machines.
   */
  default LogPosition highestDurable() {
    return durableUpTo();
  }

  /**
   * The position up to which the state has a second, verified copy that survives the loss of the
   * data covered by {@link #durableUpTo}, for example in a power failure. The log may be purged
   * only up to here. Never decreases, except after an install. {@link LogPosition#START} if there
   * is no copy yet. Does not block.
   */
  LogPosition checkpointedUpTo();

  /**
   * Exports the complete state at a position not above the last applied one, for {@link #install}
   * on another member. The caller closes the source.
   */
  StateSource export() throws IOException;

  /**
   * Replaces the complete state by that of the source. When it returns, {@link #durableUpTo} and
   * {@link #checkpointedUpTo} are the source's position, or a later one in a shared log. If it
   * throws, this member has no usable state and stops; it never acknowledges the position.
   */
  void install(StateSource source) throws IOException;
}
