package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.List;

/**
 * An interval of an origin partition's outbox. A receiver can verify that the batch is complete:
 * the changes in it, those held back and those sent elsewhere add up to the length of the interval.
 *
 * @param interval the part of the outbox that the batch covers
 * @param endsInsideEntry whether the batch ends within a log entry, because the entry is too large
 *     for one batch
 * @param closed the closed timestamp: no change above {@code interval.to} belongs to a log entry
 *     closed at or below it
 * @param resolved no change above {@code interval.to} has a time at or below it. Prepared
 *     transactions hold it below {@code closed}
 * @param settled all peers of the sender have applied the outbox up to this sequence
 * @param changes in ascending order of their sequences
 * @param freeze the sender's last one; it can be later than {@code closed}
 */
public record ChangeBatch(
    Source source,
    Interval interval,
    boolean endsInsideEntry,
    HlcTimestamp closed,
    HlcTimestamp resolved,
    long settled,
    List<Change> changes,
    Freeze freeze) {

  /**
   * The sender of a batch.
   *
   * @param layoutVersion the version of the origin region's partition layout
   * @param partitions the number of partition ids of the origin region. The closed timestamp of the
   *     region is the minimum over all that have not merged
   * @param merged the partitions that have merged into the sender
   */
  public record Source(
      OriginPartition origin, long layoutVersion, int partitions, MergedPartitions merged) {
    /** Creates a sender into which nothing has merged. */
    public Source(OriginPartition origin, long layoutVersion, int partitions) {
      this(origin, layoutVersion, partitions, MergedPartitions.NONE);
    }

    public Source {
      if (merged.ids().contains(origin.partition())
          || merged.ids().stream().anyMatch(id -> id >= partitions)) {
        throw new IllegalArgumentException(merged.ids() + " can't have merged into " + origin);
      }
      if (layoutVersion < 0 || partitions < 1 || origin.partition() >= partitions) {
        throw new IllegalArgumentException(
            origin
                + " is not one of "
                + partitions
                + " partitions, or layout version "
                + layoutVersion
                + " is negative");
      }
    }
  }

  /**
   * The sequences in {@code (from, to]}, of which some may be missing.
   *
   * @param heldBack the number of changes that the receiver must not get because of residency rules
   * @param elsewhere the number of changes that are sent to other partitions of the receiver
   * @param isPartOfCopy whether the interval lies in a copy of all rows, so that the receiver may
   *     never get the earlier versions of its rows. Never set below format level 3
   */
  public record Interval(long from, long to, long heldBack, long elsewhere, boolean isPartOfCopy) {
    /** An interval outside of a copy of all rows. */
    public Interval(long from, long to, long heldBack, long elsewhere) {
      this(from, to, heldBack, elsewhere, /* isPartOfCopy= */ false);
    }

    public Interval {
      boolean inOrder = 0 <= from && from <= to && 0 <= heldBack && 0 <= elsewhere;
      if (!inOrder || heldBack > to - from || elsewhere > to - from - heldBack) {
        throw new IllegalArgumentException(
            "(" + from + ", " + to + "], held back " + heldBack + ", elsewhere " + elsewhere);
      }
    }

    /** The number of changes in a batch that covers this interval. */
    public long changeCount() {
      return to - from - heldBack - elsewhere;
    }

    /** A complete interval, with all changes of {@code (from, to]}. */
    public static Interval complete(long from, long to) {
      return new Interval(from, to, 0, 0);
    }
  }

  /** A batch of a sender without prepared transactions. */
  public ChangeBatch(
      Source source,
      Interval interval,
      boolean endsInsideEntry,
      HlcTimestamp closed,
      long settled,
      List<Change> changes,
      Freeze freeze) {
    this(source, interval, endsInsideEntry, closed, closed, settled, changes, freeze);
  }

  public ChangeBatch {
    changes = List.copyOf(changes);
    if (resolved.isAfter(closed)) {
      throw new IllegalArgumentException("resolved " + resolved + " is after closed " + closed);
    }
    if (settled < 0) {
      throw new IllegalArgumentException("settled must not be negative: " + settled);
    }
    if (changes.size() != interval.changeCount()) {
      throw new IllegalArgumentException(
          "the batch is incomplete: " + interval + " has " + changes.size() + " changes");
    }
    long last = interval.from();
    for (Change change : changes) {
      if (change.sequence() <= last || change.sequence() > interval.to()) {
        throw new IllegalArgumentException(
            "sequence " + change.sequence() + " follows " + last + " in " + interval);
      }
      last = change.sequence();
    }
  }

  /** The same batch from a sender whose region may have other partitions now. */
  public ChangeBatch from(Source sender) {
    return sender.equals(source)
        ? this
        : new ChangeBatch(
            sender, interval, endsInsideEntry, closed, resolved, settled, changes, freeze);
  }
}
