package dev.isochrone.conflict.merge;

import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.ConflictPolicy;
import java.util.Optional;

/**
 * Creates and combines the conflict records of multi-master rows with the policy {@code merge}, in
 * which concurrent writes are combined field by field. A record has the values of one write that
 * have lost against concurrent writes. The fields of that write can lose at different times, so the
 * record can grow.
 *
 * <p>A record is <b>decided</b> once it belongs to the conflict log that all regions share. Until
 * then it is hidden in the region that made it. A decided record is <b>open</b> ({@code RECORDED})
 * until it is withdrawn, or an operator settles it.
 */
public final class LostValues {
  private LostValues() {}

  /**
   * Creates an open record, which is the same in every region that creates it. Its versions have
   * the home epoch 0, like all versions of multi-master rows.
   */
  public static ConflictRecord record(StoredKey key, Elements.Loss loss, int policyVersion) {
    RowVersion loser =
        new RowVersion(
            new Version(0, loss.loser()),
            /* tombstone= */ false,
            new RowVersion.WrittenBy(0, policyVersion),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            loss.values().encode());
    return new ConflictRecord(
        key,
        loser,
        new Version(0, loss.winner()),
        ConflictPolicy.MERGE,
        policyVersion,
        ConflictRecord.State.RECORDED,
        Optional.empty());
  }

  /**
   * Combines two records of the same losing write, like {@link ConflictRecord#merged}, and accepts
   * records of any policy. Under {@code merge}, the result has the lost values of both. A record
   * that gains a value is open again, even if an operator had settled it.
   */
  public static ConflictRecord merged(ConflictRecord first, ConflictRecord second) {
    if (first.policy() != ConflictPolicy.MERGE
        || first.isDecided() != second.isDecided()
        || first.loser().equals(second.loser())) {
      return first.merged(second);
    }
    Elements all = values(first).union(values(second));
    return grown(first, all).merged(grown(second, all));
  }

  /**
   * The record with all these values. It keeps its state, unless it is decided and gains a value;
   * then it is open again.
   */
  private static ConflictRecord grown(ConflictRecord conflict, Elements all) {
    Elements.Loss loss =
        new Elements.Loss(conflict.loser().version().stamp(), conflict.winner().stamp(), all);
    ConflictRecord open = record(conflict.key(), loss, conflict.policyVersion());
    return values(conflict).equals(all) || !conflict.isDecided() ? open.in(conflict.state()) : open;
  }

  /** The lost values of a record whose checksum was verified. */
  public static Elements values(ConflictRecord conflict) {
    try {
      return Elements.of(conflict.loser());
    } catch (FormatException e) {
      throw new IllegalStateException("a verified conflict record can't be decoded", e);
    }
  }
}
