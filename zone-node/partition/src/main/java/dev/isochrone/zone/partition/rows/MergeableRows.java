package dev.isochrone.zone.partition.rows;

import dev.isochrone.conflict.NewVersion;
import dev.isochrone.conflict.merge.Edit;
import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.conflict.merge.LostValues;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.zone.store.record.ActiveRule;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What {@link MultiMasterRows} does differently under the policy {@code merge}, which combines
 * concurrent writes of a multi-master row field by field. Pure.
 *
 * <p>A version of such a row is a set of <b>elements</b>: values of fields, each with the stamp of
 * its write. A write is an <b>edit</b>, which names the fields that it changes. Its <b>context</b>
 * says which versions its writer had read. If concurrent writes set a plain field, one that is no
 * counter, set, maximum or minimum, the row shows the value with the greatest stamp. The other
 * values stay in the row, <b>hidden</b>, and get conflict records.
 */
final class MergeableRows {
  private MergeableRows() {}

  /**
   * Applies a write, whose document is an edit, to the stored siblings. Returns the new version,
   * which replaces all of them, and keeps the elements that the writer has not read. A deletion
   * replaces only the versions that its context covers, or all if it has no context.
   */
  static Outcome<NewVersion> edit(NewVersion write, Optional<SiblingSet> stored) {
    CausalContext all = stored.map(SiblingSet::context).orElse(CausalContext.EMPTY);
    if (write.document().isEmpty()) {
      return Outcome.done(write.with(Optional.empty(), write.context().orElse(all)));
    }
    Predicate<Stamp> wasRead =
        stamp -> write.context().isEmpty() || write.context().get().covers(stamp);
    try {
      return Edit.decode(write.document().get())
          .applyTo(elements(stored), write.stamp(), wasRead)
          .map(row -> write.with(Optional.of(row.encode()), all));
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.INVALID_REQUEST, "the write is no edit: " + e.problem()));
    }
  }

  /**
   * Returns conflict records for the values that are hidden in {@code hiding}, but not in {@code
   * other}. Both are states of the same row.
   */
  static List<ConflictRecord> findLosses(
      ActiveRule rule, StoredKey key, Optional<SiblingSet> hiding, Optional<SiblingSet> other) {
    return elements(hiding).lostSince(() -> elements(other)).stream()
        .map(loss -> LostValues.record(key, loss, rule.policyVersion()))
        .toList();
  }

  static Elements elements(Optional<SiblingSet> row) {
    try {
      return row.isEmpty() ? Elements.NONE : Elements.of(row.get());
    } catch (FormatException e) {
      throw new IllegalStateException("this replica has a damaged row", e);
    }
  }
}
