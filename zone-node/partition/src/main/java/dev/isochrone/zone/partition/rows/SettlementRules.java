package dev.isochrone.zone.partition.rows;

import dev.isochrone.conflict.merge.Edit;
import dev.isochrone.conflict.merge.LostValues;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides whether an operator may <b>settle</b> a conflict record, that is, write its lost version
 * again or drop it. {@code REPLAY} writes it only if the row has not changed since the loss, and
 * {@code OVERWRITE} in any case. Pure.
 *
 * <p>A <b>mergeable</b> row has the policy {@code MERGE}, which combines concurrent writes field by
 * field. Its record has only the lost values, so a replay is an edit that sets these again, and not
 * a whole row.
 */
final class SettlementRules {
  private SettlementRules() {}

  /** The write that repeats the lost version. */
  static Mutation replay(ConflictRecord conflict, Mutation.RoutedBy routedBy) {
    RowVersion loser = conflict.loser();
    Bytes payload =
        isMergeable(conflict)
            ? Edit.repeating(LostValues.values(conflict)).encode()
            : loser.payload();
    return new Mutation(
        conflict.key(),
        loser.tombstone() ? Optional.empty() : Optional.of(payload),
        Condition.None.NONE,
        routedBy,
        loser.writtenBy(),
        Optional.empty());
  }

  /** Refuses to settle a record twice, and to replay over a row that has changed. */
  static Optional<Refusal> check(
      ConflictRecord conflict, Settlement settlement, Optional<StoredRow> row) {
    if (conflict.state() != ConflictRecord.State.RECORDED) {
      String state = conflict.state().name().toLowerCase(Locale.ROOT);
      return failed("the conflict was " + state + " before; to restore its version, put it");
    } else if (settlement != Settlement.DROP
        && isMergeable(conflict)
        && LostValues.values(conflict).hasCounter()) {
      return failed(
          "the version has a counter, which a replay would count twice; add what the row lacks, and drop the conflict");
    }
    return settlement != Settlement.REPLAY
            || row.filter(it -> isUnchanged(conflict, it)).isPresent()
        ? Optional.empty()
        : failed(
            "the row has changed since this version was lost; overwrite it, or drop the conflict");
  }

  /**
   * Whether the row has no write from after the loss, which a replay would replace. There are three
   * cases:
   *
   * <ul>
   *   <li>A mergeable row, unless the lost version is a deletion, must still contain all lost
   *       values.
   *   <li>For any other loser in a multi-master table, whose record has no {@code arrivedLate}, the
   *       row must still be the winner.
   *   <li>For a late write, the row's content must be older than the lost version. A row that an
   *       earlier replay has written has a new stamp, but counts with the age of the version that
   *       it repeats.
   * </ul>
   */
  private static boolean isUnchanged(ConflictRecord conflict, StoredRow row) {
    if (isMergeable(conflict) && !conflict.loser().tombstone()) {
      // A lost value stays hidden in the row until its field is written again.
      return MergeableRows.elements(Optional.of(MultiMasterRows.decode(conflict.key(), row)))
          .containsAll(LostValues.values(conflict));
    } else if (conflict.arrivedLate().isEmpty()) {
      return row.version().equals(conflict.winner());
    }
    return RepeatedVersions.precedes(
        RepeatedVersions.decode(conflict.key(), row), conflict.loser(), List.of());
  }

  private static boolean isMergeable(ConflictRecord conflict) {
    return conflict.policy() == ConflictPolicy.MERGE;
  }

  private static Optional<Refusal> failed(String message) {
    return Optional.of(Refusal.of(RefusalCode.CONDITION_FAILED, message));
  }
}
