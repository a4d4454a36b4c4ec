package dev.isochrone.zone.store.transfer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Keeps a Raft log from being purged while other replicas fetch the <b>states</b> of its
 * partitions. A state is the whole content of a partition's store at one log position, and an
 * <b>export</b> is a state that is open for such a fetch. After installing a state, the other
 * replica needs the log entries that follow, so {@code limitPurge} keeps them.
 *
 * <p>Another replica fetches the states of all partitions, one after another, before it installs
 * them. That is a <b>round</b>. A round keeps its entries until the last state was read, then for
 * as long again plus a minute, because writing states takes no longer than sending them.
 *
 * <p>A state is fetched in one of two ways. With {@code open}, the caller reads it as one stream,
 * and closes it. With {@linkplain #send send}, it travels in <b>pieces</b>, and the receiver names
 * the pieces that it holds already. Such a state stays open, and counts as being read, until no
 * piece of the log's states was read for two minutes. So an interrupted fetch continues with the
 * same states, although the partitions have changed. Thread-safe.
 */
public final class ActiveExports {
  private static final long GRACE_NANOS = Duration.ofMinutes(1).toNanos();

  private static final long KEPT_NANOS = Duration.ofMinutes(2).toNanos();

  private final Ticker ticker;

  /** When {@code send} last opened a state or read a new piece, of any partition. */
  private volatile long progressNanos;

  /** By partition, the last state that was sent. */
  @GuardedBy("this") private final IdentityHashMap<Object, Kept> kept = new IdentityHashMap<>();

  @GuardedBy("this") private final List<Round> rounds = new ArrayList<>();

  /** Exports for one other replica; at most one of each partition. */
  private static final class Round {
    private final long beginNanos;
    private final Set<Object> partitions = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The lowest log position of the round's states. */
    private LogPosition lowest;

    /** How many of the round's states are still open. */
    private int reading;

    private long endNanos;

    Round(long beginNanos, LogPosition lowest) {
      this.beginNanos = beginNanos;
      this.lowest = lowest;
    }

    /**
     * Whether the round no longer needs its entries: no state is open, and the time since the last
     * one was closed exceeds the round's duration plus the grace period.
     */
    boolean isExpired(long now) {
      return reading == 0 && now - endNanos > endNanos - beginNanos + GRACE_NANOS;
    }
  }

  /**
   * A state that can be sent again. It is closed once it is released and no send is under way.
   * Closing its {@code registration}, which {@code open} has returned, also ends its reading in the
   * round.
   */
  private static final class Kept {
    private final StateExport state;
    private final StateSource registration;
    private boolean isSending = true;
    private boolean isReleased;

    Kept(StateExport state, StateSource registration) {
      this.state = state;
      this.registration = registration;
    }

    void closeIfUnused() {
      try {
        if (isReleased && !isSending) {
          registration.close();
        }
      } catch (IOException e) {
        throw new AssertionError("closing a StateExport throws nothing", e);
      }
    }
  }

  public ActiveExports(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Registers a state that another replica begins to read, and returns it wrapped.
   *
   * @param partition compared by identity
   */
  public synchronized StateSource open(Object partition, StateSource state) {
    long now = ticker.nanos();
    rounds.removeIf(round -> round.isExpired(now));
    Round round = rounds.isEmpty() ? null : rounds.get(rounds.size() - 1);
    // Requests don't say which replica they are for. But a round reads each partition once, so a
    // second export of a partition begins a new round.
    if (round == null || round.partitions.contains(partition)) {
      round = new Round(now, state.position());
      rounds.add(round);
    }
    round.partitions.add(partition);
    round.lowest = Collections.min(List.of(round.lowest, state.position()));
    round.reading++;
    return new Export(state, round);
  }

  /**
   * Sends the state of a partition: the last one again if the receiver holds pieces, else a new
   * one.
   *
   * @param partition compared by identity
   */
  public void send(
      Object partition, Supplier<StateExport> export, Set<Bytes> held, StateReceiver receiver)
      throws IOException {
    Optional<Kept> last = held.isEmpty() ? Optional.empty() : resume(partition);
    Kept sent = last.orElseGet(() -> keep(partition, export.get()));
    try {
      sent.state.send(held, receiver, () -> progressNanos = ticker.nanos());
    } finally {
      synchronized (this) {
        sent.isSending = false;
        sent.closeIfUnused();
      }
    }
  }

  /**
   * Takes the kept state of a partition for another send; empty if there is none, or it is being
   * sent.
   */
  private synchronized Optional<Kept> resume(Object partition) {
    Optional<Kept> last = Optional.ofNullable(kept.get(partition)).filter(it -> !it.isSending);
    last.ifPresent(it -> it.isSending = true);
    return last;
  }

  /** Keeps a new state, which begins as being sent, in place of the partition's previous one. */
  private synchronized Kept keep(Object partition, StateExport state) {
    release(partition);
    Kept next = new Kept(state, open(partition, state));
    kept.put(partition, next);
    progressNanos = ticker.nanos();
    return next;
  }

  /** Closes the state that is kept of a partition, as soon as it is not being sent. */
  public synchronized void release(Object partition) {
    Kept last = kept.remove(partition);
    if (last != null) {
      last.isReleased = true;
      last.closeIfUnused();
    }
  }

  /** Releases the kept states if their fetch has ended or gets no further. Call it regularly. */
  public synchronized void releaseIdle() {
    if (ticker.nanos() - progressNanos > KEPT_NANOS) {
      List.copyOf(kept.keySet()).forEach(this::release);
    }
  }

  private synchronized void end(Round round) {
    round.reading--;
    round.endNanos = ticker.nanos();
  }

  /** Limits a purge position so that active exports keep the entries they need. */
  public synchronized LogPosition limitPurge(LogPosition upTo) {
    long now = ticker.nanos();
    rounds.removeIf(round -> round.isExpired(now));
    LogPosition lowest = upTo;
    for (Round round : rounds) {
      lowest = lowest.isAfter(round.lowest) ? round.lowest : lowest;
    }
    return lowest;
  }

  private final class Export implements StateSource {
    private final StateSource state;
    private final Round round;
    private boolean isClosed;

    Export(StateSource state, Round round) {
      this.state = state;
      this.round = round;
    }

    @Override
    public LogPosition position() {
      return state.position();
    }

    @Override
    public InputStream open() throws IOException {
      return state.open();
    }

    @Override
    public void close() throws IOException {
      if (!isClosed) {
        isClosed = true;
        end(round);
      }
      state.close();
    }
  }
}
