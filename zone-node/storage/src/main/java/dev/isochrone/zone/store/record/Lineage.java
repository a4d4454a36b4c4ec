package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import java.util.List;
import java.util.Optional;

/**
 * A partition's record of whether it has lost changes that it had already sent to other regions,
 * and of how it numbers its outbox after such a loss.
 *
 * <p>A partition can start from older disks. Suppose that its outbox now ends at change 80, but
 * us-east has applied it up to 100. That is a {@code Loss}. If the partition went on with 81,
 * us-east would mistake 20 new changes for those that it has, and ignore them.
 *
 * <p>So a peer knows a change by its <b>position</b>, which is its outbox sequence plus {@code
 * offset}. When the loss is accepted, the offset rises, and all changes of the outbox get new
 * positions above any that a peer can know. No stored change is rewritten for that.
 *
 * <p>Only a peer can tell that disks are older. So after a start, the log notes the times that it
 * has skipped as a {@code Gap}, and is <b>unverified</b> until its peers have been compared with
 * it. If a peer's frontier lies in a gap, the partition once closed that time, and has lost the
 * entry.
 *
 * @param offset 0 until a loss is accepted
 * @param renumbered the sequences after this one got new positions when the last loss was accepted
 * @param oldest the lowest position from before that renumbering at which a peer can simply go on.
 *     A peer between it and {@code offset + renumbered} lacks no change up to {@code renumbered}
 *     that can still be sent, and continues after that sequence
 * @param loss the loss that has not ended yet
 * @param unverified the gaps at starts of the log that some peer has not been compared with
 */
public record Lineage(
    long offset, long renumbered, long oldest, Optional<Loss> loss, List<Gap> unverified) {
  /** The lineage of a partition that never lost changes. */
  public static final Lineage INTACT = new Lineage(0, 0, 0, Optional.empty(), List.of());

  /**
   * The distance by which positions jump, unrelated to the record {@code Gap}. It is more than the
   * number of changes that a partition can have lost, because a peer that can't be reached may know
   * more of them than the one that reported the loss.
   */
  private static final long GAP = 1L << 32;

  /**
   * A period in which the log has closed no time, without its two ends.
   *
   * @param after the last time that the disks, which may be older ones, had closed
   * @param before the first time that the log closed after its start from them
   */
  public record Skipped(HlcTimestamp after, HlcTimestamp before) {
    public static final Skipped UNKNOWN = new Skipped(HlcTimestamp.MIN, HlcTimestamp.MIN);

    public boolean contains(HlcTimestamp time) {
      return time.isAfter(after) && before.isAfter(time);
    }

    /** Whether this time is known to be after the start with the older disks. */
    public boolean precedes(HlcTimestamp time) {
      return !equals(UNKNOWN) && !before.isAfter(time);
    }
  }

  /**
   * The times that the log has skipped at a start, which no entry has closed.
   *
   * @param complete when the gap began, the partition had the versions of all regions up to this
   *     time
   */
  public record Gap(Skipped skipped, HlcTimestamp complete) {
    /** Encodes gaps for logs and stores. */
    public static ByteWriter write(ByteWriter out, List<Gap> gaps) {
      out.varint(gaps.size());
      gaps.forEach(gap -> out.hlc(gap.skipped.after).hlc(gap.skipped.before).hlc(gap.complete));
      return out;
    }

    public static List<Gap> read(ByteReader in) throws FormatException {
      return in.list(3 * Long.BYTES, gap -> new Gap(new Skipped(gap.hlc(), gap.hlc()), gap.hlc()));
    }
  }

  /**
   * A peer has applied changes of this partition that the partition itself no longer has.
   *
   * @param position the peer's position
   * @param since the partition still has the versions of all regions up to this time; MIN if
   *     unknown
   * @param isTooOld whether the disks are so old that other regions may have forgotten deletions
   *     which the partition lacks. The recovery then waits for an operator
   * @param skipped the period for which its log is lost
   */
  public record Loss(
      Origin peer, long position, HlcTimestamp since, boolean isTooOld, Skipped skipped) {
    /** A loss of which only the position is known. */
    public Loss(Origin peer, long position) {
      this(peer, position, HlcTimestamp.MIN, /* isTooOld= */ false, Skipped.UNKNOWN);
    }

    /** Whether more than the position is known, which needs format level 3. */
    public boolean isDated() {
      return !equals(new Loss(peer, position));
    }

    public Loss {
      if (position < 1) {
        throw new IllegalArgumentException("a loss at position " + position);
      }
    }
  }

  public Lineage {
    unverified = List.copyOf(unverified);
    if (offset < 0 || renumbered < 0 || oldest < 0 || oldest > offset + renumbered) {
      throw new IllegalArgumentException(
          "offset %s, renumbered after %s, oldest %s".formatted(offset, renumbered, oldest));
    }
  }

  /**
   * Returns a copy with these gaps. It has no effect during a loss, which has shown already that
   * the disks are older.
   */
  public Lineage withUnverified(List<Gap> gaps) {
    return loss.isPresent() ? this : new Lineage(offset, renumbered, oldest, loss, gaps);
  }

  /** Whether a start is unverified, or has shown a loss. Never below format level 3. */
  public boolean mayHaveOlderDisks() {
    return !unverified.isEmpty() || loss.filter(Loss::isDated).isPresent();
  }

  /** Whether a peer at this position has not applied any of the renumbered changes. */
  public boolean isBeforeRenumbering(long position) {
    return position <= offset + renumbered;
  }

  /** The sequence of a position; 0 if it was given before the changes were renumbered. */
  public long sequence(long position) {
    return isBeforeRenumbering(position) ? 0 : position - offset;
  }

  /** The position of the loss; {@link Long#MAX_VALUE} if there is none. */
  public long lossPosition() {
    return loss.map(Loss::position).orElse(Long.MAX_VALUE);
  }

  /** Returns a copy with a loss, unless there is one already. */
  public Lineage withLoss(Loss reported) {
    return loss.isPresent()
        ? this
        : new Lineage(offset, renumbered, oldest, Optional.of(reported), List.of());
  }

  /**
   * Accepts the loss at this position, which ends it and renumbers the outbox; without effect if
   * there is no such loss. If the loss {@linkplain Loss#isTooOld is too old}, this only clears that
   * flag, and the loss stays until the rows are restored.
   *
   * <p>The new offset lies {@code GAP} above both the outbox's last position and the position of
   * the peer that reported the loss. All changes that are not trimmed get new positions. For
   * example, take the offset 0, an outbox of 51 to 80, and a peer at 100. The offset becomes 100 +
   * {@code GAP}, and {@code renumbered} and {@code oldest} become 50. Every peer at 50 or above
   * then gets the changes from 51 on.
   *
   * @param last the last sequence of the outbox
   * @param trimmed all changes up to this sequence are deleted
   */
  public Lineage accepted(long position, long last, long trimmed) {
    if (loss.isEmpty() || loss.get().position() != position) {
      return this;
    } else if (loss.get().isTooOld()) {
      Loss restorable =
          new Loss(
              loss.get().peer(),
              position,
              loss.get().since(),
              /* isTooOld= */ false,
              loss.get().skipped());
      return new Lineage(offset, renumbered, oldest, Optional.of(restorable), List.of());
    }
    // A peer can go on if it has all trimmed changes, and so is at least at their last position.
    // But if nothing was trimmed since the last renumbering, a peer may still be at a position from
    // before that one, so the old bound stays.
    long nextOldest = trimmed == renumbered ? oldest : offset + trimmed;
    long greatest = Math.max(offset + last, position);
    return new Lineage(greatest + GAP, trimmed, nextOldest, Optional.empty(), List.of());
  }

  /**
   * Renumbers the outbox because a peer has lost changes that are trimmed here already. Peers at
   * any position then get what is left. Without effect while this partition has a loss of its own.
   */
  public Lineage withLossOfPeer(long last, long trimmed) {
    return loss.isPresent()
        ? this
        : new Lineage(offset + last + GAP, trimmed, /* oldest= */ 0, Optional.empty(), List.of());
  }
}
