package dev.isochrone.region.store;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.region.directory.CommandResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of a directory. It applies commands in order and regularly saves the
 * whole state as a checkpoint. After a restart the log is replayed from there. Only the log's
 * threads change the state; reading it is thread-safe.
 *
 * <p>Invariant: the checkpoint is never ahead of the log, and the log has every later command.
 */
public final class DirectoryStateMachine<C, S>
    implements ReplicatedStateMachine<DirectoryProposal<S>> {
  /** Commands between two checkpoints. Replaying this many takes milliseconds. */
  public static final int CHECKPOINT_EVERY = 64;

  private final DirectoryType<C, S> type;
  private final DirectoryCheckpointStore<S> store;
  private final CheckpointCodec<S> codec;

  private volatile DirectoryCheckpoint<S> current;
  private volatile LogPosition durable;
  private volatile Runnable onChange = () -> {};
  private int sinceCheckpoint;

  private DirectoryStateMachine(
      DirectoryType<C, S> type,
      DirectoryCheckpointStore<S> store,
      DirectoryCheckpoint<S> checkpoint) {
    this.type = type;
    this.store = store;
    this.codec = new CheckpointCodec<>(type);
    this.current = checkpoint;
    this.durable = checkpoint.position();
  }

  /**
   * Loads the directory from its checkpoint.
   *
   * @throws IOException if the checkpoint can't be read
   */
  public static <C, S> DirectoryStateMachine<C, S> open(
      DirectoryType<C, S> type, DirectoryCheckpointStore<S> store) throws IOException {
    return new DirectoryStateMachine<>(type, store, store.load());
  }

  /** The current state of this member. */
  public S state() {
    return current.state();
  }

  /** Runs the task on the log's thread after each command. It must not block. */
  void onChange(Runnable task) {
    onChange = task;
  }

  /** The current state and its log position. */
  public DirectoryCheckpoint<S> checkpoint() {
    return current;
  }

  /**
   * Creates a proposal for the command, which may be appended only in the valid terms.
   *
   * @throws IllegalArgumentException if the encoded command does not decode to the same value. In
   *     the log such an entry would stop every member at each start
   */
  DirectoryProposal<S> proposal(C command, LongPredicate validTerms) {
    Bytes bytes = type.commands().encode(command);
    try {
      if (!type.commands().decode(bytes).equals(command)) {
        throw new IllegalArgumentException("the command changes when it is encoded");
      }
    } catch (FormatException e) {
      throw new IllegalArgumentException("the command can't be decoded after encoding", e);
    }
    return new DirectoryProposal<>(bytes.toArray(), validTerms);
  }

  /** The state after the rest of this stopped member's log, committed or not. Changes nothing. */
  S stateAfter(OfflineLog log) throws IOException {
    DirectoryCheckpoint<S> applied = current;
    S state = applied.state();
    try (Stream<OfflineLog.Entry> entries = log.entries(applied.position().index() + 1)) {
      for (Iterator<OfflineLog.Entry> rest = entries.iterator(); rest.hasNext(); ) {
        state = type.apply().apply(state, decode(rest.next().bytes())).state();
      }
    }
    return state;
  }

  /** Commands are complete when they are proposed; there is nothing to assign here. */
  @Override
  public void onAppend(DirectoryProposal<S> proposal) {}

  @Override
  public void apply(
      LogPosition position, ByteBuffer entry, @Nullable DirectoryProposal<S> proposal) {
    DirectoryCheckpoint<S> before = current;
    if (!position.isAfter(before.position())) {
      throw new IllegalStateException(position + " applied after " + before.position());
    }
    CommandResult<S> result = type.apply().apply(before.state(), decode(entry));
    current = new DirectoryCheckpoint<>(position, result.state());
    if (++sinceCheckpoint >= CHECKPOINT_EVERY) {
      saveCheckpoint();
    }
    if (proposal != null) {
      proposal.onApplied(result);
    }
    onChange.run();
  }

  @Override
  public void onLeadershipChange(long term, boolean isLeader) {}

  @Override
  public LogPosition durableUpTo() {
    return durable;
  }

  /** Checkpoints are durable and verified by a checksum, so the log may be purged up to here. */
  @Override
  public LogPosition checkpointedUpTo() {
    return durable;
  }

  @Override
  public ExportedCheckpoint export() {
    DirectoryCheckpoint<S> checkpoint = current;
    return new ExportedCheckpoint(checkpoint.position(), codec.encode(checkpoint), Bytes.EMPTY);
  }

  @Override
  public void install(StateSource source) throws IOException {
    try (InputStream in = source.open()) {
      current = codec.decode(Bytes.wrap(in.readAllBytes()));
    } catch (FormatException e) {
      throw new IOException("the received directory state is damaged", e);
    }
    saveCheckpoint();
  }

  /** If the disk fails, the member must stop, because it could not keep what it acknowledges. */
  private void saveCheckpoint() {
    DirectoryCheckpoint<S> checkpoint = current;
    try {
      store.save(checkpoint);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    durable = checkpoint.position();
    sinceCheckpoint = 0;
  }

  /** Decodes an entry of the local log, which this or an older release has written. */
  private C decode(ByteBuffer entry) {
    byte[] bytes = new byte[entry.remaining()];
    entry.get(bytes);
    try {
      return type.commands().decode(Bytes.wrap(bytes));
    } catch (FormatException e) {
      throw new IllegalStateException("an entry of the local log can't be decoded", e);
    }
  }
}
