package dev.isochrone.zone.store.history;

import com.google.common.collect.Comparators;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An entry of history: what a row was until a greater version replaced it. History is an undo log,
 * and has no copy of the newest version, which is in the store.
 *
 * <p>For example, a row is put at time 10 and again at 20. History then has "absent until 10" and
 * "first value until 20", and a read as of 15 finds the second entry.
 *
 * <p>A version has a stamp and a {@linkplain StoredRow#time time}, from which reads of the past see
 * it. They are equal, except that a two-phase commit gives its versions the earlier commit time.
 *
 * <p>An entry states a fact that stays true. So a replay or a copy may add it twice, in any order.
 *
 * @param row the old version; empty if the row had none
 * @param greater the version that replaced it
 * @param until the time of the greater version; not after its stamp
 * @param isOvertaken whether {@code row} arrived after the greater version, and so was never the
 *     newest one here. That happens when a row's home has moved
 * @param isErased whether the greater version is an erasure
 * @param merge present for a multi-master row. Then {@code greater} is no version of the row, but
 *     names this region and the time at which its copy changed
 */
public record OldVersion(
    StoredKey key,
    Optional<StoredRow> row,
    Version greater,
    HlcTimestamp until,
    boolean isOvertaken,
    boolean isErased,
    Optional<Merge> merge) {

  /**
   * What a multi-master row has become.
   *
   * @param step orders the changes of one log entry, which can have equal times
   */
  public record Merge(StoredRow row, int step) {}

  /** Orders the entries of a multi-master row as they have happened. */
  static final Comparator<OldVersion> BY_STEP =
      Comparator.comparing(OldVersion::until)
          .thenComparingInt(old -> old.merge.map(Merge::step).orElse(0));

  /** Orders the entries of a row by their old versions. An entry without one comes first. */
  static final Comparator<OldVersion> BY_VERSION =
      Comparator.comparing(
          old -> old.row.map(StoredRow::version),
          Comparators.emptiesFirst(Comparator.<Version>naturalOrder()));

  /** The row that {@code successor} replaces. */
  public static OldVersion replaced(StoredKey key, Optional<StoredRow> row, StoredRow successor) {
    return new OldVersion(
        key,
        row,
        successor.version(),
        successor.time(),
        /* isOvertaken= */ false,
        RecordCodec.isErasure(successor.record()),
        Optional.empty());
  }

  /** A version that arrives when the row already has a greater one. */
  public static OldVersion overtaken(StoredKey key, StoredRow row, StoredRow newest) {
    return new OldVersion(
        key,
        Optional.of(row),
        newest.version(),
        newest.time(),
        /* isOvertaken= */ true,
        RecordCodec.isErasure(newest.record()),
        Optional.empty());
  }

  /**
   * The entry for a change of this region's copy of a multi-master row.
   *
   * @param local this region, and the time of the change
   */
  static OldVersion merged(StoredKey key, Optional<StoredRow> row, Stamp local, Merge merge) {
    return new OldVersion(
        key,
        row,
        new Version(0, local),
        local.at(),
        /* isOvertaken= */ false,
        RecordCodec.isErasure(merge.row.record()),
        Optional.of(merge));
  }

  static boolean hasErasure(List<OldVersion> entries) {
    return entries.stream().anyMatch(entry -> entry.erasure().isPresent());
  }

  /** The later of the two versions' stamps. */
  public HlcTimestamp changedAt() {
    HlcTimestamp at = greater.stamp().at();
    return row.isEmpty() ? at : at.max(row.get().stampedAt());
  }

  /** The version whose arrival has caused this entry. */
  Version arrived() {
    return isOvertaken ? row.orElseThrow().version() : greater;
  }

  /**
   * The erasure that this entry shows: its greater version if that is one, and otherwise its old
   * version if that is one. An erasure hides all lesser versions of the row.
   */
  Optional<Version> erasure() {
    return isErased
        ? Optional.of(greater)
        : row.filter(old -> RecordCodec.isErasure(old.record())).map(StoredRow::version);
  }

  /** The time of {@link #arrived}. */
  HlcTimestamp arrivedAt() {
    return isOvertaken ? since() : until;
  }

  /**
   * Whether the time is at or after that of the old version, and before that of the greater one.
   */
  boolean covers(HlcTimestamp at) {
    return until.isAfter(at) && !since().isAfter(at);
  }

  /**
   * Whether this entry shows that several entries of its row can cover one time.
   *
   * <p>Normally each entry begins where the one before ends, so only one covers a time. An
   * overtaken version breaks that, because it was added to a period that already had its entries.
   * So does an old version with a later time than the greater one. That can happen after a move,
   * because versions are ordered by home epoch first, and only then by time.
   */
  boolean isOutOfOrder() {
    return isOvertaken || since().isAfter(until);
  }

  /** The time of the old version, from which on the entry holds; MIN if the row had none. */
  private HlcTimestamp since() {
    return row.isEmpty() ? HlcTimestamp.MIN : row.get().time();
  }

  /** The approximate size in a block. */
  int bytes() {
    return 18
        + key.bytes().length()
        + (row.isEmpty() ? 0 : row.get().record().length())
        + (merge.isEmpty() ? 0 : merge.get().row.record().length());
  }
}
