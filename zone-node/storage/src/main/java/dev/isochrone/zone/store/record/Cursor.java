package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;

/**
 * How far this partition has applied the outbox of one partition in another region, which is called
 * the origin here.
 *
 * @param sequence the last applied sequence of the origin's outbox
 * @param frontier all the origin's changes at or below this timestamp have arrived
 * @param resolved the same for the times of versions: a transaction that is prepared at the origin
 *     commits after it, but perhaps before the frontier
 * @param layoutVersion layout version of the origin region, as of its last batch
 * @param partitions number of partitions of the origin region, as of its last batch
 * @param settled every peer of the origin has applied its outbox up to this sequence
 * @param unverifiedAfter the frontier at which the origin became <b>unverified</b>; MAX if it is
 *     not. An unverified origin may have started from older disks, and lost later changes that
 *     another region has. It withholds its freeze meanwhile
 */
public record Cursor(
    long sequence,
    HlcTimestamp frontier,
    HlcTimestamp resolved,
    long layoutVersion,
    int partitions,
    long settled,
    Freezes freezes,
    HlcTimestamp unverifiedAfter) {
  public static final Cursor NONE =
      new Cursor(0, HlcTimestamp.MIN, 0, 0, 0, Freezes.NONE, HlcTimestamp.MAX);

  /** The cursor of a partition without prepared transactions. */
  public Cursor(
      long sequence,
      HlcTimestamp frontier,
      long layoutVersion,
      int partitions,
      long settled,
      Freezes freezes,
      HlcTimestamp unverifiedAfter) {
    this(
        sequence, frontier, frontier, layoutVersion, partitions, settled, freezes, unverifiedAfter);
  }

  /**
   * The cursor once the origin has merged into another partition of its region, and sends nothing
   * more. Its times are MAX, so that it holds no frontier back.
   *
   * @param namedBy the source of the batch that has reported the merge
   */
  public Cursor merged(ChangeBatch.Source namedBy) {
    return new Cursor(
        0,
        HlcTimestamp.MAX,
        HlcTimestamp.MAX,
        namedBy.layoutVersion(),
        namedBy.partitions(),
        0,
        freezes,
        HlcTimestamp.MAX);
  }

  /** The cursor after a batch that leaves no gap. */
  public Cursor after(ChangeBatch batch) {
    // A batch that ends before the cursor may come from a former leader. Its times don't count.
    boolean isOutdated = batch.interval().to() < sequence;
    HlcTimestamp reached = isOutdated ? frontier : frontier.max(batch.closed());
    HlcTimestamp decided = isOutdated ? resolved : resolved.max(batch.resolved());
    // A withheld freeze shows that the origin is unverified. The frontier from before the first
    // such batch is kept as the last one that can be trusted. That ends with the first batch that
    // withholds no freeze and advances the frontier. An origin that has restored lost changes sends
    // a copy of all rows, and advances the frontier only at the end of that copy.
    HlcTimestamp unverified =
        batch.freeze().isWithheld()
            ? verifiedFrontier()
            : reached.isAfter(frontier) ? HlcTimestamp.MAX : unverifiedAfter;
    return new Cursor(
        Math.max(sequence, batch.interval().to()),
        reached,
        decided,
        batch.source().layoutVersion(),
        batch.source().partitions(),
        Math.max(settled, batch.settled()),
        // A freeze has arrived only when the resolved time reaches it, because a transaction that
        // was prepared before the freeze still writes after it.
        freezes.after(batch.freeze(), decided.min(unverified)),
        unverified);
  }

  /** The frontier that also holds for changes which the origin has lost. */
  public HlcTimestamp verifiedFrontier() {
    return frontier.min(unverifiedAfter);
  }

  public boolean isVerified() {
    return unverifiedAfter.equals(HlcTimestamp.MAX);
  }

  /**
   * Whether a freeze waits until the origin's disks are verified: the origin is unverified, and has
   * named a freeze that is not received yet.
   */
  public boolean isFreezeWithheld() {
    return !isVerified() && heardFreeze() > receivedFreeze();
  }

  /** Whether the origin has merged into another partition; see {@code merged}. */
  public boolean isMerged() {
    return frontier.equals(HlcTimestamp.MAX);
  }

  /**
   * For a merge of two partitions of this region, which have these two cursors of one origin: the
   * cursor that is true for the rows of both. It has the lower progress of the two, and the newer
   * knowledge of the origin's layout and freezes. If only one cursor says that the origin has
   * merged away, the other one counts.
   */
  public Cursor lower(Cursor other) {
    if (isMerged() || other.isMerged()) {
      return isMerged() ? other : this;
    }
    Freezes behind = receivedFreeze() <= other.receivedFreeze() ? freezes : other.freezes;
    return new Cursor(
        Math.min(sequence, other.sequence),
        frontier.min(other.frontier),
        resolved.min(other.resolved),
        Math.max(layoutVersion, other.layoutVersion),
        Math.max(partitions, other.partitions),
        Math.min(settled, other.settled),
        new Freezes(Math.max(heardFreeze(), other.heardFreeze()), behind.awaited, behind.received),
        unverifiedAfter.min(other.unverifiedAfter));
  }

  /** The greatest home version that the origin is known to have frozen. */
  public int heardFreeze() {
    return freezes.heard();
  }

  /** The greatest home version whose earlier changes have all arrived. */
  public int receivedFreeze() {
    return freezes.received().homeVersion();
  }

  /**
   * What is known of the origin's freezes. Each batch names the origin's newest freeze, which is
   * <b>received</b> once all changes up to its time have arrived.
   *
   * @param heard the greatest home version that a batch has named
   * @param awaited the first freeze that was named after {@code received}, or that one itself. It
   *     is kept because a link with a backlog may never catch up with the newest freeze
   * @param received the newest freeze whose earlier changes have all arrived
   */
  public record Freezes(int heard, Freeze awaited, Freeze received) {
    public static final Freezes NONE = new Freezes(0, Freeze.NONE, Freeze.NONE);

    /**
     * Whether the newest freeze may mark a region as failed over. If that freeze is later than the
     * awaited one, only its version is known, so the answer is true.
     */
    public boolean mayMark(Origin region) {
      return heard > awaited.homeVersion() || awaited.mayMark(region);
    }

    /**
     * The state after a batch that names a freeze, when all changes up to {@code frontier} have
     * arrived.
     *
     * <p>{@code reached} is the newest of the three freezes whose time the frontier has reached:
     * the received, the awaited or the named one. A freeze stays awaited until it or a later one is
     * reached. The named freeze then takes its place.
     */
    Freezes after(Freeze named, HlcTimestamp frontier) {
      if (named.homeVersion() <= received.homeVersion() && awaited.equals(received)) {
        return this;
      }
      Freeze reached = awaited.at().isAfter(frontier) ? received : awaited;
      reached = named.at().isAfter(frontier) ? reached : reached.later(named);
      boolean isStillAwaited = awaited.homeVersion() > reached.homeVersion();
      return new Freezes(
          Math.max(heard, named.homeVersion()),
          isStillAwaited ? awaited : reached.later(named),
          reached);
    }
  }
}
