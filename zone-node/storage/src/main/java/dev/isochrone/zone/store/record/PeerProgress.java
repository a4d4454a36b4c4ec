package dev.isochrone.zone.store.record;

import dev.isochrone.model.bytes.Bytes;
import java.util.Collection;
import java.util.Optional;

/**
 * What the outbox keeps for a peer region, and how far the peer has acknowledged it.
 *
 * <p>A peer that is new, or has fallen too far behind, lacks changes that the outbox no longer has.
 * It gets a <b>copy of all rows</b>: the partition adds each of its rows to the outbox, between the
 * new changes.
 *
 * @param acknowledged the peer has applied all changes up to this sequence
 * @param paused an operator paused replication to the peer; the outbox keeps its changes
 * @param copy the last copy of all rows for the peer, as long as the peer may lack a part of it
 */
public record PeerProgress(State state, long acknowledged, boolean paused, Optional<Copy> copy) {
  /** Creates the progress of a peer that is not paused and gets no copy. */
  public PeerProgress(State state, long acknowledged) {
    this(state, acknowledged, /* paused= */ false, Optional.empty());
  }

  /** Returns a progress with a new acknowledgement, which never decreases. */
  public PeerProgress acknowledged(long sequence) {
    return new PeerProgress(state, Math.max(acknowledged, sequence), paused, copy);
  }

  /** Returns a progress that is paused or not. */
  public PeerProgress paused(boolean isPaused) {
    return new PeerProgress(state, acknowledged, isPaused, copy);
  }

  /** A region that joined the cluster later, and has no rows yet. */
  public static PeerProgress ofNewRegion() {
    return new PeerProgress(
        State.NEEDS_BOOTSTRAP, 0, /* paused= */ false, Optional.of(Copy.beginningAt(0)));
  }

  /** A region that was lost or removed, for which the outbox keeps nothing. */
  public static PeerProgress ofRemovedRegion() {
    return new PeerProgress(State.REMOVED, 0);
  }

  /** Whether one of these peers is still in the cluster. */
  public static boolean isAnyLeft(Collection<PeerProgress> peers) {
    for (PeerProgress peer : peers) {
      if (peer.state != State.REMOVED) {
        return true;
      }
    }
    return false;
  }

  /** Whether the outbox keeps changes for one of these peers. */
  public static boolean isAnyActive(Collection<PeerProgress> peers) {
    for (PeerProgress peer : peers) {
      if (peer.state == State.ACTIVE) {
        return true;
      }
    }
    return false;
  }

  /** The outbox keeps nothing for the peer from now on. */
  public PeerProgress needingCopy() {
    return new PeerProgress(State.NEEDS_BOOTSTRAP, 0, paused, copy);
  }

  /** The peer has everything up to this sequence, and the outbox has what follows. */
  public PeerProgress resumedAt(long sequence) {
    return new PeerProgress(State.ACTIVE, sequence, paused, copy);
  }

  /** Whether the peer may lack rows whatever it acknowledges, because a copy is incomplete. */
  public boolean lacksRows() {
    return copy.isPresent();
  }

  /** Whether the peer has all rows up to what it has acknowledged, and the outbox has the rest. */
  public boolean hasAllRows() {
    return state == State.ACTIVE && !lacksRows();
  }

  /** The outbox keeps everything after its last sequence, and the peer gets a copy of all rows. */
  public PeerProgress copying(long outboxLast) {
    return new PeerProgress(
        State.ACTIVE, outboxLast, paused, Optional.of(Copy.beginningAt(outboxLast)));
  }

  /** Returns a progress whose copy has come this far. */
  public PeerProgress with(Copy next) {
    return new PeerProgress(state, acknowledged, paused, Optional.of(next));
  }

  /**
   * Forgets the copy of all rows once the outbox has trimmed all of it. The copy stays if the peer
   * has acknowledged nothing since it began. {@code copying} sets {@code acknowledged} to the
   * copy's begin without hearing from the peer, so such a peer may not even have begun to receive
   * it.
   */
  public PeerProgress trimmed(long outboxTrimmed) {
    return copy.isPresent()
            && copy.get().end() <= outboxTrimmed
            && acknowledged > copy.get().begin()
        ? new PeerProgress(state, acknowledged, paused, Optional.empty())
        : this;
  }

  /** The begin of the copy; -1 if there is none. */
  public long copyBegin() {
    return copy.map(Copy::begin).orElse(-1L);
  }

  /** Whether rows still have to be added to the outbox for this peer. */
  public boolean isCopying() {
    return state == State.ACTIVE && copy.isPresent() && !copy.get().isComplete();
  }

  /**
   * A copy of all rows that the outbox sends to a peer, between the changes.
   *
   * @param begin the last sequence of the outbox when the copy began
   * @param end the peer has all rows once it has applied the outbox up to this sequence; {@link
   *     #OPEN} until the last row is in the outbox
   * @param copied the stored key up to which rows are in the outbox; empty at first
   * @param rows the number of rows up to that key, with deleted ones
   */
  public record Copy(long begin, long end, Bytes copied, long rows) {
    public static final long OPEN = Long.MAX_VALUE;

    static Copy beginningAt(long outboxLast) {
      return new Copy(outboxLast, OPEN, Bytes.EMPTY, 0);
    }

    public Copy {
      if (begin < 0 || end < begin || rows < 0) {
        throw new IllegalArgumentException("a copy from " + begin + " to " + end);
      }
    }

    boolean isComplete() {
      return end != OPEN;
    }

    /** Returns a copy that has come to this key with some more rows. */
    public Copy continued(Bytes key, long moreRows) {
      return new Copy(begin, end, key, rows + moreRows);
    }

    /** Returns a copy that has all rows in the outbox, which ends there. */
    public Copy ended(long outboxLast) {
      return new Copy(begin, outboxLast, copied, rows);
    }
  }

  /** What the outbox keeps for a peer. The numbers are stored on disk. */
  public enum State {
    /** All changes that the peer has not acknowledged. */
    ACTIVE(1),
    /** Nothing: the peer lacks changes that were trimmed and needs a copy of all rows. */
    NEEDS_BOOTSTRAP(2),
    /** Nothing: the region was removed. */
    REMOVED(3);

    private final int number;

    State(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }
}
