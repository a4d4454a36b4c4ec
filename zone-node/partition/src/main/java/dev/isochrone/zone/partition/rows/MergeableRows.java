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

/** What {@link MultiMasterRows} does differently under the policy {@code merge}. Pure. */
final class MergeableRows {
  private MergeableRows() {}

  /**
   * Turns a write whose document is an edit into the version that replaces all stored ones. What
   * its writer has not read stays in that version.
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

  /** The records of the values that one state of a row hides, and another one does not. */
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
